using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Gateway.Proxy.Connections;
using Clarion.Gateway.Proxy.Endpoints;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Streams;

/// <summary>Proxies TCP connections without inspecting their content (TCPRoute and TLSRoute).</summary>
internal sealed class StreamProxy
{
    private const int MaxConnectAttempts = 3;

    /// <summary>The combined timeout for the handshakes with the client and the endpoint.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private int connectionCount;

    /// <summary>The number of connections that are being relayed.</summary>
    public int ConnectionCount => Volatile.Read(ref connectionCount);

    /// <summary>
    /// Relays a connection until both sides have closed it. Closes it immediately if no endpoint is available.
    /// </summary>
    /// <param name="listener">The listener that matches the client's connection.</param>
    /// <param name="hello">The client's ClientHello, or null on a TCP port.</param>
    public async Task ServeAsync(
        Socket client, ServedSnapshot snapshot, GatewayPort port, GatewayListener listener, StreamRule rule,
        ClientHello? hello)
    {
        if (WeightedPicker.Choose(rule.Backends) is not { Name: { } backend }
            || snapshot.GetEndpoints(backend).Choose() is null)
        {
            client.Dispose();
            return;
        }

        using var timeoutSource = new CancellationTokenSource(HandshakeTimeout, TimeProvider.System);
        var stream = await TerminateTlsAsync(client, snapshot, hello, listener, timeoutSource.Token);
        if (stream is null)
        {
            client.Dispose();
            return;
        }

        await using var clientEnd = new StreamEnd(client, stream);
        BackendEndpoint? endpoint = null;
        for (var i = 0; i < MaxConnectAttempts; i++)
        {
            endpoint = snapshot.GetEndpoints(backend).Choose(endpoint);
            if (endpoint is null
                || await EndpointConnector.TryConnectAsync(endpoint, timeoutSource.Token) is not { } socket)
                continue;
            endpoint.BeginRequest();
            try
            {
                // Passthrough traffic is already encrypted, so the backend's TLS settings do not apply.
                Stream upstreamStream = new NetworkStream(socket);
                if (!listener.IsPassthrough)
                    upstreamStream = await snapshot.GetUpstream(backend, port).SecureAsync(
                        upstreamStream, null, timeoutSource.Token);
                await using var upstreamEnd = new StreamEnd(socket, upstreamStream);
                Interlocked.Increment(ref connectionCount);
                await StreamRelay.RunAsync(clientEnd, upstreamEnd);
                Interlocked.Decrement(ref connectionCount);
                return;
            }
            finally
            {
                socket.Dispose();
                endpoint.EndRequest();
            }
        }
    }

    /// <returns>
    /// The stream to relay, decrypted if the listener terminates TLS, or null if the handshake failed.
    /// </returns>
    private static async Task<Stream?> TerminateTlsAsync(
        Socket client,
        ServedSnapshot snapshot,
        ClientHello? hello,
        GatewayListener listener,
        CancellationToken cancellationToken)
    {
        var networkStream = new NetworkStream(client);
        if (hello is null || listener.IsPassthrough)
            return networkStream;
        if (snapshot.GetCertificate(listener, hello) is not { } certificate)
            return null;
        var encrypted = new SslStream(networkStream);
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
