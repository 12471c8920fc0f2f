using Clarion.Api.Reports;
using Clarion.Membership;

namespace Clarion.Speaker.Gossip;

/// <summary>Builds the membership section of the speaker's report.</summary>
internal sealed class MembershipSectionBuilder(IGossip gossip)
{
    /// <summary>The maximum number of peers in a report. A speaker normally probes far fewer nodes.</summary>
    private const int MaxPeers = 100;

    public MembershipSection Build()
    {
        var state = gossip.State;
        var peers = (
            from pings in gossip.Statistics.Pings
            where pings.Value.SentCount > 0 && state.Members.ContainsKey(pings.Key)
            orderby pings.Key
            select new MembershipPeer
            {
                Node = pings.Key.Value,
                Status = state.Members[pings.Key].ToString(),
                IsIcmpBlocked = state.IcmpBlockedNodes.Contains(pings.Key),
                IsKernelDead =
                    state.Members[pings.Key] == MemberStatus.Gone && !state.IcmpBlockedNodes.Contains(pings.Key),
            }).ToList();
        return new MembershipSection
        {
            Phase = state.Phase.ToString(),
            Peers = [.. peers.Take(MaxPeers)],
            OmittedPeers = Math.Max(0, peers.Count - MaxPeers),
        };
    }
}
