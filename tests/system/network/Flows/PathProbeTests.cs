using System.Net.Sockets;
using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Flows;

/// <summary>Tests the path probes, and the fallback to kube-proxy, against a real kernel.</summary>
public abstract class PathProbeTests(IpFamily family) : FlowTest(family)
{
    private string Protocol => Table.Split(' ')[0];

    [Fact]
    public async Task Probes_pass_default_deny_firewalls_and_a_new_speaker_finds_their_results()
    {
        const string AllowNeighborDiscovery = "meta l4proto icmpv6 accept";
        for (var node = 1; node <= 3; node++)
            await AddFilterAsync(node, "input", $"{AllowNeighborDiscovery}; drop");

        await Probes.ProbeAsync(Lab.CreateService("rr-"));

        Assert.Equal(
            [(Lab.GetNodeAddress(1), PathState.Verified), (Lab.GetNodeAddress(2), PathState.Verified)],
            (await Lab.Network.Nodes[2].RunAsync(FlowDataPlane.ReadPaths))
                .Select(path => (path.Key, path.Value.State)).Order());
        Assert.Equal(0, await Lab.SumCounterAsync(FlowRules.ForwardedCounter));
    }

    [Fact]
    public async Task Tunnel_port_that_is_blocked_later_in_one_direction_falls_back_and_recovers()
    {
        await Lab.SplitSubnetsAsync();
        await EmulateKubeProxyAsync(3);
        var service = Lab.CreateService("rr-");
        await Probes.ProbeAsync(service);
        var flows = await OpenFlowsAsync(SocketType.Stream);
        var pods = await GetRespondersAsync(flows);
        Assert.Equal([1, 2], pods.Distinct().Order());

        await AddFilterAsync(2, "input", $"{Protocol} saddr {Lab.GetNodeAddress(3)} udp dport 7947 drop");
        await Probes.ProbeAsync(service, "3>2 Blocked 0");

        // The existing connections of node 2 now take a detour through node 1.
        Assert.Equal(pods, await GetRespondersAsync(flows));
        Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream))).Distinct());
        Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Dgram))).Distinct());

        await RunNftAsync(2, "delete table inet wall");
        await Probes.ProbeAsync(service);
        Assert.Equal([1, 2], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream))).Distinct().Order());
    }

    [Fact]
    public async Task Carrier_with_a_lower_MTU_in_the_same_subnet_is_detected()
    {
        await Lab.Network.Nodes[1].RunIpAsync("link set eth0 mtu 1400");

        await Probes.ProbeAsync(
            Lab.CreateService("-r-"), "1>2 LargePacketsBlocked 1500", "3>2 LargePacketsBlocked 1500");
    }

    [Fact]
    public async Task Jumbo_frames_that_the_switch_drops_are_detected()
    {
        await Lab.Network.Nodes[2].RunIpAsync("link set eth0 mtu 9000");

        await Probes.ProbeAsync(Lab.CreateService("-r-"), "3>2 LargePacketsBlocked 9000");
    }

    [Fact]
    public async Task Node_that_cannot_send_foreign_source_addresses_leaves_new_flows_to_kube_proxy()
    {
        await EmulateKubeProxyAsync(1);
        await Lab.SetIngressNodeAsync(1);
        await AddFilterAsync(1, "postrouting", $"oif eth0 {Protocol} daddr {Lab.Address} drop");

        await Probes.ProbeAsync(Lab.CreateService("rr-"), "1>2 Blocked 0");

        // The emulated kube-proxy selects the pod of node 3, whereas the flow rules would select the local pod.
        Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream))).Distinct());
    }

    [Fact]
    public async Task Carrier_that_cannot_reply_from_the_load_balancer_IP_gets_no_new_flows()
    {
        await EmulateKubeProxyAsync(3);
        var service = Lab.CreateService("-r-");
        await AddFilterAsync(2, "postrouting", $"oif eth0 {Protocol} saddr {Lab.Address} drop");

        await Probes.ProbeAsync(service, "1>2 RepliesBlocked 0", "3>2 RepliesBlocked 0");
        Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream))).Distinct());
        Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Dgram))).Distinct());

        await RunNftAsync(2, "delete table inet wall");
        await Probes.ProbeAsync(service);
        Assert.Equal([2], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream))).Distinct());
    }

    [Fact]
    public async Task Forged_probes_do_not_reach_the_speaker_and_a_key_rotation_keeps_the_probes_working()
    {
        var service = Lab.CreateService("-r-");
        await Probes.ProbeAsync(service);

        // A few probes of the last round may still be on their way.
        Assert.InRange(await Probes.FloodAsync(2, 1000), 0u, 50u);

        Probes.SetKeys(1, [1], [2]);
        Probes.SetKeys(2, [2], [1]);
        await Probes.ProbeAsync(service, "3>2 NoResponse 0");
        Probes.SetKeys(3, [2]);
        await Probes.ProbeAsync(service);
    }

    [Fact]
    public async Task Flows_are_tunneled_over_layer_3_links_with_a_low_MTU()
    {
        Assert.SkipUnless(File.Exists("/dev/net/tun"), "The kernel has no TUN driver.");
        await Probes.MoveToLayer3LinksAsync();

        await Probes.ProbeAsync(Lab.CreateService("rr-"));

        var pods = await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream), 4000);
        Assert.Equal([1, 2], pods.Distinct().Order());
    }

    [Theory]
    [InlineData(1450, false)]
    [InlineData(1500, true)]
    public async Task Client_discovers_the_MTU_of_the_pod_or_the_tunnel(int podMtu, bool hasTunnel)
    {
        if (hasTunnel)
            await Lab.SplitSubnetsAsync();
        await LowerPodMtuAsync(podMtu);
        await Lab.ApplyAsync(Lab.CreateService("-r-"));
        var flow = await Lab.ConnectAsync(SocketType.Dgram, Cancellation);
        Assert.Equal([2], await GetRespondersAsync([flow]));
        var datagram = new byte[Lab.Address.Family == IpFamily.IPv4 ? 1472 : 1452];

        await Wait.UntilAsync(
            () =>
            {
                // The first send after an ICMP error fails.
                flow.Send(datagram, SocketFlags.None, out _);
                return Task.FromResult(flow.Available > 0);
            },
            () => Lab.Network.RemoteClient.RunIpAsync($"route get {Lab.Address}"));
    }

    private Task<string> AddFilterAsync(int node, string hook, string rules) =>
        RunNftAsync(node, $"table inet wall {{ chain c {{ type filter hook {hook} priority 0; {rules}; }}; }}");

    /// <summary>Sends the Service's new flows on a node to one pod, with SNAT, as kube-proxy does.</summary>
    private Task<string> EmulateKubeProxyAsync(int node, int podNode = 3)
    {
        var pod = Lab.SelectAddress(LabAddresses.Pod(podNode), LabAddresses.Pod6(podNode)).ToIPAddress();
        var target = new System.Net.IPEndPoint(pod, FlowNetwork.PodPort);
        return RunNftAsync(node, $$"""
            table {{Protocol}} proxy {
                chain services {
                    type nat hook prerouting priority -100
                    {{Protocol}} daddr {{Lab.Address}} meta l4proto { tcp, udp } th dport { 53, 80 } dnat to {{target}}
                }
                chain snat-clients { type nat hook postrouting priority 100; ct status dnat masquerade; }
            }
            """);
    }

    public sealed class OverIPv6() : PathProbeTests(IpFamily.IPv6);

    public sealed class OverIPv4() : PathProbeTests(IpFamily.IPv4)
    {
        [Fact]
        public async Task Datagrams_above_the_pod_MTU_arrive_if_the_client_allows_fragmentation()
        {
            await LowerPodMtuAsync(1450);
            await EmulateKubeProxyAsync(3, podNode: 2);
            string[] failures = await CanClearDontFragmentAsync()
                ? []
                : ["1>2 DontFragmentSet 1450", "3>2 DontFragmentSet 1450"];
            await Lab.Network.RemoteClient.SetSysctlsAsync(("ipv4/ip_no_pmtu_disc", "1"));

            await Probes.ProbeAsync(Lab.CreateService("-r-"), failures);

            Assert.Equal([2], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Dgram), 1460)).Distinct());
            Assert.Equal(failures.Length == 0, await Lab.SumCounterAsync(FlowRules.ForwardedCounter) > 0);
        }

        [Fact]
        public async Task Network_that_drops_fragments_affects_only_UDP()
        {
            await Lab.SplitSubnetsAsync();
            await EmulateKubeProxyAsync(3);
            await Tool.RunAsync(Lab.Network.Router.WrapCommand(
                "nft",
                "table ip t { chain c { type filter hook forward priority 0; ip frag-off & 0x3fff != 0 drop; }; }"));

            await Probes.ProbeAsync(
                Lab.CreateService("-r-"), "1>2 FragmentsBlocked 1500", "3>2 FragmentsBlocked 1500");

            Assert.Equal([2], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream), 4000)).Distinct());
            Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(SocketType.Dgram), 1472)).Distinct());
        }

        /// <summary>Returns whether the kernel lets nftables write the fragment flags.</summary>
        private async Task<bool> CanClearDontFragmentAsync()
        {
            await AddFilterAsync(1, "output", "udp dport 1 ip frag-off set 0 counter");
            await Tool.RunAsync(Lab.Network.Nodes[0].WrapCommand("bash", "-c", "echo > /dev/udp/127.0.0.1/1"));
            return (await RunNftAsync(1, "list table inet wall")).Contains("packets 1", StringComparison.Ordinal);
        }
    }
}
