namespace Clarion.Membership.Paths;

/// <summary>
/// Derives the published reachability of the watched peers. It allocates only when a value changes.
/// </summary>
internal sealed class ReachabilityTracker(Peers peers, MembershipTiming timing)
{
    private readonly List<PeerReachability> current = [];

    /// <summary>The reachability of each watched peer, sorted by name.</summary>
    public ImmutableArray<PeerReachability> Published { get; private set; } = [];

    /// <summary>Updates <see cref="Published"/>, which keeps its identity while its content is unchanged.</summary>
    public void Update(MembershipPhase phase, Instant now)
    {
        current.Clear();
        foreach (var peer in peers.Active)
        {
            if (!peer.IsWatched)
                continue;
            peer.Paths.Update(peer, timing, now);
            var isKernelDead = peer.IsKernelDead && phase == MembershipPhase.Connected;
            current.Add(new PeerReachability(peer.Node, peer.Paths.Icmp, peer.Paths.Gossip, isKernelDead)
            {
                IsReportStale = peer.IsReportStale && peer.IsSpeakerReachable(now),
            });
        }

        if (HasChanged())
            Published = [.. current];
    }

    private bool HasChanged()
    {
        if (current.Count != Published.Length)
            return true;
        for (var i = 0; i < current.Count; i++)
        {
            if (current[i] != Published[i])
                return true;
        }

        return false;
    }
}
