using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

public sealed class HostSettingTests
{
    [Fact]
    public async Task Speaker_detects_host_settings_that_break_layer_2_mode()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", lan.Client, "eth1", "02:00:00:00:01:02");
        await lan.Node.RunShellAsync("ip route add default via 10.9.0.2; cd /proc/sys/net; "
            + "echo 1 > ipv4/ip_forward; echo 1 > ipv6/conf/all/forwarding; "
            + "for i in all eth0 eth1; do echo 0 > ipv4/conf/$i/rp_filter; done");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        await Wait.UntilAsync(
            async () => (await lan.Client.RunAsync("arping -c 1 -w 1 -I eth1 -s 10.9.0.2 10.9.0.200")).Code == 0,
            () => Task.FromResult("no ARP reply on eth1"));
        Assert.Equal("settings ", await speaker.QueryAsync("settings"));

        (string Change, string Expected)[] steps =
        [
            ("echo 2 > ipv4/conf/all/rp_filter", "ReversePathWithoutAddress eth1"),
            ("ip address add 192.0.2.11/24 dev eth1", ""),
            ("echo 1 > ipv4/conf/all/rp_filter", "ReversePathStrict eth1"),
            ("echo 2 > ipv4/conf/eth1/rp_filter; echo 0 > ipv4/conf/eth0/forwarding", "Ipv4ForwardingDisabled eth0"),
            ("echo 1 > ipv4/conf/eth0/forwarding; echo 0 > ipv6/conf/all/forwarding; "
                + "echo 1 > ipv6/conf/eth1/disable_ipv6", "Ipv6ForwardingDisabled eth0; Ipv6Disabled eth1"),
            ("echo 1 > ipv6/conf/all/forwarding; echo 0 > ipv6/conf/eth1/disable_ipv6", ""),
        ];
        foreach (var (change, expected) in steps)
        {
            await lan.Node.RunShellAsync($"cd /proc/sys/net; {change}");
            Assert.Equal($"settings {expected}", await speaker.QueryAsync("settings"));
        }
    }

    [Fact]
    public async Task Speaker_reports_an_additional_address_on_the_loopback_interface()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Node.RunShellAsync("ip link set lo up && ip address add 10.9.0.201/32 dev lo && "
            + "ip route add unreachable 2001:db8:3::/64");

        Assert.Contains("; lo 10.9.0.201/32 via", await speaker.QueryAsync("subnets"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Speaker_reports_on_link_prefixes_and_the_gateways_of_all_routing_tables()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Node.RunShellAsync("ip address add 2001:db8:1::5/128 dev eth0 nodad && "
            + "ip route add 2001:db8:1::/64 dev eth0 proto ra && "
            + "ip route add 198.51.100.0/24 dev eth0 && "
            + "ip route add default nexthop via 10.9.0.3 nexthop via 10.9.0.4 && "
            + "ip route add 203.0.113.0/24 via 10.9.0.5 table 7 && "
            + "ip route add 2001:db8:2::/64 via 2001:db8::6 && "
            + "ip route add 192.0.2.0/24 via 10.9.0.7 proto bgp");

        Assert.Equal(
            "subnets eth0 10.9.0.1/24 2001:db8:1::5/128 2001:db8::1/64 198.51.100.0/24 2001:db8:1::/64 "
            + "via 10.9.0.3 10.9.0.4 10.9.0.5 2001:db8::6",
            await speaker.QueryAsync("subnets"));
    }
}
