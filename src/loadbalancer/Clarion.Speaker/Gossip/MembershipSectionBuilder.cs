using Clarion.Api.Reports;
using Clarion.Membership;
using Clarion.Membership.Paths;

namespace Clarion.Speaker.Gossip;

/// <summary>Builds the membership section of the speaker's report.</summary>
internal sealed class MembershipSectionBuilder(IGossip gossip, SpeakerOptions options)
{
    /// <summary>The maximum number of peers in a report. A speaker normally probes far fewer nodes.</summary>
    private const int MaxPeers = 100;

    public MembershipSection Build()
    {
        var state = gossip.State;
        var peers = GetPeers(state);
        return new MembershipSection
        {
            Phase = state.Phase.ToString(),
            Peers = [.. peers.Take(MaxPeers)],
            OmittedPeers = Math.Max(0, peers.Count - MaxPeers),
            GossipPort = options.GossipPort,
            IsKeyMissing = !gossip.Statistics.HasKey
                && state.Reachability.Any(peer => peer.Gossip == GossipReachability.Silent),
            ServedInterfaces = [.. state.ServedInterfaces.Select(served => served.Name)],
            SilentLinks = [.. state.SilentLinks.Select(ToReport)],
            Beacons = [.. state.BeaconSenders.Select(ToReport)],
        };
    }

    private static MembershipBeacons ToReport(BeaconSenders senders) =>
        new() { Interface = senders.Interface, Senders = [.. senders.Peers.Select(peer => peer.Value)] };

    private static MembershipSilentLink ToReport(SilentLink link) => new()
    {
        Interface = link.Interface,
        Node = link.Node.Value,
        PeerInterface = link.PeerInterface,
        ReceivesOtherNodes = link.ReceivesOtherNodes,
    };

    /// <summary>
    /// Returns the watched peers, and the dead peers that this node has probed. After a rack failure, some dead nodes
    /// have no live watcher.
    /// </summary>
    private List<MembershipPeer> GetPeers(MembershipState state)
    {
        var watched = state.Reachability.ToDictionary(peer => peer.Node);
        var peers = new List<MembershipPeer>();
        foreach (var node in gossip.Statistics.Pings.Keys.Union(watched.Keys).Order())
        {
            var status = state.Members.GetValueOrDefault(node);
            var wasProbed = gossip.Statistics.Pings.GetValueOrDefault(node)?.SentCount > 0;
            if (!watched.TryGetValue(node, out var reachability) && !(wasProbed && status == MemberStatus.Gone))
                continue;
            peers.Add(new MembershipPeer
            {
                Node = node.Value,
                Status = status.ToString(),
                Icmp = reachability.Icmp.ToString(),
                Gossip = reachability.Gossip.ToString(),
                IsKernelDead = reachability.IsKernelDead,
                IsReportStale = reachability.IsReportStale,
            });
        }

        return peers;
    }
}
