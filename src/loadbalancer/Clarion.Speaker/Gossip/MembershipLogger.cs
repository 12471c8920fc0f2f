using Clarion.Announcing.Gossip;
using Clarion.Membership;
using Clarion.Membership.Paths;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Logs changes in member status and in this node's connectivity. Only the speaker loop may call this type.
/// </summary>
internal sealed class MembershipLogger(GossipStatistics statistics, SpeakerOptions options, ILogger logger)
{
    private MembershipState previous = MembershipState.Initial;
    private bool hasLoggedNoPeers;

    /// <summary>Logs the differences from the state that was passed to the previous call.</summary>
    public void LogChanges(MembershipState current)
    {
        if (ReferenceEquals(current, previous))
            return;

        if (!ReferenceEquals(current.Members, previous.Members))
        {
            foreach (var (node, status) in current.Members)
                LogStatusChange(node, previous.Members.GetValueOrDefault(node), status);
        }

        LogFirewallProblems(current);
        if (current.Phase != previous.Phase)
            LogPhase(current);
        previous = current;
    }

    private void LogStatusChange(NodeName node, MemberStatus before, MemberStatus after)
    {
        if (after == before)
            return;

        if (after == MemberStatus.Gone)
            Log.NodeDead(logger, node);
        else if (before == MemberStatus.Gone)
            Log.NodeRecovered(logger, node);
        if (after is MemberStatus.SpeakerGone or MemberStatus.SpeakerUnheard)
            Log.SpeakerDead(logger, node);

        if (after == MemberStatus.Unheard && !hasLoggedNoPeers)
        {
            hasLoggedNoPeers = true;
            Log.NoPeerEverReached(logger, options.GossipPort);
        }
    }

    private void LogFirewallProblems(MembershipState state)
    {
        foreach (var peer in state.Reachability)
            LogReachabilityChange(previous.Reachability.FirstOrDefault(before => before.Node == peer.Node), peer);
        foreach (var link in state.SilentLinks)
        {
            if (!previous.SilentLinks.Any(before => before.Node == link.Node && before.Interface == link.Interface))
                Log.LinkSilent(logger, link.PeerInterface, link.Node, link.Interface);
        }
    }

    private void LogReachabilityChange(PeerReachability before, PeerReachability after)
    {
        if (after.Icmp == IcmpReachability.Blocked && before.Icmp != after.Icmp)
            Log.IcmpBlocked(logger, options.Node, after.Node);
        if (after.Gossip == before.Gossip)
            return;

        // The other causes are logged when the datagrams are dropped, or when the key is found to be missing.
        if (after.Gossip == GossipReachability.Blocked)
            Log.GossipBlocked(logger, after.Node, options.Node, options.GossipPort);
        else if (after.Gossip == GossipReachability.Silent && statistics.HasKey)
            Log.GossipSilent(logger, after.Node, options.Node, options.GossipPort);
        else if (after.Gossip == GossipReachability.Reachable && before.Gossip != GossipReachability.Unknown)
            Log.GossipRestored(logger, after.Node);
    }

    private void LogPhase(MembershipState state)
    {
        switch (state.Phase)
        {
            case MembershipPhase.Isolated:
                Log.Isolated(logger);
                break;
            case MembershipPhase.Syncing:
                Log.Resyncing(logger);
                break;
            case MembershipPhase.Connected:
                var otherSpeakers = state.Members.Count(
                    member => member.Value == MemberStatus.Present && member.Key != options.Node);
                Log.Connected(logger, otherSpeakers);
                break;
        }
    }
}
