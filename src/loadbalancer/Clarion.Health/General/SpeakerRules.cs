using Clarion.Health.Facts;
using Clarion.Membership.Interfaces;

namespace Clarion.Health.General;

/// <summary>Checks the speakers and their nodes, and lists the nodes whose reports cannot be used.</summary>
internal sealed class SpeakerRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) =>
        ListUncheckedNodes(cluster).Concat(cluster.Nodes.SelectMany(CheckNode));

    /// <summary>Creates the finding for an IP whose announcement may be in a report that is missing or stale.</summary>
    public static HealthFinding CreateDataMissing(AddressFacts address, ObservedNode node, ObservedCluster cluster)
    {
        var cause = cluster.Input.ReportsError is { } error
            ? $"the speakers' reports cannot be read: {error}"
            : $"on node {node.Name} {DescribeState(node.State)}";
        return HealthReason.HealthDataMissing.ToFinding(DiagnosticEffect.Unknown, CauseRank.Node,
            $"The announcement of {address.Address} is unknown, because {cause}");
    }

    /// <summary>Creates the finding for an IP that a node may have taken over since its last report.</summary>
    public static HealthFinding CreateTakeoverUnreported(AddressFacts address, ObservedNode node)
    {
        var finding = HealthReason.HealthDataMissing.ToFinding(DiagnosticEffect.Unknown, CauseRank.Node,
            $"The announcement of {address.Address} is unknown, because a speaker has failed or stopped and the "
            + $"SpeakerReport of node {node.Name} does not show that yet");
        return finding.WithFix($"If this persists, check the connection from {node.Name} to the API server.");
    }

    /// <summary>Creates the finding for a new IP that no report lists yet.</summary>
    public static HealthFinding CreateNewAddressUnreported(AddressFacts address)
    {
        var finding = HealthReason.HealthDataMissing.ToFinding(DiagnosticEffect.Unknown, CauseRank.Announcement,
            $"The announcement of {address.Address} is unknown, because the IP is new and no speaker has reported it");
        return finding.WithFix("Wait up to a minute. A slow API server delays the speakers' reports.");
    }

    /// <summary>Creates the finding for an IP when <see cref="HealthInput.ObjectsError"/> is set.</summary>
    public static HealthFinding CreateObjectsUnreadable(AddressFacts address)
    {
        var finding = HealthReason.HealthDataMissing.ToFinding(DiagnosticEffect.Unknown, CauseRank.Configuration,
            $"The health of {address.Address} is unknown, because some Kubernetes objects cannot be read");
        return finding.WithFix("Grant the permissions in https://clarion-lb.dev/concepts/health/.");
    }

    private static IEnumerable<HealthFinding> CheckNode(ObservedNode node)
    {
        if (node.State == ReportState.NodeDead)
        {
            var finding = HealthReason.NodeDead.ToFinding(
                DiagnosticEffect.None, CauseRank.Node, $"The other speakers report that node {node.Name} is dead");
            yield return finding.WithCause("The other speakers report that the node is dead") with { Node = node.Name };
        }

        if (IsUnresponsive(node))
        {
            var finding = HealthReason.SpeakerUnhealthy.ToFinding(DiagnosticEffect.Degraded, CauseRank.Node,
                $"The speaker on node {node.Name} does not respond to the other speakers");
            yield return finding.WithCause("The speaker does not respond to the other speakers") with
            {
                Node = node.Name,
            };
        }

        if (node.State == ReportState.Stale)
        {
            var finding = HealthReason.SpeakerUnhealthy.ToFinding(DiagnosticEffect.Degraded, CauseRank.Node,
                $"The speaker on node {node.Name} cannot write its SpeakerReport to the API server");
            var cause = "The speaker cannot write its SpeakerReport to the API server";
            yield return finding.WithCause(cause) with { Node = node.Name };
        }

        if (node.RunningSpeaker?.NotReadyReason is { } reason)
        {
            var finding = HealthReason.SpeakerUnhealthy.ToFinding(DiagnosticEffect.Degraded, CauseRank.Node,
                $"The speaker on node {node.Name} cannot announce addresses: {reason}");
            var cause = $"The speaker cannot announce addresses: {reason}";
            yield return finding.WithCause(cause) with { Node = node.Name };
        }

        if (node.Report?.Speaker.IsDroppingRequests == true)
        {
            const string Problem = "has dropped ARP or NDP requests in the last minute";
            var finding = HealthReason.NeighborRequestsDropped.ToFinding(
                DiagnosticEffect.None, CauseRank.Announcement, $"The speaker on node {node.Name} {Problem}");
            yield return finding.WithCause($"The speaker {Problem}") with { Node = node.Name };
        }

        if (node.Report?.Speaker.KubeProxy == nameof(KubeProxyStatus.Unhealthy))
            yield return DescribeKubeProxy(node.Name, "returns 503");
        if (node.Report?.Speaker.KubeProxy == nameof(KubeProxyStatus.Stopped))
            yield return DescribeKubeProxy(node.Name, "no longer responds");
        if (node is { State: ReportState.NodeNotReady, LastReport.Speaker.KubeProxy: nameof(KubeProxyStatus.Stopped) })
            yield return DescribeKubeProxy(node.Name, "no longer responds, and the Node is not Ready");
    }

    /// <summary>Returns whether the peers report a failure that neither the pod nor the speaker explains.</summary>
    private static bool IsUnresponsive(ObservedNode node) => node.State == ReportState.SpeakerStopped
        && node.RunningSpeaker is { NotReadyReason: null, UnavailablePorts.Count: 0 }
        && node.Pod is { Metadata.DeletionTimestamp: null } pod
        && NodeObserver.IsReady(pod.Status.Conditions);

    /// <summary>Creates only a warning, because the node's existing rules keep forwarding traffic.</summary>
    private static HealthFinding DescribeKubeProxy(NodeName node, string result)
    {
        const string Consequence = "so the forwarding rules may be out of date";
        var finding = HealthReason.KubeProxyUnhealthy.ToFinding(DiagnosticEffect.None, CauseRank.Forwarding,
            $"The health check on port 10256 of node {node} {result}, {Consequence}");
        return finding.WithCause($"The health check on port 10256 {result}, {Consequence}") with
        {
            Node = node,
            Affects = address => address.IsAnnouncedBy(node),
        };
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
        HealthReason.HealthDataMissing.ToFinding(DiagnosticEffect.NotChecked, CauseRank.Node, detail);

    private static string DescribeState(ReportState state) => state switch
    {
        ReportState.Current => "the report omits entries because of its size limit",
        ReportState.Missing => "the speaker has not written a SpeakerReport",
        ReportState.Outdated => "the SpeakerReport is from an earlier speaker pod",
        ReportState.Stale => "the speaker cannot update its SpeakerReport",
        ReportState.SpeakerNotReady => "the speaker pod is not Ready",
        ReportState.NodeNotReady => "the Node is not Ready",
        _ => "the speaker has stopped or has lost its network link",
    };
}
