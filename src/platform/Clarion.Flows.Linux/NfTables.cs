using System.Buffers.Binary;
using Clarion.Flows.Rules;
using Clarion.Linux.Calls;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>Our tables in nftables, through netlink. All of it needs CAP_NET_ADMIN.</summary>
public static class NfTables
{
    /// <summary>Any program's transaction interrupts a listing, and in a restart two speakers write.</summary>
    private const int AttemptsMax = 5;

    private const ushort NFNL_MSG_BATCH_BEGIN = 16, NFNL_MSG_BATCH_END = 17;
    private const ushort NFTA_COUNTER_PACKETS = 2;
    private const byte NF_INET_LOCAL_OUT = 3, NF_INET_POST_ROUTING = 4;

    /// <summary>Why nftables cannot be used at all; None if it can.</summary>
    public static Errno Probe() => Use(client =>
        client.Ask(NftMessage.GetTable.In(IpFamily.IPv4)) is var errno and not Errno.ENOENT ? errno : Errno.None);

    /// <summary>Makes the kernel's table this one, whoever made what is there. Writes only what differs.</summary>
    internal static Errno Apply(RuleTable table)
    {
        var errno = Errno.EINTR;
        for (var attempt = 0; attempt < AttemptsMax && errno != Errno.None; attempt++)
            errno = Use(client => Apply(client, table));
        return errno;
    }

    /// <summary>Packets since the table was made; 0 without one.</summary>
    public static long ReadCounter(IpFamily family, string name)
    {
        var packets = 0L;
        Use(client => client.Ask(
            NftMessage.GetObject.In(family).Add(NFTA_OBJ_NAME, name).Number(NFTA_OBJ_TYPE, NFT_OBJECT_COUNTER),
            found => packets =
                BinaryPrimitives.ReadInt64BigEndian(found.Find(NFTA_OBJ_DATA).Find(NFTA_COUNTER_PACKETS))));
        return packets;
    }

    /// <summary>A chain of any table that outgoing IP packets pass and whose policy is drop, in words.</summary>
    public static string? FindDroppingOutputChain()
    {
        string? found = null;
        Use(client => client.Ask(NftMessage.GetChain.InAnyTable(0, NetlinkMessage.NLM_F_DUMP), chain =>
        {
            if (chain.Payload[0] is NFPROTO_INET or NFPROTO_IPV4 or NFPROTO_IPV6
                && chain.Find(NFTA_CHAIN_POLICY) is [.., NF_DROP]
                && chain.Find(NFTA_CHAIN_HOOK).Find(NFTA_HOOK_HOOKNUM)
                    is [.., NF_INET_LOCAL_OUT or NF_INET_POST_ROUTING])
                found ??= $"chain {chain.Text(NFTA_CHAIN_NAME)} of table {chain.Text(NFTA_TABLE)}";
        }));
        return found;
    }

    private static Errno Apply(NetlinkClient client, RuleTable table)
    {
        var exists = client.Ask(NftMessage.GetTable.In(table.Family)) != Errno.ENOENT;
        if (table.Chains.IsEmpty)
            return exists ? Commit(client, [NftMessage.DeleteTable.In(table.Family)]) : Errno.None;
        var update = new TableUpdate(table);
        if (exists && update.Read(client) is not Errno.None and var unread)
            return unread;
        return update.Transactions().Select(requests => Commit(client, [.. requests]))
            .FirstOrDefault(errno => errno != Errno.None);
    }

    private static Errno Commit(NetlinkClient client, List<NetlinkRequest> requests)
    {
        ReadOnlySpan<byte> subsystem = [0, 0, 0, NFNL_SUBSYS_NFTABLES];
        return requests.Count == 0 ? Errno.None : client.SendTogether(
            [new(NFNL_MSG_BATCH_BEGIN, 0, subsystem), .. requests, new(NFNL_MSG_BATCH_END, 0, subsystem)]);
    }

    private static Errno Use(Func<NetlinkClient, Errno> work) =>
        NetlinkClient.Use(NetlinkSocket.NETLINK_NETFILTER, work);
}
