using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Flows.Plans;

namespace Clarion.Tests.Unit.Flows;

/// <summary>Traces packets through the nftables rules that are generated for the kernel.</summary>
public sealed class PacketPathTests
{
    private static readonly Packet Syn = new(IpProtocol.Tcp, 0x02);
    private static readonly Packet Ack = new(IpProtocol.Tcp, 0x10);
    private static readonly Packet Datagram = new(IpProtocol.Udp);

    /// <summary>
    /// Packets of an existing flow. The FIN, the RST and the ICMP error are marked invalid, as conntrack does on a node
    /// that does not know the flow.
    /// </summary>
    private static readonly Packet[] ExistingFlowPackets =
    [
        Ack,
        Datagram,
        new Packet(IpProtocol.Tcp, 0x11, true),
        new Packet(IpProtocol.Tcp, 4, true),
        new Packet(IpProtocol.Icmp, 3, true),
    ];

    private static readonly string MaxCarrierPods = new('1', FlowPlan.MaxCarriers);

    /// <summary>
    /// Every hop forwards at most one packet and lowers its TTL. By induction, no packet can loop or multiply, even if
    /// every node has a different table and the tables keep changing.
    /// </summary>
    [Fact]
    public void Node_forwards_at_most_one_packet_and_lowers_its_TTL_for_any_table()
    {
        Packet[] kinds = [.. ExistingFlowPackets, Syn, Ack with { IsInvalid = true }, Ack with { IsTracked = true }];
        var forwardedCount = 0;
        foreach (var pods in GetAllCombinations("-01").Append(MaxCarrierPods))
        {
            var slots = GetRepresentativeSlots(pods).Take(3).ToList();
            var steps = from node in CreateNodes(pods).Take(3)
                        from kind in kinds
                        from slot in slots
                        from ttl in Enumerable.Range(0, 256)
                        select (ttl, node.Receive(kind with { Slot = slot, Ttl = ttl }));
            foreach (var (ttl, (isAccepted, sent)) in steps.Where(step => step.Item2.Sent.Count > 0))
            {
                Assert.True(!isAccepted && sent.Count == 1 && sent[0].Packet.Ttl < Math.Min(ttl, 31), pods);
                forwardedCount++;
            }
        }

        Assert.NotEqual(0, forwardedCount);
    }

    /// <summary>A carrier would drop a datagram above the pod MTU if forwarding had set the flag.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(Packet.DontFragmentFlag)]
    public void Forwarded_datagram_has_the_DF_flag_only_if_the_client_set_it(int flags)
    {
        var (_, sent) = CreateNodes("-1")[0].Receive(Datagram with { FragmentFlags = flags });

        Assert.Equal(flags, Assert.Single(sent).Packet.FragmentFlags);
    }

    [Fact]
    public void Broadcast_frame_is_not_forwarded() =>
        Assert.All(CreateNodes("111"), node => Assert.Empty(node.Receive(Datagram with { IsBroadcast = true }).Sent));

    [Fact]
    public void New_flow_reaches_the_slot_owner_and_unknown_flow_is_dropped() =>
        Assert.All(GetAllCombinations("-01").Skip(1).Append(MaxCarrierPods), pods =>
        {
            var nodes = CreateNodes(pods);
            var owners = CreatePlan(pods).GetSlotOwners();
            foreach (var (entry, slot) in GetEntryPaths(pods))
            {
                Assert.Equal(owners[slot], Trace(nodes, entry, Syn with { Slot = slot }, null));
                Assert.Equal(owners[slot], Trace(nodes, entry, Datagram with { Slot = slot }, null));
                Assert.Null(Trace(nodes, entry, Ack with { Slot = slot }, null));
            }
        });

    [Fact]
    public void Packet_reaches_the_carrier_that_tracks_its_flow() =>
        Assert.All(GetAllCombinations("-01").Skip(1).Append(MaxCarrierPods), pods =>
        {
            var nodes = CreateNodes(pods);
            var cases = from path in GetEntryPaths(pods).Take(9)
                        from tracker in Enumerable.Range(0, pods.Length).Where(node => pods[node] != '-')
                        from kind in ExistingFlowPackets
                        select (Expected: tracker,
                            Actual: Trace(nodes, path.Entry, kind with { Slot = path.Slot }, tracker));
            Assert.DoesNotContain(cases, result => result.Expected != result.Actual);
        });

