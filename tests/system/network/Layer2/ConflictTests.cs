using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>
/// Tests address conflict detection. The speaker assumes that there is no conflict after 12 ms without a reply, and
/// corrects the outcome if a reply arrives later. The tests therefore wait for the final outcome.
/// </summary>
public sealed class ConflictTests
{
    [Theory]
    [InlineData("10.9.0.200", "24")]
    [InlineData("2001:db8::200", "64")]
    public async Task Address_used_by_another_host_is_not_announced_until_the_host_releases_it(
        string address, string prefixLength)
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunIpAsync(
            $"address add {address}/{prefixLength} dev eth0{(prefixLength == "64" ? " nodad" : "")}");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);

        // On a busy machine, the host's first reply may arrive after the speaker has reported an outcome. The host's
        // second reply then confirms the conflict.
        var conflict = $"{address}@~eth0:{LabLan.ClientMac}";
        if (await speaker.AnnounceAsync(address) == conflict)
            Assert.Equal($"counter {address} 0 0 0", await speaker.QueryAsync("counters"));
        else
            await speaker.WaitForOutcomeAsync(conflict);

        await lan.Client.RunIpAsync($"address delete {address}/{prefixLength} dev eth0");
        await speaker.WaitForOutcomeAsync($"{address}@eth0");
        await lan.Client.TriggerResolutionAsync(address);
        await lan.Client.WaitForNeighborAsync(address, $"lladdr {LabLan.NodeMac} REACHABLE");
    }

    [Theory]
    [InlineData("10.9.0.200", "32")]
    [InlineData("2001:db8::200", "128 nodad")]
    public async Task Floating_IP_is_announced_even_if_another_node_keeps_replying(string address, string suffix)
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.RunIpAsync($"address add {address}/{suffix} dev eth0");
        await lan.Client.RunIpAsync($"address add {address}/{suffix} dev eth0");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.Host.WriteLineAsync("nodes 10.9.0.2");

        await speaker.SendAddressesAsync(address);

        await speaker.WaitForOutcomeAsync($"{address}@eth0~eth0:node");
    }

    [Fact]
    public async Task Probes_count_toward_the_pacing_limit()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var capture = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node, "--paced");
        var startTimestamp = TimeProvider.System.GetTimestamp();

        await speaker.SendAddressesAsync("10.9.0.200", "10.9.0.201", "10.9.0.202", "10.9.0.203");
        await capture.ReceiveArpAsync("10.9.0.203");

        // Twelve probes and three announcements come first. A busy machine can only lower the rate.
        Assert.InRange(15 / TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds, 0, 11);
    }

    [Fact]
    public async Task Previously_held_address_is_announced_immediately_and_defended()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunIpAsync("address add 10.9.0.200/24 dev eth0");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.Host.WriteLineAsync("held 10.9.0.200");

        Assert.Equal("10.9.0.200@eth0", await speaker.AnnounceAsync("10.9.0.200"));
        await speaker.WaitForOutcomeAsync($"10.9.0.200@eth0~eth0:{LabLan.ClientMac}+");
    }

    [Fact]
    public async Task Proxy_ARP_router_is_not_treated_as_a_conflict()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunShellAsync("echo 1 > /proc/sys/net/ipv4/ip_forward; "
            + "echo 1 > /proc/sys/net/ipv4/conf/eth0/proxy_arp; echo 0 > /proc/sys/net/ipv4/neigh/eth0/proxy_delay; "
            + "ip link add up0 type veth peer name up1; ip link set up0 up; ip link set up1 up; "
            + "ip address add 10.8.0.1/24 dev up0; ip route add default via 10.8.0.2");
        var (exitCode, output) = await lan.Node.RunAsync($"{Arping.Once} -I eth0 10.7.0.200");
        Assert.True(exitCode == 0, output);
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);

        await speaker.SendAddressesAsync("10.7.0.200");

        await speaker.WaitForOutcomeAsync("10.7.0.200@eth0");
    }

    [Theory]
    [InlineData("10.9.0.", "24")]
    [InlineData("2001:db8::", "64 nodad")]
    public async Task Host_on_another_network_has_no_effect(string prefix, string suffix)
    {
        await using var lan = await LabLan.CreateAsync();
        var router = await lan.AddMachineAsync("router");
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", router, "eth0", "02:00:00:00:01:02");
        await router.RunIpAsync($"address add {prefix}200/{suffix} dev eth0");
        await lan.Client.RunIpAsync($"address add {prefix}201/{suffix} dev eth0");
        await router.RunIpAsync("address add fe80::2/64 dev eth0 nodad");
        await Wait.UntilAsync(
            async () => (await lan.Node.RunAsync("ndisc6 -1 -r 1 fe80::2 eth1")).Code == 0,
            () => Task.FromResult("the second link does not carry NDP yet"));
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);

        await speaker.SendAddressesAsync($"{prefix}200", $"{prefix}201@eth0");

        // The real conflict shows that there was enough time to detect one.
        await speaker.WaitForOutcomeAsync($"{prefix}200@eth0,eth1 {prefix}201@~eth0:{LabLan.ClientMac}");
    }

    [Theory]
    [InlineData("10.9.0.", "24")]
    [InlineData("2001:db8::", "64 nodad")]
    public async Task Proxy_on_the_same_network_blocks_only_its_own_address(string prefix, string suffix)
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunShellAsync(
            $"""
            cd /proc/sys/net
            echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding ipv6/conf/eth0/proxy_ndp
            echo 0 | tee ipv4/neigh/eth0/proxy_delay ipv6/neigh/eth0/proxy_delay
            ip link add up0 up type veth peer name up1; ip link set up1 up
            for i in $(seq 200 207); do ip route add {prefix}$i dev up0; ip neighbor add proxy {prefix}$i dev eth0; done
            ip address add {prefix}100/{suffix} dev eth0
            """);
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);

        await speaker.SendAddressesAsync($"{prefix}200", $"{prefix}100");

        await speaker.WaitForOutcomeAsync($"{prefix}200@eth0 {prefix}100@~eth0:{LabLan.ClientMac}");
    }

    [Fact]
    public async Task Waiting_addresses_are_rechecked_by_unicast()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunIpAsync("address add 10.9.0.200/24 dev eth0");
        await lan.Client.RunIpAsync("address add 2001:db8::200/64 dev eth0 nodad");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.SendAddressesAsync("10.9.0.200", "2001:db8::200");
        await speaker.WaitForOutcomeAsync(
            $"10.9.0.200@~eth0:{LabLan.ClientMac} 2001:db8::200@~eth0:{LabLan.ClientMac}");
        await using var arp = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var ndp = await FrameCapture.StartAsync(lan.Client, "ndp");

        // A unicast probe that the kernel ignored would be followed by a broadcast, and so would a very late reply.
        await WaitForTwoUnicastsAsync(async () => (await arp.ReceiveArpAsync("10.9.0.1")).Destination);
        await WaitForTwoUnicastsAsync(
            async () => (await ndp.ReceiveSolicitationAsync("2001:db8::200")).EthernetDestination);

        static Task WaitForTwoUnicastsAsync(Func<Task<MacAddress>> receive) => Wait.UntilAsync(
            async () => !(await receive()).IsGroup && !(await receive()).IsGroup,
            () => Task.FromResult("no two consecutive probes were unicast"));
    }

    [Fact]
    public async Task Host_that_uses_one_announced_address_can_resolve_the_others()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.Host.WriteLineAsync("held 10.9.0.2");
        await speaker.AnnounceAsync("10.9.0.2", "10.9.0.200");

        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
    }
}
