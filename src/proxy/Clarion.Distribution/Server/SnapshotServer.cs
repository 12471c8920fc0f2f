using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Hosting.Http;
using Clarion.Tls;
using Microsoft.Extensions.Logging;

namespace Clarion.Distribution.Server;

/// <summary>
/// Streams routing snapshots to the proxies over mutual TLS. A client without a certificate from the CA receives
/// nothing.
/// </summary>
public sealed class SnapshotServer(
    SnapshotSource source, ProxyRegistry registry, int port, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The maximum number of concurrent TLS handshakes. Each handshake uses memory before the client is authenticated.
    /// Established connections do not count.
    /// </summary>
    internal const int MaxConcurrentHandshakes = 256;

    /// <summary>The timeout for the TLS handshake.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly ConnectionLimit handshakes = new(MaxConcurrentHandshakes);

    /// <summary>Unauthenticated clients have a separate throttle, so they cannot hide the errors of proxies.</summary>
    private readonly ErrorThrottle handshakeErrors = new(time, logger);

    private volatile string? listenError;

    /// <summary>The reason why the last attempt to listen failed, or null. Any thread may read it.</summary>
    public string? ListenError => listenError;

    /// <summary>Accepts connections until canceled. Returns immediately if the port cannot be opened.</summary>
    public async Task RunAsync(ServerCredentials credentials, CancellationToken cancellationToken)
    {
        TlsDefaults.Enable();
        await credentials.Loaded.WaitAsync(cancellationToken);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(WildcardEndPoint.Create(port));
            socket.Listen();
        }
        catch (SocketException exception)
        {
            Log.SnapshotServerListenFailed(logger, port, exception.Message);
            listenError = $"cannot listen for proxies on port {port}: {exception.Message}";
            return;
        }

        listenError = null;
        while (true)
            _ = ServeAsync(await socket.AcceptAsync(cancellationToken), credentials, cancellationToken);
    }

    private async Task ServeAsync(Socket proxy, ServerCredentials credentials, CancellationToken cancellationToken)
    {
        var address = (proxy.RemoteEndPoint as IPEndPoint)?.Address;
        try
        {
            proxy.NoDelay = true;
            await using var stream = new SslStream(new NetworkStream(proxy, ownsSocket: true));
            using var timeout = new TimeoutSource(HandshakeTimeout, time, cancellationToken);
            using (handshakes.Add(proxy.RemoteEndPoint, timeout.Cancel))
                await stream.AuthenticateAsServerAsync(credentials.CreateOptions(), timeout.Token);
            await using var verification = credentials.CloseWhenUntrusted(stream, timeout.Cancel);
            timeout.Restart(Timeout.InfiniteTimeSpan);
            await new ProxySession(stream, source, registry, time).RunAsync(timeout.Token);
        }
        catch (Exception exception) when (exception is AuthenticationException or InvalidDataException)
        {
            var error = exception.GetBaseException().Message;
            if (handshakeErrors.ShouldLog($"{address} {error}"))
                Log.ProxyHandshakeFailed(logger, $"{address}", error);
        }
        catch (Exception exception) when (exception is IOException or SocketException or OperationCanceledException)
        {
            // The session logs its own failures. Before it starts, these are probes and proxies that seek the leader.
        }
    }
}
