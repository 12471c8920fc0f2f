using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;

namespace Clarion.Translation.Routes;

/// <summary>
/// The translated rules of a route and the errors found in them. Hostnames are added later, when the route attaches to
/// a listener.
/// </summary>
/// <param name="Kind">The route's kind, such as <c>HTTPRoute</c>.</param>
internal sealed record TranslatedRules(string Kind)
{
    /// <summary>The rules of an HTTPRoute or GRPCRoute.</summary>
    public IReadOnlyList<HttpRule> Http { get; init; } = [];

    /// <summary>The rules of a TLSRoute, TCPRoute or UDPRoute.</summary>
    public IReadOnlyList<StreamRule> Streams { get; init; } = [];

    /// <summary>The errors of the rules that were dropped as invalid or unsupported.</summary>
    public IReadOnlyList<Diagnostic> DroppedRuleErrors { get; init; } = [];

    /// <summary>Every backend lookup with its result. The rules stay valid while the results are unchanged.</summary>
    public IReadOnlyList<BackendLookup> BackendLookups { get; init; } = [];

    /// <summary>The errors of the backend references that cannot be resolved.</summary>
    public IReadOnlyList<Diagnostic> ReferenceErrors { get; init; } = [];

    /// <summary>
    /// The BackendTLSPolicies that target the route's backends, including those that do not take effect.
    /// </summary>
    public IReadOnlyCollection<PolicyState> Policies { get; init; } = [];

    /// <summary>Whether rules were dropped and no remaining rule has a backend or a filter.</summary>
    public bool HasNoUsableRules { get; init; }

    /// <summary>Returns the rules in the form that the proxies receive.</summary>
    public RoutePart ToPart(DateTimeOffset? createdAt, ListenerId[] listeners, IReadOnlyList<string> hostnames) => new(
        createdAt,
        listeners,
        [.. Http.Select(rule => rule with { Hostnames = hostnames })],
        [.. Streams.Select(rule => rule with { Hostnames = hostnames })]);
}

/// <summary>A backend reference of a route and the result of resolving it.</summary>
/// <param name="Field">The location of the reference, one of <see cref="ReferenceFields"/>.</param>
internal readonly record struct BackendLookup(BackendReference Reference, string Field, BackendResolution Resolution);
