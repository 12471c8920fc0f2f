using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Clarion.Gateway.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy;

/// <summary>Receives the stream of snapshot changes from a gateway controller.</summary>
internal static class SnapshotClient
{
    /// <summary>
    /// The time without any data after which the controller is considered dead, even if TCP reports no error.
    /// </summary>
    private static readonly TimeSpan ReadTimeout = SnapshotMessages.HeartbeatInterval * 3;

    /// <summary>Receives changes from one controller. The method always ends with an exception.</summary>
    /// <param name="credentialsDirectory">
    /// The directory with the mutual TLS credentials. See <see cref="ProxyTrust.CreateClientOptions"/>.
    /// </param>
    /// <param name="currentVersion">The snapshot version that the proxy already has, or an empty string.</param>
    /// <param name="onChange">Called for each change, and with null for each heartbeat.</param>
    /// <exception cref="IOException">The controller is unreachable, timed out or rejected this proxy.</exception>
    public static async Task ReceiveAsync(
        DnsEndPoint controller,
        string credentialsDirectory,
        string currentVersion,
        Func<SnapshotChange?, Task> onChange,
        CancellationToken cancellationToken)
    {
        using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeoutSource.CancelAfter(ReadTimeout);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(controller, timeoutSource.Token);
            await using var stream = new SslStream(new NetworkStream(socket));
            await stream.AuthenticateAsClientAsync(
                ProxyTrust.CreateClientOptions(credentialsDirectory, TimeProvider.System), timeoutSource.Token);
            await stream.WriteAsync(SnapshotMessages.Encode(currentVersion), timeoutSource.Token);
            while (true)
            {
                timeoutSource.CancelAfter(ReadTimeout);
                await onChange(await SnapshotMessages.ReadAsync(
                    stream, SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes, timeoutSource.Token,
                    () => timeoutSource.CancelAfter(ReadTimeout)));
            }
        }
        catch (SocketException exception)
        {
            throw new IOException(exception.Message, exception);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"The controller sent no data for {ReadTimeout.TotalSeconds:0}s.");
        }
    }
}
