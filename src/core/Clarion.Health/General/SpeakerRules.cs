using Clarion.Health.Facts;

namespace Clarion.Health.General;

/// <summary>Checks the speakers and their nodes, and lists the nodes whose reports cannot be used.</summary>
internal sealed class SpeakerRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) =>
        ListUncheckedNodes(cluster).Concat(cluster.Nodes.SelectMany(CheckNode));

    /// <summary>Creates the finding for an IP whose announcement may be in a report that is missing or stale.</summary>
    public static HealthFinding CreateFactsMissing(AddressFacts address, ObservedNode node, ObservedCluster cluster)
    {
        var cause = cluster.Input.ReportsError is { } error
            ? $"the speakers' reports cannot be read: {error}"
            : $"on node {node.Name} {DescribeState(node.State)}";
        return HealthReason.FactsMissing.ToFinding(
            Impact.Unknown, CauseRank.Node, $"The announcement of {address.Address} is unknown, because {cause}");
    }

    /// <summary>Creates the finding for an IP when <see cref="HealthInput.ObjectsError"/> is set.</summary>
    public static HealthFinding CreateObjectsUnreadable(AddressFacts address)
    {
        var finding = HealthReason.FactsMissing.ToFinding(Impact.Unknown, CauseRank.Configuration,
            $"The health of {address.Address} is unknown, because some Kubernetes objects cannot be read");
        return finding with { Fix = "Grant the permissions in docs/concepts/health.md." };
    }

    private static IEnumerable<HealthFinding> CheckNode(ObservedNode node)
    {
        if (node.State == ReportState.NodeDead)
        {
            var finding = HealthReason.NodeDead.ToFinding(
                Impact.Notice, CauseRank.Node, $"The other speakers report that node {node.Name} is dead");
            yield return finding with { Node = node.Name };
        }

        // The report of a speaker that is not ready still explains why it is not.
        if (node is { State: ReportState.Current or ReportState.SpeakerNotReady, LastReport.Speaker: { } speaker }
            && speaker.Pod == node.Pod?.Metadata.Name && speaker.NotReadyReason is { } reason)
        {
            var finding = HealthReason.SpeakerWaits.ToFinding(Impact.Degraded, CauseRank.Node,
                $"The speaker on node {node.Name} cannot announce addresses: {reason}");
            yield return finding with { Node = node.Name };
        }

        if (node.Report?.Speaker.IsKubeProxyUnhealthy == true)
        {
            var finding = HealthReason.KubeProxyUnhealthy.ToFinding(Impact.Degraded, CauseRank.Forwarding,
                $"The health check of kube-proxy fails on node {node.Name}, so its rules may be out of date");
            yield return finding with { Node = node.Name, Affects = address => address.IsAnnouncedBy(node.Name) };
        }
    }

    private static IEnumerable<HealthFinding> ListUncheckedNodes(ObservedCluster cluster)
    {
        if (cluster.Input.ReportsError is { } error)
            return [CreateNotChecked($"The speakers' reports were not checked: {error}")];
        return
            from node in cluster.Nodes
            where node.IsUnobserved || node.State == ReportState.SpeakerStopped || HasOmissions(node)
            group node.Name by node.State into nodes
            select CreateNotChecked(
                $"The announcements of {NameList.FormatNodes([.. nodes])} were not checked: "
                + DescribeState(nodes.Key));
    }

    private static bool HasOmissions(ObservedNode node) => node.Report is { } report
        && (report.Layer2.OmittedAddresses > 0 || report.Bgp.Sessions.Any(session => session.OmittedPrefixes > 0));

    private static HealthFinding CreateNotChecked(string detail) =>
        HealthReason.FactsMissing.ToFinding(Impact.NotChecked, CauseRank.Node, detail);

    private static string DescribeState(ReportState state) => state switch
    {
        ReportState.Current => "the report omits entries because of its size limit",
        ReportState.Missing => "the speaker has not written a SpeakerReport",
        ReportState.Outdated => "the SpeakerReport is from an earlier speaker pod",
        ReportState.SpeakerNotReady => "the speaker pod is not Ready",
        ReportState.NodeNotReady => "the Node is not Ready",
        _ => "the speaker is not running",
    };
}
