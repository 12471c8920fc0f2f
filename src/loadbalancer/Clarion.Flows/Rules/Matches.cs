using Clarion.Flows.Planning;
using static Clarion.Flows.Rules.Statement;

namespace Clarion.Flows.Rules;

/// <summary>
/// Provides the packet matches that the flow rules use. The masks are TCP flags and the bits from
/// nf_conntrack_common.h.
/// </summary>
internal static class Matches
{
    /// <summary>The key that identifies the Service port of a packet from a client.</summary>
    public static readonly Key PortKey = new(Field.Destination, Field.Protocol, Field.DestinationPort);

    public static readonly Match Tcp = MatchProtocol(IpProtocol.Tcp);
    public static readonly Match Udp = MatchProtocol(IpProtocol.Udp);

    /// <summary>Matches SYN without ACK, which opens a connection.</summary>
    public static readonly Match Syn = new(new Key(Field.TcpFlags), ComparisonOperator.Equal, 0x02, Mask: 0x12);

    public static readonly Match SynAck = Syn with { Value = 0x12 };

    /// <summary>Matches a segment without FIN, SYN or RST.</summary>
    public static readonly Match MidStream = new(new Key(Field.TcpFlags), ComparisonOperator.Equal, 0, Mask: 0x07);

    /// <summary>
    /// Matches <c>ct status confirmed</c>. Unlike <c>ct state established</c>, this includes UDP flows that have had no
    /// reply.
    /// </summary>
    public static readonly Match Tracked = new(new Key(Field.ConntrackStatus), ComparisonOperator.NotEqual, 0, Mask: 8);

    /// <summary>Matches <c>ct state invalid</c>.</summary>
    public static readonly Match Invalid = new(new Key(Field.ConntrackState), ComparisonOperator.NotEqual, 0, Mask: 1);

    /// <summary>Matches <c>ct state new</c>.</summary>
    public static readonly Match New = new(new Key(Field.ConntrackState), ComparisonOperator.NotEqual, 0, Mask: 8);

    /// <summary>Matches an IPv4 packet without the Don't Fragment flag.</summary>
    public static readonly Match Fragmentable =
        new(new Key(Field.FragmentFlags), ComparisonOperator.Equal, 0, Forwarding.DontFragmentFlag);

    public static Match MatchProtocol(IpProtocol protocol) =>
        new(new Key(Field.Protocol), ComparisonOperator.Equal, (uint)protocol);

    public static Match MatchTtl(ComparisonOperator comparison, byte value) =>
        new(new Key(Field.Ttl), comparison, value);

    /// <summary>Matches ICMP Destination Unreachable and, for IPv6, Packet Too Big.</summary>
    public static Statement[] MatchIcmpError(IpFamily family) => family == IpFamily.IPv4
        ? [MatchProtocol(IpProtocol.Icmp), new Match(new Key(Field.IcmpType), ComparisonOperator.Equal, 3)]
        : [MatchProtocol(IpProtocol.IcmpV6), new Match(new Key(Field.IcmpType), ComparisonOperator.LessThanOrEqual, 2)];

    /// <summary>
    /// Matches frames on a bridge that are addressed to another host. These need a separate check because br_netfilter
    /// marks flooded frames as PACKET_HOST and passes them to the rules.
    /// </summary>
    public static Statement[] MatchOtherHost(Bridge bridge) =>
    [
        new Match(new Key(Field.InputInterface), ComparisonOperator.Equal, (uint)bridge.Interface.Value),
        new Match(new Key(Field.EthernetDestination), ComparisonOperator.NotEqual, bridge.Mac.Value),
    ];

    /// <summary>
    /// Creates the rules that send the clients in a Service's <c>loadBalancerSourceRanges</c> to a chain. All other
    /// clients are left to kube-proxy, which decides whether to drop their packets.
    /// </summary>
    public static Statement[][] CreateSourceRules(IEnumerable<Prefix> ranges, IpFamily family, string chain) =>
    [
        .. ranges.Where(range => range.Network.Family == family)
            .Select(range => (Statement[])[.. MatchSource(range), new GotoChain(chain)]),
        [new Accept()],
    ];

    /// <summary>Matches packets whose source address is in a range.</summary>
    private static Statement[] MatchSource(Prefix range)
    {
        if (range.Length == 0)
            return [];

        var mask = ~(range.Network.Value ^ range.Last.Value);
        return [new Match(new Key(Field.Source), ComparisonOperator.Equal, range.Network.Value, mask)];
    }
}
