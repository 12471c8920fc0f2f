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

    [Fact]
    public async Task Address_is_announced_even_if_another_cluster_node_keeps_replying()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunIpAsync("address add 10.9.0.200/24 dev eth0");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.Host.WriteLineAsync("nodes 10.9.0.2");

        await speaker.SendAddressesAsync("10.9.0.200");

        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0~eth0:node");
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
}
