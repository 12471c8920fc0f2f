using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Matching;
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

    /// <summary>The limit on the thread pool, in <see cref="MatchMeter"/> steps.</summary>
    internal const int MaxSteps = 5_000_000;

    /// <summary>Creates the queue for the matches that exceed <see cref="MaxInlineSteps"/>.</summary>
    public static NamespaceQueue CreateQueue() =>
        new NamespaceQueue(slotsPerNamespace: 1, totalSlots: int.MaxValue, maxWaiting: 128);

    /// <summary>Sets <see cref="Exchange.Rule"/> and <see cref="Exchange.ForwardedTarget"/>.</summary>
    /// <returns>A completed task, unless matching is expensive.</returns>
    public ValueTask<RuleSelection> SelectAsync(Exchange exchange, RouteTable table)
    {
        var selection = Select(exchange, table, MaxInlineSteps);
        return selection == RuleSelection.TooExpensive
            ? SelectOnThreadPoolAsync(exchange, table)
            : ValueTask.FromResult(selection);
    }

    private static RuleSelection Select(Exchange exchange, RouteTable table, int steps)
    {
        exchange.MatchMeter.Reset(steps);
        var selection = table.Select(exchange.RoutableRequest, exchange.Snapshot.Policies, exchange.MatchMeter);
        var (rule, spelling) = selection;
        exchange.Rule = rule;
        if (rule is null)
            return exchange.MatchMeter.IsExhausted ? RuleSelection.TooExpensive : RuleSelection.NoRoute;
        if (selection.Rewritten is { } rewritten)
        {
            // As in nginx, redirects and authorization servers still get the URL that the client requested.
            exchange.Target = exchange.RoutableRequest.MatchedTarget;
            exchange.RoutableRequest = rewritten;
            exchange.UpstreamTarget = spelling == SafeSpelling.Matched ? rewritten.MatchedTarget : rewritten.Target;
        }
        else if (spelling is SafeSpelling.Normalized or SafeSpelling.Matched)
        {
            if (spelling == SafeSpelling.Matched)
                exchange.Target = exchange.RoutableRequest.MatchedTarget;
            exchange.ForwardedTarget = exchange.Target;
        }

        return spelling == SafeSpelling.None ? RuleSelection.Ambiguous : RuleSelection.Selected;
    }

    private async ValueTask<RuleSelection> SelectOnThreadPoolAsync(Exchange exchange, RouteTable table)
    {
        var ns = Quota.GetNamespace(exchange.MatchMeter.ExhaustingRoute ?? exchange.Port.Gateway).ToString();
        var selection = await queue.RunAsync(
            ns, () => Task.Run(() => Select(exchange, table, MaxSteps)), exchange.Context.RequestAborted);
        return selection ?? RuleSelection.QueueFull;
    }
}

/// <summary>The result of <see cref="RuleSelector.SelectAsync"/>.</summary>
internal enum RuleSelection
{
    Selected,
    NoRoute,

    /// <summary>No spelling of the request is safe to forward.</summary>
    Ambiguous,

    /// <summary>Matching exceeded its limit.</summary>
    TooExpensive,

    /// <summary>Too many expensive requests were waiting, or the client stopped waiting.</summary>
    QueueFull,
}
