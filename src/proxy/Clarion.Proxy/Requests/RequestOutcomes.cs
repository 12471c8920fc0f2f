using System.Buffers;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>Decides what a completed request shows about its route, and describes the request for the CLI.</summary>
internal static class RequestOutcomes
{
    /// <summary>The length limit for the first segment of a path, which the client chooses.</summary>
    private const int MaxSegmentLength = 32;

    /// <summary>The size in bytes up to which a request body fits into the buffers of any server.</summary>
    private const int MaxSmallBodyLength = 16 * 1024;

    /// <summary>A client that disconnects sooner has usually lost interest, for example by following a link.</summary>
    private static readonly TimeSpan MinHangDuration = TimeSpan.FromSeconds(1.5);

    /// <summary>The characters after which a path can contain a token.</summary>
    private static readonly SearchValues<char> SegmentDelimiters = SearchValues.Create("/?;%&=:");

    private static readonly Failure RedirectLoop =
        new(FailureCause.RedirectLoop, "The redirect leads to the URL that was requested.");

    private static readonly Failure EndpointRedirectLoop =
        new(FailureCause.EndpointRedirectLoop, "The endpoint redirects to the URL that was requested.");

    /// <summary>Returns the status code, or 0 if the client got no response.</summary>
    public static int GetStatus(Exchange exchange) => HasResponse(exchange) ? exchange.Context.Response.StatusCode : 0;

    /// <summary>Returns the <see cref="LocalReplyReason"/>, which includes an authorization server's hang.</summary>
    public static string? GetReason(Exchange exchange, Failure? failure) =>
        failure?.Cause == FailureCause.NoResponse && exchange.EndpointAddress is null
            ? LocalReplyReason.AuthFailed
            : exchange.Reason;

    public static RequestView Describe(Exchange exchange, Failure? failure)
    {
        var path = exchange.Target.AsSpan().TrimStart('/');
        var end = path.IndexOfAny(SegmentDelimiters);
        var segment = path[..Math.Min(end < 0 ? path.Length : end, MaxSegmentLength)];
        var printable = FailureLog.ToPrintable($"/{segment}");
        return new RequestView(exchange.Time.GetUtcNow(), GetStatus(exchange), printable)
        {
            Route = exchange.Rule is { } rule ? rule.Route.ToObjectId(FailureKey.GetKind(rule)) : null,
            Reason = GetReason(exchange, failure),
            Cause = failure?.Cause,
            Endpoint = exchange.EndpointAddress,
        };
    }

    /// <summary>Describes a status for which the request path has recorded no failure.</summary>
    public static Failure DescribeStatus(Exchange exchange, int status) => exchange.LocalReply switch
    {
        null => new Failure(FailureCause.UpstreamStatus, $"The endpoint responded with status {status}."),
        { Reason: LocalReplyReason.Denied } =>
            new Failure(FailureCause.UpstreamStatus, $"The authorization server responded with status {status}."),
        { Reason: LocalReplyReason.NoBackend } => Failure.InvalidBackend,
        var reply => reply.WithDetail($"The proxy rejected the request with status {status}."),
    };

    /// <summary>Returns the failure that shows that the route is broken, or null if the request shows none.</summary>
    public static Failure? FindFailure(Exchange exchange)
    {
        if (exchange.Reason == LocalReplyReason.HttpsRedirect && IsFromHttpsProxy(exchange))
        {
            return new Failure(
                FailureCause.RedirectLoop,
                $"{exchange.Downstream.Peer.Text} claims to terminate TLS, and is redirected to HTTPS again. If it is "
                + "your tunnel or proxy, add it to clientIP.trustedProxies.");
        }

        if (exchange.LocalReply is { Side: FaultSide.None or FaultSide.Client or FaultSide.Load })
            return null;
        if (!HasResponse(exchange))
            return exchange.Failure is null ? FindHang(exchange) : RemoveIfCausedByClient(exchange, exchange.Failure);
        if (IsRedirectLoop(exchange))
            return exchange.HasEndpointResponse ? EndpointRedirectLoop : RedirectLoop;
        // Applications often end a working WebSocket connection with a reset.
        var failure = exchange.Upgrade is null ? exchange.Failure : null;
        var status = exchange.Context.Response.StatusCode;
        if (status >= StatusCodes.Status500InternalServerError)
            failure = exchange.Failure ?? DescribeStatus(exchange, status);
        return failure is null ? null : RemoveIfCausedByClient(exchange, failure);
    }

    /// <summary>Kestrel sets the status 499 for a request that is aborted before its response has started.</summary>
    private static bool HasResponse(Exchange exchange) => exchange.HasEndpointResponse
        || exchange.Context.Response.StatusCode != StatusCodes.Status499ClientClosedRequest;

    /// <summary>Any client can send the header, so it counts only if it comes from a private network.</summary>
    private static bool IsFromHttpsProxy(Exchange exchange) =>
        exchange.ReceivedHeaders[ForwardedHeaders.Proto.Text] == "https"
        && IpAddress.From(exchange.Downstream.Peer.Value).IsPrivate;

    private static Failure? FindHang(Exchange exchange)
    {
        var wasWaiting = exchange.EndpointAddress is not null || exchange.AuthMeters.Length > 0;
        if (!wasWaiting || exchange.Framing.HasBody || exchange.Elapsed < MinHangDuration)
            return null;
        if (exchange.EndpointAddress is not null && RequestLatency.RequestsWait(exchange))
            return null;
        var server = exchange.EndpointAddress is null ? "authorization server" : "endpoint";
        return new Failure(
            FailureCause.NoResponse,
            $"The client gave up after {exchange.Elapsed.TotalSeconds:0} s without a response from the {server}.");
    }

    /// <summary>
    /// Returns whether a browser would get the same redirect again. A new cookie can end the loop, and so can another
    /// query, unless the sign-in page itself requires a login.
    /// </summary>
    private static bool IsRedirectLoop(Exchange exchange)
    {
        var request = exchange.Context.Request;
        var response = exchange.Context.Response;
        if (response.StatusCode / 100 != 3 || !HttpMethods.IsGet(request.Method)
            || response.Headers.Location is not [{ } location])
            return false;
        var origin = $"{request.Scheme}://{exchange.Host}";
        var target = location.AsSpan(location.StartsWith(origin, StringComparison.Ordinal) ? origin.Length : 0);
        return exchange.Reason == LocalReplyReason.Denied
            ? RemoveQuery(target).SequenceEqual(RemoveQuery(exchange.RawTarget))
            : target.SequenceEqual(exchange.RawTarget) && response.Headers.SetCookie.Count == 0;

        static ReadOnlySpan<char> RemoveQuery(ReadOnlySpan<char> url) =>
            url.IndexOf('?') is >= 0 and var index ? url[..index] : url;
    }

    private static Failure? RemoveIfCausedByClient(Exchange exchange, Failure failure) =>
        CanBeCausedByClient(exchange, failure) ? null : failure;

    private static bool CanBeCausedByClient(Exchange exchange, Failure failure) => failure.Cause switch
    {
        // The timeout includes the time that the client takes to send the request and to receive the response.
        FailureCause.RouteTimeout => exchange.Framing.HasBody || exchange.HasEndpointResponse,
        // A working endpoint can end the connection because of a slow or large body, or an unexpected upgrade.
        FailureCause.ConnectionClosed or FailureCause.ConnectionReset or FailureCause.InvalidResponse =>
            exchange is { IsUploading: true } or { Upgrade: not null }
                or { Framing: { IsChunked: true } or { Length: > MaxSmallBodyLength } },
        _ => failure.Side is FaultSide.Client or FaultSide.Load,
    };
}
