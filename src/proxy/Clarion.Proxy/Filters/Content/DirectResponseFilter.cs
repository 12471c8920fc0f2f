using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Content;

/// <summary>Implements a policy's <c>directResponse</c>, which ends the chain.</summary>
/// <param name="owner">See <see cref="RequestRoute.Owner"/>.</param>
internal sealed class DirectResponseFilter(DirectResponseRule rule, string owner, ContentSender sender) : IFilter
{
    public static DirectResponseFilter? Create(LocalResponses responses, RequestRoute route, ContentSender sender) =>
        responses.DirectResponse is { } rule ? new DirectResponseFilter(rule, route.Owner, sender) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.SetLocalReply(Failure.DirectResponse, rule.StatusCode);
        return rule.Content is not null && ContentRules.AllowsBody(rule.StatusCode)
            ? sender.SendAsync(exchange, owner, rule.Content)
            : Task.CompletedTask;
    }
}
