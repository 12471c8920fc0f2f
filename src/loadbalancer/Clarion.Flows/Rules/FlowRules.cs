using Clarion.Flows.Planning;
using static Clarion.Flows.Rules.Matches;
using static Clarion.Flows.Rules.Statement;

namespace Clarion.Flows.Rules;

/// <summary>
/// Builds the nftables rules that keep connections working when their packets start to arrive at a different node,
/// for example after a router rehashes its ECMP next hops or after a layer 2 failover.
/// </summary>
/// <remarks>
/// <para>The rules handle a packet for a load balancer IP in these steps:</para>
/// <list type="number">
/// <item>If this node has a conntrack entry for the flow, the packet stays here.</item>
/// <item>
/// Otherwise, the client's address and port are hashed to a slot (see <see cref="SlotTable"/>), and the packet is
/// forwarded without NAT to the carrier that owns the slot. A carrier is a node with pods of the Service.
/// </item>
/// <item>The slot's owner accepts a TCP SYN and translates it (DNAT) to one of its own pods.</item>
/// <item>
/// Any other unknown packet is a stray, because its slot may have moved since the flow began. It visits the carriers
/// in turn until one of them has a conntrack entry for it.
/// </item>
/// <item>
/// If no carrier has an entry, a UDP datagram starts a new flow at the slot's owner. A TCP packet is lost: it is
/// dropped at first, and accepted later so that the client receives a reset.
/// </item>
/// </list>
/// <para>
/// A node that cannot rely on its path to a carrier leaves new flows to kube-proxy (see <see cref="ServedPort"/>).
/// </para>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>
/// The TTL encodes how many visits a packet has left. No rule raises it and every hop lowers it, so packets cannot
/// loop, even if the nodes have different slot tables.
/// </item>
/// <item>The name of a set identifies its elements, because only names are compared with the kernel's state.</item>
/// <item>The rules stop matching when their lease expires, so a node without a speaker falls back to kube-proxy.</item>
/// </list>
/// </remarks>
public sealed class FlowRules
{
    /// <summary>The name of the counter of packets forwarded to another node.</summary>
    public const string ForwardedCounter = "passed";

    /// <summary>The name of the counter of packets forwarded in search of the node that tracks their flow.</summary>
    public const string StrayCounter = "stray";

    /// <summary>The name of the counter of TCP packets whose flow was not found on any carrier.</summary>
    public const string LostCounter = "lost";

    /// <summary>
    /// A packet with this TTL or less is not forwarded to another carrier. The value leaves enough hops to reach any
    /// pod.
    /// </summary>
    private const byte FinalTtl = 6;

    /// <summary>The TTL of a packet that arrives at the last carrier of its search.</summary>
    private const byte LastVisitTtl = FinalTtl + 1;

    /// <summary>
    /// The highest TTL of a forwarded packet. A packet with a higher TTL came from a client, whose initial TTL is 64 or
    /// more.
    /// </summary>
    private const byte MaxForwardedTtl = LastVisitTtl + FlowPlan.MaxCarriers;

    private const int SlotSeed = 1;
    private const int PodSeed = 2;

    /// <summary>
    /// How long the rules stay active without renewal. The lease must outlast a speaker restart, but must expire before
    /// the rules send clients to stale pods for long.
    /// </summary>
    private static readonly TimeSpan LeaseDuration = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long the packets of a lost connection are dropped before the connection is reset. The delay gives the nodes'
    /// slot tables time to converge.
    /// </summary>
    private static readonly TimeSpan ResetDelay = TimeSpan.FromSeconds(10);

    /// <summary>Runs after connection tracking (priority -200) and before any NAT.</summary>
    private static readonly Hook SteeringHook = new("filter", HookPoint.Prerouting, -150);

    /// <summary>Runs before kube-proxy's DNAT (priority -100).</summary>
    private static readonly Hook DnatHook = new("nat", HookPoint.Prerouting, -110);

    /// <summary>
    /// Runs after source NAT (priority 100), when replies have the load balancer IP as their source again.
    /// </summary>
    private static readonly Hook ReplyHook = new("filter", HookPoint.Postrouting, 110);

    private static readonly Match FromClient = MatchTtl(ComparisonOperator.GreaterThan, MaxForwardedTtl);

