using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Membership.Paths;

namespace Clarion.Health.Membership;

/// <summary>
/// Names the traffic between nodes that does not arrive, with the affected pairs of nodes. A peer that is merely silent
/// counts only if its own report shows that its speaker is running.
/// </summary>
internal sealed class BlockedTrafficRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster)
    {
        var paths =
            from entry in cluster.Reporting
            from peer in entry.Report.Membership.Peers
            let reason = Diagnose(entry.Node.Name, entry.Report.Membership, peer, cluster)
            where reason is not null
            group new FailedPath(entry.Node.Name, peer.Node, entry.Report.Membership.GossipPort) by reason.Value;

        return paths.OrderBy(group => group.Key).Select(group =>
            SetEffect(CreateFinding(group.Key, [.. group], cluster), cluster) with
            {
                Node = FindNode(group.Key, group),
                Subject = new ObjectId("Node", $"{GetNode(group.Key, group.First())}"),
            });
    }

    /// <summary>
    /// Sets the effect of impaired failure detection. Only layer 2 failover and dead endpoint removal depend on it.
    /// </summary>
    internal static HealthFinding SetEffect(HealthFinding finding, ObservedCluster cluster)
    {
        var removesDeadEndpoints = cluster.Input.DeadEndpointRemovers.Count > 0;
        var isNeeded = removesDeadEndpoints || !cluster.Configuration.L2Rules.IsEmpty;
        return finding with
        {
            Effect = isNeeded ? DiagnosticEffect.Degraded : DiagnosticEffect.None,
            Affects = address => removesDeadEndpoints || address.UsesLayer2,
        };
    }

    /// <summary>Returns whether a taken port, and not a firewall, explains missing gossip on a node.</summary>
    private static bool LacksGossipPort(NodeName node, ObservedCluster cluster) =>
        cluster.NodesByName.GetValueOrDefault(node)?.RunningSpeaker?.UnavailablePorts
            .Any(port => port.Purpose == UnavailablePort.Gossip) == true;

    private static HealthFinding CreateFinding(
        MembershipHealthReason reason, List<FailedPath> paths, ObservedCluster cluster)
    {
        var finding = reason.ToFinding(DiagnosticEffect.Degraded, CauseRank.Membership, Describe(reason, paths));
        if (reason != MembershipHealthReason.GossipBlocked || FindSilentSender(paths, cluster) is not { } sender)
            return finding;
        var detail = $"Gossip on UDP port {paths[0].Port} does not arrive from {sender} to "
            + $"{NameList.Format(paths.Select(path => path.Observer.Value))}, so either the port is blocked or the "
            + $"speaker on {sender} is unresponsive";
        return reason.ToFinding(DiagnosticEffect.Degraded, CauseRank.Membership, detail)
            .WithFix($"Allow the port in the firewall or, if it is open, restart the speaker on node {sender}.");
    }

    /// <summary>
    /// Returns the sender of all paths if no node receives its messages. A hung speaker with a Ready pod leaves its
    /// last report behind, so it cannot be distinguished from a firewall that blocks one direction.
    /// </summary>
    private static string? FindSilentSender(List<FailedPath> paths, ObservedCluster cluster)
    {
        var sender = paths[0].Peer;
        var isReceived = cluster.Reporting.SelectMany(entry => entry.Report.Membership.Peers).Any(peer =>
            peer.Node == sender
            && peer.Gossip is nameof(GossipReachability.Reachable) or nameof(GossipReachability.Blocked));
        return !isReceived && paths.TrueForAll(path => path.Peer == sender) ? sender : null;
    }

    private static MembershipHealthReason? Diagnose(
        NodeName observer, MembershipSection section, MembershipPeer peer, ObservedCluster cluster)
    {
        var isIcmpBlocked = peer.Icmp == nameof(IcmpReachability.Blocked);
        if (LacksGossipPort(observer, cluster) || LacksGossipPort(new NodeName(peer.Node), cluster))
            return isIcmpBlocked ? MembershipHealthReason.IcmpBlocked : null;
        switch (peer.Gossip)
        {
            case nameof(GossipReachability.WrongKey):
                return MembershipHealthReason.GossipKeyMismatch;
            case nameof(GossipReachability.Incompatible):
                return MembershipHealthReason.GossipIncompatible;
            case nameof(GossipReachability.Blocked) when isIcmpBlocked:
                return MembershipHealthReason.NodeNetworkUnreachable;
            case nameof(GossipReachability.Blocked):
                return MembershipHealthReason.GossipBlocked;
            case nameof(GossipReachability.Silent) when section.IsKeyMissing:
                return MembershipHealthReason.GossipKeyMissing;
        }

        if (isIcmpBlocked)
            return MembershipHealthReason.IcmpBlocked;
        if (!IsSilent(peer) || cluster.NodesByName.GetValueOrDefault(new NodeName(peer.Node)) is not { } peerNode)
            return null;
        return DiagnoseSilence(observer, peer, peerNode);
    }

    /// <summary>Distinguishes a firewall from a stopped speaker or a dead node by the peer's own report.</summary>
    private static MembershipHealthReason? DiagnoseSilence(NodeName observer, MembershipPeer peer, ObservedNode node)
    {
        // The votes of the other speakers can mark a node as failed although only a firewall separates them.
        var isReadyInKubernetes = !node.IsUnobserved
            && NodeObserver.IsReady(node.Resource.Status.Conditions)
            && NodeObserver.IsReady(node.Pod?.Status.Conditions);
        if (!isReadyInKubernetes || node.LastReport?.Membership is not { IsKeyMissing: false } section)
            return null;

        var isMutual = section.Peers.Any(reverse => reverse.Node == observer.Value && IsSilent(reverse));
        if (peer.Icmp == nameof(IcmpReachability.NoReply))
            return isMutual ? MembershipHealthReason.NodeNetworkUnreachable : null;
        return isMutual || node.State == ReportState.Current ? MembershipHealthReason.GossipBlocked : null;
    }

    private static bool IsSilent(MembershipPeer peer) =>
        peer.Gossip == nameof(GossipReachability.Silent) || peer.Icmp == nameof(IcmpReachability.NoReply);

    private static string Describe(MembershipHealthReason reason, List<FailedPath> paths)
    {
        var port = paths[0].Port;
        var inbound = NameList.Format(paths.Select(path => $"from {path.Peer} to {path.Observer}"));
        var outbound = NameList.Format(paths.Select(path => $"from {path.Observer} to {path.Peer}"));
        var pairs = NameList.Format(paths.Select(path => path.FormatPair()).Distinct());
        var observers = NameList.FormatNodes([.. paths.Select(path => path.Observer).Distinct()]);
        return reason switch
        {
            MembershipHealthReason.IcmpBlocked =>
                $"ICMP echo {outbound} gets no reply although the speakers respond, so a failover takes 6s",
            MembershipHealthReason.GossipBlocked =>
                $"Gossip on UDP port {port} does not arrive {inbound}, although the speakers are running",
            MembershipHealthReason.NodeNetworkUnreachable =>
                $"Neither ICMP echo nor gossip on UDP port {port} passes {pairs}, although the nodes are running",
            MembershipHealthReason.GossipKeyMismatch => $"Gossip {inbound} is encrypted with an unknown key",
            MembershipHealthReason.GossipKeyMissing => $"The speaker has no gossip key on {observers}",
            _ => $"The datagrams on UDP port {port} {inbound} come from another program or an incompatible version",
        };
    }

    /// <summary>Returns the node that all paths point to, or null if there are several.</summary>
    private static NodeName? FindNode(MembershipHealthReason reason, IEnumerable<FailedPath> paths) =>
        paths.Select(path => GetNode(reason, path)).Distinct().ToList() is [var node] ? node : null;

    /// <summary>Returns the node to look at first. A host firewall usually filters incoming packets.</summary>
    private static NodeName GetNode(MembershipHealthReason reason, FailedPath path) =>
        reason is MembershipHealthReason.IcmpBlocked or MembershipHealthReason.GossipIncompatible
            ? new NodeName(path.Peer)
            : path.Observer;

    private sealed record FailedPath(NodeName Observer, string Peer, int Port)
    {
        public string FormatPair() => string.CompareOrdinal(Observer.Value, Peer) < 0
            ? $"between {Observer} and {Peer}"
            : $"between {Peer} and {Observer}";
    }
}
