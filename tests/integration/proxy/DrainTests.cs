using System.Net;
using System.Net.Sockets;
using Clarion.Proxy;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests for how long a terminating proxy accepts new connections.</summary>
public sealed class DrainTests : ManualTimeProxyTest
{
    [Fact]
    public async Task Drain_continues_until_no_connection_has_arrived_for_the_quiet_period()
    {
        await ServeAsync(CreateRule());
        var drain = Proxy.DrainAsync();

        for (var period = 0; period < 3; period++)
        {
            await ConnectAndEndQuietPeriodAsync();
            await WaitForNextQuietPeriodAsync(drain);
        }

        Time.Advance(ProxyServer.QuietPeriod);
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    [Fact]
    public async Task New_UDP_session_extends_the_drain()
    {
        using var endpoint = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var rule = new StreamRule("a/dns", [""], [new WeightedBackend("dns", 1, [])]);
        var listener = new GatewayListener("udp", "", []) { Streams = [rule] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Udp)],
            new Dictionary<string, IReadOnlyList<string>> { ["dns"] = [$"{endpoint.Client.LocalEndPoint}"] }));
        var drain = Proxy.DrainAsync();

        using var client = new UdpClient();
        await client.SendAsync(new byte[1], new IPEndPoint(IPAddress.Loopback, Port), Cancellation);
        await endpoint.ReceiveAsync(Cancellation);
        Time.Advance(ProxyServer.QuietPeriod);
        await WaitForNextQuietPeriodAsync(drain);

        Time.Advance(ProxyServer.QuietPeriod);
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    [Fact]
    public async Task Clients_cannot_extend_the_drain_beyond_its_limit()
    {
        await ServeAsync(CreateRule());
        var drain = Proxy.DrainAsync();

        for (var period = 1; period < ProxyServer.MaxDrainDelay / ProxyServer.QuietPeriod; period++)
        {
            await ConnectAndEndQuietPeriodAsync();
            await WaitForNextQuietPeriodAsync(drain);
        }

        await ConnectAndEndQuietPeriodAsync();
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    private async Task ConnectAndEndQuietPeriodAsync()
    {
        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Time.Advance(ProxyServer.QuietPeriod);
    }

    private async Task WaitForNextQuietPeriodAsync(Task drain)
    {
        await Task.WhenAny(drain, Time.WaitForTimerAsync(delay => delay == ProxyServer.QuietPeriod, Cancellation));
        Assert.False(drain.IsCompleted);
    }
}
