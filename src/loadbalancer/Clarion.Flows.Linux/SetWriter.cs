using System.Buffers.Binary;
using Clarion.Flows.Rules;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>Creates the netlink requests that add an nftables set and its elements.</summary>
internal static class SetWriter
{
    /// <summary>Keeps the element list of one message below the 64 KiB limit of a netlink attribute.</summary>
    private const int ElementsPerMessage = 256;

    /// <summary>
    /// The maximum number of elements in a dynamic set. Packets add these elements, so the limit keeps a flood from
    /// exhausting the node's memory.
    /// </summary>
    private const int MaxDynamicSetSize = 65_535;

    private const int NFT_SET_CONSTANT = 2, NFT_SET_MAP = 8, NFT_SET_TIMEOUT = 0x10, NFT_SET_EVAL = 0x20;
    private const int NFT_DATA_VERDICT = -256;
    private const int DataTypeBits = 6;

    // Attribute types, without the NFTA_SET_ prefix.
    private const ushort FLAGS = 3, KEY_TYPE = 4, KEY_LEN = 5, DATA_TYPE = 6, DESC = 9, ID = 10, TIMEOUT = 11;
    private const ushort USERDATA = 13, DESC_SIZE = 1, ELEM_LIST_ELEMENTS = 3, ELEM_KEY = 1, ELEM_DATA = 2;

    public static IEnumerable<NetlinkRequest> CreateRequests(NamedSet set, RuleTable table)
    {
        var key = FieldLayout.GetAll(set.Key, table.Family);
        var elements = set.Elements?.ToList();
        yield return CreateSetRequest(set, table, key)
            .BeginNested(DESC).AddInt32(DESC_SIZE, Math.Max(1, elements?.Count ?? MaxDynamicSetSize)).EndNested();
        foreach (var batch in (elements ?? []).Chunk(ElementsPerMessage))
        {
            var request = NftMessage.NewElements.CreateRequest(table, NetlinkMessage.NLM_F_CREATE)
                .Add(NFTA_SET_NAME, set.Name).BeginNested(ELEM_LIST_ELEMENTS);
            foreach (var element in batch)
            {
                request.BeginNested(NFTA_LIST_ELEM).AddData(ELEM_KEY, EncodeKey(element, key));
                if (set.IsMap)
                    request.AddVerdict(ELEM_DATA, NFT_GOTO, element.Chain);
                request.EndNested();
            }

            yield return request.EndNested();
        }
    }

    private static NetlinkRequest CreateSetRequest(NamedSet set, RuleTable table, FieldLayout[] key)
    {
        // A constant set cannot be changed while a rule uses it, so its name reliably identifies its elements.
        var flags = (set.Timeout is null ? NFT_SET_CONSTANT : NFT_SET_TIMEOUT)
            | (set.IsMap ? NFT_SET_MAP : 0) | (set.Elements is null ? NFT_SET_EVAL : 0);
        var request = NftMessage.NewSet.CreateRequest(table, NetlinkMessage.NLM_F_CREATE).Add(NFTA_SET_NAME, set.Name)
            .AddInt32(ID, 0).AddInt32(FLAGS, flags).AddInt32(KEY_LEN, key.Sum(field => field.PaddedLength))
            .AddInt32(KEY_TYPE, key.Aggregate(0, (type, field) => (type << DataTypeBits) | field.DataType));
        if (set.IsMap)
            request.AddInt32(DATA_TYPE, NFT_DATA_VERDICT);
        // This user data marks the key as being in host byte order, so that the nft tool prints it correctly.
        if (key is [{ Source: FieldSource.Meta }])
            request.Add(USERDATA, [0, sizeof(int), .. BitConverter.GetBytes(1)]);
        if (set.Timeout is not { } timeout)
            return request;
        Span<byte> timeoutBytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(timeoutBytes, (long)timeout.TotalMilliseconds);
        return request.Add(TIMEOUT, timeoutBytes);
    }

    private static byte[] EncodeKey(SetElement element, FieldLayout[] key)
    {
        var bytes = new byte[key.Sum(field => field.PaddedLength)];
        var offset = 0;
        for (var i = 0; i < key.Length; i++)
        {
            key[i].Encode(element.Values[i]).CopyTo(bytes, offset);
            offset += key[i].PaddedLength;
        }
        return bytes;
    }
}
