using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Pools;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Tracking;

/// <summary>
/// Warns about BGPPeers and BGPAdvertisements that duplicate another object. Duplicates are harmless but rarely
/// intended.
/// </summary>
internal static class BgpDuplicates
{
    /// <param name="peers">The active peers, oldest first.</param>
    public static IEnumerable<Diagnostic> FindDuplicatePeers(ImmutableArray<PeerDefinition> peers) =>
        from sameConnection in peers.GroupBy(peer => (peer.ConnectionKey, peer.NodeSources.PeerAddress))
        from peer in sameConnection.Skip(1)
        let older = sameConnection
            .TakeWhile(other => other != peer)
            .FirstOrDefault(other => TargetSameNodes(other, peer))
        where older is not null
        select ValidationReason.Duplicate.ToWarning(new ObjectId("BGPPeer", peer.Name), "spec",
            $"the older BGPPeer \"{older.Name}\" has the same router, and each node opens only one session to it",
            "Remove one of the peers, or give them different nodeSelectors or a sourceAddress.");

    /// <param name="rules">The active advertisements.</param>
    /// <param name="pools">The active pools.</param>
    public static IEnumerable<Diagnostic> FindDuplicateRules(
        ImmutableArray<BgpRule> rules, ImmutableArray<AddressPool> pools) =>
        from equivalent in rules.Where(rule => !rule.IsFrozen).GroupBy(GetComparisonKey)
        from rule in equivalent.Skip(1)
        let other = equivalent.First()
        where pools.Any(pool => rule.SelectsPool(pool.Name, pool.Labels) && other.SelectsPool(pool.Name, pool.Labels))
        select ValidationReason.Duplicate.ToWarning(new ObjectId("BGPAdvertisement", rule.Name), "spec",
            $"the advertisement duplicates BGPAdvertisement \"{other.Name}\" for the same pool", "Remove one of them.");

    /// <summary>
    /// Returns whether two peers select the same nodes, judging by their selectors alone. Different selectors that
    /// happen to match the same node are not detected.
    /// </summary>
    private static bool TargetSameNodes(PeerDefinition left, PeerDefinition right) =>
        left.NodeSelectors.IsEmpty || right.NodeSelectors.IsEmpty
        || FormatSelectors(left.NodeSelectors) == FormatSelectors(right.NodeSelectors);

    /// <summary>Returns a key that covers all settings of an advertisement except its name and pools.</summary>
    private static (BgpRule, string, string, string) GetComparisonKey(BgpRule rule) => (
        rule with
        {
            Name = "", Pools = [], PoolSelectors = [], Peers = [], NodeSelectors = [], ServiceSelectors = [],
            CommunityNames = [],
        },
        string.Join(' ', rule.Peers.Order(StringComparer.Ordinal)),
        FormatSelectors(rule.NodeSelectors), FormatSelectors(rule.ServiceSelectors));

    private static string FormatSelectors(ImmutableArray<Selector> selectors) =>
        string.Join(' ', selectors.Select(selector => selector.ToString()).Order(StringComparer.Ordinal));
}
