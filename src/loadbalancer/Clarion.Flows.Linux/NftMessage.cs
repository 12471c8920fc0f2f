using System.Buffers.Binary;
using System.Text;
using Clarion.Flows.Rules;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>An nftables message type. The values are those of <c>enum nf_tables_msg_types</c>.</summary>
internal enum NftMessage
{
    NewTable = 0,
    GetTable = 1,
    DeleteTable = 2,
    NewChain = 3,
    GetChain = 4,
    DeleteChain = 5,
    NewRule = 6,
    GetRule = 7,
    DeleteRule = 8,
    NewSet = 9,
    GetSet = 10,
    DeleteSet = 11,
    NewElements = 12,
    NewObject = 18,
    GetObject = 19,
}

/// <summary>
/// Provides constants and helpers for the messages in linux/netfilter/nf_tables.h. Integer attributes use network byte
/// order.
/// </summary>
internal static class NftMessages
{
    public const byte NFNL_SUBSYS_NFTABLES = 10;
    public const int NFT_OBJECT_COUNTER = 1;

    /// <summary>The length of <c>struct nfgenmsg</c> in bytes.</summary>
    public const int HeaderLength = 4;

    /// <summary>
    /// The table name attribute, which has the same number in table, chain, rule, set, element and object messages.
    /// </summary>
    public const ushort NFTA_TABLE = 1;

    public const ushort NFTA_LIST_ELEM = 1;
    public const ushort NFTA_CHAIN_NAME = 3, NFTA_CHAIN_HOOK = 4, NFTA_CHAIN_POLICY = 5, NFTA_CHAIN_TYPE = 7;
    public const ushort NFTA_HOOK_HOOKNUM = 1, NFTA_HOOK_PRIORITY = 2;
    public const ushort NFTA_RULE_CHAIN = 2, NFTA_RULE_EXPRESSIONS = 4, NFTA_RULE_USERDATA = 7;
    public const ushort EXPR_NAME = 1, EXPR_DATA = 2, BITWISE_MASK = 4, NFTA_DATA_VALUE = 1;
    public const ushort NFTA_SET_NAME = 2;
    public const ushort NFTA_OBJ_NAME = 2, NFTA_OBJ_TYPE = 3, NFTA_OBJ_DATA = 4;
    public const byte NFPROTO_INET = 1, NFPROTO_IPV4 = 2, NFPROTO_IPV6 = 10;
    public const int NF_DROP = 0, NF_ACCEPT = 1, NFT_GOTO = -4;

    private const ushort NFTA_DATA_VERDICT = 2;
    private const ushort NFTA_VERDICT_CODE = 1, NFTA_VERDICT_CHAIN = 2;

    public static byte GetFamilyNumber(IpFamily family) => family == IpFamily.IPv4 ? NFPROTO_IPV4 : NFPROTO_IPV6;

    /// <summary>Creates a request that is not restricted to one table.</summary>
    public static NetlinkRequest CreateGlobalRequest(this NftMessage type, byte family, int flags) =>
        new NetlinkRequest((ushort)((NFNL_SUBSYS_NFTABLES << 8) | (int)type), (ushort)flags, [family, 0, 0, 0]);

    /// <summary>Creates a request for the table with the given table's name and IP family.</summary>
    public static NetlinkRequest CreateRequest(this NftMessage type, RuleTable table, int flags = 0) =>
        type.CreateGlobalRequest(GetFamilyNumber(table.Family), flags).Add(NFTA_TABLE, table.Name);

    public static NetlinkRequest AddInt32(this NetlinkRequest request, ushort type, int value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return request.Add(type, bytes);
    }

    public static NetlinkRequest AddData(this NetlinkRequest request, ushort type, ReadOnlySpan<byte> value) =>
        request.BeginNested(type).Add(NFTA_DATA_VALUE, value).EndNested();

    public static NetlinkRequest AddVerdict(this NetlinkRequest request, ushort type, int code, string? chain)
    {
        request.BeginNested(type).BeginNested(NFTA_DATA_VERDICT).AddInt32(NFTA_VERDICT_CODE, code);
        return (chain is null ? request : request.Add(NFTA_VERDICT_CHAIN, chain)).EndNested().EndNested();
    }

    public static ReadOnlySpan<byte> FindAttribute(this NetlinkMessage message, ushort type) =>
        message.Payload[HeaderLength..].FindAttribute(type);

    public static string GetString(this NetlinkMessage message, ushort type) =>
        Encoding.UTF8.GetString(message.FindAttribute(type).TrimEnd((byte)0));
}
