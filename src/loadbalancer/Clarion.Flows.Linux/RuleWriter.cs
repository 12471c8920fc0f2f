using System.Security.Cryptography;
using Clarion.Flows.Rules;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>
/// Encodes a rule as nftables kernel expressions. To inspect them, run <c>nft --debug=netlink list ruleset</c>.
/// </summary>
internal sealed class RuleWriter
{
    private const int NLM_F_APPEND = 0x800;
    private const int NFT_REG_VERDICT = 0, NFT_REG_1 = 1, NFT_REG_2 = 2, NFT_REG32_00 = 8;
    private const int NFT_NAT_DNAT = 1, NFT_DYNSET_OP_ADD = 0, NFT_PAYLOAD_CSUM_INET = 1, NFT_LOOKUP_F_INV = 1;
    private const int NFT_EXTHDR_OP_TCPOPT = 1, TCPOPT_MAXSEG = 2;
    private const int IPv4ChecksumOffset = 10;

    // Attribute types, without the NFTA_ prefix.
    private const ushort META_DREG = 1, META_KEY = 2, META_SREG = 3;
    private const ushort PAYLOAD_DREG = 1, PAYLOAD_BASE = 2, PAYLOAD_OFFSET = 3, PAYLOAD_LEN = 4, PAYLOAD_SREG = 5;
    private const ushort PAYLOAD_CSUM_TYPE = 6, PAYLOAD_CSUM_OFFSET = 7;
    private const ushort CMP_SREG = 1, CMP_OP = 2, CMP_DATA = 3;
    private const ushort BITWISE_SREG = 1, BITWISE_DREG = 2, BITWISE_LEN = 3, BITWISE_XOR = 5;
    private const ushort HASH_SREG = 1, HASH_DREG = 2, HASH_LEN = 3, HASH_MODULUS = 4, HASH_SEED = 5;
    private const ushort LOOKUP_SET = 1, LOOKUP_SREG = 2, LOOKUP_DREG = 3, LOOKUP_FLAGS = 5;
    private const ushort DYNSET_SET_NAME = 1, DYNSET_OP = 3, DYNSET_SREG_KEY = 4;
    private const ushort IMMEDIATE_DREG = 1, IMMEDIATE_DATA = 2;
    private const ushort OBJREF_IMM_TYPE = 1, OBJREF_IMM_NAME = 2;
    private const ushort DUP_SREG_ADDR = 1, DUP_SREG_DEV = 2;
    private const ushort EXTHDR_TYPE = 2, EXTHDR_OFFSET = 3, EXTHDR_LEN = 4, EXTHDR_OP = 6, EXTHDR_SREG = 7;
    private const ushort NAT_TYPE = 1, NAT_FAMILY = 2, NAT_REG_ADDR_MIN = 3, NAT_REG_PROTO_MIN = 5;

    private readonly IpFamily family;
    private bool isInExpression;

    public RuleWriter(RuleTable table, string chain, Statement[] rule)
    {
        family = table.Family;
        Request = NftMessage.NewRule.CreateRequest(table, NetlinkMessage.NLM_F_CREATE | NLM_F_APPEND)
            .Add(NFTA_RULE_CHAIN, chain).BeginNested(NFTA_RULE_EXPRESSIONS);
        foreach (var statement in rule)
            Write(statement);
        EndExpression();
        var digest = Convert.ToHexStringLower(SHA256.HashData(Request.EndNested().Bytes), 0, 8);
        // The user data is a TLV of type 0, which nft displays as the rule's comment.
        UserData = $"\0{(char)(digest.Length + 1)}{digest}";
        Request.Add(NFTA_RULE_USERDATA, UserData);
    }

    /// <summary>The request that appends the rule to its chain.</summary>
    public NetlinkRequest Request { get; }

    /// <summary>
    /// A digest that identifies the rule in a dump. The expressions cannot be compared directly, because kernel
    /// versions list them differently.
    /// </summary>
    public string UserData { get; }

