using Clarion.Placement.Reasons;

namespace Clarion.Placement.DeadEndpoints;

/// <summary>Decides from the speakers' reports and the nodes' Leases which nodes are dead.</summary>
/// <remarks>
/// A report that a node is dead is a vote. Reports have no timestamps and outlive their speakers, so the tracker judges
/// each vote by the order in which it observed the changes. It never compares the clocks of different machines.
/// <code>
///   The reporter had reported the node alive ----> Current ------+
///                                                     |          |
///                    too many dead nodes, or a        |          +-- Lease renewed --> Refuted
///                    renewal just after the vote      v          |
///   There is no such earlier report -------------> Unconfirmed --+
/// </code>
/// A current vote counts immediately. An unconfirmed vote counts once the node has missed a renewal of its Lease. A
/// refuted vote never counts again. An incident lasts as long as a node has an open (current or unconfirmed) vote. The
/// tables hold at most one entry for each pair of a reporter and a peer in the latest reports.
/// </remarks>
public sealed class DeadNodeTracker
{
    /// <summary>
    /// How long a node remains suspect after an incident. Another controller replica may still act on the incident: it
    /// detects a broken watch within 7s, its reads can take 3s, and its patch 5s.
    /// </summary>
    public static readonly TimeSpan SuspectPeriod = TimeSpan.FromSeconds(15);

    /// <summary>
    /// A renewal that is observed this soon after a vote may have been sent before the failure, because Leases and
    /// reports arrive through separate watches.
    /// </summary>
    internal static readonly TimeSpan ReorderWindow = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The fraction of the Lease duration after which a renewal counts as missed. The kubelet renews its Lease after a
    /// quarter of the duration, so this is one and a half intervals, or 15s by default.
    /// </summary>
    private const double MissedRenewalFraction = 0.375;

    private const int Quorum = 2;

    /// <summary>The maximum number of node names in a message.</summary>
    private const int MaxListedNodes = 5;

    private readonly Dictionary<NodeName, HashSet<NodeName>> alivePeersByReporter = [];
    private readonly Dictionary<NodeName, Dictionary<NodeName, Vote>> votesByNode = [];
    private readonly Dictionary<NodeName, Instant> suspectUntil = [];

    private enum VoteState
    {
        Current,
        Unconfirmed,
        Refuted,
    }

    /// <summary>Gets whether any speaker reports any node dead.</summary>
    public bool HasVotes => votesByNode.Count > 0;

    /// <summary>Replaces a speaker's report.</summary>
    /// <param name="reporter">The speaker's node.</param>
    /// <param name="peers">The peers in the report. It is empty if the report was deleted.</param>
    /// <param name="now">The current time.</param>
    public void OnReport(NodeName reporter, IReadOnlyDictionary<NodeName, KernelLiveness> peers, Instant now)
    {
        foreach (var node in votesByNode.Keys.ToList())
        {
            if (peers.GetValueOrDefault(node) != KernelLiveness.Dead)
                WithdrawVote(node, reporter, now);
        }

        alivePeersByReporter.Remove(reporter, out var previouslyAlive);
        var alive = new HashSet<NodeName>();
        foreach (var (node, liveness) in peers)
        {
            var wasAlive = previouslyAlive?.Contains(node) == true;
            // A report can show a peer as unknown between its first missed probe and its death.
            if (liveness == KernelLiveness.Alive || (liveness == KernelLiveness.Unknown && wasAlive))
                alive.Add(node);
            else if (liveness == KernelLiveness.Dead && node != reporter)
                AddVote(node, reporter, new Vote(wasAlive ? VoteState.Current : VoteState.Unconfirmed, now));
        }

        if (alive.Count > 0)
            alivePeersByReporter[reporter] = alive;
    }

    /// <summary>Records that a node renewed its Lease, which proves that its kernel is running.</summary>
    public void OnLeaseRenewed(NodeName node, Instant now)
    {
        foreach (var vote in GetOpenVotes(node))
        {
            vote.State = now - vote.ObservedAt < ReorderWindow ? VoteState.Unconfirmed : VoteState.Refuted;
            vote.LeaseSilentSince = now;
            suspectUntil[node] = now + SuspectPeriod;
        }
    }

    /// <summary>Records that renewals cannot be observed now, so that the outage is not taken for silence.</summary>
    public void OnLeaseWatchFailed(Instant now)
    {
        foreach (var vote in votesByNode.Values.SelectMany(votes => votes.Values))
            vote.LeaseSilentSince = now;
    }

    /// <summary>Returns whether a node has a vote that its Lease has not refuted.</summary>
    public bool HasIncident(NodeName node) => GetOpenVotes(node).Any();

    /// <summary>Returns whether any controller replica may be marking the pods of a node.</summary>
    public bool IsSuspect(NodeName node, Instant now) =>
        HasIncident(node) || (suspectUntil.TryGetValue(node, out var until) && now < until);

