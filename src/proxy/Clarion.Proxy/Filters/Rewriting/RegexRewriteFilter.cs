using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Implements a policy's <c>regexRewrite</c>. <see cref="RuleSelector"/> has normalized the path.</summary>
internal sealed class RegexRewriteFilter(RegexSubstitution? substitution, string owner, NamespaceQueue queue)
    : RegexFilter(substitution, owner, queue)
{
    public static RegexRewriteFilter? Create(EffectivePolicy policy, RequestRoute route, NamespaceQueue queue) =>
        policy.Find(entry => entry.RegexRewrite) is { } rule
            ? new RegexRewriteFilter(RegexSubstitution.Get(rule), route.Owner, queue)
            : null;

    protected override string GetTarget(Exchange exchange) => exchange.UpstreamTarget;

    protected override Task OnMatchAsync(Exchange exchange, string result, FilterChain next)
    {
        exchange.UpstreamTarget = result;
        return next.RunAsync(exchange);
    }
}
