using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Primitives;
using static Clarion.Flows.Rules.Statement;

namespace Clarion.Tests.Unit.Flows;

/// <summary>Evaluates a node's nftables rules for a packet in the same way as the kernel.</summary>
internal sealed class RuleInterpreter
{
    private readonly Dictionary<string, Chain> chains;
    private readonly Dictionary<string, Dictionary<UInt128, string?>> sets;

    public RuleInterpreter(FlowPlan plan, int node, Dictionary<IpAddress, PathStatus>? paths = null)
    {
        var (name, addresses, _) = Plans.CreateNode(node);
        var network = new NodeNetwork(name, addresses[0], default, [], [new(1)]) { Paths = paths ?? [] };
        var table = FlowRules.CreateTable(network, [plan], 0);
        chains = table.Chains.ToDictionary(chain => chain.Name);
        sets = table.Sets.ToDictionary(
            set => set.Name,
            set => (set.Elements ?? []).ToDictionary(item => ConcatenateKey(item.Values), item => item.Chain));
    }

    /// <returns>Whether the node accepts the packet locally, and the copies that it sends to other nodes.</returns>
    public (bool IsAccepted, List<(int Node, Packet Packet)> Sent) Receive(Packet packet)
    {
        var sent = new List<(int, Packet)>();
        return (chains.Count == 0 || Run("steer", packet, sent), sent);
    }

    private bool Run(string chain, Packet packet, List<(int, Packet)> sent)
    {
        foreach (var statement in chains[chain].Rules.SelectMany(rule => rule.TakeWhile(item => Matches(item, packet))))
        {
            switch (statement)
            {
                case SetTtl ttl:
                    packet = packet with { Ttl = ttl.Value };
                    break;
                case Duplicate copy:
                    // The dup statement decrements the TTL only in the prerouting hook.
                    Assert.True(chains["steer"].Hook!.Point == HookPoint.Prerouting);
                    // The kernel does not check for underflow, so a TTL of 0 becomes 255.
                    sent.Add(((int)copy.Neighbor.Value, packet with { Ttl = (packet.Ttl - 1) & 0xff }));
                    break;
                case VerdictMapLookup map:
                    return Run(sets[map.Map.Name][ReadKey(map.Key, packet)]!, packet, sent);
                case GotoChain gotoChain:
                    return Run(gotoChain.Chain, packet, sent);
                case Accept or Drop:
                    return statement is Accept;
            }
        }

        return true;
    }

    private bool Matches(Statement statement, Packet packet) => statement switch
    {
        Match match => (match.Operator, (ReadKey(match.Key, packet) & (match.Mask == 0 ? UInt128.MaxValue : match.Mask))
                .CompareTo(match.Value))
            is (ComparisonOperator.Equal, 0) or (ComparisonOperator.NotEqual, not 0)
                or (ComparisonOperator.LessThanOrEqual, <= 0) or (ComparisonOperator.GreaterThan, > 0),
        InSet item => sets[item.Set.Name].ContainsKey(ReadKey(item.Key, packet)) != item.IsInverted,
        VerdictMapLookup item => sets[item.Map.Name].ContainsKey(ReadKey(item.Key, packet)),
        _ => true,
    };

    private static UInt128 ReadKey(Key key, Packet packet) => key.Modulus > 0 ? (uint)packet.Slot
        : ConcatenateKey(key.Fields.Select(field => field switch
        {
            Field.Destination => Plans.Address.Value,
            Field.Protocol => (uint)packet.Protocol,
            Field.PacketType => packet.IsBroadcast ? 1u : 0u,
            Field.Ttl => (uint)packet.Ttl,
            Field.TcpFlags or Field.IcmpType => packet.FlagsOrType,
            Field.ConntrackState => packet.IsInvalid ? 1u : 8u,
            Field.ConntrackStatus => packet.IsTracked ? 8u : 0u,
            _ => UInt128.One,
        }));

    private static UInt128 ConcatenateKey(IEnumerable<UInt128> values) =>
        values.Aggregate((key, value) => (key << 32) | value);
}

/// <summary>The properties of a packet that the rules match on.</summary>
internal sealed record Packet(IpProtocol Protocol, uint FlagsOrType = 0, bool IsInvalid = false)
{
    public int Slot { get; init; }

    public int Ttl { get; init; } = 64;

    public bool IsBroadcast { get; init; }

    public bool IsTracked { get; init; }
}
