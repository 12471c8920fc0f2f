using Clarion.Api.Reports;
using Clarion.Membership;

namespace Clarion.Health.Facts;

/// <summary>
/// Finds the reports that predate the failure of another node, and therefore cannot show a takeover of its IPs. A
/// speaker that has lost its API access takes over at once, but its report counts as stale only after 10 s.
/// </summary>
internal sealed class ReportLag
{
    private readonly Dictionary<string, ObservedNode> failed;
    private readonly HashSet<NodeName> nodesListingFailedPeer;
    private readonly ILookup<string, ObservedNode> failedOwnersByAddress;

    public ReportLag(ImmutableArray<ObservedNode> nodes)
    {
        var reportedAsFailed = nodes.SelectMany(GetPeers).Where(peer => NodeObserver.IsFailure(peer.Status))
            .Select(peer => peer.Node).ToHashSet();
        failed = nodes.Where(node => HasStopped(node) || reportedAsFailed.Contains(node.Name.Value))
            .ToDictionary(node => node.Name.Value);
        nodesListingFailedPeer =
        [
            .. from node in nodes
               from peer in GetPeers(node)
               where peer.Status == nameof(MemberStatus.Present) && failed.ContainsKey(peer.Node)
               select node.Name,
        ];
        failedOwnersByAddress = failed.Values
            .SelectMany(node => node.LastReport?.Layer2.Addresses ?? [], (node, entry) => (entry.Address, Node: node))
            .ToLookup(owner => owner.Address, owner => owner.Node);
    }

    /// <summary>Returns whether the speaker of a node has stopped, or any peer reports that it has.</summary>
    public bool HasFailed(NodeName node) => failed.ContainsKey(node.Value);

    /// <summary>Returns whether a node may have taken over an IP after it wrote its current report.</summary>
    public bool MayHideTakeover(ObservedNode node, IpAddress address)
    {
        if (node.Report is null)
            return false;
        if (nodesListingFailedPeer.Contains(node.Name))
            return true;

        // In a large cluster, a report lists only the peers that the node monitors.
        return failedOwnersByAddress[address.ToString()]
            .Any(owner => !GetPeers(node).Any(peer => peer.Node == owner.Name.Value));
    }

    /// <summary>Returns the same text for the nodes for which <see cref="MayHideTakeover"/> always agrees.</summary>
    public string Describe(ObservedNode node)
    {
        var listedOwners = GetPeers(node).Select(peer => peer.Node)
            .Where(peer => failed.GetValueOrDefault(peer)?.LastReport?.Layer2.Addresses.Count > 0);
        return $"{node.Report is null} {nodesListingFailedPeer.Contains(node.Name)} {string.Join(',', listedOwners)}";
    }

    private static bool HasStopped(ObservedNode node) => node.Report?.Speaker.NotReadyReason is not null
        || node.State is ReportState.NodeDead or ReportState.SpeakerStopped or ReportState.NoSpeaker;

    private static IReadOnlyList<MembershipPeer> GetPeers(ObservedNode node) => node.Report?.Membership.Peers ?? [];
}
