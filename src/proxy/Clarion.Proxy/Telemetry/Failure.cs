using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace Clarion.Proxy.Telemetry;

/// <summary>Describes why a request or a connection to a backend failed.</summary>
/// <param name="Cause">A <see cref="FailureCause"/>.</param>
/// <param name="Detail">A sentence for operators. It can quote text that an endpoint sent.</param>
internal sealed record Failure(string Cause, string Detail)
{
    /// <summary>The HTTP/2 error code <c>HTTP_1_1_REQUIRED</c> (RFC 9113, section 7).</summary>
    private const int Http11Required = 0xd;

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

    /// <summary>
    /// HttpClient uses the same exception type and error codes for RST_STREAM and GOAWAY as for the violations that it
    /// detects. Only its message distinguishes them.
    /// </summary>
    private static bool IsResetByServer(HttpProtocolException exception) =>
        exception.Message.Contains("server reset", StringComparison.Ordinal)
        || exception.Message.Contains("server closed", StringComparison.Ordinal);

    private static string GetCause(SocketError error) => error switch
    {
        SocketError.TimedOut or SocketError.OperationAborted or SocketError.HostUnreachable
            or SocketError.NetworkUnreachable => FailureCause.EndpointSilent,
        _ => FailureCause.ConnectionReset,
    };
}
