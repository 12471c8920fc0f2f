using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>Holds all other nodes that run a speaker.</summary>
internal sealed class Peers(NodeName self)
{
    private static readonly Comparer<Peer> NameComparer =
        Comparer<Peer>.Create((left, right) => left.Node.CompareTo(right.Node));

    private readonly Dictionary<NodeName, Peer> byName = [];
    private readonly Dictionary<IpAddress, Peer> byAddress = [];

    /// <summary>All peers, sorted by name.</summary>
    public Peer[] All { get; private set; } = [];

    /// <summary>
    /// The peers that need periodic work, sorted by name. It includes every peer that is not
    /// <see cref="Peer.IsPassive"/>. A probe round visits only these, so its cost is independent of the cluster size.
    /// </summary>
    public Peer[] Active { get; private set; } = [];

    public WatchRing Ring { get; private set; } = new([]);

    /// <summary>Whether <see cref="Replace"/> has been called at least once.</summary>
    public bool HasMemberList { get; private set; }

    /// <summary>The probe statistics of the peers that are or have been <see cref="Active"/>.</summary>
    public ImmutableSortedDictionary<NodeName, PingStatistics> Pings { get; private set; } =
        ImmutableSortedDictionary<NodeName, PingStatistics>.Empty;

    /// <summary>
    /// Whether every live peer has sent all its claims. In a large cluster, claims are pulled from only some peers.
    /// </summary>
    public bool HaveAllSentClaims => Array.TrueForAll(All, peer => peer.IsDead || peer.ClaimSync.IsComplete);

    public Peer? Find(NodeName node) => byName.GetValueOrDefault(node);

    public Peer? Find(IpAddress address) => byAddress.GetValueOrDefault(address);

    /// <summary>Replaces the member list. A peer keeps its state if its name and endpoint are unchanged.</summary>
    public void Replace(ImmutableArray<Member> members)
    {
        All = members
            .Where(member => member.Node != self)
            .DistinctBy(member => member.Node)
            .OrderBy(member => member.Node)
            .Select(GetOrCreatePeer)
            .ToArray();

        byName.Clear();
        byAddress.Clear();
        foreach (var peer in All)
        {
            byName[peer.Node] = peer;
            byAddress[peer.Endpoint.Address] = peer;
        }

        HasMemberList = true;
        Ring = new WatchRing(All);
        Active = Array.FindAll(Active, peer => Find(peer.Node) == peer);
        Pings = Pings.RemoveRange(Pings.Keys.Where(node => Find(node)?.Pings != Pings[node]));
        SelectWatchedPeers();
    }

    /// <summary>Makes silence inconclusive until gossip has worked with the remaining keys.</summary>
    public void OnKeysChanged()
    {
        foreach (var peer in All.Where(peer => !peer.HasFailed))
            peer.Silence.HasGossiped = false;
    }

    public bool IsAnySpeakerReachable(Instant now)
    {
        foreach (var peer in Active)
        {
            if (peer.IsSpeakerReachable(now))
                return true;
        }

        return false;
    }

    /// <summary>Selects the peers that this node watches. Call it after a peer has died or recovered.</summary>
    public void SelectWatchedPeers()
    {
        foreach (var peer in Active)
            peer.StopWatching();
        foreach (var peer in Ring.GetNeighbors(self))
        {
            peer.StartWatching();
            Activate(peer);
        }

        PruneActive();
    }

    /// <summary>Updates <see cref="Active"/> after a peer may have stopped being passive.</summary>
    public void Activate(Peer peer)
    {
        var index = Array.BinarySearch(Active, peer, NameComparer);
        if (index >= 0 || peer.IsPassive)
            return;

        Active = [.. Active.AsSpan(0, ~index), peer, .. Active.AsSpan(~index)];
        Pings = Pings.SetItem(peer.Node, peer.Pings);
    }

    /// <summary>Removes passive peers from <see cref="Active"/>. It does not allocate if there are none.</summary>
    public void PruneActive()
    {
        if (Array.Exists(Active, peer => peer.IsPassive))
            Active = Array.FindAll(Active, peer => !peer.IsPassive);
    }

    /// <summary>Sends a message to every peer that is not dead.</summary>
    public void Broadcast(GossipMessage message, Outbox<Transmission> outbox)
    {
        foreach (var peer in All)
        {
            if (!peer.IsDead)
                outbox.Add(Transmission.CreateMessage(peer.Endpoint, message));
        }
    }

    private Peer GetOrCreatePeer(Member member) =>
        Find(member.Node) is { } existing && existing.Endpoint == member.Endpoint ? existing : new Peer(member);
}
