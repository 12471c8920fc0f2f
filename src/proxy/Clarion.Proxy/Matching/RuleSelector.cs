using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Patterns;

namespace Clarion.Proxy.Matching;

/// <summary>
/// Selects the rule for a request without blocking the loop. The cost of matching depends on the tenant's routes
/// and on the length of the client's path, query and headers.
/// </summary>
/// <remarks>
/// Matching starts on the loop with a small limit, which ordinary requests do not reach. At that limit, it
/// starts again on the thread pool with a larger limit. Each namespace matches one such request at a time, so it cannot
/// occupy more than one thread.
/// </remarks>
internal sealed class RuleSelector(NamespaceQueue queue)
{
    /// <summary>The limit on the loop, in <see cref="MatchMeter"/> steps.</summary>
    internal const int MaxInlineSteps = 50_000;

    /// <summary>Creates the queue for the matches that exceed <see cref="MaxInlineSteps"/>.</summary>
    public static NamespaceQueue CreateQueue() =>
        new NamespaceQueue(slotsPerNamespace: 1, totalSlots: int.MaxValue, maxWaiting: 128);

    /// <summary>Matches a request against the rules of its listener.</summary>
    /// <returns>A completed task, unless matching is expensive.</returns>
    public ValueTask<RoutingResult> SelectAsync(Exchange exchange)
    {
        var selection = Select(exchange, MaxInlineSteps);
        return selection.Failure == Failure.MatchTooExpensive
            ? SelectOnThreadPoolAsync(exchange)
            : ValueTask.FromResult(selection);
    }

    private static RoutingResult Select(Exchange exchange, int steps)
    {
        var routing = exchange.Routing;
        var meter = exchange.MatchMeter;
        meter.Reset(steps);
        var match = routing.Route.Table.Select(routing.Request, routing.Route.Snapshot.Policies, meter);
        if (match.Rule is not null)
            return routing.WithRule(match);
        return meter.IsExhausted ? routing with { Failure = Failure.MatchTooExpensive } : routing;
    }

    private async ValueTask<RoutingResult> SelectOnThreadPoolAsync(Exchange exchange)
    {
        var owner = exchange.MatchMeter.ExhaustingRoute?.Text ?? exchange.Route.Port.Gateway;
        var ns = Quota.GetNamespace(owner).ToString();
        var selection = await queue.RunAsync(
            ns, () => Task.Run(() => Select(exchange, MatchMeter.MaxRequestSteps)), exchange.Context.RequestAborted);
        return selection ?? exchange.Routing with { Failure = Failure.MatchQueueFull };
    }
}
