using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;
using Clarion.Tls;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// The TLS settings and the .NET HTTP client for all endpoints that share those settings. After a shared instance falls
/// out of use, its connections close after one idle minute.
/// </summary>
internal sealed class Upstream
{
    /// <summary>
    /// The timeout for the TLS handshake. It is long, because the kernel of a busy endpoint completes the TCP handshake
    /// before the application accepts the connection. <see cref="UpstreamSocket"/> detects a dead endpoint sooner.
    /// </summary>
    private static readonly TimeSpan TlsHandshakeTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The silence after which an HTTP/2 connection with requests gets a PING, so that a stuck connection is replaced.
    /// gRPC servers disconnect a client that pings more often than every five minutes.
    /// </summary>
    private static readonly TimeSpan PingDelay = TimeSpan.FromMinutes(6);

    private static readonly TimeSpan PingTimeout = TimeSpan.FromMinutes(1);

    private readonly BackendTlsSettings? tls;
    private readonly SslStreamCertificateContext? clientCertificate;
    private readonly Lazy<HttpMessageInvoker> http;

    /// <param name="tls">The TLS settings, or null for cleartext.</param>
    /// <param name="clientCertificate">The client certificate for mutual TLS, or null to present none.</param>
    public Upstream(BackendTlsSettings? tls, SslStreamCertificateContext? clientCertificate)
    {
        this.tls = tls;
        this.clientCertificate = clientCertificate;
        http = new Lazy<HttpMessageInvoker>(() => new EndpointClient(CreateHandler, isShared: !IsPrivate));
    }

    /// <summary>The client. It accepts only <see cref="EndpointRequest"/> messages.</summary>
    public HttpMessageInvoker Http => http.Value;

    /// <summary>The URI scheme for requests to the endpoints.</summary>
    public string Scheme => tls is null ? "http" : "https";

    /// <summary>The SNI hostname, or null for cleartext.</summary>
    public string? Hostname => tls?.Hostname;

    /// <summary>Whether the connections serve only one client.</summary>
    public bool IsPrivate { get; private init; }

    /// <summary>Creates a client with the same settings that shares no connections with this one.</summary>
    public Upstream CreatePrivateCopy() => new Upstream(tls, clientCertificate) { IsPrivate = true };

    /// <summary>Closes the connections of <see cref="Http"/> as soon as they are idle.</summary>
    public void CloseConnections()
    {
        if (http.IsValueCreated)
            http.Value.Dispose();
    }

    /// <summary>
    /// Opens a connection to an endpoint, with TLS if it is configured. Marks the endpoint as unreachable on failure.
    /// </summary>
    /// <param name="protocol">The protocol to negotiate with ALPN, or null to negotiate none.</param>
    /// <param name="isLastResort">Whether the caller has no other endpoint to try.</param>
    /// <param name="connectTimeout">The timeout of a policy for the TCP handshake, or null.</param>
    /// <param name="proxyHeader">The PROXY protocol header, which precedes the TLS handshake, or null.</param>
    /// <returns>The socket, and the stream that owns it.</returns>
    /// <exception cref="UpstreamException">A handshake or the certificate validation failed.</exception>
    public async Task<(UpstreamSocket Socket, Stream Stream)> ConnectAsync(
        BackendEndpoint endpoint,
        SslApplicationProtocol? protocol,
        bool isLastResort,
        CancellationToken cancellationToken,
        TimeSpan? connectTimeout = null,
        byte[]? proxyHeader = null)
    {
        var socket = await EndpointConnector.ConnectAsync(endpoint, isLastResort, cancellationToken, connectTimeout);
        if (proxyHeader is not null)
            await SendProxyHeaderAsync(socket, proxyHeader);
        if (tls is null)
            return (socket, socket);
        var stream = new LibraryStream(socket) { IsInTlsHandshake = true };
        using var timeoutSource = new TimeoutSource(TlsHandshakeTimeout, endpoint.Time, cancellationToken);
        Failure? failure = null;
        try
        {
            // The ClientHello needs a new key pair.
            await FairScheduler.Shared.WaitForTurn(ClientConnection.Current);
            var options = BackendTlsOptions.Create(tls, clientCertificate, protocol, cause => failure = cause);
            PeerChainLimits.OnRejected.Value = error => failure = new Failure(FailureCause.TlsError, error);
            var encrypted = await EndpointConnector.StartTlsAsync(stream, options, timeoutSource.Token);
            stream.IsInTlsHandshake = false;
            stream.IgnoresWriteErrors = protocol == SslApplicationProtocol.Http2;
            return (socket, encrypted);
        }
        catch (Exception exception) when (exception is AuthenticationException or CryptographicException or IOException
            or ObjectDisposedException or OperationCanceledException)
        {
            await socket.DisposeAsync();
            cancellationToken.ThrowIfCancellationRequested();
            failure ??= DescribeHandshakeError(exception);
            endpoint.MarkUnreachable(failure, isLastResort);
            throw UpstreamException.CreateConnectFailure(failure);
        }
    }

    /// <summary>A new connection has room for the header, so the write needs no timeout.</summary>
    private static async Task SendProxyHeaderAsync(UpstreamSocket socket, byte[] header)
    {
        try
        {
            await socket.WriteAsync(header);
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException)
        {
            await socket.DisposeAsync();
            throw UpstreamException.CreateConnectFailure(Failure.FromException(exception));
        }
    }

    private static Failure DescribeHandshakeError(Exception exception)
    {
        if (exception is OperationCanceledException)
        {
            return new Failure(
                FailureCause.TlsHandshakeTimeout,
                $"The endpoint did not complete the TLS handshake within {TlsHandshakeTimeout.TotalSeconds}s.");
        }

        return Failure.FromException(exception) == Failure.Silent
            ? Failure.Silent
            : new Failure(FailureCause.TlsError, $"The TLS handshake failed: {exception.GetBaseException().Message}");
    }

    private SocketsHttpHandler CreateHandler() => new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        // A login belongs to one connection. The handler can open another one while it still registers the first.
        EnableMultipleHttp2Connections = !IsPrivate,
        KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        KeepAlivePingDelay = PingDelay,
        KeepAlivePingTimeout = PingTimeout,
        ConnectCallback = ConnectForRequestAsync,
        // Latin-1 passes header bytes above 127 through unchanged.
        RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = (name, request) => ((EndpointRequest)request).OnResponseHeader(name),
    };

    private async ValueTask<Stream> ConnectForRequestAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var request = (EndpointRequest)context.InitialRequestMessage;
        request.HasOpenedConnection = true;
        var isHttp2 = request.Version.Major > 1;
        // HTTP/2 requests queue for one connection, and each failure ends only the first of them. The others share that
        // failure, because otherwise their timeouts would add up.
        if (isHttp2 && request.Endpoint.LastConnectFailure is { } last && last.Timestamp > request.CreatedAt
            && (last.WasLastResort || !request.IsLastResort))
            throw UpstreamException.CreateConnectFailure(last.Failure);
        var protocol = isHttp2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11;
        request.Timer?.Pause();
        var (socket, stream) = await ConnectAsync(
            request.Endpoint, protocol, request.IsLastResort, cancellationToken, request.ConnectTimeout);
        request.Timer?.Resume();
        socket.SkipTimeWait();
        if (request.IsLastOnConnection)
            socket.ResetOnClose();
        return stream as SslStream ?? (Stream)new LibraryStream(socket) { IgnoresWriteErrors = isHttp2 };
    }
}
