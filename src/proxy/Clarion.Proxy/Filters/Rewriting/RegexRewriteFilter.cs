using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Implements a policy's <c>regexRewrite</c>. <see cref="RuleSelector"/> has normalized the path.</summary>
internal sealed class RegexRewriteFilter(RegexSubstitution? substitution, string owner, NamespaceQueue queue)
    : RegexFilter(substitution, owner, queue)
{
    /// <summary>Shares each compiled rule between chains and snapshots for as long as the rule is alive.</summary>
    private static readonly ConditionalWeakTable<RegexRewriteRule, RegexSubstitution?> Cache = [];

    public static RegexRewriteFilter? Create(EffectivePolicy policy, FilterScope scope, NamespaceQueue queue)
    {
        if (policy.Find(entry => entry.RegexRewrite) is not { } rule)
            return null;
        var substitution = Cache.GetValue(rule, key => RegexSubstitution.Create(key).Substitution);
        return new RegexRewriteFilter(substitution, scope.Owner, queue);
    }

    protected override string GetTarget(Exchange exchange) => exchange.UpstreamTarget;

    protected override Task OnMatchAsync(Exchange exchange, string result, FilterChain next)
    {
        exchange.UpstreamTarget = result;
        return next.RunAsync(exchange);
    }
}
