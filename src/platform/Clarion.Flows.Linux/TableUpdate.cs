using Clarion.Flows.Rules;
using Clarion.Linux.Calls;
using Clarion.Linux.Netlink;
using static Clarion.Flows.Linux.NftMessages;

namespace Clarion.Flows.Linux;

/// <summary>
/// The difference between a table and what the kernel has. All rules change in one transaction. What they need is made
/// before it, and what they needed is removed after it: a packet that is amid the old rules must still find their sets.
/// </summary>
internal sealed class TableUpdate(RuleTable wanted)
{
    /// <summary>About a megabyte of messages, if all are maps of slots.</summary>
    private const int SetsPerTransaction = 16;

    private readonly IpFamily family = wanted.Family;
    private readonly Dictionary<string, List<string>> presentRules = [];
    private readonly HashSet<string> presentSets = [];

    /// <summary>Asks what there is; only if there is a table.</summary>
    public Errno Read(NetlinkClient client)
    {
        var errno = client.Ask(NftMessage.GetRule.In(family, NetlinkMessage.NLM_F_DUMP), rule =>
        {
            var chain = rule.Text(NFTA_RULE_CHAIN);
            presentRules.TryAdd(chain, []);
            presentRules[chain].Add(rule.Text(NFTA_RULE_USERDATA));
        });
        return errno != Errno.None ? errno : client.Ask(
            NftMessage.GetSet.In(family, NetlinkMessage.NLM_F_DUMP), set => presentSets.Add(set.Text(NFTA_SET_NAME)));
    }

    /// <summary>All of them are empty if nothing differs.</summary>
    public IEnumerable<IEnumerable<NetlinkRequest>> Transactions()
    {
        var sets = wanted.Sets.ToList();
        yield return Declarations([.. wanted.Chains.Where(chain => !presentRules.ContainsKey(chain.Name))]);
        foreach (var some in sets.Where(set => !presentSets.Contains(set.Name)).Chunk(SetsPerTransaction))
            yield return some.SelectMany(set => SetWriter.Write(set, family));
        yield return wanted.Chains.SelectMany(Rewrite);
        var unused = presentRules.Keys.Except(wanted.Chains.Select(chain => chain.Name)).ToList();
        yield return
        [
            .. unused.Select(Flush),
            // An anonymous set, of a rule that somebody added by hand, has gone with its rule.
            .. presentSets.Except(sets.Select(set => set.Name)).Where(name => !name.StartsWith('_'))
                .Select(name => NftMessage.DeleteSet.In(family).Add(NFTA_SET_NAME, name)),
            .. unused.Select(name => NftMessage.DeleteChain.In(family).Add(NFTA_CHAIN_NAME, name)),
        ];
    }

    /// <summary>Declaring what is there changes nothing.</summary>
    private NetlinkRequest[] Declarations(List<Chain> missing) => missing.Count == 0 ? [] :
    [
        NftMessage.NewTable.In(family, NetlinkMessage.NLM_F_CREATE),
        .. wanted.Counters.Select(name => NftMessage.NewObject.In(family, NetlinkMessage.NLM_F_CREATE)
            .Add(NFTA_OBJ_NAME, name).Number(NFTA_OBJ_TYPE, NFT_OBJECT_COUNTER).Begin(NFTA_OBJ_DATA).End()),
        .. missing.Select(Declare),
    ];

    private NetlinkRequest Declare(Chain chain)
    {
        var request = NftMessage.NewChain.In(family, NetlinkMessage.NLM_F_CREATE).Add(NFTA_CHAIN_NAME, chain.Name);
        return chain.Hook is not { } hook ? request : request.Add(NFTA_CHAIN_TYPE, hook.Type).Begin(NFTA_CHAIN_HOOK)
            .Number(NFTA_HOOK_HOOKNUM, (int)hook.Point).Number(NFTA_HOOK_PRIORITY, hook.Priority).End();
    }

    private IEnumerable<NetlinkRequest> Rewrite(Chain chain)
    {
        var rules = chain.Rules.Select(rule => new RuleWriter(family, chain.Name, rule)).ToList();
        return rules.Select(rule => rule.UserData).SequenceEqual(presentRules.GetValueOrDefault(chain.Name) ?? [])
            ? [] : [Flush(chain.Name), .. rules.Select(rule => rule.Request)];
    }

    private NetlinkRequest Flush(string chain) => NftMessage.DeleteRule.In(family).Add(NFTA_RULE_CHAIN, chain);
}
