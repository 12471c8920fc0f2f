using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests which connections the proxy closes when it reaches its memory budget or connection limit.</summary>
public sealed class EvictionTests() : ProxyTest(memoryBytes: MemoryBytes)
{
    private const int MemoryBytes = 8 << 20;

    private readonly int streamPort = FreePorts.Take(1)[0];
    private readonly List<IDisposable> resources = [];

    private ClientConnections Connections => Proxy.Capacity.Connections;

    private static SslClientAuthenticationOptions ClientOptions => new()
    {
        TargetHost = "a.example",
        RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
    };

    public override ValueTask DisposeAsync()
    {
        resources.ForEach(resource => resource.Dispose());
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData("WebSocket")]
    [InlineData("TLSRoute")]
    public async Task Handshake_storm_does_not_evict_established_connections(string kind)
    {
        const int Evictions = 20;
        await ServeTlsAsync();
        while (Connections.Budget.UsedBytes < MemoryBytes * 2 / 3)
            await (kind == "WebSocket" ? OpenWebSocketAsync() : OpenStreamAsync());
        var established = Connections.All.ToList();

        var hello = await CreateClientHelloAsync();
        for (var i = 1; i <= 250 && Statistics.Errors.GetValueOrDefault("out_of_memory") < Evictions; i++)
            await BeginHandshakeAsync($"127.0.1.{i}", hello);

        Assert.InRange(Statistics.Errors["out_of_memory"], Evictions, long.MaxValue);
        Assert.All(established, connection => Assert.Null(connection.ClosedReason));
    }

    [Fact]
    public void Heaviest_client_is_evicted_before_a_larger_site_with_many_clients()
    {
        var site = Enumerable.Range(1, 60).Select(i => AddConnection(Connections, i, "quiet/www", true)).ToList();
        var heavy = Enumerable.Range(1, 40).Select(_ => AddConnection(Connections, 99, "other/www", true)).ToList();
        var victims = EvictionPolicy.Choose([.. site, .. heavy], 90 * MemoryCosts.Connection);
        Assert.Equal(10, victims.Count);
        Assert.Empty(victims.Except(heavy));
    }

    [Fact]
    public void Established_connections_cannot_displace_all_new_connections()
    {
        var site = Enumerable.Range(1, 90).Select(i => AddConnection(Connections, i, "noisy/www", true)).ToList();
        var pending = Enumerable.Range(100, 10).Select(i => AddConnection(Connections, i, "a/front", false)).ToList();
        var victims = EvictionPolicy.Choose([.. site, .. pending], 90 * MemoryCosts.Connection);
        Assert.Equal(10, victims.Count);
        Assert.Empty(victims.Except(site));
    }

    [Fact]
    public void Connection_limit_evicts_pending_connections_before_established_ones()
    {
        using var connections = new ClientConnections(
            new ProxyLimits(50, MemoryBytes, MemoryBytes), TimeProvider.System, (_, _) => { });
        var site = Enumerable.Range(1, 30).Select(_ => AddConnection(connections, 1, "a/www", true)).ToList();
        var pending = Enumerable.Range(2, 30).Select(i => AddConnection(connections, i, "a/front", false)).ToList();
        Assert.All(site, connection => Assert.Null(connection.ClosedReason));
        Assert.Equal(10, pending.Count(connection => connection.ClosedReason is not null));
    }

    private static async Task<byte[]> CreateClientHelloAsync()
    {
        using var output = new MemoryStream();
        await using var stream = new SslStream(output);
        await Assert.ThrowsAsync<IOException>(() => stream.AuthenticateAsClientAsync(ClientOptions, Cancellation));
        return output.ToArray();
    }

    /// <summary>Adds a connection that carries no traffic. Its socket needs only a remote address.</summary>
    private ClientConnection AddConnection(ClientConnections connections, int client, string owner, bool hasRequest)
    {
        var socket = Keep(new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        socket.Connect(IPAddress.Parse($"127.0.1.{client}"), Port);
        var connection = connections.Add(socket);
        connection.Owner = owner;
        if (hasRequest)
        {
            connection.AddRequest(
                new Exchange(new RequestChannel(new DefaultHttpContext().Features), TimeProvider.System));
            connection.Charge(MemoryCosts.Connection - connection.ChargedBytes);
        }

        return connection;
    }

    private async Task BeginHandshakeAsync(string source, byte[] hello)
    {
        try
        {
            var socket = Keep(await LoopbackClient.ConnectAsync(source, Port));
            await socket.SendAsync(hello, Cancellation);
            await socket.ReceiveAsync(new byte[1], Cancellation);
        }
        catch (SocketException)
        {
            // The proxy has evicted the connection.
        }
    }

    private async Task OpenWebSocketAsync()
    {
        var client = Keep(new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = ClientOptions }));
        await Keep(new ClientWebSocket()).ConnectAsync(new Uri($"wss://127.0.0.1:{Port}/"), client, Cancellation);
    }

    private async Task OpenStreamAsync()
    {
        var socket = await LoopbackClient.ConnectAsync("127.0.0.1", streamPort);
        var stream = Keep(new SslStream(new NetworkStream(socket, ownsSocket: true)));
        await stream.AuthenticateAsClientAsync(ClientOptions, Cancellation);
        await stream.ReadExactlyAsync(new byte[1], Cancellation);
    }

    private Task ServeTlsAsync()
    {
        using var authority = new TestCertificateAuthority();
        var https = new GatewayListener("https", "", [CreateRule()], ["site"]);
        var tls = new GatewayListener("tls", "", [], ["site"])
        {
            Streams = [new StreamRule("a/stream", [""], [new WeightedBackend("tcp", 1, [])])],
        };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                new GatewayPort("a/front", Port, Port, [https], PortProtocol.Tls),
                new GatewayPort("a/front", streamPort, streamPort, [tls], PortProtocol.Tls),
            ],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["tcp"] = [Keep(new TcpBackend("!")).Endpoint],
            })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
        });
    }

    /// <summary>Disposes of a resource at the end of the test.</summary>
    private T Keep<T>(T resource)
        where T : IDisposable
    {
        resources.Add(resource);
        return resource;
    }
}
