using Clarion.Health.Facts;

namespace Clarion.Health.Membership;

/// <summary>Checks that the speakers can detect the failure of a node.</summary>
internal sealed class MembershipRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) =>
        from entry in cluster.Reporting
        from peer in entry.Report.Membership.Peers
        where peer.IsIcmpBlocked
        group entry.Node.Name by peer.Node into reporters
        select MembershipHealthReason.IcmpBlocked.ToFinding(Impact.Degraded, CauseRank.Membership,
            $"Node {reporters.Key} does not reply to ICMP probes from {NameList.Format(reporters)}") with
        {
            Node = new NodeName(reporters.Key),
            Affects = address => address.UsesLayer2,
        };
}
