using System.Net.Sockets;
using System.Text.RegularExpressions;
using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Flows;

/// <summary>Tests the nftables rules for stable flows against a real kernel.</summary>
public abstract class KernelRuleTests(IpFamily family, bool hasSplitSubnets = false) : FlowTest(family, hasSplitSubnets)
{
    [Theory]
    [InlineData(SocketType.Stream, 1)]
    [InlineData(SocketType.Dgram, 1)]
    [InlineData(SocketType.Dgram, 4000)]
    public async Task Flows_keep_their_pod_when_the_ingress_node_or_the_slots_change(SocketType type, int length)
    {
        // Set the path MTU in advance, because discovering it would lose a datagram.
        var router = Lab.SelectAddress(LabAddresses.RemoteRouter, LabAddresses.RemoteRouter6);
        await Lab.Network.RemoteClient.RunIpAsync($"route add {Lab.Address} via {router} mtu 1400");
        await Lab.ApplyAsync(Lab.CreateService("rr-"));
        var flows = await OpenFlowsAsync(type);
        var pods = await GetRespondersAsync(flows, length);
        Assert.Equal([1, 2], pods.Distinct().Order());

        foreach (var podStates in new[] { "rr-", "rrr", "ttr" })
        {
            await Lab.ApplyAsync(Lab.CreateService(podStates));
            for (var ingressNode = 1; ingressNode <= 3; ingressNode++)
            {
                await Lab.SetIngressNodeAsync(ingressNode);
                Assert.Equal(pods, await GetRespondersAsync(flows, length));
            }
        }

        await Lab.SetIngressNodeAsync(1);
        Assert.Equal([3], (await GetRespondersAsync(await OpenFlowsAsync(type))).Distinct());
        Assert.InRange(
            await Lab.SumCounterAsync(FlowRules.StrayCounter), 60,
            await Lab.SumCounterAsync(FlowRules.ForwardedCounter) - 1);
        Assert.Equal(0, await Lab.SumCounterAsync(FlowRules.LostCounter));
    }

    [Fact]
    public async Task Packets_are_dropped_without_a_reset_while_node_tables_differ()
    {
        var flows = await OpenLostFlowsAsync();
        var responders = GetRespondersAsync(flows);
        await WaitForLostPacketsAsync(2);

        await Lab.ApplyAsync(Lab.CreateService("rr-"));

        Assert.Equal([1], (await responders).Distinct());
    }

    [Fact]
    public async Task Lost_connection_is_reset_after_the_reset_delay()
    {
        var responders = GetRespondersAsync(await OpenLostFlowsAsync());
        await WaitForLostPacketsAsync(1);

        // Simulate the expiry of the set's entries.
        await RunNftAsync(2, $"flush set {Table} lost-lately");

        var reset = await Assert.ThrowsAsync<SocketException>(() => responders);
        Assert.Equal(SocketError.ConnectionReset, reset.SocketErrorCode);
    }

    [Fact]
    public async Task Forwarding_loop_between_inconsistent_tables_ends_after_two_hops()
    {
        await Lab.ApplyAsync(1, Lab.CreateService("-r-"));
        await Lab.ApplyAsync(2, Lab.CreateService("r--"));
        await Lab.SetIngressNodeAsync(1);
        // Reject forwarded packets, as kube-proxy does on a node without local endpoints.
        await RunNftAsync(1, "table inet proxy { chain c { type filter hook forward priority 0; reject; }; }");

        var flow = await Lab.ConnectAsync(SocketType.Dgram, Cancellation);

        await Assert.ThrowsAsync<SocketException>(() => GetRespondersAsync([flow]));
        Assert.Equal(2, await Lab.SumCounterAsync(FlowRules.ForwardedCounter));
    }

    [Fact]
    public async Task Broadcast_frame_is_not_forwarded()
    {
        await Lab.ApplyAsync(Lab.CreateService("-r-"));
        await Lab.Network.Router.RunIpAsync($"neigh replace {Lab.GetNodeAddress(3)} dev eth0 lladdr ff:ff:ff:ff:ff:ff");

        await AssertDatagramBypassesRulesAsync();
    }

    [Fact]
    public async Task Bridged_node_forwards_frames_addressed_to_it_but_not_flooded_frames()
    {
        await Lab.MoveToBridgeAsync();
        await Lab.ApplyAsync(Lab.CreateService("-r-"));
        await Lab.Network.Router.RunIpAsync($"neigh replace {Lab.GetNodeAddress(3)} dev eth0 lladdr 02:00:00:00:de:ad");
        await AssertDatagramBypassesRulesAsync();

        await Lab.Network.Router.RunIpAsync($"neigh delete {Lab.GetNodeAddress(3)} dev eth0");
        Assert.Equal([2], await GetRespondersAsync([await Lab.ConnectAsync(SocketType.Stream, Cancellation)]));
    }

