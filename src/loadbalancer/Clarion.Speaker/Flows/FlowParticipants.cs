using Clarion.Api.Core;
using Clarion.Flows.Planning;
using Clarion.Inputs.Flows;
using Clarion.Membership;

namespace Clarion.Speaker.Flows;

/// <summary>
/// Tracks the nodes that are alive and have flow rules. Rules survive a speaker restart but not a reboot. A node
/// therefore stays in the set while its speaker is unavailable, but a dead node rejoins only when its speaker is back.
/// </summary>
internal sealed class FlowParticipants(NodeName localNode)
{
    /// <summary>
    /// How long a node stays in the set without a speaker. The node's flow rules expire much later than this.
    /// </summary>
    private static readonly TimeSpan SpeakerGracePeriod = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a speaker pod may take to start. Until then, a participating node keeps its slots, and any other node
    /// causes no fallback that would move UDP sessions.
    /// </summary>
    private static readonly TimeSpan StartGracePeriod = TimeSpan.FromSeconds(30);

    private Dictionary<string, Instant>? lastSeen;
    private Dictionary<string, Instant> unreadySince = [];

    /// <summary>Updates the set from the current Nodes and the gossip membership.</summary>
    /// <returns>The participating nodes, sorted by name.</returns>
    public List<Node> Update(IEnumerable<Node> nodes, FlowNodes flowNodes, MembershipState membership, Instant now)
    {
        var nextLastSeen = new Dictionary<string, Instant>();
        var participants = new List<Node>();
        foreach (var node in nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal))
        {
            var name = node.Metadata.Name;
            var lastSeenAt = GetLastSeen(node, flowNodes, membership, now);
            if (lastSeenAt is null)
                continue;
            nextLastSeen[name] = lastSeenAt.Value;
            participants.Add(node);
        }

        lastSeen = nextLastSeen;
        return participants;
    }

    /// <summary>
    /// Returns the Ready nodes that do not participate because they have no running speaker. Their pods receive traffic
    /// only through kube-proxy. A node that has just died is not among them, because its speaker pod still looks Ready.
    /// Call this method after each <see cref="Update"/>.
    /// </summary>
    public List<FlowNode> FindNodesWithoutSpeaker(IEnumerable<Node> nodes, FlowNodes flowNodes, Instant now)
    {
        var unready = nodes.Where(node => flowNodes.IsReady(node) && !flowNodes.HasReadySpeaker(node)).ToList();
        unreadySince = unready.Select(node => node.Metadata.Name)
            .ToDictionary(name => name, name => unreadySince.GetValueOrDefault(name, now));
        var stopped =
            from entry in unreadySince
            where now - entry.Value >= StartGracePeriod
            select new FlowNode(new NodeName(entry.Key), [], new NodeFlowReport(FlowReason.PodsWithoutSpeaker));
        return
        [
            .. flowNodes.GetNodesWithoutSpeaker(unready).UnionBy(stopped, node => node.Name)
                .Where(node => lastSeen?.ContainsKey(node.Name.Value) != true)
                .OrderBy(node => node.Name),
        ];
    }

    /// <summary>
    /// Returns the live nodes that must get no new flows because their speaker is not running. A node without rules
    /// counts at once. A participating node counts only when the outage has lasted longer than a restart. Call this
    /// method after each <see cref="FindNodesWithoutSpeaker"/>.
    /// </summary>
    public HashSet<NodeName> FindStoppedSpeakers(
        IEnumerable<Node> nodes, FlowNodes flowNodes, MembershipState membership, Instant now)
    {
        bool IsStopped(NodeName node) => membership.Members.GetValueOrDefault(node) switch
        {
            MemberStatus.Present or MemberStatus.Gone => false,
            MemberStatus.SpeakerGone or MemberStatus.SpeakerUnheard or MemberStatus.Unheard => true,
            _ => unreadySince.TryGetValue(node.Value, out var since)
                && (lastSeen?.ContainsKey(node.Value) != true || now - since >= StartGracePeriod),
        };

        return
        [
            .. nodes.Where(flowNodes.IsReady).Select(node => new NodeName(node.Metadata.Name))
                .Where(node => node != localNode && IsStopped(node)),
        ];
    }

    /// <summary>Returns when a node's speaker was last seen, or <c>null</c> if the node does not participate.</summary>
    private Instant? GetLastSeen(Node node, FlowNodes flowNodes, MembershipState membership, Instant now)
    {
        var name = new NodeName(node.Metadata.Name);
        var status = membership.Members.GetValueOrDefault(name);
        if (name.Value == localNode.Value || status == MemberStatus.Present)
            return now;
        if (status is MemberStatus.Gone or MemberStatus.Unheard)
            return null;
        if (status == MemberStatus.Unknown && flowNodes.HasReadySpeaker(node))
            return now;

        // A node without a speaker pod is not probed, so only its Ready condition shows that it has died.
        if (!membership.Members.ContainsKey(name) && !flowNodes.IsReady(node))
            return null;

        // The first update has no history, so it relies on the status of the speaker pod.
        if (lastSeen is null)
            return flowNodes.HasReadyOrRestartingSpeaker(node) ? now : null;

        return lastSeen.TryGetValue(name.Value, out var seenAt) && now - seenAt < SpeakerGracePeriod ? seenAt : null;
    }
}
