namespace Clarion.Membership;

/// <summary>Derives the published <see cref="MemberStatus"/> of each node from the state of its peer.</summary>
internal sealed class MemberStatusTracker(NodeName self, Peers peers)
{
    private readonly ImmutableSortedDictionary<NodeName, MemberStatus>.Builder members =
        ImmutableSortedDictionary.CreateBuilder<NodeName, MemberStatus>();

    /// <summary>Rebuilds the table after the member list has changed.</summary>
    public void Reset()
    {
        members.Clear();
        foreach (var peer in peers.All)
            members[peer.Node] = peer.ReportedStatus;
    }

    /// <summary>Updates the status of every active peer.</summary>
    /// <param name="hasEverReachedPeer">Whether any other node has ever responded.</param>
    /// <param name="hasDiscoveredSpeakers">
    /// Whether speaker discovery has ended. Until then, no speaker is reported as silent.
    /// </param>
    /// <param name="joinedAt">The end of this node's first initial sync, or null if it has not ended.</param>
    /// <param name="now">The current time.</param>
    /// <returns>True if any status changed.</returns>
    public bool Update(bool hasEverReachedPeer, bool hasDiscoveredSpeakers, Instant? joinedAt, Instant now)
    {
        // If no speaker at all is reachable, the fault lies with a firewall or this node, so no peer counts as silent.
        var canDetectSilence = hasDiscoveredSpeakers && peers.IsAnySpeakerReachable(now);

        // Speakers that start together count as present at first, so that each gets its share of the addresses.
        var isStarting = now - joinedAt < Peer.DigestTimeout;

        var hasChanged = false;
        foreach (var peer in peers.Active)
        {
            var status = peer.State switch
            {
                PeerLiveness.Dead => hasEverReachedPeer ? MemberStatus.Gone : MemberStatus.Unheard,
                PeerLiveness.Left => MemberStatus.Leaving,
                PeerLiveness.SpeakerDead => MemberStatus.SpeakerGone,
                _ => GetLivePeerStatus(peer, isStarting, canDetectSilence, now),
            };
            if (peer.UpdateReportedStatus(status))
            {
                members[peer.Node] = status;
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    /// <summary>Creates a snapshot of all nodes. This node counts as present if any peer is present.</summary>
    public MembershipState CreateSnapshot(MembershipPhase phase, bool hasDiscoveredSpeakers, bool isReceivingClaims)
    {
        var isAnyPeerPresent = Array.Exists(peers.Active, peer => peer.ReportedStatus == MemberStatus.Present);
        members[self] = isAnyPeerPresent ? MemberStatus.Present : MemberStatus.Unknown;
        return new MembershipState(phase, members.ToImmutable(), hasDiscoveredSpeakers)
        {
            IsReceivingClaims = isReceivingClaims,
        };
    }

    private static MemberStatus GetLivePeerStatus(Peer peer, bool isStarting, bool canDetectSilence, Instant now)
    {
        if (!peer.IsWatched)
            return MemberStatus.Unknown;
        if (peer.IsSpeakerReachable(now) || (isStarting && peer.LastSpeakerMessageAt is null))
            return MemberStatus.Present;
        return canDetectSilence ? MemberStatus.Silent : MemberStatus.Unknown;
    }
}
