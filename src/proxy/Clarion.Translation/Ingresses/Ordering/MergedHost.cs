using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>The admitted Ingresses of one host of one class. Their namespaces make no difference.</summary>
internal sealed class MergedHost
{
    /// <param name="ingresses">The Ingresses that have a spec for the host, oldest first.</param>
    public MergedHost(string name, IEnumerable<IngressState> ingresses)
    {
        Name = name;
        All = [.. ingresses];
        Ingresses = All.FindAll(ingress => !ingress.IsCanary);
        WithRules = Ingresses.FindAll(ingress => ingress.GetSpec(name).HasRule);
        Canaries = All.FindAll(ingress => ingress.IsCanary && ingress.GetSpec(name).HasRule);
        ClientValidator = WithRules.Find(ingress => ingress.ValidatesClients);
        UsesRegex = RegexHosts.UsesRegex(name, WithRules);
        Snippets = new HostSnippets(WithRules);
        var protectedPaths = new ProtectedPathOrder(this);
        (Locations, Conflicts) = LocationOrder.Create(this, protectedPaths);
        Overrides = protectedPaths.Overrides;
    }

    /// <summary>The host, in the format of <see cref="GatewayListener.Hostname"/>.</summary>
    public string Name { get; }

    /// <summary>The name of the host in messages.</summary>
    public string Description => Name.Length == 0 ? "unknown hosts" : $"host {Name}";

    public List<IngressState> All { get; }

    /// <summary>The Ingresses other than canaries. Some supply only a certificate or a default backend.</summary>
    public List<IngressState> Ingresses { get; }

    /// <summary>The entries of <see cref="Ingresses"/> that have a rule for the host.</summary>
    public List<IngressState> WithRules { get; }

    /// <summary>The entries of <see cref="Ingresses"/> whose <c>spec.tls</c> covers the whole host.</summary>
    public List<IngressState> WithTls => field ??= Ingresses.FindAll(ingress => ingress.GetSpec(Name).RequiresTls);

    /// <summary>Whether the host has other rules than those for HTTP-01 challenges.</summary>
    public bool HasSite => WithDistinctProtections.Count > 0;

    public List<IngressState> Canaries { get; }

    /// <summary>The oldest Ingress with a rule for the host, or null.</summary>
    public IngressState? Oldest => WithRules.FirstOrDefault();

    /// <summary>The oldest Ingress that requests client certificates, or null. It protects the whole host.</summary>
    public IngressState? ClientValidator { get; }

    /// <summary>Whether an Ingress turns on regular expressions for the host.</summary>
    public bool UsesRegex { get; }

    public HostSnippets Snippets { get; }

    /// <summary>An Ingress whose snippet keeps clients from some paths, or null.</summary>
    public IngressState? PathDenier => WithRules.Find(ingress => ingress.DeniesPaths);

    /// <summary>The locations. A request goes to the first one that matches.</summary>
    public List<Location> Locations { get; }

    /// <summary>The locations that are omitted, because an earlier one gets all their requests.</summary>
    public List<LocationConflict> Conflicts { get; }

    /// <inheritdoc cref="ProtectedPathOrder.Overrides"/>
    public List<LocationConflict> Overrides { get; }

    public LocationServices Services => field ??= new LocationServices(this);

    private Protection ClientProtection => field ??= Protection.Create(ClientValidator?.ClientValidation);

    private List<IngressState> WithDistinctProtections =>
        field ??= [.. WithRules.Where(ingress => !ingress.IsSolver(Name)).DistinctBy(ingress => ingress.Protection)];

    /// <summary>Returns the location for a canonical path, or null if there is none or the meter runs out.</summary>
    public Location? FindLocation(string path, MatchMeter meter) =>
        Locations.TakeWhile(_ => !meter.IsExhausted)
            .FirstOrDefault(location => location.Snippet is not { IsScoped: true } && location.Matches(path, meter));

    /// <summary>Returns an Ingress that rejects some of the clients that another one admits, or null.</summary>
    public IngressState? FindStricterIngress(IngressState ingress) =>
        WithDistinctProtections.Find(other => !ingress.Protection.Covers(other.Protection));

    /// <summary>Returns whether another Ingress admits some of the clients that an Ingress rejects.</summary>
    public bool HasWeakerIngress(IngressState ingress) =>
        !ingress.Protection.IsOpen && WithDistinctProtections.Exists(other => !Covers(other, ingress));

    /// <summary>Returns whether the winner's own controls admit requests that the loser would have rejected.</summary>
    public bool LosesProtection(LocationConflict conflict) =>
        conflict.Winner.Kind == LocationKind.Backend && !Covers(conflict.Winner.Ingress, conflict.Loser.Ingress);

    /// <summary>Returns whether an Ingress rejects every client on this host that another one rejects.</summary>
    public bool Covers(IngressState ingress, IngressState other) => GetProtection(ingress).Covers(other.Protection);

    /// <summary>Returns the protection of an Ingress, including what it inherits on this host.</summary>
    public Protection GetProtection(IngressState ingress) => Snippets.GetProtection(ingress).And(ClientProtection);
}
