using System.Net;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>
/// Tests asymmetric routing: the node's default route does not use the interface that faces its BGP router.
/// </summary>
public sealed class ReturnPathTests
{
    private const string LoadBalancerIp = "203.0.113.1";

    [Fact]
    public async Task Speaker_warns_about_strict_rp_filter_and_the_suggested_fix_lets_clients_connect()
    {
        await using var fixture = await RoutedNode.StartAsync("frr", []);
        var router = fixture.RouterNode;
        var node = fixture.Node;
        var remoteClient = await fixture.Lan.AddMachineAsync("far");
        await router.ConnectAsync("eth1", "02:00:00:00:01:01", node, "eth1", "02:00:00:00:01:02");
        await router.ConnectAsync("eth2", "02:00:00:00:02:01", remoteClient, "eth0", "02:00:00:00:02:02");
        await router.RunShellAsync("echo 1 > /proc/sys/net/ipv4/ip_forward; ip address add 10.8.0.1/24 dev eth1; "
            + "ip address add 10.1.0.1/24 dev eth2");
        await remoteClient.RunShellAsync("ip address add 10.1.0.2/24 dev eth0; ip route add default via 10.1.0.1");
        await node.RunShellAsync("ip address add 10.8.0.2/24 dev eth1; ip route add default via 10.8.0.1; "
            + $"ip address add {LoadBalancerIp}/32 dev lo; echo 1 > /proc/sys/net/ipv4/conf/eth0/rp_filter");
        using var server = await node.OpenSocketAsync(IPAddress.Any);
        server.Bind(new IPEndPoint(IPAddress.Any, 80));
        server.Listen();

        await fixture.ConfigurePeerAsync("");
        await fixture.Speaker.WriteLineAsync($"routes {LoadBalancerIp}/32");
        await fixture.Speaker.WaitForLineAsync(
            "log Connections through router (10.9.0.1:179) may fail: rp_filter=1 drops "
            + "client packets on eth0 because replies leave through a different interface. Set "
            + "net.ipv4.conf.all.rp_filter and net.ipv4.conf.eth0.rp_filter to 2.");
        await fixture.WaitForStatusAsync("Established 1");
        await Wait.UntilAsync(
            async () =>
                (await router.RunIpAsync($"route show {LoadBalancerIp}")).Contains(
                    "10.9.0.2", StringComparison.Ordinal),
            () => Task.FromResult("the router has no route"));
        Assert.False(await CanConnectAsync(remoteClient, TimeSpan.FromSeconds(2)));

        await node.RunShellAsync("for i in all eth0; do echo 2 > /proc/sys/net/ipv4/conf/$i/rp_filter; done");
        Assert.True(await CanConnectAsync(remoteClient, Wait.DefaultTimeout));
        var warningCount = fixture.Speaker.CountLines("may fail");
        await fixture.ConfigurePeerAsync("");
        await fixture.WaitForStatusAsync("Established");
        Assert.Equal(warningCount, fixture.Speaker.CountLines("may fail"));
    }

    private static async Task<bool> CanConnectAsync(LabNode remoteClient, TimeSpan timeout)
    {
        using var client = await remoteClient.OpenSocketAsync(IPAddress.Any);
        var connectTask = client.ConnectAsync(IPAddress.Parse(LoadBalancerIp), 80);
        await Task.WhenAny(
            connectTask, Task.Delay(timeout, TimeProvider.System, TestContext.Current.CancellationToken));
        return connectTask.IsCompletedSuccessfully;
    }
}
