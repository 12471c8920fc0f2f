using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Gateway.Proxy.Pods;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Streams;

/// <summary>Serves connections that nobody looks into (TCPRoute and TLSRoute).</summary>
internal sealed class StreamProxy
{
    private const int TriesMax = 3;

    /// <summary>For the handshakes with both ends.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private int connections;

    /// <summary>Those that are open.</summary>
    public int ConnectionCount => Volatile.Read(ref connections);

    /// <summary>Until both ends have ended. Whoever cannot be served is hung up on, as by a closed port.</summary>
    /// <param name="listener">That of the client.</param>
    public async Task ServeAsync(
        Socket client, ServedSnapshot snapshot, GatewayPort port, GatewayListener listener, StreamRule rule)
    {
        if (WeightedPicker.Choose(rule.Backends) is not { Name: { } backend }
            || snapshot.PodsOf(backend).Choose() is null)
        {
            client.Dispose();
            return;
        }

        using var patience = new CancellationTokenSource(Patience, TimeProvider.System);
        var stream = await TerminateTlsAsync(client, snapshot, port, listener, patience.Token);
        if (stream is null)
        {
            client.Dispose();
            return;
        }

        await using var front = new StreamEnd(client, stream);
        PodPort? pod = null;
        for (var i = 0; i < TriesMax; i++)
        {
            pod = snapshot.PodsOf(backend).Choose(pod);
            if (pod is null || await PodConnector.TryConnectAsync(pod, patience.Token) is not { } socket)
                continue;
            pod.Begin();
            try
            {
                // What passes through is encrypted already.
                var behind = listener.IsPassthrough ? new NetworkStream(socket) : await snapshot
                    .UpstreamOf(backend, port).PrepareAsync(new NetworkStream(socket), null, patience.Token);
                await using var back = new StreamEnd(socket, behind);
                Interlocked.Increment(ref connections);
                await StreamRelay.RunAsync(front, back);
                Interlocked.Decrement(ref connections);
                return;
            }
            finally
            {
                socket.Dispose();
                pod.End();
            }
        }
    }

    /// <returns>What the client says; null: it could not agree on TLS.</returns>
    private static async Task<Stream?> TerminateTlsAsync(
        Socket client,
        ServedSnapshot snapshot,
        GatewayPort port,
        GatewayListener listener,
        CancellationToken cancellationToken)
    {
        var plain = new NetworkStream(client);
        if (port.Protocol != PortProtocol.Tls || listener.IsPassthrough)
            return plain;
        if (snapshot.CertificateOf(listener) is not { } certificate)
            return null;
        var encrypted = new SslStream(plain);
        try
        {
            await encrypted.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificateContext = certificate }, cancellationToken);
            return encrypted;
        }
        catch (AuthenticationException)
        {
            await encrypted.DisposeAsync();
            return null;
        }
    }
}