    private readonly Dictionary<string, Chain> chains = [];
    private readonly NodeFlowNetwork node;
    private readonly NodeName self;
    private readonly long leaseMinute;

    private FlowRules(NodeFlowNetwork node, long leaseMinute)
    {
        this.node = node;
        self = node.Name;
        this.leaseMinute = leaseMinute;
    }

    /// <summary>Creates the desired table for one node and IP family. It has no chains if no plan applies.</summary>
    /// <param name="leaseMinute">
    /// The current minute of any clock. A different value renames the leased sets, which renews the lease.
    /// </param>
    public static RuleTable CreateTable(NodeFlowNetwork node, IReadOnlyList<FlowPlan> plans, long leaseMinute)
    {
        var family = node.Address.Family;
        var ports = node.GetPorts(plans).Select(entry => ServedPort.Create(entry.Plan, entry.Planned, node))
            .DistinctBy(served => $"{served.Port.Address} {served.Port.Protocol} {served.Port.Port}").ToList();
        if (ports.Count == 0)
            return new RuleTable(family, []);

        Chain[] flagChains = family == IpFamily.IPv4 ? [Forwarding.CreateRestoreChain()] : [];
        return new RuleTable(family,
        [
            .. new FlowRules(node, leaseMinute).BuildChains(family, ports),
            .. ProbeRules.CreateChains(node, node.GetOtherCarriers(plans).Select(carrier => carrier.Address)),
            .. flagChains,
        ]);
    }

    private ImmutableArray<Chain> BuildChains(IpFamily family, List<ServedPort> ports)
    {
        var fromUplink = CreateLeasedLookup("uplinks", new Key(Field.InputInterface),
            node.Uplinks.Concat(node.Tunnels.Values).Select(index => new SetElement([(uint)index.Value])));
        var icmpErrorTargets = ports.GroupBy(served => served.Port.Address).Select(group =>
            new SetElement([group.Key.Value], AddIcmpErrorChain(group.SelectMany(served => served.Slots.Carriers))));
        Statement[][] floodedFrameRules = node.Bridge is { } bridge ? [[.. MatchOtherHost(bridge), new Accept()]] : [];
        var steeringChain = new Chain("steer",
        [
            [Tracked, new Accept()],
            // Ignore broadcast and multicast frames. Every node receives them and would forward a duplicate.
            [new Match(new Key(Field.PacketType), ComparisonOperator.NotEqual, 0), new Accept()],
            .. floodedFrameRules,
            [fromUplink,
                VerdictMapLookup.Create("ports", PortKey,
                    ports.Select(served => CreatePortElement(served.Port, AddSteeringChain(served))))],
            [fromUplink, .. MatchIcmpError(family),
                VerdictMapLookup.Create("addresses", new Key(Field.Destination), icmpErrorTargets)],
        ], SteeringHook);
        var dnatTargets = ports.Select(served => CreatePortElement(served.Port, AddDnatChains(served)))
            .Where(element => element.Chain is not null);
        var dnatChain = new Chain(
            "translate", [.. floodedFrameRules, [fromUplink, VerdictMapLookup.Create("local", PortKey, dnatTargets)]],
            DnatHook);
        return [steeringChain, dnatChain, .. node.Tunnels.Count > 0 ? CreateTunnelChains(ports) : [], .. chains.Values];
    }

    /// <summary>
    /// Creates the tunnel chains. They allow only nodes to send to the tunnel port, and they clamp the MSS so that
    /// client segments fit the tunnels.
    /// </summary>
    private Chain[] CreateTunnelChains(List<ServedPort> ports)
    {
        var fromNode = CreateLeasedLookup(
            "nodes", new Key(Field.Source), node.Peers.Select(peer => new SetElement([peer.Value])));
        var toTunnel = new Match(new Key(Field.DestinationPort), ComparisonOperator.Equal, NodeFlowNetwork.TunnelPort);
        var fromService = CreateLeasedLookup("answers", new Key(Field.Source, Field.Protocol, Field.SourcePort),
            ports.Select(served => CreatePortElement(served.Port, null)));
        return
        [
            new Chain("guard", [[Udp, toTunnel, fromNode with { IsInverted = true }, new Drop()]],
                new Hook("filter", HookPoint.Input, 0)),
            // Block pods too: their packets would be masqueraded and would pass the check above as this node's packets.
            new Chain("guard-pods", [[Udp, toTunnel, fromNode with { Key = new(Field.Destination) }, new Drop()]],
                new Hook("filter", HookPoint.Forward, 0)),
            new Chain("clamp", [[Tcp, SynAck, fromService, new ClampMss(node.TunnelMss)]], ReplyHook),
        ];
    }

