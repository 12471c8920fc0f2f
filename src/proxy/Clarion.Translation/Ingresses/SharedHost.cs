using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Patterns;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Holds the specs of the admitted Ingresses for one host of one class, and collects the errors of the specs that
/// do not take full effect.
/// </summary>
/// <remarks>
/// The namespace of the first Ingress with a rule for the host acts as its owner. Guests can add paths that are
/// still free, but only the owner supplies the certificates, the default backend and the settings of TLS connections.
/// </remarks>
internal sealed class SharedHost
{
    private readonly HashSet<string> regexNamespaces;
    private HashSet<string>? namespaces;
    private ILookup<string, IngressState>? validatorsByNamespace;
    private ILookup<string, IngressState>? protectedByNamespace;

    /// <param name="ingresses">The Ingresses in order of precedence.</param>
    public SharedHost(string host, IEnumerable<IngressState> ingresses)
    {
        Host = host;
        var byIsCanary = ingresses.ToLookup(state => state.IsCanary, state => (state, state.GetSpec(host)));
        All = [.. byIsCanary[false]];
        Canaries = [.. byIsCanary[true]];
        WithRules = [.. All.Where(entry => entry.Spec.HasRule).Select(entry => entry.Ingress)];
        regexNamespaces =
        [
            .. WithRules.GroupBy(state => state.Key.Namespace)
                .Where(states => NginxLocations.UseRegex(host, [.. states])).Select(states => states.Key),
        ];
    }

    public string Host { get; }

    /// <summary>The specs of all Ingresses other than canaries.</summary>
    public List<(IngressState Ingress, HostSpec Spec)> All { get; }

    public List<(IngressState Ingress, HostSpec Spec)> Canaries { get; }

    /// <summary>The Ingresses in <see cref="All"/> that have a rule for the host.</summary>
    public List<IngressState> WithRules { get; }

    /// <summary>The Ingresses that have the host in <c>server-alias</c>, even if the alias is not served.</summary>
    public IReadOnlyList<IngressState> WithAliases { get; init; } = [];

    /// <summary>The specs that lack consent, or null. They only show where an <c>auth-url</c> should lead.</summary>
    public SharedHost? Rejected { get; init; }

    /// <inheritdoc cref="HostVerdict.ClearOwner"/>
    public string? ClearOwner { get; init; }

    /// <inheritdoc cref="HostOwners.FindAbsentOwner"/>
    public string? AbsentOwner { get; init; }

    /// <inheritdoc cref="HostVerdict.HasConsent"/>
    public Func<string, bool> HasConsent { get; init; } = _ => false;

    /// <summary>The specs with which the owner requires TLS for the whole host.</summary>
    public List<(IngressState Ingress, HostSpec Spec)> TlsSpecs =>
        field ??= All.FindAll(entry => entry.Spec.RequiresTls && ControlsTls(entry.Ingress));

    public IngressState? Owner => WithRules.FirstOrDefault();

    public Dictionary<ObjectKey, List<Diagnostic>> Errors { get; } = [];

    /// <summary>The indexes for the Ingresses that search the host.</summary>
    public HostPaths Paths => field ??= new HostPaths(this);

    /// <summary>Whether the paths of at least one namespace are regular expressions.</summary>
    public bool HasRegexNamespace => regexNamespaces.Count > 0;

    public string Description => Describe(Host);

    /// <summary>The oldest Ingress of the owner's namespace that requests client certificates, or null.</summary>
    public IngressState? ClientValidator => Owner is null ? null : FindClientValidator(Owner.Key.Namespace);

    /// <summary>Returns the name of a host in messages.</summary>
    public static string Describe(string host) => host.Length == 0 ? "requests for unknown hosts" : $"host {host}";

    /// <summary>Returns whether a namespace has an admitted rule for the host.</summary>
    public bool ServesNamespace(string ns)
    {
        namespaces ??= [.. WithRules.Select(state => state.Key.Namespace)];
        return namespaces.Contains(ns);
    }

    /// <summary>Returns the oldest Ingress of a namespace that requests client certificates, or null.</summary>
    public IngressState? FindClientValidator(string ns)
    {
        validatorsByNamespace ??=
            WithRules.Where(state => state.ValidatesClients).ToLookup(state => state.Key.Namespace);
        return validatorsByNamespace[ns].FirstOrDefault();
    }

    /// <summary>Returns another Ingress of the same namespace that controls access to the host, or null.</summary>
    public IngressState? FindProtectedSibling(IngressState ingress)
    {
        protectedByNamespace ??= WithRules.Where(state => state.ControlsAccess && !IsSolver(state))
            .OrderByDescending(state => state.ControlsAccessItself).ToLookup(state => state.Key.Namespace);
        var sibling = protectedByNamespace[ingress.Key.Namespace].FirstOrDefault(other => other != ingress);

        // The default allow list of the class does not count if both Ingresses have it.
        return sibling?.ControlsAccessItself == true || ingress.Defaults.OverridesAllowList ? sibling : null;
    }

    /// <summary>
    /// Returns whether an Ingress serves only HTTP-01 challenges on the host. cert-manager creates such an Ingress for
    /// each renewal, with source ranges that allow every client.
    /// </summary>
    public static bool IsSolver(IngressState ingress, HostSpec spec) => ingress.DefaultBackend is null
        && spec.Paths is { Count: > 0 } paths
        && paths.TrueForAll(path => PathSpec.IsAcmePath(path.Path));

    public bool IsSolver(IngressState ingress) => IsSolver(ingress, ingress.GetSpec(Host));

    public bool IsOfOwner(IngressState ingress) => ingress.Key.Namespace == Owner?.Key.Namespace;

    /// <summary>Returns whether an Ingress may supply certificates and use <c>ssl-passthrough</c>.</summary>
    public bool ControlsTls(IngressState ingress) => AbsentOwner is null && IsOfOwner(ingress);

    /// <summary>Returns whether an Ingress of the same namespace makes the paths regular expressions.</summary>
    public bool UsesRegex(IngressState ingress) => regexNamespaces.Contains(ingress.Key.Namespace);

    /// <summary>Returns the match that a path has on this host.</summary>
    public HttpPathMatch GetMatch(IngressState ingress, PathSpec path) =>
        UsesRegex(ingress) && path != ingress.DefaultBackend ? GetRegexMatch(ingress, path) : path.Match;

    /// <summary>
    /// Returns a path as an expression. If the expression is invalid or its Ingress is over budget, the result matches
    /// every path that the expression could match.
    /// </summary>
    public static HttpPathMatch GetRegexMatch(IngressState ingress, PathSpec path)
    {
        var canCompile = ingress.Mode == IngressMode.Served && path.Expression.Error is null;
        return new HttpPathMatch(MatchTypes.RegexPrefix, canCompile ? path.Pattern : path.Expression.SimplePrefix);
    }

    public void Report(IngressState ingress, RoutingReason reason, string detail, string remedy) =>
        Report(ingress, reason.ToDiagnostic(detail, remedy));

    public void Report(IngressState ingress, Diagnostic error)
    {
        Errors.TryAdd(ingress.Key, []);
        Errors[ingress.Key].Add(error);
    }

    public void ReportOtherOwner(IngressState ingress, string field)
    {
        var cause = AbsentOwner is null
            ? $"Ingress {Owner!.Key} in another namespace has precedence"
            : $"namespace {AbsentOwner} owns the host";
        Report(
            ingress, RoutingReason.IngressConflict, $"{field} is not used for {Description}, because {cause}.",
            $"Set it in an Ingress of namespace {AbsentOwner ?? Owner!.Key.Namespace}, or use another host.");
    }
}
