using System.Text.RegularExpressions;
using Clarion.Testing.Routers;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests a speaker on a node where BIRD already peers with the router from the node's address.</summary>
public sealed class OtherDaemonTests
{
    private const string Conflict = "Active 0  another BGP daemon on this node has a session with";

    private const string BirdConfiguration = """
        router id 10.9.0.2;
        protocol device {}
        protocol kernel { ipv4 { export where proto != "clarion"; }; }
        protocol static { ipv4; route 198.51.100.0/24 blackhole; }
        protocol bgp upstream {
          local 10.9.0.2 as 64500;
          neighbor 10.9.0.1 as 64501;
          connect delay time 1;
          connect retry time 1;
          error wait time 1, 1;
          graceful restart;
          ipv4 { import all; export all; next hop self; };
        }
        protocol bgp clarion {
          local 127.0.0.1 as 64500;
          neighbor 127.0.0.1 as 64600;
          multihop; passive;
          ipv4 { import all; export none; };
        }
        """;

    [Theory]
    [InlineData("""
        , "sourceAddress": "10.9.0.3"
        """, "10.9.0.3")]
    [InlineData("""
        , "myASN": 64600, "peerASN": 64500, "peerAddress": "127.0.0.1"
        """, "10.9.0.2")]
    public async Task Speaker_coexists_with_BIRD_by_using_another_source_address_or_by_peering_with_it(
        string spec, string nextHop)
    {
        await using var node = await RoutedNode.StartAsync("frr", [], spec);
        await node.Node.RunShellAsync("ip link set lo up; ip address add 10.9.0.3/24 dev eth0");
        await using var bird = new DaemonRouter(node.Node.Name, BgpDaemon.Bird);
        await bird.StartAsync(BirdConfiguration, TestContext.Current.CancellationToken);
        await node.Speaker.WriteLineAsync("routes 203.0.113.1/32");
        await node.WaitForStatusAsync("Established 1");
        var routes = "";
        await Wait.UntilAsync(
            async () =>
            {
                routes = await node.RouterNode.RunIpAsync("route");
                return Regex.IsMatch(routes, $"203.0.113.1 .*via {nextHop} ")
                    && Regex.IsMatch(routes, "198.51.100.0/24 .*via 10.9.0.2 ");
            },
            () => Task.FromResult(routes));
        Assert.DoesNotContain("203.0.113.1", await node.Node.RunIpAsync("route"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejected_speaker_names_the_session_of_BIRD_and_connects_when_that_session_ends()
    {
        // The first speaker cannot connect, because the node does not have this address.
        await using var node = await RoutedNode.StartAsync("frr", [], """, "sourceAddress": "10.9.0.99" """);
        await node.Node.RunIpAsync("link set lo up");
        await using (var bird = new DaemonRouter(node.Node.Name, BgpDaemon.Bird))
        {
            // With graceful restart, the router would replace BIRD's session (RFC 4724, section 4.2).
            await bird.StartAsync(
                BirdConfiguration.Replace("graceful restart;", "graceful restart off;", StringComparison.Ordinal),
                TestContext.Current.CancellationToken);
            await node.WaitForRoutesAsync(true, "198.51.100.0");

            await node.ReplaceSpeakerAsync("");
            await node.Speaker.WriteLineAsync("routes 203.0.113.1/32");

            await node.WaitForStatusAsync($"{Conflict} 10.9.0.1 from 10.9.0.2");
            var dropCount = await ((FrrRouter)node.Router).SumAsync(
                "show bgp neighbors json", "connectionsDropped", TestContext.Current.CancellationToken);
            Assert.Equal(0, dropCount);
            await node.WaitForRoutesAsync(true, "198.51.100.0");
        }

        await node.Speaker.WaitForLineAsync(line => line.EndsWith("established", StringComparison.Ordinal));
        await node.WaitForRoutesAsync(true, "203.0.113.1");
    }

    [Fact]
    public async Task Idle_connection_to_the_BGP_port_does_not_keep_the_speaker_from_connecting()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var router = lan.Node.StartHost("bgp");
        await using var speaker = lan.Client.StartHost("bgp");
        await router.WriteLineAsync("listen 179");
        await router.WriteLineAsync(CreatePeer("10.9.0.2", 179, "10.9.0.1"));
        await RoutedNode.WaitForStatusAsync(router, "Active");
        var monitor = lan.Client.RunShellAsync("cat < /dev/tcp/10.9.0.1/179 > /dev/null || true");
        await RoutedNode.WaitForStatusAsync(router, "OpenSent");

        await speaker.WriteLineAsync(CreatePeer("10.9.0.1", 179, "10.9.0.2"));

        await RoutedNode.WaitForStatusAsync(speaker, "Established");
        await monitor;
    }

    [Fact]
    public async Task Speaker_uses_a_floating_source_address_if_the_router_accepts_no_other()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunShellAsync(
            "ip address add 10.9.0.7/32 dev eth0; ip route add 10.9.0.1/32 dev eth0 src 10.9.0.7");
        await using var router = lan.Node.StartHost("bgp");
        await using var speaker = lan.Client.StartHost("bgp");
        await router.WriteLineAsync("listen 179");
        await router.WriteLineAsync(CreatePeer("10.9.0.7", 179, "10.9.0.1"));
        await RoutedNode.WaitForStatusAsync(router, "Active");

        await speaker.WriteLineAsync(CreatePeer("10.9.0.1", 179, "10.9.0.2"));

        await RoutedNode.WaitForStatusAsync(speaker, "Established");
    }

    [Fact]
    public async Task Speaker_that_connected_first_reports_the_attempts_of_BIRD()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);
        await node.Node.RunIpAsync("link set lo up");
        await node.WaitForStatusAsync("Established");

