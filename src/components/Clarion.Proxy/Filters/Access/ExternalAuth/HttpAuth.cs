using System.Net;
using Clarion.Api.Gateways;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>
/// Authorizes requests over HTTP. <see cref="AuthServer.HasFixedPath"/> describes the two variants. If the server
/// denies a request, the client receives the server's response, so that sign-in pages and redirects work.
/// </summary>
internal sealed class HttpAuth : IAuthProtocol
{
    /// <summary>
    /// The prefixes of the headers in which oauth2-proxy, Authentik and Authelia pass the user's identity.
    /// </summary>
    private static readonly string[] IdentityHeaderPrefixes = ["X-Auth-Request-", "X-Authentik-", "Remote-"];

    /// <summary>
    /// Removes the identity headers that only the authorization server may set. Otherwise a client could spoof a header
    /// that the server omits.
    /// </summary>
    /// <param name="trustedHeaders">The headers that an earlier authorization server has set. They are kept.</param>
    public static void RemoveSpoofedHeaders(
        IHeaderDictionary headers, ExternalAuthSettings? settings, HashSet<string> trustedHeaders)
    {
        var allowedResponseHeaders = (settings?.AllowedResponseHeaders ?? []).Select(HeaderRules.NormalizeName);
        foreach (var name in headers.Keys.ToList())
        {
            var normalizedName = HeaderRules.NormalizeName(name);
            var isIdentityHeader = allowedResponseHeaders.Contains(normalizedName, StringComparer.OrdinalIgnoreCase)
                || IdentityHeaderPrefixes.Any(
                    prefix => normalizedName.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
            if (isIdentityHeader && HeaderRules.IsAccessibleToAuthServer(name) && !IsSentToServer(name, settings)
                && !trustedHeaders.Contains(name))
                headers.Remove(name);
        }
    }

    public EndpointRequest CreateRequest(
        Exchange exchange, AuthServer server, Upstream upstream, BackendEndpoint endpoint, byte[] body)
    {
        var path = server.Settings.Http?.Path ?? "";
        if (path.Length > 0 && path[0] != '/')
            path = "/" + path;
        // A fixed path prevents the client from choosing a path that returns 200 to everyone, such as /ping.
        var target = server.HasFixedPath ? path : path + exchange.Target;
        var message = HttpClientForwarder.CreateRequest(
            exchange.Context, upstream, endpoint, server.UsesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            target, new ByteArrayContent(body), name => IsSentToServer(name, server.Settings.Http));
        if (server.HasFixedPath)
        {
            SetHeader(message, "X-Forwarded-Method", exchange.Context.Request.Method);
            SetHeader(message, "X-Forwarded-Uri", exchange.Target);
        }

        return message;
    }

    public async Task<bool> ApplyDecisionAsync(
        Exchange exchange, AuthServer server, HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var context = exchange.Context;
        if (response.StatusCode == HttpStatusCode.SwitchingProtocols)
            throw new IOException("The authorization server responded with 101 Switching Protocols.");
        var isAllowed = server.HasFixedPath ? response.IsSuccessStatusCode : response.StatusCode == HttpStatusCode.OK;
        if (!isAllowed)
        {
            if (!SignInRedirect.TrySend(exchange, server, (int)response.StatusCode, GetValues(response, "Set-Cookie")))
                await HttpClientForwarder.CopyResponseAsync(exchange, response, context.RequestAborted);
            return false;
        }

        var allowedResponseHeaders = server.Settings.Http?.AllowedResponseHeaders ?? [];
        var connectionOptions = HeaderRules.ParseConnectionOptions(response.Headers.Connection);
        // Content headers are not copied, because they describe the body of the authorization response.
        foreach (var (name, values) in response.Headers.NonValidated)
        {
            if (name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase))
                HeaderRules.AddToResponse(context, name, [.. values]);
            else if (HeaderRules.IsAccessibleToAuthServer(name) && HeaderRules.IsEndToEnd(name, connectionOptions)
                && (allowedResponseHeaders.Count == 0
                    || allowedResponseHeaders.Contains(name, StringComparer.OrdinalIgnoreCase)))
                context.Request.Headers[name] = new Microsoft.Extensions.Primitives.StringValues([.. values]);
        }

        return true;
    }

    /// <summary>Returns the values of a response header as the server sent them.</summary>
    public static string[] GetValues(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? [.. values] : [];

    public static void SetHeader(HttpRequestMessage message, string name, string value)
    {
        message.Headers.Remove(name);
        message.Headers.TryAddWithoutValidation(name, value);
    }

    /// <summary>Returns whether a request header is sent to the authorization server.</summary>
    private static bool IsSentToServer(string name, ExternalAuthSettings? settings) =>
        HeaderRules.IsAccessibleToAuthServer(name)
        && (name.Equals("Authorization", StringComparison.OrdinalIgnoreCase)
            || ForwardedHeaders.DescribesClient(name)
            || settings?.AllowedHeaders?.Contains(name, StringComparer.OrdinalIgnoreCase) == true);
}
