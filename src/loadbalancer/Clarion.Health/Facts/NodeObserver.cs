using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Membership;

namespace Clarion.Health.Facts;

/// <summary>
/// Decides which reports are current. Reports have no heartbeat, so a stale one is recognized from the state of its
/// pod, the state of its node and the reports of the other speakers.
/// </summary>
public static class NodeObserver
{
    /// <summary>Returns every node, sorted by name.</summary>
    public static ImmutableArray<ObservedNode> Observe(
        IEnumerable<Node> nodes, IEnumerable<Pod> speakerPods, IEnumerable<SpeakerReport> reports)
    {
        var podsByNode = speakerPods.ToLookup(pod => pod.Spec.NodeName);
        var reportsByNode = reports.ToLookup(report => report.Metadata.Name);
        var observed = nodes
            .Select(node => Observe(
                node, [.. podsByNode[node.Metadata.Name]], reportsByNode[node.Metadata.Name].FirstOrDefault()))
            .OrderBy(node => node.Name)
            .ToList();
        var allVotes = CollectVotes(observed);
        observed = observed.ConvertAll(node => ApplyStaleness(node, allVotes));
        var votes = CollectVotes(observed);
        return [.. observed.Select(node => ApplyVotes(node, votes))];
    }

    /// <summary>Returns the entries of the current reports, by the node that they describe.</summary>
    private static ILookup<NodeName, Vote> CollectVotes(List<ObservedNode> nodes) => (
        from node in nodes
        from peer in node.Report?.Membership.Peers ?? []
        let isIsolated = node.Report?.Membership.Phase == nameof(MembershipPhase.Isolated)
        select new Vote(node.Name, peer, isIsolated)).ToLookup(vote => new NodeName(vote.Peer.Node));

    /// <summary>Marks a report as stale if another report, which is not stale itself, lists it as stale.</summary>
    private static ObservedNode ApplyStaleness(ObservedNode node, ILookup<NodeName, Vote> votes)
    {
        var isStale = votes[node.Name].Any(
            vote => vote.Peer.IsReportStale && !votes[vote.Voter].Any(other => other.Peer.IsReportStale));
        return isStale && node.State == ReportState.Current ? node with { State = ReportState.Stale } : node;
    }

    private static ObservedNode Observe(Node node, List<Pod> pods, SpeakerReport? report)
    {
        var author = pods.Find(pod => pod.Metadata.Name == report?.Speaker.Pod
            && (report.Speaker.PodUid is null || report.Speaker.PodUid == pod.Metadata.Uid));
        var pod = author ?? pods.MaxBy(candidate => IsReady(candidate.Status.Conditions));
        return new ObservedNode(node, pod, report, GetState());

        ReportState GetState()
        {
            if (pod is null)
                return ReportState.NoSpeaker;
            if (!IsReady(node.Status.Conditions))
                return ReportState.NodeNotReady;
            if (!IsReady(pod.Status.Conditions))
                return pods.TrueForAll(IsStopped) ? ReportState.SpeakerStopped : ReportState.SpeakerNotReady;
            if (report is null)
                return ReportState.Missing;
            return author is null ? ReportState.Outdated : ReportState.Current;
        }
    }

    private static ObservedNode ApplyVotes(ObservedNode node, ILookup<NodeName, Vote> votes)
    {
        // Two nodes that report each other as failed were both alive when they lost contact: the network is split.
        var failures = votes[node.Name]
            .Where(vote => vote.IsFailure
                && !votes[vote.Voter].Any(reverse => reverse.Voter == node.Name && reverse.Cancels(vote)))
            .ToList();
        if (failures.Count == 0)
            return node;

        // The last report of a failed node still lists the nodes that failed with it as present.
        var refutations = votes[node.Name].Count(vote => vote.Status == nameof(MemberStatus.Present)
            && !votes[vote.Voter].Any(other => other.IsFailure));
        if (failures.Count <= refutations)
            return node;

        // An isolated node is alive too, because it wrote its report after it lost contact.
        if (node.Report is { Membership.Phase: nameof(MembershipPhase.Isolated), Speaker.NotReadyReason: null })
            return node with { IsCutOff = true };

        // A node that blocks ICMP is Gone as soon as its speaker stops. If its kubelet has reported that, it is alive.
        var isKernelDead = failures.Exists(vote => vote.Peer.IsKernelDead);
        var hasOnlySpeakerFailed = !isKernelDead
            && node.State is ReportState.SpeakerNotReady or ReportState.SpeakerStopped;
        if (failures.Exists(vote => vote.Status == nameof(MemberStatus.Gone)) && !hasOnlySpeakerFailed)
            return node with { State = ReportState.NodeDead, IsKernelDead = isKernelDead };
        return node.Pod is null ? node : node with { State = ReportState.SpeakerStopped };
    }

    /// <summary>Returns whether a membership status means that other nodes take over the peer's IPs.</summary>
    internal static bool IsFailure(string status) =>
        status is nameof(MemberStatus.Gone) or nameof(MemberStatus.SpeakerGone) or nameof(MemberStatus.Leaving)
            or nameof(MemberStatus.SpeakerUnheard);

    internal static bool IsReady(IReadOnlyList<Condition>? conditions) =>
        conditions?.Any(condition => condition is { Type: ConditionTypes.Ready, Status: ConditionTypes.True }) == true;

    internal static bool IsStopped(Pod pod) => pod.Status.Phase is "Pending" or "Failed" or "Succeeded"
        || pod.Status.ContainerStatuses?.Any(container => container.State?.Waiting is not null) == true;

    /// <summary>The status that one node reports for another.</summary>
    private sealed record Vote(NodeName Voter, MembershipPeer Peer, bool IsVoterIsolated)
    {
        public string Status => Peer.Status;

        public bool HasNoContact => IsFailure || Status == nameof(MemberStatus.Unheard);

        public bool IsFailure => NodeObserver.IsFailure(Status);

        /// <summary>
        /// Returns whether this vote cancels the vote in the opposite direction. An isolated node times all its peers
        /// out, which is no evidence against a node that is still connected.
        /// </summary>
        public bool Cancels(Vote opposite) => HasNoContact && (!IsVoterIsolated || opposite.IsVoterIsolated);
    }
}