    [Fact]
    public void Segment_reaches_its_flow_or_is_dropped_when_nodes_have_different_tables()
    {
        var tables = GetAllCombinations("-01").Skip(1).Select(CreateNodes).ToList();
        var paths = GetEntryPaths("111");
        var destinations = from first in tables
                           from second in tables
                           from third in tables
                           from path in paths
                           where path.Entry != 0
                           select Trace([first[0], second[1], third[2]], path.Entry, Ack with { Slot = path.Slot }, 0);
        Assert.Equal([null, 0], destinations.Distinct().Order());
    }

    [Theory]
    [InlineData(PathState.Blocked, true)]
    [InlineData(PathState.LargePacketsBlocked, true)]
    [InlineData(PathState.NoResponse, true)]
    [InlineData(PathState.FragmentsBlocked, false)]
    [InlineData(PathState.DontFragmentSet, false)]
    public void Failed_path_keeps_new_flows_on_the_ingress_node_and_existing_connections_on_theirs(
        PathState state, bool affectsTcp)
    {
        var nodes = CreateNodesWithPath("-11", state);
        var owners = CreatePlan("-11").GetSlotOwners();
        foreach (var slot in GetRepresentativeSlots("-11"))
        {
            Assert.Equal(affectsTcp ? 0 : owners[slot], Trace(nodes, 0, Syn with { Slot = slot }, null));
            Assert.Equal(0, Trace(nodes, 0, Datagram with { Slot = slot }, null));
            Assert.Equal(1, Trace(nodes, 0, Ack with { Slot = slot }, 1));
            Assert.Equal(2, Trace(nodes, 0, Ack with { Slot = slot }, 2));
        }
    }

    [Fact]
    public void Existing_connection_is_not_reset_at_once_when_its_only_path_is_blocked()
    {
        var nodes = CreateNodesWithPath("--1", PathState.Blocked);

        Assert.Null(Trace(nodes, 0, Ack, 2));
        Assert.Equal(0, Trace(nodes, 0, Syn, null));
    }

    [Fact]
    public void Pending_path_carries_existing_connections_but_no_new_flows()
    {
        var nodes = CreateNodesWithPath("--1", PathState.Pending);

        Assert.Equal(2, Trace(nodes, 0, Ack, 2));
        Assert.Equal(0, Trace(nodes, 0, Syn, null));
        Assert.Equal(0, Trace(nodes, 0, Datagram, null));
    }

