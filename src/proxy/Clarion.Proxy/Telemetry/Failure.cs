using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Clarion.Api.Vocabulary;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Describes why a request or a connection to a backend failed: the reply for the client, the side at fault, and
/// whether another attempt is allowed.
/// </summary>
/// <remarks>
/// There is one instance for each <see cref="LocalReplyReason"/>. A failure that an operator must investigate is a copy
/// of that instance with a <see cref="FailureCause"/> and a detail.
/// </remarks>
internal sealed record Failure
{
    /// <summary>The HTTP/2 error code <c>HTTP_1_1_REQUIRED</c> (RFC 9113, section 7).</summary>
    private const int Http11Required = 0xd;

    /// <summary>The status of a failure that always resets the request.</summary>
    private const int NoStatus = 0;

    public static readonly Failure DirectResponse = new(200, LocalReplyReason.DirectResponse, FaultSide.None);
    public static readonly Failure HttpsRedirect = new(308, LocalReplyReason.HttpsRedirect, FaultSide.None);
    public static readonly Failure SignIn = new(302, LocalReplyReason.SignIn, FaultSide.None);
    public static readonly Failure AccessRevoked = new(403, LocalReplyReason.AccessRevoked, FaultSide.None);
    public static readonly Failure RouteRemoved = new(NoStatus, LocalReplyReason.RouteRemoved, FaultSide.None);

    public static readonly Failure BadRequest = new(400, LocalReplyReason.BadRequest, FaultSide.Client);
    public static readonly Failure AmbiguousRequest = new(400, LocalReplyReason.AmbiguousRequest, FaultSide.Client);
    public static readonly Failure MatchTooExpensive = new(400, LocalReplyReason.MatchTooExpensive, FaultSide.Client);
    public static readonly Failure Unauthenticated = new(401, LocalReplyReason.Unauthenticated, FaultSide.Client);
    public static readonly Failure SignInRejected = new(400, LocalReplyReason.SignInRejected, FaultSide.Client);
    public static readonly Failure UserNotAllowed = new(403, LocalReplyReason.UserNotAllowed, FaultSide.Client);
    public static readonly Failure OriginNotAllowed = new(403, LocalReplyReason.OriginNotAllowed, FaultSide.Client);
    public static readonly Failure SourceNotAllowed = new(403, LocalReplyReason.SourceNotAllowed, FaultSide.Client);
    public static readonly Failure UserAgentBlocked = new(403, LocalReplyReason.UserAgentBlocked, FaultSide.Client);
    public static readonly Failure ClientCertificateRejected =
        new(403, LocalReplyReason.ClientCertificateRejected, FaultSide.Client);
    public static readonly Failure UpgradeNotAllowed = new(403, LocalReplyReason.UpgradeNotAllowed, FaultSide.Client);
    public static readonly Failure NoRoute = new(404, LocalReplyReason.NoRoute, FaultSide.Client);
    public static readonly Failure BodyTimeout = new(408, LocalReplyReason.BodyTimeout, FaultSide.Client);
    public static readonly Failure BodyTooLarge = new(413, LocalReplyReason.BodyTooLarge, FaultSide.Client);
    public static readonly Failure Misdirected = new(421, LocalReplyReason.Misdirected, FaultSide.Client);
    public static readonly Failure RateLimited = new(429, LocalReplyReason.RateLimited, FaultSide.Client);
    public static readonly Failure ConnectionLimited = new(429, LocalReplyReason.ConnectionLimited, FaultSide.Client);
    public static readonly Failure TooManyFailedLogins =
        new(429, LocalReplyReason.TooManyFailedLogins, FaultSide.Client);
    public static readonly Failure LoopDetected = new(508, LocalReplyReason.LoopDetected, FaultSide.Client);
    public static readonly Failure SendTimeout = new(NoStatus, LocalReplyReason.SendTimeout, FaultSide.Client);

    public static readonly Failure MatchQueueFull = new(503, LocalReplyReason.MatchQueueFull, FaultSide.Load);
    public static readonly Failure PasswordQueueFull = new(503, LocalReplyReason.PasswordQueueFull, FaultSide.Load);
    public static readonly Failure Overloaded = new(503, LocalReplyReason.Overloaded, FaultSide.Load);
    public static readonly Failure BodyBufferFull = new(507, LocalReplyReason.BodyBufferFull, FaultSide.Load);
    public static readonly Failure Evicted = new(NoStatus, LocalReplyReason.Evicted, FaultSide.Load);