    /// <summary>Creates a lookup in a set whose elements expire with the lease.</summary>
    private InSet CreateLeasedLookup(string namePrefix, Key key, IEnumerable<SetElement> elements) =>
        new(NamedSet.Create($"{namePrefix}-{leaseMinute}", key, elements) with { Timeout = LeaseDuration }, key);

    /// <summary>Adds the chain that selects the node for an untracked packet, and returns its name.</summary>
    private string AddSteeringChain(ServedPort served)
    {
        var table = served.Slots;
        var key = CreateHashKey(served.Service, SlotTable.SlotCount, SlotSeed);
        var forwardingChains = table.Carriers.Where(carrier => carrier.Node != self).ToDictionary(
            carrier => carrier, AddForwardingChain);
        // This node's own slots are not in the map, so their packets continue with the next rule.
        var slots = table.GetOwners()
            .Select((owner, slot) => new SetElement([(uint)slot], forwardingChains.GetValueOrDefault(owner)))
            .Where(element => element.Chain is not null);
        var forwardToSlotOwner = new VerdictMapLookup(
            new NamedSet($"slots-{table.Version}", key, slots) { IsMap = true }, key);
        var hashedBy = served.Service.HasClientIpAffinity ? "clients" : "flows";
        var name = $"{hashedBy}-{table.Version}-{served.CarrierCount}";
        // These packets keep their high TTL, which also makes them skip the DNAT chains.
        Statement[][] fallbackRules = [[FromClient, Tcp, Syn, new Accept()], [FromClient, Udp, new Accept()]];
        return AddChain(served.LeavesNewFlowsToKubeProxy ? $"{name}-fallback" : name,
        [
            .. served.LeavesNewFlowsToKubeProxy ? fallbackRules : [],
            [MatchTtl(ComparisonOperator.LessThanOrEqual, FinalTtl), new Accept()],
            // Conntrack classifies a mid-stream packet of an unknown flow as new. An invalid packet therefore belongs
            // to a local flow and is merely outside its TCP window.
            [Tcp, Invalid, MidStream, new Accept()],
            [.. CreateInitialTtlStatements(served.CarrierCount), forwardToSlotOwner],
            [Tcp, Syn, new Accept()],
            .. CreateStrayRules(table.Carriers),
            // No carrier tracks the flow, so the datagram starts a new flow at the slot's owner.
            [Udp, new SetTtl(LastVisitTtl), forwardToSlotOwner],
            [Udp, new Accept()],
            [new GotoChain(AddLostChain())],
        ]);
    }

    /// <summary>
    /// Adds the chain that sends an ICMP error to each carrier in turn, and returns its name. ICMP errors are rare, and
    /// conntrack matches them to the flow that they refer to.
    /// </summary>
    private string AddIcmpErrorChain(IEnumerable<Carrier> carriers)
    {
        var table = new SlotTable(carriers.DistinctBy(carrier => carrier.Node.Value).Take(FlowPlan.MaxCarriers));
        return AddChain($"errors-{table.Version}",
            [CreateInitialTtlStatements(table.Carriers.Length), .. CreateStrayRules(table.Carriers), [new Drop()]]);
    }

    /// <summary>
    /// Creates the statements that lower the TTL of a packet from a client to allow one visit per carrier.
    /// </summary>
    private static Statement[] CreateInitialTtlStatements(int carrierCount) =>
        [FromClient, new SetTtl((byte)(LastVisitTtl + carrierCount))];

