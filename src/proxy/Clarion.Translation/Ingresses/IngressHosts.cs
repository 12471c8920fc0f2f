using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Keeps the hosts in the snapshot up to date. <see cref="Merge"/> first merges the specs for each affected host
/// (<see cref="IngressHost"/>), and then resolves the aliases, which copy those results (<see cref="AliasedHost"/>).
/// </summary>
/// <param name="changedParts">Receives the parts to set, and null for each part to remove.</param>
internal sealed class IngressHosts(
    IReadOnlyDictionary<string, IngressClassState> classes,
    HostOwners owners,
    UsedBackends usedBackends,
    NamespaceBudgets budgets,
    Dictionary<PartKey, SnapshotPart?> changedParts)
{
    /// <summary>The Ingresses whose rules depend on the specs for a host, such as that of an <c>auth-url</c>.</summary>
    private readonly IngressIndex<HostKey> ruleDependents = new();

    /// <summary>The Ingresses whose aliases depend on a host.</summary>
    private readonly IngressIndex<HostKey> aliasDependents = new();

    /// <summary>The ledger for the work of <see cref="IngressLinks"/>.</summary>
    private readonly RouteLedger linkLedger = new(budgets);

    private readonly Dictionary<RouteId, IngressState> linkedIngresses = [];
    private readonly Dictionary<HostKey, IngressHost> hosts = [];
    private readonly Dictionary<HostKey, Dictionary<ObjectKey, List<Diagnostic>>> errors = [];

    /// <summary>The hosts that the current <see cref="Merge"/> has looked up.</summary>
    private Dictionary<HostKey, SharedHost> sharedHosts = [];

    /// <summary>Adds an Ingress, which must not get another verdict before it is removed.</summary>
    public void Add(IngressState state) => Update(state, (index, keys) => index.Add(keys, state));

    public void Remove(IngressState state)
    {
        Update(state, (index, keys) => index.Remove(keys, state));
        linkLedger.Remove(state.Id);
        linkedIngresses.Remove(state.Id);
    }

    /// <summary>Returns the errors of an Ingress that result from the hosts that it names.</summary>
    public IEnumerable<Diagnostic> GetErrors(IngressState state) => GetHosts(state).Union(GetAliases(state))
        .SelectMany(host => errors.GetValueOrDefault(host)?.GetValueOrDefault(state.Key) ?? []);

    /// <summary>Updates the parts of the hosts that the added and removed Ingresses affect.</summary>
    /// <param name="decidedHosts">The result of <see cref="HostOwners.Decide"/>.</param>
    /// <returns>The Ingresses whose errors may have changed.</returns>
    public HashSet<ObjectKey> Merge(IEnumerable<HostKey> decidedHosts, HealthCheckCounter healthChecks)
    {
        var changedHosts = decidedHosts.ToHashSet();
        var dependents = changedHosts.SelectMany(id => ruleDependents[id]).ToHashSet();
        changedHosts.UnionWith(dependents.SelectMany(GetHosts));
        UpdateLinks(changedHosts);
        foreach (var id in changedHosts)
            RemoveHost(id, healthChecks);
        foreach (var id in changedHosts.Where(id => GetIngresses(id, isAlias: false).Any()))
        {
            var host = new IngressHost(
                classes[id.ClassName], GetSharedHost(id), name => GetSharedHost(id with { Host = name }));
            AddHost(id, host, healthChecks);
        }

        var changedAliases = changedHosts.SelectMany(id => aliasDependents[id]).Distinct().SelectMany(GetAliases);
        var affectedIngresses = new HashSet<ObjectKey>();
        foreach (var id in changedHosts.Union(changedAliases))
            Publish(id, affectedIngresses);
        sharedHosts = [];
        return affectedIngresses;
    }

    private static IEnumerable<HostKey> ToIds(IngressState state, IEnumerable<string> names) =>
        state.Mode == IngressMode.Omitted ? [] : names.Distinct().Select(name => new HostKey(state.Class.Name, name));

    private static IEnumerable<HostKey> GetHosts(IngressState state) =>
        ToIds(state, state.Hosts.Select(spec => spec.Host));

    private static IEnumerable<HostKey> GetAliases(IngressState state) =>
        state.Mode == IngressMode.Served ? ToIds(state, state.Aliases.Select(alias => alias.Host)) : [];

    private SharedHost GetSharedHost(HostKey id)
    {
        if (sharedHosts.TryGetValue(id, out var shared))
            return shared;
        var withAliases = GetIngresses(id, isAlias: true).Where(state => !state.GetAlias(id.Host).IsRedirect);
        var rejected = owners.GetRejected(id).ToList();
        sharedHosts.Add(id, new SharedHost(id.Host, GetIngresses(id, isAlias: false))
        {
            ClearOwner = owners.FindClearOwner(id),
            AbsentOwner = owners.FindAbsentOwner(id),
            HasConsent = ns => owners.HasConsent(id, ns),
            WithAliases = [.. withAliases],
            Rejected = rejected.Count > 0 ? new SharedHost(id.Host, rejected) : null,
        });
        return sharedHosts[id];
    }

    /// <summary>
    /// Resolves the links of the Ingresses on the changed hosts. That can move other Ingresses of their namespaces into
    /// or out of the budgets, whose hosts then count as changed too.
    /// </summary>
    private void UpdateLinks(HashSet<HostKey> changedHosts)
    {
        var states = changedHosts.SelectMany(id => GetIngresses(id, isAlias: false).Concat(owners.GetRejected(id)))
            .Where(state => state.Links is not null).ToHashSet();
        foreach (var state in states)
        {
            linkedIngresses[state.Id] = state;
            linkLedger.Set(
                state.Id,
                state.Ingress.Metadata,
                meter => state.Links!.Resolve(meter, name => GetSharedHost(new HostKey(state.Class.Name, name))),
                readGuard: null);
        }

        var moved = linkLedger.UpdateVerdicts()
            .Select(linkedIngresses.GetValueOrDefault).OfType<IngressState>().ToList();
        changedHosts.UnionWith(moved.SelectMany(GetHosts));
        foreach (var state in states.Concat(moved))
            state.Links!.BudgetError = linkLedger.FindRejection(state.Id)?.Error;
    }

    private IEnumerable<IngressState> GetIngresses(HostKey id, bool isAlias) =>
        from request in owners.GetAdmitted(id)
        where request.IsAlias == isAlias && (!isAlias || request.IsServed)
        select request.Ingress;

    private void Update(IngressState state, Action<IngressIndex<HostKey>, IEnumerable<HostKey>> update)
    {
        // Whether a default backend serves unknown hosts depends on the client validation of the other hosts.
        var defaultBackendHosts = state.DefaultBackend is null
            ? []
            : state.Hosts.Select(spec => spec.Host).Where(host => host.Length > 0);
        var otherHosts = AuthPathFinder.GetHosts(state).Concat(HostCertificates.GetWildcards(state));
        update(ruleDependents, ToIds(state, otherHosts.Concat(defaultBackendHosts)));
        update(aliasDependents, ToIds(state, state.Aliases.Select(alias => alias.Source)));
    }

    private void AddHost(HostKey id, IngressHost host, HealthCheckCounter healthChecks)
    {
        hosts.Add(id, host);
        foreach (var backend in host.Backends)
            usedBackends.AddUser(backend);
        foreach (var part in host.Policies)
            changedParts[part.Key] = part;
        foreach (var (ingress, targets) in IngressHealthChecks.Find(host))
            healthChecks.Add(ingress, targets, id.Host);
    }

    private void RemoveHost(HostKey id, HealthCheckCounter healthChecks)
    {
        if (!hosts.Remove(id, out var host))
            return;
        foreach (var backend in host.Backends)
            usedBackends.RemoveUser(backend);
        foreach (var part in host.Policies)
            changedParts[part.Key] = null;
        foreach (var (ingress, _) in host.Shared.All)
            healthChecks.Remove(ingress.Id, id.Host);
    }

    private void Publish(HostKey id, HashSet<ObjectKey> affectedIngresses)
    {
        var host = new AliasedHost(
            id.Host, GetIngresses(id, isAlias: true), name => hosts.GetValueOrDefault(id with { Host = name }));
        var ingressClass = classes[id.ClassName];
        var part = host.Part;
        if (part is null && owners.NeedsListener(id))
        {
            var empty = new GatewayListener(id.Host, id.Host, [], ingressClass.DefaultCertificates);
            part = new HostPart(ingressClass.Gateway, empty with { Tls = ingressClass.Tls });
        }

        var key = new PartKey(PartKind.Host, $"{ingressClass.Gateway} {id.Host}");
        changedParts[key] = part is null ? null : new SnapshotPart(key) { Host = part };
        if (errors.Remove(id, out var previousErrors))
            affectedIngresses.UnionWith(previousErrors.Keys);
        if (host.Errors.Count > 0)
            errors.Add(id, host.Errors);
        affectedIngresses.UnionWith(host.Errors.Keys);
    }
}
