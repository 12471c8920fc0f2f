using System.Net;
using System.Net.Http.Headers;
using Clarion.Api.Gateways;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>
/// Authorizes requests over HTTP. <see cref="AuthServer.HasFixedPath"/> and <see cref="AuthSubrequest"/> describe how
/// policies and ingress-nginx's <c>auth-url</c> differ from Gateway API's filter.
/// </summary>
internal sealed class HttpAuth : IAuthProtocol
{
    /// <summary>
    /// The response headers that describe the response itself. A request header with such a name is unrelated, and can
    /// be part of a signature.
    /// </summary>
    private static readonly string[] MessageHeaders = ["Cache-Control", "Date", "Pragma", "Via", RequestId.Header.Text];

    /// <summary>The headers in which an authorization server names the user, the preferred one first.</summary>
    public static string[] UserHeaders { get; } =
    [
        "X-Auth-Request-User", "Remote-User", "X-Authentik-Username", "X-Forwarded-User", "X-User",
        "X-Auth-Request-Email",
    ];

    /// <summary>Returns whether a server can set a request header.</summary>
    public static bool CanSet(AuthServer server, string name) =>
        server.Settings.Http?.AllowedResponseHeaders is { Count: > 0 } listed
            ? listed.Contains(name, CanonicalHeaderName.Comparer)
            : server.Settings.Protocol == "GRPC" || IsPolicyServer(server);

    /// <summary>Returns whether a server's settings name a request header as an input for its decision.</summary>
    public static bool NeedsClientValue(AuthServer server, string name) =>
        IsSentToServer(name, server.Settings.Http ?? server.Settings.Grpc)
        || (server.Subrequest?.DerivedHeaders ?? [])
            .Any(header => CanonicalHeaderName.Comparer.Equals(header.Name, name));

    /// <summary>
    /// Removes the identity headers that only the authorization server may set. Otherwise a client could spoof a header
    /// that the server omits.
    /// </summary>
    /// <param name="trustedHeaders">The headers that an earlier authorization server has set. They are kept.</param>
    /// <param name="isSkipped">Whether the server is not queried, and therefore needs none of the headers.</param>
    public static void RemoveSpoofedHeaders(
        IHeaderDictionary headers, AuthServer server, HashSet<string> trustedHeaders, bool isSkipped)
    {
        var settings = server.Settings.Http;
        var allowedResponseHeaders = (settings?.AllowedResponseHeaders ?? []).ToHashSet(CanonicalHeaderName.Comparer);

        // The server can need the client's value of a header that its response then replaces, such as a cookie.
        if (!isSkipped && server.Subrequest?.DerivedHeaders is { } derived)
            allowedResponseHeaders.ExceptWith(derived.Select(header => header.Name));
        foreach (var name in headers.Keys.ToList())
        {
            var isIdentityHeader = allowedResponseHeaders.Contains(name) || HeaderName.Get(name).IsIdentity;
            if (isSkipped)
                isIdentityHeader |= UserHeaders.Contains(name, CanonicalHeaderName.Comparer);
            if (isIdentityHeader && HeaderRules.IsAccessibleToAuthServer(name)
                && (isSkipped || !IsSentToServer(name, settings)) && !trustedHeaders.Contains(name))
                headers.Remove(name);
        }
    }

    public EndpointRequest CreateRequest(
        Exchange exchange, AuthServer server, Upstream upstream, BackendEndpoint endpoint, byte[] body)
    {
        var subrequest = server.Subrequest;
        var target = subrequest is null
            ? server.Settings.Http?.Path ?? ""
            : RequestVariables.Expand(subrequest.Target, exchange);
        // A fixed path prevents the client from choosing a path that returns 200 to everyone, such as /ping.
        if (IsGatewayFilter(server))
            target += exchange.Target;
        var message = HttpClientForwarder.CreateRequest(
            exchange, upstream, endpoint, server.UsesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            target.StartsWith('/') ? target : "/" + target, new ByteArrayContent(body),
            name => subrequest is null
                ? IsSentToServer(name, server.Settings.Http)
                : HeaderRules.IsAccessibleToAuthServer(name));
        foreach (var credentials in exchange.ProxyAuthorization)
            message.Headers.TryAddWithoutValidation("Proxy-Authorization", credentials);
        if (IsGatewayFilter(server))
            return message;

        // nginx and Traefik send GET, and Authelia's endpoints for them do not authorize methods such as POST.
        var request = exchange.Context.Request;
        message.Method = HttpMethod.Parse(subrequest?.Method ?? "GET");
        SetHeader(message, "X-Original-URL", $"{request.Scheme}://{exchange.Host}{exchange.Target}");
        SetHeader(message, "X-Original-Method", request.Method);
        if (subrequest is not null)
        {
            DescribeSubrequest(message, exchange, subrequest);
        }
        else
        {
            SetHeader(message, "X-Forwarded-Method", request.Method);
            SetHeader(message, "X-Forwarded-Uri", exchange.Target);
        }

        return message;
    }