    /// <summary>
    /// Creates the rule that forwards a stray packet to the next carrier, or no rule if this node is the only carrier.
    /// </summary>
    private Statement[][] CreateStrayRules(ImmutableArray<Carrier> carriers)
    {
        var nextCarrier = carriers.FirstOrDefault(carrier => carrier.Node.CompareTo(self) > 0) ?? carriers[0];
        if (nextCarrier.Node == self)
            return [];

        return [[MatchTtl(ComparisonOperator.GreaterThan, LastVisitTtl), new Count(StrayCounter),
            new GotoChain(AddForwardingChain(nextCarrier))]];
    }

    /// <summary>
    /// Adds the chain that sends a copy of a packet to a carrier and drops the original, and returns its name.
    /// </summary>
    private string AddForwardingChain(Carrier carrier) => AddChain(
        $"{Forwarding.ChainPrefix}-{carrier.Address}".Replace(':', '.'),
        [[new Count(ForwardedCounter)], .. Forwarding.CreateRules(node, carrier.Address)]);

    /// <summary>
    /// Adds the chain for lost TCP packets and returns its name. The chain drops them so that the client retransmits.
    /// If the connection is still lost after <see cref="ResetDelay"/>, the chain accepts the packet and a pod resets
    /// the connection.
    /// </summary>
    private string AddLostChain()
    {
        var flow = new Key(Field.Source, Field.SourcePort);
        var recentlyLost = new NamedSet("lost-lately", flow, null) { Timeout = ResetDelay };
        // TCP doubles its retransmission timeout, so at least one retransmission arrives after the first set entry
        // expires and before the second one does.
        var previouslyLost = new NamedSet("lost-before", flow, null) { Timeout = ResetDelay * 2.5 };
        return AddChain("lost",
        [
            [new Count(LostCounter)],
            [Tcp, New, new InSet(previouslyLost, flow), new InSet(recentlyLost, flow, IsInverted: true), new Accept()],
            [Tcp, New, new AddToSet(recentlyLost, flow), new AddToSet(previouslyLost, flow)],
            [new Drop()],
        ]);
    }

    /// <summary>
    /// Adds the chains that translate a new flow to a pod on this node, so that the flow does not depend on any other
    /// node.
    /// </summary>
    /// <returns>The name of the first chain, or <c>null</c> if kube-proxy should select the pod.</returns>
    private string? AddDnatChains(ServedPort served)
    {
        var service = served.Service;
        var port = served.Port;
        var pods = port.Endpoints.Where(pod => pod.Node == self && pod.IsReady && pod.Address is not null)
            .OrderBy(pod => pod.Address.ToString(), StringComparer.Ordinal).ToList();
        if (pods.Count == 0 || served.LeavesPodSelectionToKubeProxy)
            return null;
        // With externalTrafficPolicy: Local, kube-proxy also selects a local pod, and it preserves session affinity
        // better than a hash does.
        if (service is { HasLocalTrafficPolicy: true, HasClientIpAffinity: true })
            return null;
        var name = $"{port.Address}-{port.Protocol}-{port.Port}".Replace(':', '.');
        var hash = CreateHashKey(service, pods.Count, PodSeed);
        Statement[][] fallbackRules = served.LeavesNewFlowsToKubeProxy ? [[FromClient, new Accept()]] : [];
        var podRules = pods.Select((pod, index) => (Statement[])
        [
            MatchProtocol(port.Protocol), new Match(hash, ComparisonOperator.Equal, (uint)index),
            new Dnat(pod.Address!.Value, pod.Port),
        ]);
        var podChain = AddChain($"pods-{name}", [.. fallbackRules, .. podRules]);
        return service.SourceRanges is { } ranges
            ? AddChain($"sources-{name}", CreateSourceRules(ranges, port.Address.Family, podChain))
            : podChain;
    }

    private string AddChain(string name, IReadOnlyList<Statement[]> rules)
    {
        chains[name] = new Chain(name, rules);
        return name;
    }

    private static Key CreateHashKey(FlowService service, int modulus, int seed) =>
        new Key(service.HasClientIpAffinity ? [Field.Source] : [Field.Source, Field.SourcePort])
        {
            Modulus = modulus,
            Seed = seed,
        };

    private static SetElement CreatePortElement(FlowPort port, string? chain) =>
        new SetElement([port.Address.Value, (uint)port.Protocol, port.Port], chain);
}