    private NetlinkRequest Write(Statement statement) => statement switch
    {
        Statement.Match match => WriteComparison(match),
        Statement.InSet lookup =>
            WriteLookup(lookup.Set, lookup.Key).AddInt32(LOOKUP_FLAGS, lookup.IsInverted ? NFT_LOOKUP_F_INV : 0),
        Statement.VerdictMapLookup lookup => WriteLookup(lookup.Map, lookup.Key).AddInt32(LOOKUP_DREG, NFT_REG_VERDICT),
        Statement.AddToSet add => LoadKey(add.Key).BeginExpression("dynset").Add(DYNSET_SET_NAME, add.Set.Name)
            .AddInt32(DYNSET_OP, NFT_DYNSET_OP_ADD).AddInt32(DYNSET_SREG_KEY, NFT_REG_1),
        Statement.SetTtl ttl => WriteSetTtl(ttl.Value),
        Statement.SetMark mark => WriteSetMark(mark.Bits),
        Statement.SetFragmentFlags flags => WriteSetFragmentFlags(flags),
        Statement.Count count =>
            BeginExpression("objref").AddInt32(OBJREF_IMM_TYPE, NFT_OBJECT_COUNTER).Add(OBJREF_IMM_NAME, count.Counter),
        Statement.ClampMss clamp =>
            LoadConstant(NFT_REG_1, Field.DestinationPort, clamp.Bytes).BeginExpression("exthdr")
            .AddInt32(EXTHDR_OP, NFT_EXTHDR_OP_TCPOPT).Add(EXTHDR_TYPE, [TCPOPT_MAXSEG]).AddInt32(EXTHDR_OFFSET, 2)
            .AddInt32(EXTHDR_LEN, sizeof(ushort)).AddInt32(EXTHDR_SREG, NFT_REG_1),
        Statement.Duplicate { Device: { } device } dup => LoadConstant(NFT_REG_1, Field.Destination, dup.Neighbor.Value)
            .LoadConstant(NFT_REG_2, Field.InputInterface, (uint)device.Value)
            .BeginExpression("dup").AddInt32(DUP_SREG_ADDR, NFT_REG_1).AddInt32(DUP_SREG_DEV, NFT_REG_2),
        Statement.Duplicate dup => LoadConstant(NFT_REG_1, Field.Destination, dup.Neighbor.Value)
            .BeginExpression("dup").AddInt32(DUP_SREG_ADDR, NFT_REG_1),
        Statement.Dnat dnat => LoadConstant(NFT_REG_1, Field.Destination, dnat.Address.Value)
            .LoadConstant(NFT_REG_2, Field.DestinationPort, dnat.Port)
            .BeginExpression("nat").AddInt32(NAT_TYPE, NFT_NAT_DNAT).AddInt32(NAT_FAMILY, GetFamilyNumber(family))
            .AddInt32(NAT_REG_ADDR_MIN, NFT_REG_1).AddInt32(NAT_REG_PROTO_MIN, NFT_REG_2),
        Statement.GotoChain jump => WriteVerdict(NFT_GOTO, jump.Chain),
        Statement.Accept => WriteVerdict(NF_ACCEPT, null),
        Statement.Drop => WriteVerdict(NF_DROP, null),
        _ => throw new ArgumentOutOfRangeException(nameof(statement), statement, "Unsupported statement type."),
    };

    private NetlinkRequest WriteComparison(Statement.Match match)
    {
        var layout = FieldLayout.GetAll(match.Key, family).Single();
        LoadKey(match.Key);
        if (match.Mask != 0)
            WriteBitwise(layout.Encode(match.Mask), layout.Encode(0));
        return BeginExpression("cmp").AddInt32(CMP_SREG, NFT_REG_1).AddInt32(CMP_OP, (int)match.Operator)
            .AddData(CMP_DATA, layout.Encode(match.Value));
    }

    private NetlinkRequest WriteSetTtl(byte value)
    {
        var ttl = FieldLayout.Get(Field.Ttl, family);
        if (family == IpFamily.IPv6)
            return LoadConstant(NFT_REG_1, Field.Ttl, value).WritePayload(ttl).AddInt32(PAYLOAD_SREG, NFT_REG_1);
        // The IPv4 checksum is updated in 16-bit words, so rewrite the TTL together with the protocol byte.
        return WriteIPv4HeaderUpdate(ttl with { Length = 2 }, [0, 0xff], [value, 0]);
    }

    private NetlinkRequest WriteSetMark(uint bits)
    {
        var mark = FieldLayout.Get(Field.Mark, family);
        LoadKey(new Key(Field.Mark));
        WriteBitwise(mark.Encode(~bits), mark.Encode(bits));
        return BeginExpression("meta").AddInt32(META_KEY, mark.Position).AddInt32(META_SREG, NFT_REG_1);
    }

