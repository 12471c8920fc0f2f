using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Proxy.Streams;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Proxy.Transport;
using Clarion.Routing.Addresses;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Listeners;

/// <summary>
/// Dispatches each new connection to the HTTP server or the stream proxy, after checking its source address and reading
/// the PROXY protocol header and SNI where needed.
/// </summary>
/// <param name="getSnapshot">Returns the active snapshot.</param>
/// <param name="getHttpServer">Returns the HTTP server for a port.</param>
/// <param name="capacity">The limits on connections and on the work in flight.</param>
internal sealed class ConnectionDispatcher(
    Func<ServedSnapshot> getSnapshot,
    Func<GatewayPort, HttpServer> getHttpServer,
    StreamProxy streams,
    TlsAcceptor tls,
    ProxyCapacity capacity,
    AccessState access,
    TimeProvider time)
{
    /// <summary>
    /// The timeout for the PROXY header on a TCP port. It is short, because a client that sends no header may be
    /// waiting for the server to send data first.
    /// </summary>
    private static readonly TimeSpan TcpProxyHeaderTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The time for a client's first bytes. It is nginx's <c>client_header_timeout</c>.</summary>
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(60);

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
            capacity.CountClosed("first_bytes_timeout");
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
            ProxiedPorts = (proxyHeader.ClientPort, proxyHeader.DestinationPort),
        };
        if (proxyHeader.Client is not null)
            connection.Client = new ClientAddress(proxyHeader.Client);
        connection.Client.IsTrustedProxy =
            SourceRanges.IsAllowed(gateway.TrustedProxies ?? [], connection.Client.Value);
        var isTls = gateway.Protocol == PortProtocol.Tls;
        var downstream = new DownstreamConnection(port, gateway.Gateway, connection)
        {
            DestinationPort = proxyHeader.DestinationPort ?? gateway.Port,
            Scheme = isTls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp,
        };
        if (isTls)
            return await ServeTlsAsync(downstream, grant, timeoutSource.Token);
        if (gateway.Listeners.Any(listener => listener.Streams is not null))
        {
            if (FindListener(port, serverName: "") is { } match)
                await RelayAsync(connection, grant, match, hello: null);
            return false;
        }

        if (!AccessReview.TryGrant(connection, grant, getSnapshot))
            return false;
        var isHttp2 = await FirstBytes.PeekAsync<bool>(client, TryDetectHttp2, timeoutSource.Token);
        await getHttpServer(gateway).HandOverAsync(downstream, isHttp2, timeoutSource.Token);
        return true;
    }

    /// <inheritdoc cref="ServeAsync"/>
    private async Task<bool> ServeTlsAsync(
        DownstreamConnection downstream, ConnectionGrant grant, CancellationToken timeout)
    {
        var connection = downstream.Connection;
        var hello = await FirstBytes.PeekAsync<ClientHello?>(connection.Socket, ClientHello.TryRead, timeout);
        if (hello is null || FindListener(grant.ProxyPort, hello.ServerName) is not { } match)
        {
            capacity.CountClosed(CloseReason.TlsHandshakeFailed);
            if (hello is null)
                await CleartextOnTlsPort.RespondIfHttpAsync(connection, time, timeout);
            return false;
        }

        if (match.Listener.Streams is not null)
        {
            await RelayAsync(connection, grant, match, hello);
            return false;
        }

        if (!AccessReview.TryGrant(connection, grant, getSnapshot)
            || await tls.AcceptAsync(connection, match, hello) is not { } session)
            return false;
        await getHttpServer(match.Port).HandOverAsync(downstream, session.IsHttp2, CancellationToken.None);
        return true;
    }

    /// <summary>Relays a connection if it has a route whose policies allow it.</summary>
    /// <param name="hello">The ClientHello, or null on a TCP port.</param>
    private async Task RelayAsync(
        ClientConnection connection, ConnectionGrant grant, ListenerMatch match, ClientHello? hello)
    {
        var serverName = hello?.ServerName ?? "";
        if (match.Table.FindStream(serverName) is not { } rule)
            return;
        var relay = new RelayedConnection(connection, rule, hello?.ServerName, time);
        try
        {
            await AdmitAndRelayAsync(relay, grant with { Stream = (serverName, rule.Route) }, match, hello);
        }
        finally
        {
            streams.Log(relay);
        }
    }

    private async Task AdmitAndRelayAsync(
        RelayedConnection relay, ConnectionGrant grant, ListenerMatch match, ClientHello? hello)
    {
        var (snapshot, port, _, listener) = match;
        var connection = relay.Client;
        var policy = snapshot.GetPolicy(port, listener, relay.Rule.Policies);
        if (!policy.AllowsClient(connection.Client.Value) || !AccessReview.TryGrant(connection, grant, getSnapshot))
        {
            relay.Failure = Failure.SourceNotAllowed;
            return;
        }

        connection.Owner = relay.Rule.Route.Text;
        using var reservation = ConnectionLimits.Create(policy, access)?.Reserve(connection.Client, exchange: null);
        if (reservation?.ReachedLimit is not null)
        {
            capacity.CountClosed("connection_limit");
            relay.Failure = Failure.ConnectionLimited;
        }
        else if (hello is null || listener.IsPassthrough || await tls.AcceptAsync(connection, match, hello) is not null)
        {
            await streams.ServeAsync(relay, snapshot, port, listener);
        }
        else
        {
            relay.Failure = Failure.BadRequest;
        }
    }

    /// <summary>Uses the active snapshot, which can be newer than the one that accepted the connection.</summary>
    private ListenerMatch? FindListener(int proxyPort, string serverName)
    {
        var snapshot = getSnapshot();
        return snapshot.FindPort(proxyPort) is var (port, table)
            && TlsListeners.Find(port, table, serverName) is { } listener
                ? new ListenerMatch(snapshot, port, table, listener)
                : null;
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
                capacity.CountClosed("invalid_proxy_header");
                throw new IOException("The PROXY protocol header is malformed.");
            }

            if (isRequired && header.Length == 0)
            {
                capacity.CountClosed("missing_proxy_header");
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

/// <summary>The listener for a connection's server name, and the configuration that contains it.</summary>
internal sealed record ListenerMatch(
    ServedSnapshot Snapshot, GatewayPort Port, RouteTable Table, GatewayListener Listener);
