using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Membership;

namespace Clarion.Health.Membership;

/// <summary>Checks that a layer 2 IP can fail over, and that its owner is connected to the served network.</summary>
internal sealed class MembershipRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster)
    {
        if (cluster.Configuration.L2Rules.IsEmpty)
            return [];
        return [.. CheckServedNetworks(cluster), .. CheckIsolation(cluster)];
    }

    /// <summary>
    /// Reports an isolated node whose peers still count as running. A peer that has died leaves a report that looks
    /// current until its speaker times out.
    /// </summary>
    private static IEnumerable<HealthFinding> CheckIsolation(ObservedCluster cluster)
    {
        foreach (var (node, report) in cluster.Reporting)
        {
            if (report.Membership.Phase != nameof(MembershipPhase.Isolated))
                continue;
            var peers = report.Membership.Peers
                .Select(peer => new NodeName(peer.Node))
                .Where(peer => FindReport(peer, cluster) is not null)
                .ToList();
            if (peers.Count == 0)
                continue;

            var detail = $"Node {node.Name} reaches neither {NameList.FormatNodes(peers)} nor a gateway";
            var finding = MembershipHealthReason.NodeIsolated.ToFinding(
                DiagnosticEffect.Degraded, CauseRank.Membership, detail);
            var cause = "The node reaches neither another node nor a gateway";
            yield return finding.WithCause(cause) with { Node = node.Name, Affects = address => address.UsesLayer2 };
        }
    }

    /// <summary>
    /// Reports each interface that seems to be disconnected. If a node still receives other nodes, the silent peer is
    /// the disconnected one. Otherwise, the node itself is. With only two nodes, both are therefore reported.
    /// </summary>
    private static IEnumerable<HealthFinding> CheckServedNetworks(ObservedCluster cluster)
    {
        var suspects =
            from entry in cluster.Reporting
            from link in entry.Report.Membership.SilentLinks
            let peer = new NodeName(link.Node)
            where FindReport(peer, cluster)?.Membership.ServedInterfaces.Contains(link.PeerInterface) == true
            group link.ReceivesOtherNodes ? entry.Node.Name : peer
                by link.ReceivesOtherNodes ? (peer, link.PeerInterface) : (entry.Node.Name, link.Interface);
        foreach (var suspect in suspects)
        {
            var (node, interfaceName) = suspect.Key;
            var detail = $"Interface {interfaceName} of node {node} has a carrier but has lost contact with "
                + $"{NameList.FormatNodes([.. suspect.Distinct()])}, so clients may not reach the IPs on it";
            var finding = MembershipHealthReason.ServedNetworkUnreachable.ToFinding(
                DiagnosticEffect.Degraded, CauseRank.Membership, detail);
            yield return finding with
            {
                Node = node,
                Affects = address => address.Owners.Any(
                    owner => owner.Node.Name == node && owner.Entry.Interfaces.Contains(interfaceName)),
            };
        }
    }

    private static SpeakerReport? FindReport(NodeName node, ObservedCluster cluster) =>
        cluster.NodesByName.GetValueOrDefault(node)?.Report;
}