    [Fact]
    public void Pending_path_to_a_new_carrier_does_not_disturb_the_flows_of_other_carriers()
    {
        var nodes = CreateNodesWithPath("-11", PathState.Pending);
        foreach (var slot in GetRepresentativeSlots("-11"))
        {
            Assert.Equal(1, Trace(nodes, 0, Datagram with { Slot = slot }, 1));
            Assert.Equal(1, Assert.Single(nodes[0].Receive(Syn with { Slot = slot }).Sent).Node);
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Stopped_speaker_leaves_the_choice_of_the_pod_to_kube_proxy_and_moves_no_flow(int nodesWithRules)
    {
        var plan = FlowPlan.Create(
            CreateService("-19"), [.. Enumerable.Range(0, nodesWithRules).Select(CreateNode)], CreateNode(2).Name);
        List<RuleInterpreter> nodes = [.. Enumerable.Range(0, 3).Select(node => new RuleInterpreter(plan, node))];
        foreach (var slot in GetRepresentativeSlots("-19"))
        {
            Assert.Equal(0, Trace(nodes, 0, Syn with { Slot = slot }, null));
            Assert.Equal(1, Trace(nodes, 0, Datagram with { Slot = slot }, null));
            for (var carrier = 1; carrier < nodesWithRules; carrier++)
            {
                Assert.Equal(carrier, Trace(nodes, 0, Ack with { Slot = slot }, carrier));
                Assert.Equal(carrier, Trace(nodes, 0, Datagram with { Slot = slot }, carrier));
            }
        }

        var network = new NodeFlowNetwork(CreateNode(1).Name, CreateNode(1).Addresses[0], default, [], []);
        Assert.DoesNotContain(
            FlowRules.CreateTable(network, [plan], 0).Chains, chain => chain.Name == $"pods-{Address}-Udp-1");
        Assert.Contains(
            FlowRules.CreateTable(network, [CreatePlan("-19")], 0).Chains,
            chain => chain.Name == $"pods-{Address}-Udp-1");
    }

    [Fact]
    public void Only_carrier_gets_no_new_flows_but_keeps_its_connections_while_its_speaker_is_stopped()
    {
        var plan = FlowPlan.Create(CreateService("-1"), [CreateNode(0), CreateNode(1)], CreateNode(1).Name);
        List<RuleInterpreter> nodes = [new RuleInterpreter(plan, 0), new RuleInterpreter(CreatePlan("-1"), 1)];

        Assert.Equal(0, Trace(nodes, 0, Syn, null));
        Assert.Equal(0, Trace(nodes, 0, Datagram, null));
        Assert.Equal(1, Trace(nodes, 0, Ack, 1));
    }

    [Fact]
    public void Stopped_speaker_causes_no_fallback_when_the_policy_is_Local()
    {
        var plan = FlowPlan.Create(
            CreateService("-19") with { HasLocalTrafficPolicy = true },
            [CreateNode(0), CreateNode(1), CreateNode(2)], CreateNode(2).Name);
        List<RuleInterpreter> nodes = [.. Enumerable.Range(0, 3).Select(node => new RuleInterpreter(plan, node))];
        foreach (var slot in GetRepresentativeSlots("-19"))
        {
            Assert.Equal(1, Trace(nodes, 0, Syn with { Slot = slot }, null));
            Assert.Equal(2, Trace(nodes, 0, Ack with { Slot = slot }, 2));
        }
    }

    [Theory]
    [InlineData("192.0.2.7")]
    [InlineData("2001:db8::1:7")]
    public void Path_states_are_recovered_from_the_chain_names(string text)
    {
        var carrier = IpAddress.ParseOrThrow(text);
        var local = carrier with { Value = carrier.Value + 1 };
        var status = new PathStatus(PathState.FragmentsBlocked, 1500);
        var port = CreateService("-1").Ports[0] with { Address = local };
        var plan = FlowPlan.Create(new FlowService("a", "b", [port]), [CreateNode(1) with { Addresses = [carrier] }]);
        var network = new NodeFlowNetwork(CreateNode(0).Name, local, default, [], [])
        {
            Paths = new Dictionary<IpAddress, PathStatus> { [carrier] = status },
        };
        var names = FlowRules.CreateTable(network, [plan], 0).Chains.Select(chain => chain.Name).ToList();

        Assert.Equal(status, ProbeRules.ReadPaths(names)[carrier]);
    }

    /// <summary>Creates nodes whose paths work, except that the path from node 0 to node 2 has a given state.</summary>
    private static List<RuleInterpreter> CreateNodesWithPath(string pods, PathState state) =>
    [
        new RuleInterpreter(CreatePlan(pods), 0, new() { [CreateNode(2).Addresses[0]] = new PathStatus(state) }),
        .. CreateNodes(pods).Skip(1),
    ];

    /// <returns>The node that accepts the packet, or null if the packet is dropped.</returns>
    private static int? Trace(List<RuleInterpreter> nodes, int node, Packet packet, int? trackingNode)
    {
        for (var hops = 0; hops <= nodes.Count + 1; hops++)
        {
            var (isAccepted, sent) = nodes[node].Receive(packet with { IsTracked = node == trackingNode });
            if (sent.Count == 0)
                return isAccepted ? node : null;
            (node, packet) = sent.Single();
        }

        throw new InvalidOperationException($"{packet} was forwarded more often than there are nodes.");
    }

    private static List<RuleInterpreter> CreateNodes(string pods) =>
        [.. pods.Select((_, node) => new RuleInterpreter(CreatePlan(pods), node))];

    /// <summary>
    /// Returns one slot per owner, which is sufficient because the rules distinguish slots only by owner.
    /// </summary>
    private static List<int> GetRepresentativeSlots(string pods) => pods == "---" ? [0]
        : [.. CreatePlan(pods).GetSlotOwners().Index().DistinctBy(slot => slot.Item).Select(slot => slot.Index)];

    private static List<(int Entry, int Slot)> GetEntryPaths(string pods) =>
        [.. from slot in GetRepresentativeSlots(pods) from entry in Enumerable.Range(0, 3) select (entry, slot)];
}
