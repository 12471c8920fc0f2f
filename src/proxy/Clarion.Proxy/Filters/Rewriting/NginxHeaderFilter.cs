using Clarion.Api.Policies;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// Adds and hides the same headers as ingress-nginx. It precedes the access controls, so that authorization servers
/// get the same description of the client as backends.
/// </summary>
internal sealed class NginxHeaderFilter : IFilter
{
    private static readonly HeaderName Scheme = HeaderName.Get("X-Scheme");
    private static readonly HeaderName ForwardedScheme = HeaderName.Get("X-Forwarded-Scheme");
    private static readonly HeaderName OriginalFor = HeaderName.Get("X-Original-Forwarded-For");
    private static readonly HeaderName OriginalHost = HeaderName.Get("X-Original-Forwarded-Host");

    /// <summary>
    /// The response headers that nginx hides. Following <c>X-Accel-Redirect</c> would let a backend reach the paths of
    /// other Ingresses.
    /// </summary>
    private static readonly string[] HiddenHeaders =
    [
        "Server", "X-Accel-Redirect", "X-Accel-Buffering", "X-Accel-Charset", "X-Accel-Expires", "X-Accel-Limit-Rate",
        "X-Pad",
    ];

    public static NginxHeaderFilter? Create(HttpRule? rule) =>
        rule is { UsesNginxHeaders: true } ? new NginxHeaderFilter() : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var headers = exchange.Headers;
        // Applications behind ingress-nginx can trust the first entry, which a client could forge in a longer chain.
        headers[ForwardedHeaders.For] = exchange.Client.Text;
        headers[OriginalFor] = exchange.ReceivedHeaders[GetClientIPHeader(exchange.Route.Port)];
        headers[OriginalHost] = exchange.ReceivedHeaders[ForwardedHeaders.Host.Text];
        headers[Scheme] = headers[ForwardedHeaders.Proto];
        headers[ForwardedScheme] = headers[ForwardedHeaders.Proto];
        if (headers[RequestId.Header] is [] or [""])
            headers[RequestId.Header] = RequestId.Generate();
        var response = exchange.Context.Response;
        response.OnStarting(static state => HideHeadersAsync((HttpResponse)state), response);
        return next.RunAsync(exchange);
    }

    private static string GetClientIPHeader(GatewayPort port) =>
        port.ClientIPHeader is { } name && !name.Equals(ClientIPPolicy.NoHeader, StringComparison.OrdinalIgnoreCase)
            ? name
            : ForwardedHeaders.For.Text;

    private static Task HideHeadersAsync(HttpResponse response)
    {
        foreach (var name in HiddenHeaders)
            response.Headers.Remove(name);
        return Task.CompletedTask;
    }
}
