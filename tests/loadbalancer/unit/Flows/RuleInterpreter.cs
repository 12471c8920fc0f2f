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
    private readonly List<Statement[]> outputRules;

    public RuleInterpreter(FlowPlan plan, int node, Dictionary<IpAddress, PathStatus>? paths = null)
    {
        var (name, addresses, _) = Plans.CreateNode(node);
        var network = new NodeFlowNetwork(name, addresses[0], default, [], [new(1)]) { Paths = paths ?? [] };
        var table = FlowRules.CreateTable(network, [plan], 0);
        chains = table.Chains.ToDictionary(chain => chain.Name);
        outputRules =
            [.. table.Chains.Where(chain => chain.Hook?.Point == HookPoint.Output).SelectMany(chain => chain.Rules)];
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
                case SetFragmentFlags flags:
                    packet = Apply(flags, packet);
                    break;
                case Duplicate copy:
                    // The dup statement decrements the TTL only in the prerouting hook.
                    Assert.True(chains["steer"].Hook!.Point == HookPoint.Prerouting);
                    // The kernel does not check for underflow, so a TTL of 0 becomes 255.
                    sent.Add(((int)copy.Neighbor.Value, SendCopy(packet with { Ttl = (packet.Ttl - 1) & 0xff })));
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

    /// <summary>Sets the Don't Fragment flag, as the dup statement does, and then runs the output hook.</summary>
    private Packet SendCopy(Packet original)
    {
        var copy = original with { FragmentFlags = original.FragmentFlags | Packet.DontFragmentFlag };
        foreach (var rule in outputRules)
        {
            foreach (var flags in rule.TakeWhile(item => Matches(item, copy)).OfType<SetFragmentFlags>())
                copy = Apply(flags, copy);
        }

        return copy;
    }

    private static Packet Apply(SetFragmentFlags flags, Packet packet) =>
        packet with { FragmentFlags = (packet.FragmentFlags & ~flags.Clear) | flags.Set };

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
            Field.FragmentFlags => (uint)packet.FragmentFlags,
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
    /// <summary>The Don't Fragment bit of <see cref="FragmentFlags"/> (RFC 791, section 3.1).</summary>
    public const int DontFragmentFlag = 0x4000;

    /// <summary>The flags and fragment offset field of the IPv4 header.</summary>
    public int FragmentFlags { get; init; }

    public int Slot { get; init; }

    public int Ttl { get; init; } = 64;

    public bool IsBroadcast { get; init; }

    public bool IsTracked { get; init; }
}
