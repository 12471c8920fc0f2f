using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests the speaker's replies to ARP requests and Neighbor Solicitations.</summary>
public sealed class ResponderTests
{
    [Fact]
    public async Task ARP_reply_contains_the_MAC_address_of_the_interface()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        var (exitCode, output) = await lan.Client.RunAsync("arping -c 3 -i 3 -w 10 -I eth0 10.9.0.200");

        Assert.Equal(0, exitCode);
        Assert.Contains($"from 10.9.0.200 [{LabLan.NodeMac}]", output, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("Received 3 response(s)", output, StringComparison.Ordinal);
        await speaker.WaitForCountersAsync("10.9.0.200", requests: 3, responses: 3);
    }

    [Fact]
    public async Task NDP_reply_contains_the_MAC_address_of_the_interface()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8::200");

        var (exitCode, output) = await lan.Client.RunAsync("ndisc6 -1 -r 10 2001:db8::200 eth0");

        Assert.True(exitCode == 0, output);
        Assert.Contains(LabLan.NodeMac, output, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("from 2001:db8::200", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.9.0.200")]
    [InlineData("2001:db8::200")]
    public async Task Kernel_resolves_the_address_and_confirms_it_with_unicast_probes(string address)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, address);

        await lan.Client.TriggerResolutionAsync(address);
        await lan.Client.WaitForNeighborAsync(address, $"lladdr {LabLan.NodeMac} REACHABLE");
        // In the PROBE state, the kernel checks the neighbor by unicast. Without a reply, the entry would become
        // FAILED.
        await lan.Client.RunIpAsync($"neigh replace {address} lladdr {LabLan.NodeMac} dev eth0 nud probe");
        await lan.Client.WaitForNeighborAsync(address, $"lladdr {LabLan.NodeMac} REACHABLE");
    }

    [Fact]
    public async Task IPv6_duplicate_address_detection_fails_for_an_announced_address()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8::200");

        await lan.Client.RunIpAsync("address add 2001:db8::200/64 dev eth0");

        await Wait.UntilAsync(
            async () => (await lan.Client.RunIpAsync("address show dev eth0")).Contains(
                "2001:db8::200/64 scope global dadfailed", StringComparison.Ordinal),
            () => lan.Client.RunIpAsync("address show dev eth0"));
    }

    [Fact]
    public async Task IPv4_duplicate_address_detection_fails_for_an_announced_address()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        var (conflictExitCode, _) = await lan.Client.RunAsync("arping -D -w 10 -I eth0 10.9.0.200");
        var (unusedAddressExitCode, _) = await lan.Client.RunAsync("arping -D -c 1 -w 1 -I eth0 10.9.0.201");

        Assert.Equal((1, 0), (conflictExitCode, unusedAddressExitCode));
    }

    [Fact]
    public async Task Speaker_does_not_reply_for_unknown_or_withdrawn_addresses()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200", "2001:db8::200");
        await speaker.AnnounceAsync("10.9.0.201");

        var results = await Task.WhenAll(
            lan.Client.RunAsync("arping -c 1 -w 1 -I eth0 10.9.0.200"),
            lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.201"),
            lan.Client.RunAsync("arping -c 1 -w 1 -I eth0 10.9.0.202"),
            lan.Client.RunAsync("ndisc6 -1 -r 1 2001:db8::200 eth0"));

        Assert.Equal([1, 0, 1, 2], results.Select(result => result.Code));
    }

    [Fact]
    public async Task Speaker_replies_to_NDP_on_an_interface_without_a_link_local_address()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.RunIpAsync("link set eth0 addrgenmode none");
        await lan.Node.RunIpAsync("address flush dev eth0 scope link");
        Assert.DoesNotContain("fe80", await lan.Node.RunIpAsync("address show dev eth0"), StringComparison.Ordinal);
        await using var speaker = await Speaker.StartAsync(lan.Node, "2001:db8::200");

        await lan.Client.TriggerResolutionAsync("2001:db8::200");

        await lan.Client.WaitForNeighborAsync("2001:db8::200", $"lladdr {LabLan.NodeMac} REACHABLE");
    }

    [Fact]
    public async Task Speaker_ignores_frames_for_other_hosts_in_promiscuous_mode()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.RunIpAsync("link set eth0 promisc on");
        await lan.Client.RunShellAsync("echo 1 > /proc/sys/net/ipv4/conf/eth0/drop_gratuitous_arp");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        // Point the client's entry at another MAC address, which the client then probes three times by unicast.
        await lan.Client.RunIpAsync("neigh replace 10.9.0.200 lladdr 02:00:00:00:00:99 dev eth0 nud probe");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", "FAILED");
        Assert.StartsWith("counter 10.9.0.200 0 0 ", await speaker.QueryAsync("counters"), StringComparison.Ordinal);

        await lan.Client.TriggerResolutionAsync("10.9.0.200");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac} REACHABLE");
        await speaker.WaitForCountersAsync("10.9.0.200", requests: 1, responses: 1);
    }

    [Fact]
    public async Task Speaker_counts_requests_dropped_by_a_full_receive_buffer()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        speaker.Host.Pause();
        await lan.Client.RunAsync($"{NamespacedProcess.HostExecutable} flood eth0 10.9.0.200 10000 {int.MaxValue}");
        speaker.Host.Resume();

        long received = 0;
        long dropped = 0;
        await Wait.UntilAsync(
            async () =>
            {
                received = long.Parse((await speaker.QueryAsync("counters")).Split(' ')[2], null);
                dropped = long.Parse((await speaker.QueryAsync("state")).Split(' ')[3], null);
                return received + dropped == 10_000;
            },
            () => Task.FromResult($"{received} requests received, {dropped} dropped"));
        Assert.InRange(received, 100, 9_900);
        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
    }
}
