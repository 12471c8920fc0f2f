using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Pools;
using Clarion.Model.Refusals;
using Clarion.Model.Selectors;

namespace Clarion.Model.Tracking;

/// <summary>Objects that say what another one says already: harmless, and seldom meant.</summary>
internal static class BgpDuplicates
{
    /// <param name="peers">The oldest first.</param>
    public static IEnumerable<Refusal> Of(ImmutableArray<Peer> peers) =>
        from session in peers.GroupBy(peer => peer.Ends)
        from peer in session.Skip(1)
        let older = session.TakeWhile(other => other != peer).FirstOrDefault(other => MayMeet(other, peer))
        where older is not null
        select new Refusal(new("BGPPeer", peer.Name), "spec", RefusalReason.Duplicate,
            $"each node opens one session to this router, with the settings of the older BGPPeer '{older.Name}'; "
            + "remove one of them, or give them different nodeSelectors or a sourceAddress");

    /// <param name="rules">All that are in force.</param>
    /// <param name="pools">What they are for.</param>
    public static IEnumerable<Refusal> Of(ImmutableArray<BgpRule> rules, ImmutableArray<AddressPool> pools) =>
        from same in rules.Where(rule => !rule.IsFrozen).GroupBy(ContentOf)
        from rule in same.Skip(1)
        let other = same.First()
        where pools.Any(pool => rule.IsFor(pool.Name, pool.Labels) && other.IsFor(pool.Name, pool.Labels))
        select new Refusal(new("BGPAdvertisement", rule.Name), "spec", RefusalReason.Duplicate,
            $"duplicates BGPAdvertisement '{other.Name}' for the same pool; remove one of them");

    /// <summary>Nodes that both select; what differs may still match one node.</summary>
    private static bool MayMeet(Peer left, Peer right) => left.NodeSelectors.IsEmpty || right.NodeSelectors.IsEmpty
        || TextOf(left.NodeSelectors) == TextOf(right.NodeSelectors);

    /// <summary>All but the pools.</summary>
    private static (BgpRule, string, string, string) ContentOf(BgpRule rule) => (
        rule with
        {
            Name = "", Pools = [], PoolSelectors = [], Peers = [], NodeSelectors = [], ServiceSelectors = [],
            CommunityNames = [],
        },
        string.Join(' ', rule.Peers.Order(StringComparer.Ordinal)),
        TextOf(rule.NodeSelectors), TextOf(rule.ServiceSelectors));

    private static string TextOf(ImmutableArray<Selector> selectors) =>
        string.Join(' ', selectors.Select(selector => selector.ToString()).Order(StringComparer.Ordinal));
}
