namespace Clarion.Membership.ControlPlane;

/// <summary>Decides whether this node owns the virtual IP (VIP) of the API server.</summary>
/// <remarks>
/// <list type="number">
/// <item>A node takes the VIP only if it has no owner. The best rank goes first, and a Down node never.</item>
/// <item>An owner releases the VIP as <see cref="VipRank"/> decides, with a backoff if it may only be slow.</item>
/// <item>If a peer's messages cannot be decrypted, a new owner waits until no host replies for the VIP.</item>
/// <item>Of two owners, the healthier one keeps the VIP, and then the one with the higher epoch.</item>
/// </list>
/// </remarks>
/// <param name="vip">The first address of the VIP.</param>
/// <param name="isOwner">Whether an earlier agent on this node has left the VIP on the loopback interface.</param>
/// <param name="settings">See <see cref="VipStatus.Settings"/>.</param>
public sealed class VipOwnership(NodeName self, IpAddress vip, bool isOwner, string settings)
{
    /// <summary>The time after which the kernel removes the address of an agent that no longer renews it.</summary>
    public static readonly TimeSpan AddressLifetime = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The silence after which an owner's kernel no longer has the address. The last renewal can follow the last hello
    /// by a second, and the kernel can remove the address a second late.
    /// </summary>
    private static readonly TimeSpan OwnerTimeout = AddressLifetime + TimeSpan.FromSeconds(2.5);

    /// <summary>The silence after which an agent is no candidate or witness. It tolerates one lost hello.</summary>
    internal static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>The time that each better candidate gets to take the VIP.</summary>
    private static readonly TimeSpan CandidateTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long an owner must be slow without interruption after earlier moves of this kind. Unlike a ban on moves,
    /// this still replaces an API server that hangs.
    /// </summary>
    private static readonly Backoff OverloadBackoff = new(TimeSpan.FromSeconds(15), TimeSpan.FromMinutes(2));

    /// <summary>The time without a move after which the backoff ends, if the owner is reachable.</summary>
    private static readonly TimeSpan BackoffLifetime = TimeSpan.FromMinutes(10);

    private Instant? outrankedSince;
    private Instant reachedAt;
    private Instant listeningUntil;
    private Instant? vacantSince;
    private ulong highestEpoch;
    private NodeName? lastOwner;

    public VipStatus Status { get; private set; } = new()
    {
        IsOwner = isOwner,
        IsInService = isOwner,
        Settings = settings,
        Explanation = isOwner ? $"the previous agent on node {self} owned it" : null,
    };

    /// <summary>
    /// Whether this node has taken the VIP while a peer has an unknown key, and must probe the address before adding
    /// it. Only a probe shows whether that peer has the address, because any host can forge such messages.
    /// </summary>
    public bool IsProbing { get; private set; }

    internal Instant TakenAt { get; private set; }

    /// <summary>Records that the VIP is announced, so that later owners do not wait for other hosts.</summary>
    public void PutInService()
    {
        IsProbing = false;
        Status = Status with { IsInService = true };
    }

    /// <summary>Postpones a takeover, because this node may have missed the hello of an owner.</summary>
    internal void Listen(Instant now) => listeningUntil = now + HelloTimeout;

    internal void StopListening() => listeningUntil = Instant.Zero;

    internal bool IsListening(Instant now) => now < listeningUntil;

    internal void Release(string explanation, byte overloadMoves = 0)
    {
        outrankedSince = null;
        if (Status.IsOwner)
            Status = Status with { IsOwner = false, Explanation = explanation, OverloadMoves = overloadMoves };
        if (IsProbing)
            PutInService();
    }

