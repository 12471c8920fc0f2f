using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Proxy.Protocols.Tls;
using Clarion.Proxy.Streams;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Listeners;

/// <summary>
/// Dispatches each new connection to the HTTP server or the stream proxy, after checking its source address and reading
/// the PROXY protocol header and SNI where needed.
/// </summary>
/// <param name="getSnapshot">Returns the active snapshot.</param>
/// <param name="getHttpServer">Returns the HTTP server for a port.</param>
/// <param name="capacity">The limits on connections and on the work in flight.</param>
/// <param name="onClosed">Called with the reason when a connection is closed before it is dispatched.</param>
internal sealed class ConnectionDispatcher(
    Func<ServedSnapshot> getSnapshot,
    Func<GatewayPort, HttpServer> getHttpServer,
    StreamProxy streams,
    TlsAcceptor tls,
    ProxyCapacity capacity,
    AccessState access,
    TimeProvider time,
    Action<string> onClosed)
{
    /// <summary>
    /// The timeout for the PROXY header on a TCP port. It is short, because a client that sends no header may be
    /// waiting for the server to send data first.
    /// </summary>
    private static readonly TimeSpan TcpProxyHeaderTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The time that a client has to send its first bytes before the connection is closed.</summary>
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Serves a connection. Closes it unless the HTTP server has taken ownership.</summary>
    /// <param name="port">The local port that accepted the connection.</param>
    public async Task DispatchAsync(Socket accepted, int port)
    {
        var isHandedOver = false;
        ClientSocket? client = null;
        ClientConnection? connection = null;
        try
        {
            client = new ClientSocket(accepted, capacity.Limits.Loop ?? EventLoop.Next());
            connection = capacity.Connections.Add(client);
            ClientConnection.Current = connection;
            isHandedOver = await ServeAsync(connection, port);
        }
        catch (OperationCanceledException)
        {
            onClosed("first_bytes_timeout");
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException
            or System.Threading.Channels.ChannelClosedException)
        {
            // The client disconnected or used an unknown protocol.
        }
        finally
        {
            if (!isHandedOver)
            {
                if (connection is not null)
                    capacity.Connections.Remove(connection);
                client?.Dispose();
            }
        }
    }

    /// <returns>True if the HTTP server now owns the connection, or false if the connection is finished.</returns>
    private async Task<bool> ServeAsync(ClientConnection connection, int port)
    {
        var client = connection.Socket;
        if (getSnapshot().FindPort(port) is not { Port: var gateway })
            return false;
        using var timeoutSource = new CancellationTokenSource(FirstBytesTimeout, time);
        var peer = connection.Client.Value;
        connection.Owner = gateway.Gateway;
        if (!SourceRanges.IsAllowed(gateway.AllowedSources, peer))
            return false;
        var readsProxyHeader = gateway.ProxyProtocol != ProxyProtocolMode.Disabled
            && SourceRanges.IsAllowed(gateway.TrustedProxies ?? [], peer);
        var proxyHeader = readsProxyHeader ? await ReadProxyHeaderAsync(client, gateway) : default;
        var grant = new ConnectionGrant(port, gateway.Gateway, gateway.Protocol, peer)
        {
            ProxiedClient = proxyHeader.Client,
            HasProxyHeader = proxyHeader.Length > 0,
        };
        if (proxyHeader.Client is not null)
            connection.Client = new ClientAddress(proxyHeader.Client);
        connection.Client.IsTrustedProxy =
            SourceRanges.IsAllowed(gateway.TrustedProxies ?? [], connection.Client.Value);
        var hello = gateway.Protocol == PortProtocol.Tls
            ? await FirstBytes.PeekAsync<ClientHello?>(client, ClientHello.TryRead, timeoutSource.Token)
            : null;
        var downstream = new DownstreamConnection(port, gateway.Gateway, connection)
        {
            DestinationPort = proxyHeader.DestinationPort ?? gateway.Port,
            Scheme = hello is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps,
        };
        if (gateway.Protocol != PortProtocol.Tls && gateway.Listeners.All(listener => listener.Streams is null))
            return await ServeCleartextHttpAsync(downstream, grant, gateway, timeoutSource.Token);

        // A TLS connection uses the configuration of the moment at which its ClientHello arrives.
        var snapshot = getSnapshot();
        var serverName = gateway.Protocol == PortProtocol.Tls ? hello?.ServerName : "";
        if (serverName is null || snapshot.FindPort(port) is not var (current, table)
            || TlsListeners.Find(current, table, serverName) is not { } listener)
        {
            if (gateway.Protocol == PortProtocol.Tls)
                onClosed(CloseReason.TlsHandshakeFailed);
            return false;
        }

        if (listener.Streams is not null)
        {
            if (table.FindStream(serverName) is { } rule)
                await RelayAsync(connection, grant with { Stream = (serverName, rule.Route) }, rule);
            return false;
        }

        if (hello is null)
            return await ServeCleartextHttpAsync(downstream, grant, current, timeoutSource.Token);
        if (!AccessReview.TryGrant(connection, grant, getSnapshot)
            || await tls.AcceptAsync(connection, snapshot, current, listener, hello) is not { } session)
            return false;
        await getHttpServer(current).HandOverAsync(downstream, session.IsHttp2, CancellationToken.None);
        return true;

        async Task RelayAsync(ClientConnection connection, ConnectionGrant grant, StreamRule rule)
        {
            var policy = snapshot.GetPolicy(current, listener, rule.Policies);
            if (!policy.AllowsClient(connection.Client.Value) || !AccessReview.TryGrant(connection, grant, getSnapshot))
                return;
            connection.Owner = rule.Route;
            using var reservation = ConnectionLimits.Create(policy, access)?.Reserve(connection.Client, headers: null);
            if (reservation?.ReachedLimit is not null)
                onClosed("connection_limit");
            else if (hello is null || listener.IsPassthrough
                || await tls.AcceptAsync(connection, snapshot, current, listener, hello) is not null)
                await streams.ServeAsync(connection, snapshot, current, listener, rule);
        }
    }

    /// <inheritdoc cref="ServeAsync"/>
    private async Task<bool> ServeCleartextHttpAsync(
        DownstreamConnection downstream, ConnectionGrant grant, GatewayPort port, CancellationToken timeout)
    {
        if (!AccessReview.TryGrant(downstream.Connection, grant, getSnapshot))
            return false;
        var isHttp2 = await FirstBytes.PeekAsync<bool>(downstream.Connection.Socket, TryDetectHttp2, timeout);
        await getHttpServer(port).HandOverAsync(downstream, isHttp2, timeout);
        return true;
    }

    /// <summary>Recognizes the connection preface for HTTP/2 with prior knowledge (RFC 9113, section 3.4).</summary>
    private static bool TryDetectHttp2(ReadOnlySpan<byte> received, out bool isHttp2)
    {
        var preface = "PRI * HTTP/2.0\r\n"u8;
        isHttp2 = received.StartsWith(preface);
        return isHttp2 || !preface.StartsWith(received);
    }

    /// <returns>The PROXY header. If the connection has none, the result contains no client address.</returns>
    /// <exception cref="IOException">The header is malformed, or it is required and missing.</exception>
    private async Task<ProxyHeader> ReadProxyHeaderAsync(ClientSocket client, GatewayPort port)
    {
        var isRequired = port.ProxyProtocol == ProxyProtocolMode.Required;
        var canBeSilent = port.Protocol == PortProtocol.Tcp && !isRequired;
        using var timeoutSource = new CancellationTokenSource(
            canBeSilent ? TcpProxyHeaderTimeout : FirstBytesTimeout, time);
        try
        {
            if (await FirstBytes.PeekAsync<ProxyHeader?>(client, ProxyHeader.TryRead, timeoutSource.Token)
                is not { } header)
            {
                onClosed("invalid_proxy_header");
                throw new IOException("The PROXY protocol header is malformed.");
            }

            if (isRequired && header.Length == 0)
            {
                onClosed("missing_proxy_header");
                throw new IOException("The PROXY protocol header is missing.");
            }

            // Consume the header, which has already arrived in full.
            await client.ReadExactlyAsync(new byte[header.Length], CancellationToken.None);
            return header;
        }
        catch (OperationCanceledException) when (canBeSilent && client.Socket.Available == 0)
        {
            // The header may just be delayed. Use an unspecified address, so that the client does not inherit the
            // permissions of the trusted proxy.
            return new ProxyHeader(0, IPAddress.Any);
        }
    }
}
