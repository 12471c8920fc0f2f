using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests how the speaker selects network interfaces and reacts when they change.</summary>
public sealed class InterfaceTests
{
    /// <summary>
    /// A shell command that generates enough link events to overflow the receive buffer of a netlink socket.
    /// </summary>
    private const string OverflowNetlinkCommand =
        "for i in $(seq 3000); do echo link set eth0 mtu $((1400 + i % 2)); done | ip -b -";

    [Fact]
    public async Task Speaker_follows_interfaces_as_they_are_added_and_removed()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", lan.Client, "eth1", "02:00:00:00:01:02");
        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0,eth1");
        var (exitCode, output) = await lan.Client.RunAsync($"{Arping.Once} -I eth1 -s 10.9.0.2 10.9.0.200");
        Assert.True(exitCode == 0, output);
        Assert.Contains("[02:00:00:00:01:01]", output, StringComparison.Ordinal);

        await lan.Node.RunIpAsync("link delete eth1");
        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0");
        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
        await speaker.WaitUntilReadyAndLiveAsync();
    }

    [Fact]
    public async Task Speaker_reports_no_usable_interface_and_recovers_when_one_comes_up()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Node.RunIpAsync("link set eth0 down");
        await speaker.WaitForOutcomeAsync("10.9.0.200@");
        Assert.Contains(
            "no usable network interface: eth0 (Down), lo (NotEthernet). ",
            await speaker.QueryAsync("state"), StringComparison.Ordinal);
        Assert.StartsWith(
            "unusable no usable network interface: eth0 (Down), lo (NotEthernet). ",
            await speaker.QueryAsync("unusable"), StringComparison.Ordinal);

        await lan.Node.RunIpAsync("link set eth0 up");
        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0");
        Assert.Equal("unusable -", await speaker.QueryAsync("unusable"));
        await speaker.WaitUntilReadyAndLiveAsync();
        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
    }

    [Fact]
    public async Task Speaker_serves_an_interface_that_is_recreated_with_the_same_index()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200", "2001:db8::200");
        var index = (await lan.Node.RunIpAsync("-o link show eth0")).Split(':')[0];

        // The netlink overflow loses the delete and add events. The speaker sees only a snapshot from before and one
        // from after, and eth0 looks identical in both.
        speaker.Host.Pause();
        await lan.Node.RunShellAsync(OverflowNetlinkCommand);
        await lan.Node.RunShellAsync("ip link delete eth0; "
            + $"ip link add eth0 index {index} address {LabLan.NodeMac} type veth "
            + $"peer name p0 netns {lan.Client.Name}; ip link set eth0 up");
        await lan.Client.RunShellAsync("ip link set p0 up; ip address add 10.9.0.2/24 dev p0; "
            + "ip address add 2001:db8::2/64 dev p0 nodad");
        speaker.Host.Resume();

        await Wait.UntilAsync(
            async () => (await lan.Client.RunAsync("arping -c 1 -w 1 -I p0 10.9.0.200")).Code == 0,
            () => Task.FromResult("no ARP reply on the new eth0"));
        var (exitCode, output) = await lan.Client.RunAsync("ndisc6 -1 -r 10 2001:db8::200 p0");
        Assert.True(exitCode == 0, output);
    }

    [Fact]
    public async Task Speaker_uses_only_the_selected_interfaces_and_reports_why_others_are_unusable()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", lan.Client, "eth1", "02:00:00:00:01:02");
        await lan.Node.RunIpAsync("link add eth2 type veth peer name veth2");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);

        Assert.Equal(
            "10.9.0.200@eth1!eth2:Down!eth9:Missing!lo:NotEthernet!veth2:Excluded 10.9.0.201@!eth9:Missing",
            await speaker.AnnounceAsync("10.9.0.200@eth1,eth2,eth9,lo,veth2", "10.9.0.201@eth9"));
        Assert.Equal(1, (await lan.Client.RunAsync("arping -c 1 -w 1 -I eth0 10.9.0.200")).Code);
        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth1 -s 10.9.0.2 10.9.0.200")).Code);
    }

    [Fact]
    public async Task Renamed_interface_is_served_under_its_new_name()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        // Linux versions before 6.2 cannot rename an interface that is up.
        await lan.Node.RunShellAsync("ip link set eth0 name lan0 || "
            + "{ ip link set eth0 down; ip link set eth0 name lan0; ip link set lan0 up; }");
        await speaker.WaitForOutcomeAsync("10.9.0.200@lan0");

        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
        Assert.Equal("10.9.0.200@lan0 10.9.0.201@!eth0:Missing",
            await speaker.AnnounceAsync("10.9.0.200@lan0", "10.9.0.201@eth0"));
    }

    [Fact]
    public async Task Conflict_probe_uses_the_new_source_address_after_the_interface_address_changes()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var capture = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Node.RunShellAsync("ip address delete 10.9.0.1/24 dev eth0; ip address add 10.9.0.9/24 dev eth0");
        await speaker.AnnounceAsync("10.9.0.200", "10.9.0.201");

        while ((await capture.ReceiveArpAsync("10.9.0.9")).TargetIp.ToString() != "10.9.0.201")
        {
        }
    }

    [Fact]
    public async Task Speaker_serves_the_bridge_instead_of_its_port()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Node.RunShellAsync("ip link add br0 address 02:00:00:00:00:b0 type bridge; "
            + "ip link set br0 up; ip link set eth0 master br0");

        await speaker.WaitForOutcomeAsync("10.9.0.200@br0");
        var (exitCode, output) = await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200");
        Assert.True(exitCode == 0, output);
        Assert.Contains("[02:00:00:00:00:B0]", output, StringComparison.Ordinal);

        await lan.Node.RunIpAsync("link set eth0 nomaster");
        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0");
    }

    [Fact]
    public async Task Custom_interface_exclusions_replace_the_defaults()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.ConnectAsync("veth1", "02:00:00:00:01:01", lan.Client, "veth1", "02:00:00:00:01:02");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node, "^eth");

        Assert.Equal("10.9.0.200@veth1", await speaker.AnnounceAsync("10.9.0.200"));
    }

    [Fact]
    public async Task Speaker_relists_interfaces_after_netlink_events_are_lost()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        speaker.Host.Pause();
        await lan.Node.RunShellAsync(OverflowNetlinkCommand);
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", lan.Client, "eth1", "02:00:00:00:01:02");
        speaker.Host.Resume();

        await speaker.Host.WaitForLineAsync("log Missed some network interface events");
        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0,eth1");
    }

    [Fact]
    public async Task Speaker_logs_the_fix_when_NET_RAW_is_missing()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var host = lan.Node.StartHost("announce", "setpriv --bounding-set -net_raw --inh-caps -net_raw");

        var line = await host.WaitForLineAsync("log Cannot respond to ARP and NDP requests on eth0");

        Assert.Equal(
            "log Cannot respond to ARP and NDP requests on eth0: "
            + "cannot open a packet socket: EPERM. The capability NET_RAW is missing: run as "
            + "uid 0 with securityContext.capabilities.add [\"NET_RAW\"]",
            line);
        await host.WriteLineAsync("state");
        Assert.StartsWith("state False", await host.WaitForLineAsync("state"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Speaker_stops_replying_after_shutdown()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await speaker.Host.StopAsync();

        await speaker.Host.WaitForLineAsync("ended");
        Assert.Equal(1, (await lan.Client.RunAsync("arping -c 1 -w 1 -I eth0 10.9.0.200")).Code);
    }
}
