using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;

namespace Clarion.Translation.Routes;

/// <summary>
/// The translated rules of a route and the errors found in them. Hostnames are added later, when the route attaches to
/// a listener.
/// </summary>
internal sealed record TranslatedRules
{
    /// <summary>The rules of an HTTPRoute or GRPCRoute.</summary>
    public IReadOnlyList<HttpRule> Http { get; init; } = [];

    /// <summary>The rules of a TLSRoute, TCPRoute or UDPRoute.</summary>
    public IReadOnlyList<StreamRule> Streams { get; init; } = [];

    /// <summary>The errors of the rules that were dropped as invalid or unsupported.</summary>
    public IReadOnlyList<Diagnostic> DroppedRuleErrors { get; init; } = [];

    /// <summary>The resolved backends of the rules, including those with an unusable BackendTLSPolicy.</summary>
    public IReadOnlyList<Backend> Backends { get; init; } = [];

    /// <summary>Whether rules were dropped and no remaining rule has a backend or a filter.</summary>
    public bool HasNoUsableRules { get; init; }

    /// <summary>Returns the rules in the form that the proxies receive.</summary>
    public RoutePart ToPart(DateTimeOffset? createdAt, ListenerId[] listeners, IReadOnlyList<string> hostnames) => new(
        createdAt,
        listeners,
        [.. Http.Select(rule => rule with { Hostnames = hostnames })],
        [.. Streams.Select(rule => rule with { Hostnames = hostnames })]);
}