    public static readonly Failure NoBackend = new(500, LocalReplyReason.NoBackend, FaultSide.Configuration);
    public static readonly Failure InvalidPolicy = new(500, LocalReplyReason.InvalidPolicy, FaultSide.Configuration);
    public static readonly Failure InternalError = new(500, LocalReplyReason.Failure, FaultSide.Proxy);

    public static readonly Failure Denied = new(403, LocalReplyReason.Denied, FaultSide.Upstream);
    public static readonly Failure AuthFailed = new(503, LocalReplyReason.AuthFailed, FaultSide.Upstream);
    public static readonly Failure SignInFailed = new(503, LocalReplyReason.SignInFailed, FaultSide.Upstream);
    public static readonly Failure JwksUnavailable = new(503, LocalReplyReason.JwksUnavailable, FaultSide.Upstream);
    public static readonly Failure NoReadyPod = new(503, LocalReplyReason.NoReadyPod, FaultSide.Upstream);
    public static readonly Failure IdleTimeout = new(NoStatus, LocalReplyReason.IdleTimeout, FaultSide.Upstream);
    public static readonly Failure PodFailed = new(502, LocalReplyReason.PodFailed, FaultSide.Upstream);
    public static readonly Failure TimedOut = new(504, LocalReplyReason.TimedOut, FaultSide.Upstream);

    public static readonly Failure Silent = new(
        FailureCause.EndpointSilent, "The endpoint stopped acknowledging packets on an established connection.");

    public static readonly Failure RouteTimeout = new(
        FailureCause.RouteTimeout, "The response was not complete within the rule's timeouts.");

    public static readonly Failure InvalidBackend = new(
        FailureCause.InvalidBackend, "The rule has no valid backend. See the route's status conditions.");

    public static readonly Failure BackendRemoved = new(
        FailureCause.BackendRemoved, "The backend was removed from all routes while the request was arriving.");

    public static readonly Failure RetriableStatus = new(
        FailureCause.UpstreamStatus, "The endpoint responded with a status that the rule retries.");

    /// <summary>Creates the failure of a backend. The cause determines the reply, the side and the retries.</summary>
    /// <param name="cause">A <see cref="FailureCause"/>.</param>
    public Failure(string cause, string detail)
        : this(Classify(cause))
    {
        Cause = cause;
        Detail = detail;
        HasCause = true;
        Retry = GetRetryPermission(cause);
    }

    private Failure(int status, string reason, FaultSide side)
    {
        Status = status;
        Reason = reason;
        Side = side;
        Cause = reason;
    }

    /// <summary>The HTTP status code of the local reply, unless the configuration chooses another one.</summary>
    public int Status { get; }

    /// <summary>The <see cref="LocalReplyReason"/> of the local reply or the reset.</summary>
    public string Reason { get; }

    public FaultSide Side { get; private init; }

    public RetryPermission Retry { get; init; }

    /// <summary>The <see cref="FailureCause"/>, or the <see cref="Reason"/> if that is specific enough.</summary>
    public string Cause { get; private init; }

    /// <summary>A sentence for operators. It can quote text that an endpoint sent.</summary>
    public string Detail { get; init; } = "";

    /// <summary>Whether the logs report <see cref="Cause"/> and <see cref="Detail"/>, and not only a reason.</summary>
    public bool HasCause { get; private init; }

    public bool IsTimeout => Reason == LocalReplyReason.TimedOut;

    /// <summary>Whether the endpoint has closed or reset the connection or the stream.</summary>
    public bool IsAbort => Cause is FailureCause.ConnectionClosed or FailureCause.ConnectionReset;

    public static Failure CreateNoEndpoints(string backend) =>
        new Failure(FailureCause.NoEndpoints, $"Backend {backend} has no ready endpoints.");

    /// <summary>Classifies an error from creating or connecting a socket.</summary>
    public static Failure FromConnectError(SocketException exception)
    {
        var cause = exception.SocketErrorCode switch
        {
            SocketError.ConnectionRefused => FailureCause.ConnectionRefused,
            SocketError.ConnectionReset => FailureCause.ConnectionReset,
            SocketError.TimedOut => FailureCause.ConnectTimeout,
            SocketError.TooManyOpenSockets or SocketError.AddressNotAvailable or SocketError.NoBufferSpaceAvailable =>
                FailureCause.OutOfSockets,
            _ => FailureCause.Unreachable,
        };
        return new Failure(cause, $"Cannot connect: {exception.Message}.");
    }

