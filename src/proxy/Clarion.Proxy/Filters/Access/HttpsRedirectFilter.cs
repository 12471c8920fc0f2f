using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Redirects cleartext requests to HTTPS on the default port. A request that a trusted proxy received over HTTPS is not
/// redirected.
/// </summary>
internal sealed class HttpsRedirectFilter : IFilter
{
    public static HttpsRedirectFilter? Create(LocalResponses responses) =>
        responses.RedirectsToHttps ? new HttpsRedirectFilter() : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next) =>
        exchange.Context.Request.IsHttps || AcmeChallenges.IsChallenge(exchange)
            ? next.RunAsync(exchange)
            : RedirectAsync(exchange);

    public static Task RedirectAsync(Exchange exchange)
    {
        // An HTTP/1.0 request can lack the host.
        var host = exchange.RoutableRequest.Host.ToString();
        if (host.Length == 0)
            return exchange.FailAsync(Failure.BadRequest);
        exchange.Context.Response.Headers.Location = $"https://{host}{exchange.Routing.ForwardedTarget}";
        return exchange.FailAsync(Failure.HttpsRedirect);
    }
}
