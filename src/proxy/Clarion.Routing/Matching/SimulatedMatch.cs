using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>The proxy's selection for a GET request without headers, for the commands that predict it.</summary>
/// <param name="Listener">The listener for the request's host, or null if there is none.</param>
/// <param name="Rule">The HTTP rule, or null if none matches or the meter is exhausted.</param>
public sealed record SimulatedMatch(GatewayListener? Listener, HttpRule? Rule)
{
    /// <summary>Whether the proxy rejects the request, because a backend could read its path differently.</summary>
    public bool IsAmbiguous { get; private init; }

    /// <inheritdoc cref="RouteSelection.Hidden"/>
    public HiddenRules? Hidden { get; private init; }

    /// <summary>Selects the listener, checks the path and selects the rule, as a proxy does.</summary>
    /// <param name="policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
    public static SimulatedMatch Find(
        RouteTable table, CanonicalRequest request, IReadOnlyDictionary<string, ProxyPolicy> policies, MatchMeter meter)
    {
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(request);
        if (table.FindListener(request.Host) is not { } listener)
            return new SimulatedMatch(Listener: null, Rule: null);
        if (listener.Streams is not null)
            return new SimulatedMatch(listener, Rule: null);

        request = request.ForListener(listener);
        var selection = table.Select(request, policies, meter);
        var (rule, spelling) = selection;
        return new SimulatedMatch(listener, rule)
        {
            Hidden = selection.Hidden,
            IsAmbiguous = rule is not null && (request.LeavesNginxRoot || spelling == SafeSpelling.None),
        };
    }
}