    /// <summary>Classifies an exception from an exchange with an endpoint by its first specific inner cause.</summary>
    public static Failure FromException(Exception exception)
    {
        for (var current = exception; current is not null; current = current.InnerException)
        {
            if (current is UpstreamException upstream)
                return upstream.Failure;
            if (FindCause(current) is not { } cause)
                continue;
            return cause == FailureCause.EndpointSilent
                ? Silent
                : new Failure(cause, current.GetBaseException().Message);
        }

        return new Failure(FailureCause.InvalidResponse, exception.GetBaseException().Message);
    }

    /// <summary>Returns whether the endpoint has sent RST_STREAM.</summary>
    /// <remarks>
    /// HttpClient uses the same exception type and error codes for RST_STREAM and GOAWAY as for the violations that it
    /// detects. Only its message distinguishes them.
    /// </remarks>
    public static bool IsStreamReset(HttpProtocolException exception) =>
        exception.Message.Contains("server reset", StringComparison.Ordinal);

    /// <summary>Returns a copy with the same reply that is logged with the given cause and detail.</summary>
    public Failure WithCause(string cause, string detail) =>
        this with { Cause = cause, Detail = detail, HasCause = true };

    /// <summary>Returns a copy that is logged with the given detail.</summary>
    public Failure WithDetail(string detail) => WithCause(Cause, detail);

    private static Failure Classify(string cause) => cause switch
    {
        FailureCause.NoEndpoints or FailureCause.DnsNameNotFound or FailureCause.DnsError
            or FailureCause.ForbiddenAddress => NoReadyPod,
        FailureCause.BackendRemoved => NoReadyPod with { Side = FaultSide.Client },
        FailureCause.InvalidBackend => NoBackend,
        FailureCause.RequestLoop => LoopDetected,
        FailureCause.RouteTimeout or FailureCause.ReadTimeout or FailureCause.SendTimeout => TimedOut,
        FailureCause.OutOfSockets => PodFailed with { Side = FaultSide.Proxy },
        _ => PodFailed,
    };

    /// <summary>Only the code that connects knows that nothing was sent. See <see cref="UpstreamException"/>.</summary>
    private static RetryPermission GetRetryPermission(string cause) => cause switch
    {
        FailureCause.ConnectionReset or FailureCause.ConnectionClosed or FailureCause.EndpointSilent
            or FailureCause.ReadTimeout or FailureCause.SendTimeout => RetryPermission.IfIdempotent,
        FailureCause.InvalidResponse or FailureCause.TlsError or FailureCause.Http2NotSupported
            or FailureCause.RouteTimeout or FailureCause.UpstreamStatus => RetryPermission.IfConfigured,
        _ => RetryPermission.Never,
    };

    private static string? FindCause(Exception exception) => exception switch
    {
        SocketException socket => GetCause(socket.SocketErrorCode),
        // The proxy closes a socket that is in use only if the endpoint is silent.
        ObjectDisposedException => FailureCause.EndpointSilent,
        AuthenticationException or CryptographicException => FailureCause.TlsError,
        HttpRequestException { HttpRequestError: HttpRequestError.VersionNegotiationError }
            or HttpProtocolException { ErrorCode: Http11Required } => FailureCause.Http2NotSupported,
        HttpProtocolException protocol when IsResetByServer(protocol) => FailureCause.ConnectionReset,
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } => FailureCause.ConnectionClosed,
        _ => null,
    };

    /// <inheritdoc cref="IsStreamReset" path="/remarks"/>
    private static bool IsResetByServer(HttpProtocolException exception) =>
        IsStreamReset(exception) || exception.Message.Contains("server closed", StringComparison.Ordinal);

    private static string GetCause(SocketError error) => error switch
    {
        SocketError.TimedOut or SocketError.OperationAborted or SocketError.HostUnreachable
            or SocketError.NetworkUnreachable => FailureCause.EndpointSilent,
        _ => FailureCause.ConnectionReset,
    };
}