    private NetlinkRequest WriteSetFragmentFlags(Statement.SetFragmentFlags flags)
    {
        var field = FieldLayout.Get(Field.FragmentFlags, family);
        var keptBits = (ushort)~(flags.Set | flags.Clear);
        return WriteIPv4HeaderUpdate(field, field.Encode(keptBits), field.Encode(flags.Set));
    }

    /// <summary>Replaces a 16-bit word of the header with <c>(word &amp; mask) ^ xor</c>.</summary>
    private NetlinkRequest WriteIPv4HeaderUpdate(FieldLayout word, ReadOnlySpan<byte> mask, ReadOnlySpan<byte> xor)
    {
        WritePayload(word).AddInt32(PAYLOAD_DREG, NFT_REG_1);
        WriteBitwise(mask, xor);
        return WritePayload(word).AddInt32(PAYLOAD_SREG, NFT_REG_1)
            .AddInt32(PAYLOAD_CSUM_TYPE, NFT_PAYLOAD_CSUM_INET).AddInt32(PAYLOAD_CSUM_OFFSET, IPv4ChecksumOffset);
    }

    /// <summary>Loads a key into consecutive registers, starting with the first.</summary>
    private RuleWriter LoadKey(Key key)
    {
        var length = 0;
        foreach (var layout in key.Fields.Select(field => FieldLayout.Get(field, family)))
        {
            var register = NFT_REG32_00 + (length / sizeof(int));
            if (layout.Source is FieldSource.LinkHeader or FieldSource.NetworkHeader or FieldSource.TransportHeader)
                WritePayload(layout).AddInt32(PAYLOAD_DREG, register);
            else
                BeginExpression(layout.Source == FieldSource.Meta ? "meta" : "ct")
                    .AddInt32(META_DREG, register).AddInt32(META_KEY, layout.Position);
            length += layout.PaddedLength;
        }

        if (key.Modulus > 0)
        {
            BeginExpression("hash").AddInt32(HASH_SREG, NFT_REG_1).AddInt32(HASH_DREG, NFT_REG_1)
                .AddInt32(HASH_LEN, length).AddInt32(HASH_MODULUS, key.Modulus).AddInt32(HASH_SEED, key.Seed);
        }
        return this;
    }

    /// <summary>Loads a constant into a register, encoded like the given field.</summary>
    private RuleWriter LoadConstant(int register, Field field, UInt128 value)
    {
        BeginExpression("immediate").AddInt32(IMMEDIATE_DREG, register)
            .AddData(IMMEDIATE_DATA, FieldLayout.Get(field, family).Encode(value));
        return this;
    }

    private NetlinkRequest WriteLookup(NamedSet set, Key key) =>
        LoadKey(key).BeginExpression("lookup").Add(LOOKUP_SET, set.Name).AddInt32(LOOKUP_SREG, NFT_REG_1);

    private NetlinkRequest WritePayload(FieldLayout layout) =>
        BeginExpression("payload").AddInt32(PAYLOAD_BASE, (int)layout.Source)
        .AddInt32(PAYLOAD_OFFSET, layout.Position).AddInt32(PAYLOAD_LEN, layout.Length);

    private void WriteBitwise(ReadOnlySpan<byte> mask, ReadOnlySpan<byte> xor) =>
        BeginExpression("bitwise").AddInt32(BITWISE_SREG, NFT_REG_1).AddInt32(BITWISE_DREG, NFT_REG_1)
            .AddInt32(BITWISE_LEN, mask.Length).AddData(BITWISE_MASK, mask).AddData(BITWISE_XOR, xor);

    private NetlinkRequest WriteVerdict(int code, string? chain) =>
        BeginExpression("immediate").AddInt32(IMMEDIATE_DREG, NFT_REG_VERDICT).AddVerdict(IMMEDIATE_DATA, code, chain);

    /// <summary>Ends the current expression and begins a new one. The caller adds its attributes.</summary>
    private NetlinkRequest BeginExpression(string name)
    {
        EndExpression();
        isInExpression = true;
        return Request.BeginNested(NFTA_LIST_ELEM).Add(EXPR_NAME, name).BeginNested(EXPR_DATA);
    }

    private void EndExpression()
    {
        if (isInExpression)
            Request.EndNested().EndNested();
    }
}
