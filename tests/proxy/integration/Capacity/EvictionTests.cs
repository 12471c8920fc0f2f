using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests which connections the proxy closes when it reaches its memory budget or connection limit.</summary>
public sealed class EvictionTests : ProxyTest
{
    private const int MemoryBytes = 8 << 20;

    private readonly int streamPort = FreePorts.Take(1)[0];
    private readonly List<IDisposable> resources = [];
    private readonly string statisticsFile;

    public EvictionTests()
        : this(Path.GetTempFileName())
    {
    }

    private EvictionTests(string statisticsFile)
        : base(memoryBytes: MemoryBytes, statisticsFile: statisticsFile) => this.statisticsFile = statisticsFile;

    private ClientConnections Connections => Proxy.Capacity.Connections;

    private static SslClientAuthenticationOptions ClientOptions => new()
    {
        TargetHost = "a.example",
        RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
    };

    public override ValueTask DisposeAsync()
    {
        resources.ForEach(resource => resource.Dispose());
        File.Delete(statisticsFile);
        return base.DisposeAsync();
    }

    [Theory]
    [Slow]
    [InlineData("WebSocket")]
    [InlineData("TLSRoute")]
    public async Task Handshake_storm_does_not_evict_established_connections(string kind)
    {
        const int Evictions = 20;
        await ServeTlsAsync();
        while (Connections.Budget.UsedBytes < MemoryBytes / 2)
            await OpenAsync(kind);
        var established = Connections.All.ToList();

        var hello = await CreateClientHelloAsync();
        for (var i = 1; i <= 250 && Statistics.Errors.GetValueOrDefault("out_of_memory") < Evictions; i++)
            await BeginHandshakeAsync($"127.0.1.{i}", hello);

        Assert.InRange(Statistics.Errors["out_of_memory"], Evictions, long.MaxValue);
        Assert.All(established, connection => Assert.Null(connection.ClosedReason));
    }

    [Theory]
    [Slow]
    [InlineData("WebSocket", false)]
    [InlineData("TLSRoute", false)]
    [InlineData("WebSocket", true)]
    [InlineData("TLSRoute", true)]
    public async Task New_streams_are_rejected_before_established_ones_are_evicted(
        string kind, bool hasLargeConfiguration)
    {
        await ServeTlsAsync();
        if (hasLargeConfiguration)
        {
            var privateBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
            await File.WriteAllTextAsync(statisticsFile, $"anon {privateBytes}\n", Cancellation);
            await OpenAsync(kind);
            await Eventually.WaitUntilAsync(
                "the budget is halved", TimeSpan.FromSeconds(30),
                _ => Task.FromResult(Statistics.Capacity.GetLimits().MemoryBytes == MemoryBytes / 2), Cancellation);
        }

        var rejected = 0;

        for (var i = 0; i < MemoryBytes / MemoryCosts.Tls && rejected < 5; i++)
        {
            if (await Record.ExceptionAsync(() => OpenAsync(kind)) is not null)
                rejected++;
        }

        Assert.Equal(5, rejected);
        Assert.Equal(["too_many_requests"], Statistics.Capacity.ShedCounts.Keys);
    }

    private static async Task<byte[]> CreateClientHelloAsync()
    {
        using var output = new MemoryStream();
        await using var stream = new SslStream(output);
        await Assert.ThrowsAsync<IOException>(() => stream.AuthenticateAsClientAsync(ClientOptions, Cancellation));
        return output.ToArray();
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

    private Task OpenAsync(string kind) => kind == "WebSocket" ? OpenWebSocketAsync() : OpenStreamAsync();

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