        await using var bird = new DaemonRouter(node.Node.Name, BgpDaemon.Bird);
        await bird.StartAsync(BirdConfiguration, TestContext.Current.CancellationToken);

        await node.Speaker.WaitForLineAsync("log Connections through router (10.9.0.1:179) may fail: another process "
            + "on this node keeps connecting to 10.9.0.1 from 10.9.0.2");
    }

    [Fact]
    public async Task Speaker_reports_further_connections_from_its_IPv6_address()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var router = lan.Node.StartHost("bgp");
        await using var speaker = lan.Client.StartHost("bgp");
        await router.WriteLineAsync("listen 179");
        await router.WriteLineAsync(CreatePeer("2001:db8::2", 179, "10.9.0.1"));
        await speaker.WriteLineAsync(CreatePeer("2001:db8::1", 179, "10.9.0.2"));
        await RoutedNode.WaitForStatusAsync(speaker, "Established");

        await lan.Client.RunShellAsync("for i in 1 2; do : > /dev/tcp/2001:db8::1/179; done");

        await speaker.WaitForLineAsync(
            line => line.Contains("keeps connecting to 2001:db8::1 from 2001:db8::2", StringComparison.Ordinal));
    }

    /// <summary>Two further speaker processes act as the router and the other daemon.</summary>
    [Theory]
    [InlineData("2001:db8::1", "2001:db8::2", false)]
    [InlineData("10.9.0.1", "10.9.0.2", true)]
    public async Task Speaker_detects_a_session_on_a_custom_port_in_either_direction(
        string routerAddress, string nodeAddress, bool routerInitiates)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var router = lan.Node.StartHost("bgp");
        await using var otherDaemon = lan.Client.StartHost("bgp");
        await using var speaker = lan.Client.StartHost("bgp");
        await (routerInitiates ? otherDaemon.WriteLineAsync("listen 1790") : router.WriteLineAsync("listen 1179"));
        await router.WriteLineAsync(CreatePeer(nodeAddress, 1790, "10.9.0.1"));
        await otherDaemon.WriteLineAsync(CreatePeer(routerAddress, 1179, "10.9.0.2"));
        await RoutedNode.WaitForStatusAsync(otherDaemon, "Established");

        await speaker.WriteLineAsync(CreatePeer(routerAddress, 1179, "10.9.0.3"));

        await RoutedNode.WaitForStatusAsync(speaker, $"{Conflict} {routerAddress} from {nodeAddress}");
        Assert.Equal(0, otherDaemon.CountLines("lost"));
    }

    /// <summary>
    /// The router also expects a BFD session with BIRD, so it keeps sending control packets that are not meant for the
    /// speaker.
    /// </summary>
    [Fact]
    public async Task Session_stays_up_when_BFD_packets_for_another_daemon_arrive()
    {
        await using var node = await RoutedNode.StartAsync(
            "frr", ["bfd"], """, "sourceAddress": "10.9.0.3", "bfdProfile": "slow" """);
        await node.Node.RunShellAsync("ip link set lo up; ip address add 10.9.0.3/24 dev eth0");
        await node.WaitForStatusAsync("Established 0 Up");
        await using var bird = new DaemonRouter(node.Node.Name, BgpDaemon.Bird);
        await bird.StartAsync(BirdConfiguration, TestContext.Current.CancellationToken);
        await Wait.UntilAsync(
            async () => (await node.Router.ShowRoutesAsync(TestContext.Current.CancellationToken))
                .Contains("198.51.100.0", StringComparison.Ordinal),
            () => Task.FromResult("the router has not received BIRD's route"));
        // The router sends one BFD packet per second that is intended for BIRD.
        await Task.Delay(TimeSpan.FromSeconds(4), TimeProvider.System, TestContext.Current.CancellationToken);
        await node.WaitForStatusAsync("Established 0 Up");
        Assert.Equal(0, node.Speaker.CountLines("lost"));
    }

    private static string CreatePeer(string address, int port, string routerId) =>
        $$"""peer {"myASN": 64500, "peerASN": 64500, "peerAddress": "{{address}}", "peerPort": {{port}}, """
        + $$""" "routerID": "{{routerId}}"}""";
}