    public async Task<bool> ApplyDecisionAsync(
        Exchange exchange, AuthServer server, string login, HttpResponseMessage response, ResponseMeter meter,
        CancellationToken cancellationToken)
    {
        var context = exchange.Context;
        var status = (int)response.StatusCode;
        if (status == StatusCodes.Status101SwitchingProtocols)
            throw new IOException("The authorization server responded with 101 Switching Protocols.");
        if (IsGatewayFilter(server) ? status == StatusCodes.Status200OK : response.IsSuccessStatusCode)
        {
            if (IsGatewayFilter(server))
                RemoveReturnedHeaders(exchange, response);
            CopyHeaders(context, server, response);
            if (server.Subrequest?.DerivedHeaders is { } derived)
                SetDerivedHeaders(exchange, derived, response);
            foreach (var name in UserHeaders)
            {
                if (response.Headers.NonValidated.TryGetValues(name, out var user))
                    exchange.Authentication!.AddUser(login, user.ToString());
            }

            return true;
        }

        if (TryLeaveToOtherLogin(exchange, server, response) || exchange.Authentication!.TryLimitRejection(exchange)
            || SignInRedirect.TrySend(exchange, server, status, GetValues(response, "Set-Cookie")))
            return false;
        if (server.Subrequest is null)
        {
            // The client receives the server's response, so that sign-in pages and redirects work.
            await BufferBodyAsync(response, meter, cancellationToken);
            await HttpClientForwarder.CopyResponseAsync(exchange, response, context.RequestAborted);
            return false;
        }

        if (status is not (StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden))
            throw new IOException($"The authorization server responded with {status} instead of 2xx, 401 or 403.");
        exchange.SetLocalReply(Failure.Denied, status);
        context.Response.Headers.WWWAuthenticate = GetValues(response, "WWW-Authenticate");
        return false;
    }

    /// <summary>Applies <see cref="Authentication.ReplacedDenials"/>. Only the server's challenges are kept.</summary>
    private static bool TryLeaveToOtherLogin(Exchange exchange, AuthServer server, HttpResponseMessage response)
    {
        var authentication = exchange.Authentication!;
        if (authentication.ReplacedDenials == ReplacedDenials.None)
            return false;
        var status = (int)response.StatusCode;
        if (status >= StatusCodes.Status500InternalServerError)
            throw new IOException($"The authorization server responded with {status}.");
        var redirects = (status is >= 300 and < 400 && server.Subrequest is null)
            || (status == StatusCodes.Status401Unauthorized && server.SignInUrl is not null);
        authentication.IsDenialReplaced = redirects
            ? authentication.ReplacedDenials == ReplacedDenials.All
            : status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;
        if (authentication.IsDenialReplaced)
            exchange.Context.Response.Headers.WWWAuthenticate = GetValues(response, "WWW-Authenticate");
        return authentication.IsDenialReplaced;
    }

    /// <summary>Reads the whole body first, so that the server's deadline does not apply to a slow client.</summary>
    private static async Task BufferBodyAsync(
        HttpResponseMessage response, ResponseMeter meter, CancellationToken cancellationToken)
    {
        using var original = response.Content;
        var body = await meter.ReadBodyAsync(response, IAuthProtocol.MaxBodyBytes, cancellationToken);
        response.Content = new ReadOnlyMemoryContent(body);
        foreach (var (name, values) in original.Headers.NonValidated)
            response.Content.Headers.TryAddWithoutValidation(name, values);
    }

    private static bool IsGatewayFilter(AuthServer server) => server is { HasFixedPath: false, Subrequest: null };

    private static bool IsPolicyServer(AuthServer server) => server is { HasFixedPath: true, Subrequest: null };

