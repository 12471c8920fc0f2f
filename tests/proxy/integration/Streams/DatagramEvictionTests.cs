using System.Net;
using System.Net.Sockets;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Proxy.Streams;

/// <summary>Tests which UDP sessions make room for a new one, on a port that can have five.</summary>
public sealed class DatagramEvictionTests : ProxyTest
{
    private const int LookupCount = 20;

    private readonly ManualTime time;
    private readonly UdpClient backend = new(new IPEndPoint(IPAddress.Loopback, 0));
    private int clientCount;

    public DatagramEvictionTests()
        : this(new ManualTime())
    {
    }

    private DatagramEvictionTests(ManualTime time)
        : base(time, maxConnections: 50) => this.time = time;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        var listener = new GatewayListener("udp", "", [])
        {
            Streams = [new StreamRule("a/stream", [""], [new WeightedBackend("pod", 1, [])])],
        };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Udp)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [$"{backend.Client.LocalEndPoint}"] }));
    }

    public override async ValueTask DisposeAsync()
    {
        backend.Dispose();
        await base.DisposeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Lookups_replace_each_other_and_do_not_evict_an_idle_established_session(int queries)
    {
        using var client = CreateClient();
        var sessionSource = await RoundTripAsync(client);
        await RoundTripAsync(client);
        await RoundTripAsync(client);

        await RunLookupsAsync(queries);

        Assert.Equal(sessionSource, await RoundTripAsync(client));
        Assert.Equal(LookupCount - 4, Statistics.Errors["too_many_sessions"]);
    }

    [Fact]
    public async Task Lookups_do_not_evict_a_lasting_session_in_which_only_the_endpoint_still_sends()
    {
        using var client = CreateClient();
        var sessionSource = await RoundTripAsync(client);
        await RoundTripAsync(client);
        time.Advance(TimeSpan.FromSeconds(10));
        await ReplyAsync(client, sessionSource);

        await RunLookupsAsync(queries: 2);

        await ReplyAsync(client, sessionSource);
    }

    private static async Task<UdpReceiveResult> ReceiveAsync(UdpClient receiver) =>
        await receiver.ReceiveAsync(Cancellation).AsTask().WaitAsync(TimeSpan.FromSeconds(30), Cancellation);

    /// <summary>Uses a distinct address, because the socket may get the same port as an earlier one.</summary>
    private UdpClient CreateClient() => new(new IPEndPoint(IPAddress.Parse($"127.0.1.{++clientCount}"), 0));

    private async Task RunLookupsAsync(int queries)
    {
        for (var i = 0; i < LookupCount; i++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            using var client = CreateClient();
            for (var query = 0; query < queries; query++)
                await RoundTripAsync(client);
        }
    }

    /// <returns>The source of the client's datagram as the backend sees it, which identifies the session.</returns>
    private async Task<IPEndPoint> RoundTripAsync(UdpClient client)
    {
        await client.SendAsync("query"u8.ToArray(), new IPEndPoint(IPAddress.Loopback, Port), Cancellation);
        var sessionSource = (await ReceiveAsync(backend)).RemoteEndPoint;
        await ReplyAsync(client, sessionSource);
        return sessionSource;
    }

    private async Task ReplyAsync(UdpClient client, IPEndPoint sessionSource)
    {
        await backend.SendAsync("reply"u8.ToArray(), sessionSource, Cancellation);
        Assert.Equal("reply"u8.ToArray(), (await ReceiveAsync(client)).Buffer);
    }
}
