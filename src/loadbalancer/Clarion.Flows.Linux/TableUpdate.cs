using Clarion.Flows.Rules;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>Computes the transactions that change the kernel's nftables table into the desired table.</summary>
/// <remarks>
/// All rules change in one transaction. New chains and sets are created in earlier transactions. Unused chains and sets
/// are removed in a later one, because packets that are still traversing the old rules need the old sets.
/// </remarks>
internal sealed class TableUpdate(RuleTable desired)
{
    /// <summary>Limits a transaction to about 1 MB of messages if all its sets are slot maps.</summary>
    private const int SetsPerTransaction = 16;

    private readonly Dictionary<string, List<string>> existingRules = [];
    private readonly HashSet<string> existingSets = [];

    /// <summary>Reads the existing rules and sets from the kernel. Call it only if the table exists.</summary>
    public Errno ReadExisting(NetlinkClient client)
    {
        var errno = client.SendRequest(NftMessage.GetRule.CreateRequest(desired, NetlinkMessage.NLM_F_DUMP), rule =>
        {
            var chain = rule.GetString(NFTA_RULE_CHAIN);
            existingRules.TryAdd(chain, []);
            existingRules[chain].Add(rule.GetString(NFTA_RULE_USERDATA));
        });
        if (errno != Errno.None)
            return errno;

        return client.SendRequest(
            NftMessage.GetSet.CreateRequest(desired, NetlinkMessage.NLM_F_DUMP),
            set => existingSets.Add(set.GetString(NFTA_SET_NAME)));
    }

    /// <summary>Returns the transactions in commit order. All of them are empty if the table is up to date.</summary>
    public IEnumerable<IEnumerable<NetlinkRequest>> GetTransactions()
    {
        var sets = desired.Sets.ToList();
        yield return CreateDeclarations([.. desired.Chains.Where(chain => !existingRules.ContainsKey(chain.Name))]);
        foreach (var batch in sets.Where(set => !existingSets.Contains(set.Name)).Chunk(SetsPerTransaction))
            yield return batch.SelectMany(set => SetWriter.CreateRequests(set, desired));
        yield return desired.Chains.SelectMany(CreateRuleRequests);
        var unusedChains = existingRules.Keys.Except(desired.Chains.Select(chain => chain.Name)).ToList();
        yield return
        [
            .. unusedChains.Select(CreateFlushRequest),
            // Skip anonymous sets. They belong to manually added rules and are deleted with those rules.
            .. existingSets.Except(sets.Select(set => set.Name)).Where(name => !name.StartsWith('_'))
                .Select(name => NftMessage.DeleteSet.CreateRequest(desired).Add(NFTA_SET_NAME, name)),
            .. unusedChains.Select(name => NftMessage.DeleteChain.CreateRequest(desired).Add(NFTA_CHAIN_NAME, name)),
        ];
    }

    /// <summary>
    /// Creates the requests for the table, its counters and the missing chains. Creating an object that already exists
    /// has no effect.
    /// </summary>
    private NetlinkRequest[] CreateDeclarations(List<Chain> missingChains) => missingChains.Count == 0 ? [] :
    [
        NftMessage.NewTable.CreateRequest(desired, NetlinkMessage.NLM_F_CREATE),
        .. desired.Counters.Select(name => NftMessage.NewObject.CreateRequest(desired, NetlinkMessage.NLM_F_CREATE)
            .Add(NFTA_OBJ_NAME, name).AddInt32(NFTA_OBJ_TYPE, NFT_OBJECT_COUNTER).BeginNested(NFTA_OBJ_DATA)
            .EndNested()),
        .. missingChains.Select(CreateChainRequest),
    ];

    private NetlinkRequest CreateChainRequest(Chain chain)
    {
        var request = NftMessage.NewChain.CreateRequest(desired, NetlinkMessage.NLM_F_CREATE)
            .Add(NFTA_CHAIN_NAME, chain.Name);
        if (chain.Hook is not { } hook)
            return request;

        return request.Add(NFTA_CHAIN_TYPE, hook.Type).BeginNested(NFTA_CHAIN_HOOK)
            .AddInt32(NFTA_HOOK_HOOKNUM, (int)hook.Point).AddInt32(NFTA_HOOK_PRIORITY, hook.Priority).EndNested();
    }

    /// <summary>Creates the requests that replace all rules of a chain, or none if the rules are unchanged.</summary>
    private IEnumerable<NetlinkRequest> CreateRuleRequests(Chain chain)
    {
        var rules = chain.Rules.Select(rule => new RuleWriter(desired, chain.Name, rule)).ToList();
        var existingDigests = existingRules.GetValueOrDefault(chain.Name) ?? [];
        if (rules.Select(rule => rule.UserData).SequenceEqual(existingDigests))
            return [];

        return [CreateFlushRequest(chain.Name), .. rules.Select(rule => rule.Request)];
    }

    private NetlinkRequest CreateFlushRequest(string chain) =>
        NftMessage.DeleteRule.CreateRequest(desired).Add(NFTA_RULE_CHAIN, chain);
}
