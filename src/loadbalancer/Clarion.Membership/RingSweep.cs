namespace Clarion.Membership;

/// <summary>
/// Finds nodes that died together with all their watchers, for example when a rack loses power. If the neighbors on one
/// side of the ring fall silent, the sweep also probes the nodes beyond them. Each round adds more of these sweep
/// targets, until a target acks. The targets inherit the missed probes of the silent neighbors, so all failures are
/// detected together.
/// </summary>
internal sealed class RingSweep(NodeName self, Peers peers, MembershipTiming timing, Challenger challenger)
{
    /// <summary>
    /// The number of missed probes after which a peer counts as silent. Each sweep target must also miss the same
    /// number of probes itself before it is suspected.
    /// </summary>
    private const int MinMissedProbes = 2;

    /// <summary>The number of new sweep targets per silent peer. Four rounds reach 2,500 nodes on each side.</summary>
    private const int GrowthFactor = 4;

    /// <summary>Runs once per probe round. It does not allocate while all peers ack.</summary>
    public void Advance(ushort round, Instant now, Outbox<Transmission> outbox)
    {
        if (!IsSweepNeeded())
            return;

        // A response to a challenge distinguishes a firewall that drops ICMP from a dead node.
        foreach (var peer in peers.Active)
        {
            if (peer.IsWatched && peer.MissedProbes == MinMissedProbes)
                challenger.Challenge(peer, round, now, outbox);
        }

        var sides = Array.ConvertAll(peers.Ring.GetSides(self), side => side.Where(peer => !peer.IsDead));
        RemoveTargetsBeyondLivePeers(sides);
        foreach (var side in sides)
            AddTargets(side, now);
    }

    private bool IsSweepNeeded()
    {
        if (!peers.Ring.IsPartial)
            return false;

        var silentCount = 0;
        foreach (var peer in peers.Active)
        {
            if (peer.IsSweepTarget)
                return true;
            if (IsSilent(peer))
                silentCount++;
        }

        return silentCount >= WatchRing.NeighborsPerSide;
    }

    /// <summary>
    /// Stops probing the targets beyond a peer that acks, because other nodes watch them. After a burst of packet
    /// loss, a live target can stay unreachable for a second, until the kernel retries its ARP request.
    /// </summary>
    private void RemoveTargetsBeyondLivePeers(IEnumerable<Peer>[] sides)
    {
        var silentPeers = sides.SelectMany(side => side.TakeWhile(IsSilent));
        foreach (var peer in peers.Active.Where(peer => peer.IsSweepTarget).Except(silentPeers))
        {
            peer.ResetMissedProbes();
            if (peer.Suspicion?.Origin == SuspicionOrigin.Local)
                peer.ClearSuspicion();
        }
    }

    private void AddTargets(IEnumerable<Peer> side, Instant now)
    {
        var silentPeers = side.TakeWhile(IsSilent).ToList();
        if (silentPeers.MinBy(peer => peer.MissedProbes) is not { } lastToFail)
            return;

        var inheritedMisses = Math.Min(lastToFail.MissedProbes, timing.MaxMissedProbes - MinMissedProbes);
        foreach (var peer in side.Skip(silentPeers.Count).Take(silentPeers.Count * GrowthFactor))
        {
            if (peer.IsWatched || peer.IsSweepTarget || peer.HasRecentAck(timing, now))
                return;
            peer.AssumeMissedProbes(inheritedMisses, lastToFail.FirstMissedProbeAt);
            peers.Activate(peer);
        }
    }

    private bool IsSilent(Peer peer)
    {
        // If the speaker responded after the acks stopped, a firewall drops the probes and the node is alive.
        var hasSpeakerResponded = peer.LastProofOfLifeAt - peer.FirstMissedProbeAt > timing.PingInterval;
        return !peer.IsDead && peer.MissedProbes >= MinMissedProbes && !hasSpeakerResponded;
    }
}
