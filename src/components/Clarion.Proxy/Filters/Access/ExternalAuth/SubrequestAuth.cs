using System.Net;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>Authorizes requests as ingress-nginx's <c>auth-url</c> does (<see cref="AuthSubrequest"/>).</summary>
internal sealed class SubrequestAuth : IAuthProtocol
{
    public EndpointRequest CreateRequest(
        Exchange exchange, AuthServer server, Upstream upstream, BackendEndpoint endpoint, byte[] body)
    {
        var settings = server.Subrequest!;
        var request = exchange.Context.Request;
        var target = RequestVariables.Expand(settings.Target, exchange);
        var message = HttpClientForwarder.CreateRequest(
            exchange.Context, upstream, endpoint, server.UsesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            target.StartsWith('/') ? target : "/" + target, new ByteArrayContent(body), IsSentToServer);
        message.Method = HttpMethod.Parse(settings.Method ?? "GET");
        if (settings.Host is not null)
            HttpAuth.SetHeader(message, "Host", RequestVariables.Expand(settings.Host, exchange));
        HttpAuth.SetHeader(message, "X-Original-URL", $"{request.Scheme}://{exchange.Host}{exchange.Target}");
        HttpAuth.SetHeader(message, "X-Original-Method", request.Method);
        HttpAuth.SetHeader(message, "X-Auth-Request-Redirect", exchange.Target);
        HttpAuth.SetHeader(message, "X-Sent-From", "nginx-ingress-controller");
        if (settings.Method is not null)
        {
            HttpAuth.SetHeader(message, "X-Original-URI", exchange.Target);
            HttpAuth.SetHeader(message, "X-Scheme", request.Scheme);
        }

        return message;
    }

    public Task<bool> ApplyDecisionAsync(
        Exchange exchange, AuthServer server, HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.IsSuccessStatusCode)
        {
            CopyHeaders(exchange, server, response);
            return Task.FromResult(true);
        }

        var status = (int)response.StatusCode;
        if (response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
            throw new IOException($"The authorization server responded with {status} instead of 2xx, 401 or 403.");
        if (!SignInRedirect.TrySend(exchange, server, status, HttpAuth.GetValues(response, "Set-Cookie")))
        {
            exchange.Context.Response.StatusCode = status;
            exchange.Context.Response.Headers.WWWAuthenticate = HttpAuth.GetValues(response, "WWW-Authenticate");
        }

        return Task.FromResult(false);
    }

    /// <summary>The subrequest has no body, so it must not wait for <c>100 Continue</c>.</summary>
    private static bool IsSentToServer(string name) =>
        HeaderRules.IsAccessibleToAuthServer(name) && !name.Equals("Expect", StringComparison.OrdinalIgnoreCase);

    private static void CopyHeaders(Exchange exchange, AuthServer server, HttpResponseMessage response)
    {
        if (HttpAuth.GetValues(response, "Set-Cookie") is { Length: > 0 } cookies)
            HeaderRules.AddToResponse(exchange.Context, "Set-Cookie", cookies);
        var headers = exchange.Context.Request.Headers;
        foreach (var name in server.Settings.Http?.AllowedResponseHeaders ?? [])
        {
            if (!HeaderRules.IsToken(name) || !HeaderRules.IsAccessibleToAuthServer(name))
                continue;
            // A listed header comes only from the server, even if the server has received it, as with Authorization.
            headers.Remove(name);
            if (HttpAuth.GetValues(response, name) is { Length: > 0 } values)
                headers[name] = new StringValues(values);
        }
    }
}