    /// <param name="isIsolated">Whether no peer or gateway responds. A takeover then gets the lowest epoch.</param>
    internal void Update(ApiServerHealth health, VipNodeFacts facts, List<VipPeer> peers, bool isIsolated, Instant now)
    {
        var active = peers.FindAll(peer => peer.IsActive);
        var owners = active.FindAll(peer => peer.Status.IsOwner);
        foreach (var owner in owners)
        {
            highestEpoch = Math.Max(highestEpoch, owner.Status.Epoch);
            lastOwner = owner.Node;
        }

        // An agent that was still waiting for the address must not take it from the group that it joins.
        var isServed = !IsProbing
            && active.Exists(peer => peer.Status.IsInService && peer.Status.Settings == Status.Settings);
        if (isServed && !Status.IsInService)
            Release("other agents already serve it");
        Status = Status with
        {
            Health = health,
            Facts = facts,
            IsIsolated = isIsolated,
            SeesOwner = owners.Count > 0,
            IsInService = Status.IsInService || isServed,
        };
        var mayHaveOwner = Status.IsOwner
            || peers.Exists(MayStillHaveAddress)
            || active.Exists(peer => peer.Status.SeesOwner);
        if (mayHaveOwner || IsListening(now) || health.Level == ApiServerLevel.Down)
            vacantSince = null;
        else
            vacantSince ??= now;

        if (Status.IsOwner)
            ReleaseIfOutranked(Rank(peers), now);
        else if (vacantSince is { } since && now - since >= CandidateTimeout * Rank(peers).FindIndex(IsSelf))
            Take(peers, isIsolated, now);

        if (IsProbing && !peers.Exists(MayOwnWithUnknownKey))
            PutInService();
    }

    /// <summary>Returns whether the agents can forget a peer without risking a second owner.</summary>
    internal static bool CanForget(VipPeer peer) =>
        !peer.IsActive && !MayStillHaveAddress(peer) && !MayOwnWithUnknownKey(peer);

    private static bool MayStillHaveAddress(VipPeer peer) =>
        peer is { Status.IsOwner: true, HasFailed: false } && peer.Silence < OwnerTimeout;

    /// <summary>Ignores the peer's last readable status, because the peer may have taken the VIP since then.</summary>
    private static bool MayOwnWithUnknownKey(VipPeer peer) => peer is { HasFailed: false, HasUnknownKey: true };

    private List<VipRank> Rank(List<VipPeer> peers) =>
        VipRank.Sort([.. peers, new VipPeer(self, Status, TimeSpan.Zero)], vip);

    private bool IsSelf(VipRank rank) => rank.Node == self;

    private void Take(List<VipPeer> peers, bool isIsolated, Instant now)
    {
        var previous = peers.FindAll(peer => peer.Node == lastOwner);
        var explanation = previous switch
        {
            [] => "no other agent owns it",
            [{ HasFailed: true }] => $"node {lastOwner} is unreachable",
            [{ Status: { IsOwner: true, IsStopped: false } }] => $"the agent on node {lastOwner} is silent",
            [{ Status.Explanation: { } reasonForRelease }] => reasonForRelease,
            _ => $"the agent on node {lastOwner} was restarted",
        };
        Status = Status with
        {
            IsOwner = true,
            Epoch = isIsolated ? 0 : ++highestEpoch,
            Explanation = explanation,
            OverloadMoves = previous is [{ Status: { IsOwner: false } released }] ? released.OverloadMoves : default,
        };
        TakenAt = now;
        lastOwner = null;
        IsProbing = Status.IsInService && peers.Exists(MayOwnWithUnknownKey);
        if (IsProbing)
            Status = Status with { IsInService = false };
    }

    private void ReleaseIfOutranked(List<VipRank> ranks, Instant now)
    {
        var own = ranks.Single(IsSelf);
        if (own.IsReachable)
            reachedAt = now;
        var moves = reachedAt - TakenAt < BackoffLifetime ? Status.OverloadMoves : default;
        var handover = own.FindHandover(ranks[0], haveAllNodesBeenTried: moves >= ranks.Count);
        outrankedSince = handover is null ? null : outrankedSince ?? now;
        var delay = moves == 0 ? TimeSpan.Zero : OverloadBackoff.GetDelay(moves - 1);

        if (ranks.Find(rank => rank.Member.Status.IsOwner && rank.IsBetterOwnerThan(own)) is { } rival)
            Release($"node {rival.Node} also owns it");
        else if (handover is { MayBeOverload: false })
            Release(handover.Explanation, moves);
        else if (handover is not null && now - outrankedSince >= delay)
            Release(handover.Explanation, byte.CreateSaturating(moves + 1));
    }
}
