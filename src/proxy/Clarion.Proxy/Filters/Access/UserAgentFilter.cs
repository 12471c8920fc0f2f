using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Matching;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Implements a policy's <c>blockedUserAgents</c>, within the limits of <see cref="RuleSelector"/>.</summary>
/// <param name="owner">See <see cref="RequestRoute.Owner"/>.</param>
internal sealed class UserAgentFilter(List<PatternList> lists, string owner, NamespaceQueue queue) : IFilter
{
    /// <summary>The number of characters that are matched. A client that pads its name could also change it.</summary>
    private const int MaxLength = 512;

    /// <summary>Shares each compiled list between chains and snapshots for as long as its policy is alive.</summary>
    private static readonly ConditionalWeakTable<IReadOnlyList<string>, PatternList> Cache = [];

    public static UserAgentFilter? Create(EffectivePolicy policy, RequestRoute route, NamespaceQueue queue)
    {
        var lists = policy.GetAll(entry => entry.BlockedUserAgents)
            .ConvertAll(entry => Cache.GetValue(entry.Value, patterns => new PatternList(patterns)));
        return lists.Count > 0 ? new UserAgentFilter(lists, route.Owner, queue) : null;
    }

    public async Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        bool? isBlocked = IsBlocked(exchange, RuleSelector.MaxInlineSteps);
        if (exchange.MatchMeter.IsExhausted)
        {
            isBlocked = await queue.RunAsync(
                Quota.GetNamespace(owner).ToString(),
                () => Task.Run(() => IsBlocked(exchange, MatchMeter.MaxRequestSteps)),
                exchange.Context.RequestAborted);
        }

        if (isBlocked is null)
            exchange.Fail(Failure.MatchQueueFull);
        else if (exchange.MatchMeter.IsExhausted)
            exchange.Fail(Failure.MatchTooExpensive);
        else if (isBlocked.Value)
            exchange.Fail(Failure.UserAgentBlocked);
        else
            await next.RunAsync(exchange);
    }

    private bool IsBlocked(Exchange exchange, int steps)
    {
        exchange.MatchMeter.Reset(steps);
        var userAgent = exchange.ReceivedHeaders.UserAgent.ToString();
        var length = Math.Min(userAgent.Length, MaxLength);
        return lists.Exists(list => list.Matches(userAgent.AsSpan(0, length), exchange.MatchMeter));
    }
}
