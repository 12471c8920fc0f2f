using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Cpu;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Proxy.Protocols.Tls;
using Clarion.Proxy.Streams;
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
    public async Task DispatchAsync(Socket client, int port)
    {
        var isHandedOver = false;
        ClientConnection? connection = null;
        try
        {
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
                client.Dispose();
            }
        }
    }

    /// <returns>True if the HTTP server now owns the connection, or false if the connection is finished.</returns>
    private async Task<bool> ServeAsync(ClientConnection connection, int port)
    {
        var client = connection.Socket;
        var snapshot = getSnapshot();
        if (snapshot.FindPort(port) is not { Port: var gateway, Table: var table })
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
        ClientHello? hello = null;
        var isTls = gateway.Protocol == PortProtocol.Tls;
        if (isTls || gateway.Listeners.Any(listener => listener.Streams is not null))
        {
            if (isTls)
                hello = await FirstBytes.PeekAsync<ClientHello?>(client, ClientHello.TryRead, timeoutSource.Token);
            var serverName = isTls ? hello?.ServerName : "";
            if (serverName is null || TlsListeners.Find(gateway, table, serverName) is not { } listener)
            {
                if (isTls)
                    onClosed("tls_handshake_failed");
                return false;
            }

            if (listener.Streams is not null)
            {
                if (table.FindStream(serverName) is { } rule
                    && snapshot.GetPolicy(gateway, listener, rule.Policies) is var policy
                    && policy.AllowsClient(connection.Client.Value)
                    && AccessReview.TryGrant(connection, grant with { Stream = (serverName, rule.Route) }, getSnapshot))
                {
                    connection.Owner = rule.Route;
                    await RelayAsync(
                        connection, policy, () => streams.ServeAsync(client, snapshot, gateway, listener, rule, hello));
                }

                return false;
            }
        }

        if (!AccessReview.TryGrant(connection, grant, getSnapshot))
            return false;
        var downstream = new DownstreamConnection(port, gateway.Gateway, connection)
        {
            CpuAccount = new CpuAccount(gateway.Gateway, connection.Client.Key, capacity.Lag),
            Hello = hello,
            DestinationPort = proxyHeader.DestinationPort ?? gateway.Port,
            Scheme = gateway.Protocol == PortProtocol.Tls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp,
        };
        await getHttpServer(gateway).HandOverAsync(client, downstream, gateway.Protocol, timeoutSource.Token);
        return true;
    }

    /// <summary>Runs a relay unless its client has reached a connection limit of the policy.</summary>
    private async Task RelayAsync(ClientConnection connection, EffectivePolicy policy, Func<Task> relay)
    {
        using var reservation = ConnectionLimits.Create(policy, access)?.Reserve(connection.Client, headers: null);
        if (reservation?.ReachedLimit is null)
            await relay();
        else
            onClosed("connection_limit");
    }

    /// <returns>The PROXY header. If the connection has none, the result contains no client address.</returns>
    /// <exception cref="IOException">The header is malformed, or it is required and missing.</exception>
    private async Task<ProxyHeader> ReadProxyHeaderAsync(Socket client, GatewayPort port)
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
            await client.ReceiveAsync(new byte[header.Length], CancellationToken.None);
            return header;
        }
        catch (OperationCanceledException) when (canBeSilent && client.Available == 0)
        {
            // The header may just be delayed. Use an unspecified address, so that the client does not inherit the
            // permissions of the trusted proxy.
            return new ProxyHeader(0, IPAddress.Any);
        }
    }
}
