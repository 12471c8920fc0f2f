using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests the speaker's membership in IPv6 solicited-node multicast groups.</summary>
public sealed class MulticastTests
{
    [Fact]
    public async Task Solicitations_pass_an_MLD_snooping_switch_because_the_speaker_joins_the_groups()
    {
        await using var lan = await LabLan.CreateUnconnectedAsync();
        await ConnectThroughSnoopingSwitchAsync(lan);
        await using var capture = await FrameCapture.StartAsync(lan.Node, "ndp");
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8::200");

        // Wait until the switch filters groups that the node has not joined. Otherwise the test would prove nothing.
        await Wait.UntilAsync(
            async () =>
            {
                await lan.Client.RunAsync("ndisc6 -1 -r 1 -w 300 2001:db8::999 eth0");
                return capture.CountSolicitations("2001:db8::999") == 0;
            },
            () => Task.FromResult("the switch still floods multicast traffic"));
        await lan.Client.TriggerResolutionAsync("2001:db8::200");

        await lan.Client.WaitForNeighborAsync("2001:db8::200", $"lladdr {LabLan.NodeMac} REACHABLE");
    }

    [Fact]
    public async Task Group_stays_joined_until_its_last_address_is_removed()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8:1::200", "2001:db8:2::200");
        Assert.True(await IsJoinedAsync(lan, "ff02::1:ff00:200"));

        await speaker.AnnounceAsync("2001:db8:2::200");
        Assert.True(await IsJoinedAsync(lan, "ff02::1:ff00:200"));

        await speaker.AnnounceAsync("2001:db8:2::201");
        Assert.False(await IsJoinedAsync(lan, "ff02::1:ff00:200"));
        Assert.True(await IsJoinedAsync(lan, "ff02::1:ff00:201"));
    }

    [Fact]
    public async Task Speaker_logs_that_IPv6_is_disabled_and_joins_the_group_once_it_is_enabled()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.RunIpAsync("link set eth0 mtu 1279");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.SendAddressesAsync("2001:db8::200");

        await speaker.Host.WaitForLineAsync(line =>
            line.Contains("IPv6 is disabled on the interface: set an MTU of at least 1280 ", StringComparison.Ordinal));
        await lan.Node.RunIpAsync("link set eth0 mtu 1500");

        await Wait.UntilAsync(
            () => IsJoinedAsync(lan, "ff02::1:ff00:200"),
            () => lan.Node.RunIpAsync("maddress show dev eth0"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Speaker_rejoins_the_group_when_the_interface_loses_and_regains_IPv6(bool isNoticedLate)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8::200");
        Assert.True(await IsJoinedAsync(lan, "ff02::1:ff00:200"));

        if (isNoticedLate)
            speaker.Host.Pause();
        await lan.Node.RunIpAsync("link set eth0 mtu 1279");
        Assert.False(await IsJoinedAsync(lan, "ff02::1:ff00:200"));
        if (!isNoticedLate)
            await speaker.Host.WaitForLineAsync("log Switches with MLD snooping may not deliver");
        await lan.Node.RunIpAsync("link set eth0 mtu 1500");
        if (isNoticedLate)
            speaker.Host.Resume();

        await Wait.UntilAsync(
            () => IsJoinedAsync(lan, "ff02::1:ff00:200"),
            () => lan.Node.RunIpAsync("maddress show dev eth0"));
    }

    [Fact]
    public async Task Memberships_are_spread_across_sockets_when_one_socket_is_full()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var host = lan.Node.StartHost("join eth0 5000");

        var fields = (await host.WaitForLineAsync("joined")).Split(' ');
        Assert.Equal("5000", fields[1]);
        Assert.InRange(int.Parse(fields[2], null), 2, 20);
        await host.WaitForLineAsync("kept 2500");

        Assert.False(await IsJoinedAsync(lan, "ff02::1:ff00:1000"));
        Assert.True(await IsJoinedAsync(lan, "ff02::1:ff00:1001"));
    }

    private static async Task<bool> IsJoinedAsync(LabLan lan, string group) =>
        (await lan.Node.RunIpAsync("maddress show dev eth0")).Contains($"{group}\n", StringComparison.Ordinal)
        || (await lan.Node.RunIpAsync("maddress show dev eth0")).Contains($"{group} ", StringComparison.Ordinal);

    private static async Task ConnectThroughSnoopingSwitchAsync(LabLan lan)
    {
        var bridge = await lan.AddMachineAsync("switch");
        // MLD snooping starts once a querier has an address, has sent a query and has waited for reports. The bridge's
        // address may not be ready for the first query, and by default the next query follows about 30 seconds later.
        // Query every second instead.
        await bridge.RunShellAsync("ip link add br0 address 02:00:00:00:00:b0 type bridge mcast_snooping 1 "
            + "mcast_querier 1 mcast_startup_query_count 20 mcast_startup_query_interval 100 "
            + "mcast_query_response_interval 100; ip link set br0 up");
        await lan.Node.ConnectAsync("eth0", LabLan.NodeMac, bridge, "p1", "02:00:00:00:00:11");
        await lan.Client.ConnectAsync("eth0", LabLan.ClientMac, bridge, "p2", "02:00:00:00:00:12");
        await bridge.RunShellAsync("ip link set p1 master br0; ip link set p2 master br0");
        await lan.Node.AssignAddressesAsync(1);
        await lan.Client.AssignAddressesAsync(2);
    }
}
