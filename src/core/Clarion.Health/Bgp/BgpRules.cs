using Clarion.Health.Facts;

namespace Clarion.Health.Bgp;

/// <summary>Checks established BGP sessions and their routes.</summary>
internal sealed class BgpRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) => CheckWarnings(cluster);

    /// <summary>Reports the warnings of sessions. The same warning from several nodes becomes one finding.</summary>
    private static IEnumerable<HealthFinding> CheckWarnings(ObservedCluster cluster) =>
        from entry in cluster.Reporting
        from session in entry.Report.Bgp.Sessions
        where session.Warning is not null
        group entry.Node.Name by (session.Peer, session.Warning) into nodes
        select BgpHealthReason.SessionImpaired.ToFinding(Impact.Notice, CauseRank.Session,
            $"The BGP session on {NameList.Format(nodes)} is established, but client traffic may fail: "
            + nodes.Key.Warning) with
        {
            Subject = $"BGPPeer/{nodes.Key.Peer}",
            Fix = "",
            Affects = address => address.UsesBgp,
        };
}
