namespace Clarion.Membership;

/// <summary>Derives the published <see cref="MemberStatus"/> of each node from the state of its peer.</summary>
internal sealed class MemberStatusTracker(NodeName self, Peers peers, MembershipTiming timing, LocalHealth health)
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
                PeerLiveness.SpeakerDead when !peer.Silence.HasRecentHeartbeat(now) => GetDeadSpeakerStatus(peer),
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

    /// <summary>
    /// Creates a snapshot of all nodes. This node counts as present unless gossip has yielded nothing about its peers,
    /// in which case all nodes must judge it by the API server's data.
    /// </summary>
    public MembershipState CreateSnapshot(MembershipPhase phase, bool hasDiscoveredSpeakers, bool isReceivingClaims)
    {
        var isPresent = peers.All.Length == 0 || Array.Exists(
            peers.Active,
            peer => peer.ReportedStatus == MemberStatus.Present || (peer.HasFailed && peer.Silence.HasGossiped));
        members[self] = isPresent ? MemberStatus.Present : MemberStatus.Unknown;
        return new MembershipState(phase, members.ToImmutable(), hasDiscoveredSpeakers)
        {
            IsReceivingClaims = isReceivingClaims,
            IsOverloaded = health.IsOverloaded,
        };
    }

    private MemberStatus GetDeadSpeakerStatus(Peer peer)
    {
        if (!peer.Silence.HasGossiped)
            return MemberStatus.SpeakerUnheard;
        return peer.MissedProbes >= timing.MaxMissedProbes ? MemberStatus.Gone : MemberStatus.SpeakerGone;
    }

    private MemberStatus GetLivePeerStatus(Peer peer, bool isStarting, bool canDetectSilence, Instant now)
    {
        if (!peer.IsWatched)
            return MemberStatus.Unknown;
        if (peer.IsSpeakerReachable(now) || (isStarting && peer.LastSpeakerMessageAt is null))
            return MemberStatus.Present;
        if ((health.IsOverloaded || peer.Silence.IsStarved) && peer.ReportedStatus == MemberStatus.Present)
            return MemberStatus.Present;
        return canDetectSilence ? MemberStatus.Silent : MemberStatus.Unknown;
    }
}
