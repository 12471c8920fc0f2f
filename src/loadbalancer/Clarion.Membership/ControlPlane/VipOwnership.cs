namespace Clarion.Membership.ControlPlane;

/// <summary>Decides whether this node owns the virtual IP (VIP) of the API server.</summary>
/// <remarks>
/// <list type="number">
/// <item>A node takes the VIP only if it has no owner. The healthiest node goes first, and a Down node never.</item>
/// <item>An owner releases the VIP if it is Down and another node is not, or Degraded and another is stable.</item>
/// <item>If a peer's messages cannot be decrypted, a new owner waits until no host replies for the VIP.</item>
/// <item>Of two owners, the one with the better level keeps the VIP, and then the one with the higher epoch.</item>
/// </list>
/// </remarks>
/// <param name="isOwner">Whether an earlier agent on this node has left the VIP on the loopback interface.</param>
/// <param name="settings">See <see cref="VipStatus.Settings"/>.</param>
public sealed class VipOwnership(NodeName self, bool isOwner, string settings)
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

    /// <summary>Records that the VIP is announced, so that later owners do not wait for other hosts.</summary>
    public void PutInService()
    {
        IsProbing = false;
        Status = Status with { IsInService = true };
    }

    /// <summary>Postpones a takeover, because this node may have missed the hello of an owner.</summary>
    internal void Listen(Instant now) => listeningUntil = now + HelloTimeout;

    internal bool IsListening(Instant now) => now < listeningUntil;

    internal void Release(string explanation)
    {
        if (Status.IsOwner)
            Status = Status with { IsOwner = false, Explanation = explanation };
        if (IsProbing)
            PutInService();
    }

    /// <param name="isIsolated">Whether no peer or gateway responds. A takeover then gets the lowest epoch.</param>
    internal void Update(ApiServerHealth health, List<VipPeer> peers, bool isIsolated, Instant now)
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

        var isThisNodesTurn = now - vacantSince >= CandidateTimeout * active.Count(IsBetterCandidate);
        if (Status.IsOwner)
            ReleaseIfOutranked(active);
        else if (isThisNodesTurn)
            Take(peers, isIsolated);

        if (IsProbing && !peers.Exists(MayOwnWithUnknownKey))
            PutInService();
    }

    private static bool MayStillHaveAddress(VipPeer peer) =>
        peer is { Status.IsOwner: true, HasFailed: false } && peer.Silence < OwnerTimeout;

    /// <summary>Ignores the peer's last readable status, because the peer may have taken the VIP since then.</summary>
    private static bool MayOwnWithUnknownKey(VipPeer peer) => peer is { HasFailed: false, HasUnknownKey: true };

    private void Take(List<VipPeer> peers, bool isIsolated)
    {
        var explanation = peers.FindAll(peer => peer.Node == lastOwner) switch
        {
            [] => "no other agent owns it",
            [{ HasFailed: true }] => $"node {lastOwner} is unreachable",
            [{ Status.IsOwner: true }] => $"the agent on node {lastOwner} is silent",
            [{ Status.Explanation: { } reasonForRelease }] => reasonForRelease,
            _ => $"the agent on node {lastOwner} was restarted",
        };
        Status = Status with { IsOwner = true, Epoch = isIsolated ? 0 : ++highestEpoch, Explanation = explanation };
        lastOwner = null;
        IsProbing = Status.IsInService && peers.Exists(MayOwnWithUnknownKey);
        if (IsProbing)
            Status = Status with { IsInService = false };
    }

    private void ReleaseIfOutranked(List<VipPeer> active)
    {
        foreach (var peer in active)
        {
            var health = peer.Status.Health;
            var isHealthier = health.Level > Status.Health.Level
                && (Status.Health.Level == ApiServerLevel.Down || health.IsStable);
            if (peer.Status.IsOwner && IsBetterOwner(peer))
                Release($"node {peer.Node} also owns it");
            else if (isHealthier)
                Release($"node {self} is {Status.Health.Level} and another node is {health.Level}");
        }
    }

    private bool IsBetterOwner(VipPeer peer) =>
        (peer.Status.IsInService, peer.Status.Health.Level, peer.Status.Epoch, peer.Node)
            .CompareTo((Status.IsInService, Status.Health.Level, Status.Epoch, self)) > 0;

    /// <summary>The epoch returns the VIP to its last owner after all nodes have lost their link.</summary>
    private bool IsBetterCandidate(VipPeer peer) =>
        (peer.Status.Health.Level, peer.Status.Health.IsStable, peer.Status.Epoch, peer.Node)
            .CompareTo((Status.Health.Level, Status.Health.IsStable, Status.Epoch, self)) > 0;
}