    private static void DescribeSubrequest(HttpRequestMessage message, Exchange exchange, AuthSubrequest settings)
    {
        var request = exchange.Context.Request;
        if (settings.Host is not null)
            SetHeader(message, "Host", RequestVariables.Expand(settings.Host, exchange));
        SetHeader(message, "X-Auth-Request-Redirect", exchange.Target);
        SetHeader(message, "X-Sent-From", "nginx-ingress-controller");
        if (settings.Method is not null)
        {
            SetHeader(message, "X-Original-URI", exchange.Target);
            SetHeader(message, "X-Scheme", request.Scheme);
        }

        if (settings.Headers is null)
            return;
        var changes = RequestVariables.Expand(settings.Headers, exchange)
            ?? throw new IOException("The headers of auth-snippet are too long after expanding their variables.");
        foreach (var name in changes.Remove ?? [])
            RemoveHeader(message, name);
        foreach (var header in changes.Set ?? [])
        {
            RemoveHeader(message, header.Name);
            if (!message.Headers.TryAddWithoutValidation(header.Name, header.Value))
                message.Content?.Headers.TryAddWithoutValidation(header.Name, header.Value);
        }
    }

    /// <summary>Removes all spellings of a header, which can also be a content header.</summary>
    private static void RemoveHeader(HttpRequestMessage message, string name)
    {
        HttpHeaders?[] collections = [message.Headers, message.Content?.Headers];
        foreach (var headers in collections.OfType<HttpHeaders>())
        {
            var names = headers.NonValidated.Select(header => header.Key).ToList();
            foreach (var spelling in names.Where(key => CanonicalHeaderName.Comparer.Equals(key, name)))
                headers.Remove(spelling);
        }
    }

    /// <summary>
    /// Removes the client's copy of each header that the server returns. A backend can trust such a header although the
    /// filter does not list it, because Gateway API before v1.7.1 copied all headers by default.
    /// </summary>
    private static void RemoveReturnedHeaders(Exchange exchange, HttpResponseMessage response)
    {
        foreach (var (name, _) in response.Headers.NonValidated)
        {
            var isFromClient = HeaderName.Get(name).IsAcceptedFromClients
                && !exchange.Authentication!.TrustedHeaders.Contains(name);
            if (isFromClient && HeaderRules.IsAccessibleToAuthServer(name)
                && !MessageHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
                exchange.Headers.Remove(name);
        }
    }

    private static void CopyHeaders(HttpContext context, AuthServer server, HttpResponseMessage response)
    {
        var listed = server.Settings.Http?.AllowedResponseHeaders ?? [];
        var copiesAll = listed.Count == 0 && IsPolicyServer(server);
        if (server.Subrequest is not null)
        {
            // A listed header comes only from the server, even if the server has received it, as with Authorization.
            foreach (var name in listed.Where(HeaderRules.IsAccessibleToAuthServer))
                context.Request.Headers.Remove(name);
        }

        var connectionOptions = HeaderRules.ParseConnectionOptions(response);
        // Content headers are not copied, because they describe the body of the authorization response.
        foreach (var (name, values) in response.Headers.NonValidated)
        {
            if (name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase))
                HeaderRules.AddToResponse(context, name, [.. values]);
            else if (HeaderRules.IsAccessibleToAuthServer(name) && HeaderRules.IsEndToEnd(name, connectionOptions)
                && (copiesAll || listed.Contains(name, StringComparer.OrdinalIgnoreCase)))
                context.Request.Headers[name] = values.ToArray();
        }
    }

    /// <summary>As in nginx, a header with an empty value is not sent.</summary>
    private static void SetDerivedHeaders(
        Exchange exchange, IReadOnlyList<HttpHeader> templates, HttpResponseMessage response)
    {
        var expanded = RequestVariables.Expand(new HttpHeaderFilter(Set: templates), exchange, response.Headers)
            ?? throw new IOException("The values of auth_request_set are too long.");
        foreach (var header in expanded.Set!)
        {
            exchange.Headers.Remove(header.Name);
            if (header.Value.Trim(' ') is { Length: > 0 } value)
                exchange.Headers[header.Name] = value;
        }
    }

    /// <summary>Returns the values of a response header as the server sent them.</summary>
    private static string[] GetValues(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? [.. values] : [];

    private static void SetHeader(HttpRequestMessage message, string name, string value)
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