    [Fact]
    public async Task Rules_ignore_packets_after_their_lease_expires()
    {
        await Lab.ApplyAsync(Lab.CreateService("-r-"));
        var lease = Regex.Match(await RunNftAsync(3, $"list table {Table}"), @"set (uplinks\S+) [^}]* expires (9|10)m");
        Assert.True(lease.Success);

        // Simulate the expiry of the lease.
        await RunNftAsync(3, $"flush set {Table} {lease.Groups[1]}");

        await AssertDatagramBypassesRulesAsync();
    }

    [Fact]
    public async Task Path_MTU_error_reaches_the_node_that_owns_the_flow()
    {
        await Lab.ApplyAsync(Lab.CreateService("rr-"));
        var clientAddress = Lab.SelectAddress(LabAddresses.RemoteClient, LabAddresses.RemoteClient6);
        await Lab.Network.Router.RunIpAsync($"route add {clientAddress} dev eth1 mtu lock 1280");

        await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream), 4000);

        foreach (var node in Lab.Network.Nodes.Take(2))
            Assert.Contains("mtu 1280", await node.RunIpAsync($"route get {clientAddress}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Session_affinity_sends_all_flows_of_a_client_to_one_pod()
    {
        await Lab.ApplyAsync(Lab.CreateService("rrr") with { HasClientIpAffinity = true });
        var tcpResponders = await GetRespondersAsync(await OpenFlowsAsync(SocketType.Stream));
        await Lab.SetIngressNodeAsync(1);

        Assert.Single(tcpResponders.Union(await GetRespondersAsync(await OpenFlowsAsync(SocketType.Dgram))));
    }

    [Fact]
    public async Task Clients_outside_the_source_ranges_are_left_to_kube_proxy()
    {
        FlowService CreateServiceAllowing(string v4, string v6) =>
            Lab.CreateService("r--") with { SourceRanges = [Prefix.Create(Lab.SelectAddress(v4, v6), 30)] };
        await RunNftAsync(
            1, "table inet proxy { chain c { type filter hook forward priority 0; reject with tcp reset; }; }");

        await Lab.ApplyAsync(CreateServiceAllowing(LabAddresses.Client, LabAddresses.Client6));
        await Assert.ThrowsAsync<SocketException>(() => Lab.ConnectAsync(SocketType.Stream, Cancellation));
        await Lab.ApplyAsync(CreateServiceAllowing(LabAddresses.RemoteClient, LabAddresses.RemoteClient6));
        Assert.Equal([1], await GetRespondersAsync([await Lab.ConnectAsync(SocketType.Stream, Cancellation)]));
    }

    [Fact]
    public async Task Apply_writes_only_differences_and_removes_everything_when_no_Service_remains()
    {
        Task<string> ListAsync() => RunNftAsync(1, "list ruleset");
        static string[] GetSortedLines(string list, string ignoredPattern) =>
            [.. Regex.Replace(list, ignoredPattern, "").Split('\n').Order()];
        await Lab.ApplyAsync(1, Lab.CreateService("rr-"));
        var initialRuleset = await ListAsync();
        await Lab.ApplyAsync(1, Lab.CreateService("rr-"));
        Assert.Equal(GetSortedLines(initialRuleset, "expires .*"), GetSortedLines(await ListAsync(), "expires .*"));

        await Lab.ApplyAsync(
            1, [.. Enumerable.Range(0, FlowPlan.MaxServices).Select(i => Lab.CreateService("rrr", i))]);
        Assert.Equal(2 * FlowPlan.MaxServices, (await ListAsync()).AsSpan().Count("dnat to"));
        await RunNftAsync(1, $"flush chain {Table} steer; insert rule {Table} lost tcp dport {{ 1, 2 }} drop");
        await Lab.ApplyAsync(1, Lab.CreateService("rr-"));
        Assert.Equal(
            GetSortedLines(initialRuleset, "(expires|#) .*"), GetSortedLines(await ListAsync(), "(expires|#) .*"));

        await Lab.ApplyAsync(1);
        Assert.Equal("", await ListAsync());
        Assert.Equal("", await Lab.Network.Nodes[0].RunIpAsync("link show type vxlan"));
    }

    /// <summary>Opens connections to node 1, then removes node 1 from the tables of the other nodes.</summary>
    private async Task<List<Socket>> OpenLostFlowsAsync()
    {
        await Lab.ApplyAsync(Lab.CreateService("r--"));
        var flows = await OpenFlowsAsync(SocketType.Stream);
        await Lab.ApplyAsync(2, Lab.CreateService("-r-"));
        await Lab.ApplyAsync(3, Lab.CreateService("-r-"));
        return flows;
    }

    /// <summary>
    /// Sends a datagram and asserts that it bypasses the flow rules on node 3 and that no node forwards it.
    /// </summary>
    private async Task AssertDatagramBypassesRulesAsync()
    {
        await RunNftAsync(
            3, "table inet t { chain c { type filter hook prerouting priority 0; udp dport 53 counter drop; }; }");
        await (await Lab.ConnectAsync(SocketType.Dgram, Cancellation)).SendAsync(new byte[1], Cancellation);
        await WaitForCountersAsync(3, "1");
        Assert.Equal(0, await Lab.SumCounterAsync(FlowRules.ForwardedCounter));
    }

    /// <summary>
    /// Waits until the counters in the node's nftables table <c>t</c> have the given packet counts, in order.
    /// </summary>
    private Task WaitForCountersAsync(int node, params string[] packets)
    {
        Task<string> ListAsync() => RunNftAsync(node, "list table inet t");
        return Wait.UntilAsync(
            async () => Regex.Matches(await ListAsync(), @"(?<=packets )\d+").Select(count => count.Value)
                .SequenceEqual(packets),
            ListAsync);
    }

    private Task WaitForLostPacketsAsync(int count) => Wait.UntilAsync(
        async () => await Lab.SumCounterAsync(FlowRules.LostCounter) >= count, () => RunNftAsync(2, "list counters"));

    public sealed class OverIPv4() : KernelRuleTests(IpFamily.IPv4);

    public sealed class OverIPv6() : KernelRuleTests(IpFamily.IPv6);

    public sealed class BetweenIPv4Subnets() : BetweenSubnets(IpFamily.IPv4);

    public sealed class BetweenIPv6Subnets() : BetweenSubnets(IpFamily.IPv6);

    public abstract class BetweenSubnets(IpFamily family) : KernelRuleTests(family, hasSplitSubnets: true)
    {
        [Fact]
        public async Task TCP_MSS_is_clamped_to_fit_the_tunnel()
        {
            await Lab.ApplyAsync(Lab.CreateService("-r-"));
            await Lab.ConnectAsync(SocketType.Stream, Cancellation);

            // The TCP timestamp option reduces the MSS by 12 bytes.
            Assert.Matches(
                " mss:(1370|1358) ", await Tool.RunAsync(Lab.Network.RemoteClient.WrapCommand("ss", "-tin")));
        }

        [Trait("level", "full")]
        [Fact]
        public async Task Tunnel_port_accepts_packets_only_from_nodes()
        {
            await Lab.ApplyAsync(Lab.CreateService("-r-"));
            await AddCountersAroundTunnelFilterAsync(2, "input");

            await SendToTunnelPortAsync(Lab.Network.RemoteClient);
            await SendToTunnelPortAsync(Lab.Network.Nodes[0]);

            await WaitForCountersAsync(2, "2", "1");
        }

        [Fact]
        public async Task Node_does_not_forward_packets_to_the_tunnel_port_of_another_node()
        {
            await Lab.ApplyAsync(Lab.CreateService("-r-"));
            await AddCountersAroundTunnelFilterAsync(1, "forward");
            await Lab.Network.Client.RunIpAsync($"route add {Lab.GetNodeAddress(2)} via {Lab.GetNodeAddress(1)}");

            await SendToTunnelPortAsync(Lab.Network.Client);

            await WaitForCountersAsync(1, "1", "0");
        }

        private Task<string> AddCountersAroundTunnelFilterAsync(int node, string hook)
        {
            string FormatCounterChain(int priority) =>
                $"type filter hook {hook} priority {priority}; udp dport 7947 udp length 9 counter;";
            return RunNftAsync(node,
                $"table inet t {{ chain a {{ {FormatCounterChain(-1)} }}; chain b {{ {FormatCounterChain(1)} }}; }}");
        }

        private Task<string> SendToTunnelPortAsync(Machine sender) =>
            Tool.RunAsync(sender.WrapCommand("bash", "-c", $"echo > /dev/udp/{Lab.GetNodeAddress(2)}/7947"));
    }
}
