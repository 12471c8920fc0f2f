using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Hosting.Http;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Gateway.Distribution;

/// <summary>
/// Streams routing snapshots to the proxies over mutual TLS. A client without a certificate from the CA receives
/// nothing.
/// </summary>
internal sealed class SnapshotServer(SnapshotSource source, int port, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The maximum number of concurrent TLS handshakes. Each handshake uses memory before the client is authenticated.
    /// Established connections do not count.
    /// </summary>
    internal const int MaxConcurrentHandshakes = 256;

    /// <summary>The timeout for the TLS handshake and the proxy's first message.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The timeout for writing one chunk. It is generous, to allow for slow links. After a timeout, the proxy
    /// reconnects.
    /// </summary>
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(60);

    private const int ChunkBytes = 64 * 1024;

    private readonly ConnectionLimit handshakes = new(MaxConcurrentHandshakes);

    /// <summary>Accepts connections until canceled.</summary>
    /// <exception cref="SocketException">The port cannot be bound.</exception>
    public async Task RunAsync(ServerCredentials credentials, CancellationToken cancellationToken)
    {
        await credentials.Loaded.WaitAsync(cancellationToken);
        using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        socket.DualMode = true;
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.IPv6Any, port));
        }
        catch (SocketException exception)
        {
            Log.SnapshotServerListenFailed(logger, port, exception.Message);
            throw;
        }

        socket.Listen();
        while (true)
            _ = ServeAsync(await socket.AcceptAsync(cancellationToken), credentials, cancellationToken);
    }

    private async Task ServeAsync(Socket proxy, ServerCredentials credentials, CancellationToken cancellationToken)
    {
        try
        {
            proxy.NoDelay = true;
            await using var stream = new SslStream(new NetworkStream(proxy, ownsSocket: true));
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(HandshakeTimeout);
            using (handshakes.Add(proxy.RemoteEndPoint, timeout.Cancel))
                await stream.AuthenticateAsServerAsync(credentials.CreateOptions(), timeout.Token);
            await using var verification = credentials.CloseWhenUntrusted(stream, timeout.Cancel);
            var proxyVersion = await SnapshotMessages.ReadAsync(
                stream, SnapshotJson.Default.String, SnapshotMessages.MaxVersionBytes, timeout.Token);
            await StreamChangesAsync(stream, proxyVersion, timeout);
        }
        catch (Exception exception) when (exception is IOException or SocketException or AuthenticationException
            or OperationCanceledException)
        {
            // A proxy reconnects by itself, and any other client can be ignored.
        }
    }

    /// <summary>Sends the full snapshot unless the proxy already has it, then streams deltas and heartbeats.</summary>
    /// <param name="proxyVersion">The snapshot version that the proxy has, or null if it has none.</param>
    /// <param name="timeout">Ends the stream on a write timeout or at shutdown.</param>
    private async Task StreamChangesAsync(Stream proxy, string? proxyVersion, CancellationTokenSource timeout)
    {
        var version = source.Version;
        byte[]? message = null;
        if (version.Name != proxyVersion)
            (message, version) = source.GetFullSnapshot();
        Task? heartbeatTimer = null;
        while (true)
        {
            ReadOnlyMemory<byte> remaining = message ?? SnapshotMessages.Heartbeat;
            while (remaining.Length > 0)
            {
                var chunk = remaining[..Math.Min(remaining.Length, ChunkBytes)];
                timeout.CancelAfter(WriteTimeout);
                await proxy.WriteAsync(chunk, timeout.Token);
                remaining = remaining[chunk.Length..];
            }

            message = null;
            // Keep the heartbeat timer across changes, so that a busy cluster does not start a timer for each change.
            heartbeatTimer ??= Task.Delay(SnapshotMessages.HeartbeatInterval, time, timeout.Token);
            if (await Task.WhenAny(version.Next, heartbeatTimer) == heartbeatTimer)
            {
                heartbeatTimer = null;
                continue;
            }

            (message, version) = await version.Next;
            if (message is null && version.Name != proxyVersion)
                (message, version) = source.GetFullSnapshot();
        }
    }
}
