namespace Clarion.Flows.Rules;

/// <summary>
/// A match or action in an nftables rule. If a statement does not match, evaluation continues with the next rule.
/// </summary>
public abstract record Statement
{
    private Statement()
    {
    }

    /// <summary>Compares a packet field with a value.</summary>
    /// <param name="Mask">The bits to compare, or 0 to compare all bits.</param>
    public sealed record Match(Key Key, ComparisonOperator Operator, UInt128 Value, UInt128 Mask = default) : Statement;

    /// <summary>Matches if the key is in a set or, when inverted, if it is not.</summary>
    public sealed record InSet(NamedSet Set, Key Key, bool IsInverted = false) : Statement;

    /// <summary>
    /// Looks up the key in a verdict map (<c>vmap</c>) and goes to the element's chain, if there is an element.
    /// </summary>
    public sealed record VerdictMapLookup(NamedSet Map, Key Key) : Statement
    {
        /// <summary>Creates a lookup in a map whose name ends with a digest of its elements.</summary>
        public static VerdictMapLookup Create(string namePrefix, Key key, IEnumerable<SetElement> elements) =>
            new(NamedSet.Create(namePrefix, key, elements) with { IsMap = true }, key);
    }

    /// <summary>Adds the key to a dynamic set. An existing element keeps its timeout.</summary>
    public sealed record AddToSet(NamedSet Set, Key Key) : Statement;

    /// <summary>Sets the IPv4 TTL or the IPv6 hop limit.</summary>
    public sealed record SetTtl(byte Value) : Statement;

    /// <summary>
    /// Sets and clears bits of <see cref="Field.FragmentFlags"/>. On a kernel that does not allow this, the statement
    /// ends the rule like a failed match.
    /// </summary>
    public sealed record SetFragmentFlags(ushort Set = 0, ushort Clear = 0) : Statement;

    /// <summary>Sets bits of the packet mark, and keeps its other bits.</summary>
    public sealed record SetMark(uint Bits) : Statement;

    /// <summary>Increments a named counter.</summary>
    public sealed record Count(string Counter) : Statement;

    /// <summary>
    /// Sends an untracked copy of the packet to a neighbor (<c>dup</c>). The copy's TTL is one lower.
    /// </summary>
    public sealed record Duplicate(IpAddress Neighbor, InterfaceIndex? Device = null) : Statement;

    /// <summary>Lowers the TCP maximum segment size (MSS) if the packet has that option.</summary>
    public sealed record ClampMss(ushort Bytes) : Statement;

    public sealed record Dnat(IpAddress Address, ushort Port) : Statement;

    public sealed record GotoChain(string Chain) : Statement;

    public sealed record Accept : Statement;

    public sealed record Drop : Statement;
}

/// <summary>The input of a match or lookup: a concatenation of packet fields, or its hash.</summary>
public sealed class Key(params ImmutableArray<Field> fields)
{
    public ImmutableArray<Field> Fields => fields;

    /// <summary>If greater than 0, the key is the hash <c>jhash FIELDS mod MODULUS seed SEED</c>.</summary>
    public int Modulus { get; init; }

    public int Seed { get; init; }
}

/// <summary>A comparison operator. The values are those of <c>enum nft_cmp_ops</c>.</summary>
public enum ComparisonOperator
{
    Equal = 0,
    NotEqual = 1,
    LessThanOrEqual = 3,
    GreaterThan = 4,
}

/// <summary>A header field or a piece of packet metadata that a rule can read.</summary>
public enum Field
{
    InputInterface,

    /// <summary>The packet type. 0 (PACKET_HOST) means that the frame was unicast to this host.</summary>
    PacketType,
    EthernetDestination,
    Protocol,
    Source,
    Destination,

    /// <summary>The IPv4 TTL or the IPv6 hop limit.</summary>
    Ttl,

    /// <summary>The 16 bits of the IPv4 header that hold the flags and the fragment offset.</summary>
    FragmentFlags,
    SourcePort,
    DestinationPort,
    TcpFlags,
    IcmpType,
    ConntrackState,
    ConntrackStatus,
    Mark,

    /// <summary>The first eight bytes of a UDP payload.</summary>
    ProbeMagic,

    /// <summary>The kind of a path probe in the high byte, and its ack flag in the low byte.</summary>
    ProbeKindAndAck,

    /// <summary>The address of the node that a path probe or an ack is meant for.</summary>
    ProbeRecipient,
}
