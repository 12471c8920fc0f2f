using System.Buffers.Binary;
using Clarion.Flows.Rules;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>Reads and writes nftables through netlink. All methods require CAP_NET_ADMIN.</summary>
public static class NfTables
{
    /// <summary>
    /// The number of attempts per update. Retries are needed because any other program's transaction interrupts a dump,
    /// and because the old and the new speaker both write during a restart.
    /// </summary>
    private const int MaxAttempts = 5;

    private const ushort NFNL_MSG_BATCH_BEGIN = 16, NFNL_MSG_BATCH_END = 17;
    private const ushort NFTA_COUNTER_PACKETS = 2;
    private const byte NF_INET_LOCAL_OUT = 3, NF_INET_POST_ROUTING = 4;

    /// <summary>
    /// Returns the error that prevents any use of nftables, or <see cref="Errno.None"/> if nftables is usable.
    /// </summary>
    public static Errno Probe() => RunWithClient(client =>
    {
        // ENOENT only means that the table has not been created yet.
        var errno = client.SendRequest(NftMessage.GetTable.CreateRequest(new RuleTable(IpFamily.IPv4, [])));
        return errno == Errno.ENOENT ? Errno.None : errno;
    });

    /// <summary>Returns whether the netlink socket can be opened, which requires no capability.</summary>
    public static bool CanOpenSocket() => RunWithClient(_ => Errno.None) == Errno.None;

    /// <summary>
    /// Updates the kernel's table to match <c>table</c>, even if another process created the kernel's table. Only
    /// differences are written.
    /// </summary>
    public static Errno Apply(RuleTable table)
    {
        var errno = Errno.EINTR;
        for (var attempt = 0; attempt < MaxAttempts && errno != Errno.None; attempt++)
            errno = RunWithClient(client => Apply(client, table));
        return errno;
    }

    /// <summary>
    /// Returns the error with which the kernel would reject a new table, like <c>nft --check</c>. The kernel loads the
    /// modules that the table needs, and then aborts the batch because it has no end.
    /// </summary>
    public static Errno Validate(RuleTable table) => RunWithClient(client => client.SendBatch(
    [
        CreateBatchMarker(NFNL_MSG_BATCH_BEGIN),
        .. new TableUpdate(table).GetTransactions().SelectMany(requests => requests),
    ]));

    /// <summary>Returns the number of packets counted since the table was created, or 0 if there is no table.</summary>
    public static long ReadCounter(IpFamily family, string name)
    {
        var packets = 0L;
        RunWithClient(client =>
        {
            var request = NftMessage.GetObject.CreateRequest(new RuleTable(family, []))
                .Add(NFTA_OBJ_NAME, name)
                .AddInt32(NFTA_OBJ_TYPE, NFT_OBJECT_COUNTER);
            return client.SendRequest(request, response =>
            {
                var counter = response.FindAttribute(NFTA_OBJ_DATA).FindAttribute(NFTA_COUNTER_PACKETS);
                packets = BinaryPrimitives.ReadInt64BigEndian(counter);
            });
        });
        return packets;
    }

    /// <summary>Finds an output or postrouting chain with the policy <c>drop</c> in any IP table.</summary>
    /// <returns>
    /// A description such as "chain output of table filter", or <c>null</c> if there is no such chain.
    /// </returns>
    public static string? FindDroppingOutputChain()
    {
        string? description = null;
        RunWithClient(
            client => client.SendRequest(NftMessage.GetChain.CreateGlobalRequest(0, NetlinkMessage.NLM_F_DUMP), chain =>
        {
            var isIpChain = chain.Payload[0] is NFPROTO_INET or NFPROTO_IPV4 or NFPROTO_IPV6;
            var dropsByDefault = chain.FindAttribute(NFTA_CHAIN_POLICY) is [.., NF_DROP];
            var hook = chain.FindAttribute(NFTA_CHAIN_HOOK).FindAttribute(NFTA_HOOK_HOOKNUM);
            if (isIpChain && dropsByDefault && hook is [.., NF_INET_LOCAL_OUT or NF_INET_POST_ROUTING])
                description ??= $"chain {chain.GetString(NFTA_CHAIN_NAME)} of table {chain.GetString(NFTA_TABLE)}";
        }));
        return description;
    }

    /// <summary>Returns the names of the chains in the tables of stable flows.</summary>
    internal static HashSet<string> ReadChainNames()
    {
        var names = new HashSet<string>();
        var errno = Errno.EINTR;
        for (var attempt = 0; attempt < MaxAttempts && errno == Errno.EINTR; attempt++)
        {
            var request = NftMessage.GetChain.CreateGlobalRequest(0, NetlinkMessage.NLM_F_DUMP);
            errno = RunWithClient(client => client.SendRequest(request, chain =>
            {
                if (chain.GetString(NFTA_TABLE) == RuleTable.StableFlowsName)
                    names.Add(chain.GetString(NFTA_CHAIN_NAME));
            }));
        }

        return names;
    }

    private static Errno Apply(NetlinkClient client, RuleTable table)
    {
        var exists = client.SendRequest(NftMessage.GetTable.CreateRequest(table)) != Errno.ENOENT;
        if (table.Chains.IsEmpty)
            return exists ? Commit(client, [NftMessage.DeleteTable.CreateRequest(table)]) : Errno.None;
        var update = new TableUpdate(table);
        var readError = exists ? update.ReadExisting(client) : Errno.None;
        if (readError != Errno.None)
            return readError;
        return update.GetTransactions().Select(requests => Commit(client, [.. requests]))
            .FirstOrDefault(errno => errno != Errno.None);
    }

    /// <summary>Sends the requests as one batch, which the kernel applies atomically.</summary>
    private static Errno Commit(NetlinkClient client, List<NetlinkRequest> requests)
    {
        if (requests.Count == 0)
            return Errno.None;
        return client.SendBatch(
            [CreateBatchMarker(NFNL_MSG_BATCH_BEGIN), .. requests, CreateBatchMarker(NFNL_MSG_BATCH_END)]);
    }

    private static NetlinkRequest CreateBatchMarker(ushort type) => new(type, 0, [0, 0, 0, NFNL_SUBSYS_NFTABLES]);

    private static Errno RunWithClient(Func<NetlinkClient, Errno> action) =>
        NetlinkClient.Run(NetlinkSocket.NETLINK_NETFILTER, action);
}
