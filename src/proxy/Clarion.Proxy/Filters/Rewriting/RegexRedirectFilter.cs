using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Implements a policy's <c>regexRedirect</c>.</summary>
internal sealed class RegexRedirectFilter(
    RegexSubstitution? substitution, int status, string owner, NamespaceQueue queue)
    : RegexFilter(substitution, owner, queue)
{
    public static RegexRedirectFilter? Create(LocalResponses responses, RequestRoute route, NamespaceQueue queue) =>
        responses.RegexRedirect is { } rule
            ? new RegexRedirectFilter(RegexSubstitution.Get(rule), rule.StatusCode, route.Owner, queue)
            : null;

    protected override string GetTarget(Exchange exchange) => exchange.RoutableRequest.MatchedTarget;

    protected override string GetRequestUri(Exchange exchange) => exchange.Target;

    protected override Task OnMatchAsync(Exchange exchange, string result, FilterChain next)
    {
        exchange.Context.Response.StatusCode = status;
        exchange.Context.Response.Headers.Location = result;
        return Task.CompletedTask;
    }
}