    /// <summary>Returns the decision for each node that is reported dead, sorted by name.</summary>
    /// <param name="nodes">The nodes that have a speaker pod. Votes by and about other nodes are ignored.</param>
    /// <param name="now">The current time.</param>
    public IReadOnlyList<DeadNodeDecision> Decide(IReadOnlyDictionary<NodeName, MonitoredNode> nodes, Instant now)
    {
        foreach (var (node, until) in suspectUntil)
        {
            if (until <= now)
                suspectUntil.Remove(node);
        }

        var reportedDead = votesByNode.Keys.Where(nodes.ContainsKey).Where(HasIncident).ToHashSet();
        var isMassFailure = DeadNodes.IsMassFailure(reportedDead.Count, nodes.Count);
        if (isMassFailure)
        {
            // In a partition, the nodes renew their Leases one by one. The last one must not look like a single
            // failure.
            foreach (var vote in reportedDead.SelectMany(GetOpenVotes))
                vote.State = VoteState.Unconfirmed;
        }

        var decisions = new List<DeadNodeDecision>();
        foreach (var node in votesByNode.Keys.Where(nodes.ContainsKey).Order())
        {
            if (!nodes[node].IsReady)
            {
                decisions.Add(new DeadNodeDecision(
                    node, DeadEndpointReason.HandledByKubernetes,
                    $"Node {node} is no longer Ready, so Kubernetes marks its pods as not ready."));
            }
            else if (isMassFailure && reportedDead.Contains(node))
            {
                decisions.Add(new DeadNodeDecision(
                    node, DeadEndpointReason.TooManyDeadNodes,
                    $"The pods of node {node} stay ready because {reportedDead.Count} of {nodes.Count} nodes are "
                    + $"reported dead ({FormatNodes(reportedDead)})."));
            }
            else if (CountVotes(node, nodes, reportedDead, now) is { } decision)
            {
                decisions.Add(decision);
            }
        }

        return decisions;
    }

    /// <summary>Returns the decision for a Ready node, or null if it has only a few refuted votes.</summary>
    private DeadNodeDecision? CountVotes(
        NodeName node, IReadOnlyDictionary<NodeName, MonitoredNode> nodes, HashSet<NodeName> reportedDead, Instant now)
    {
        var required = Math.Clamp(nodes.Count - 1, 1, Quorum);
        var votes = votesByNode[node]
            .Where(entry => nodes.GetValueOrDefault(entry.Key).IsReady && !reportedDead.Contains(entry.Key)).ToList();
        var open = votes.FindAll(entry => entry.Value.State != VoteState.Refuted);
        var silence = nodes[node].LeaseDuration * MissedRenewalFraction;
        var counted = open.FindAll(
            entry => entry.Value.State == VoteState.Current || now - entry.Value.LeaseSilentSince >= silence);
        if (counted.Count >= required)
        {
            return new DeadNodeDecision(
                node, DeadEndpointReason.NodeReportedDead,
                $"Node {node} is reported dead by {FormatNodes(counted.Select(entry => entry.Key))}.");
        }

        if (open.Count >= required)
        {
            return new DeadNodeDecision(
                node, DeadEndpointReason.AwaitingNodeLease,
                $"The reports that node {node} is dead may be outdated, so its pods stay ready until the node has "
                + $"not renewed its Lease for {Math.Ceiling(silence.TotalSeconds)}s.");
        }

        if (votes.Count >= required)
        {
            return new DeadNodeDecision(
                node, DeadEndpointReason.NodeLeaseRenewed,
                $"Node {node} renewed its Lease after it was reported dead, so no more of its pods are marked as not "
                + "ready.");
        }

        if (!reportedDead.Contains(node))
            return null;
        return new DeadNodeDecision(
            node, DeadEndpointReason.TooFewReporters,
            $"The pods of node {node} stay ready because only {open.Count} of the required {required} live nodes "
            + "report it dead.");
    }

    private void AddVote(NodeName node, NodeName reporter, Vote vote)
    {
        votesByNode.TryAdd(node, []);
        votesByNode[node].TryAdd(reporter, vote);
    }

    private void WithdrawVote(NodeName node, NodeName reporter, Instant now)
    {
        var votes = votesByNode[node];
        if (votes.Remove(reporter, out var vote) && vote.State != VoteState.Refuted)
            suspectUntil[node] = now + SuspectPeriod;
        if (votes.Count == 0)
            votesByNode.Remove(node);
    }

    private IEnumerable<Vote> GetOpenVotes(NodeName node) =>
        votesByNode.TryGetValue(node, out var votes) ? votes.Values.Where(vote => vote.State != VoteState.Refuted) : [];

    private static string FormatNodes(IEnumerable<NodeName> nodes)
    {
        var sorted = nodes.Order().ToList();
        var listed = string.Join(", ", sorted.Take(MaxListedNodes));
        return sorted.Count > MaxListedNodes ? $"{listed} and {sorted.Count - MaxListedNodes} more" : listed;
    }

    private sealed class Vote(VoteState state, Instant observedAt)
    {
        public VoteState State { get; set; } = state;

        public Instant ObservedAt { get; } = observedAt;

        /// <summary>The start of the period in which a renewal would have been observed, but none was.</summary>
        public Instant LeaseSilentSince { get; set; } = observedAt;
    }
}
