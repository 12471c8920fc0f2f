using System.Text;
using System.Text.Unicode;
using Clarion.Membership.Wire;

namespace Clarion.Membership.ControlPlane;

/// <summary>
/// Runs the discovery and the ownership rule of one <c>clarion vip</c> agent. The caller also runs a
/// <see cref="MembershipProtocol"/> as the failure detector, and calls <see cref="Update"/> after each of its steps.
/// </summary>
/// <param name="local">This node's address, which is also its name, and the gossip port of all agents.</param>
/// <param name="vip">The first address of the VIP.</param>
/// <param name="seed">A random number that is different at each start.</param>
/// <param name="isOwner">Whether an earlier agent on this node has left the VIP on the loopback interface.</param>
/// <param name="settings">See <see cref="VipStatus.Settings"/>.</param>
public sealed class VipProtocol(GossipEndpoint local, IpAddress vip, ulong seed, bool isOwner, string settings)
{
    /// <summary>The time between two updates after which this node's view of its peers is outdated.</summary>
    private static readonly TimeSpan StallThreshold = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The lifetime of a sole member's address, which covers a restart of the agent. The lifetime is finite, because a
    /// partition can hide other agents.
    /// </summary>
    private static readonly TimeSpan SoleMemberLifetime = TimeSpan.FromMinutes(1);

    /// <summary>The time in which a new owner sends its first series of announcements.</summary>
    private static readonly TimeSpan FirstAnnouncements = TimeSpan.FromSeconds(5);

    private readonly NodeName self = GetNodeName(local.Address);
    private readonly VipDiscovery discovery = new(GetNodeName(local.Address), seed);
    private HashSet<NodeName>? monitoredNodes;
    private HashSet<NodeName> otherOwners = [];
    private HashSet<NodeName> failedPeers = [];
    private Instant? updatedAt;
    private Instant? carrierSeenAt;
    private ValueArray<IpAddress> forgottenNodes;
    private Instant forgottenAt;
    private Instant mutedUntil;

    public VipOwnership Ownership { get; } = new(GetNodeName(local.Address), vip, isOwner, settings);

    public VipClientTracker Clients { get; } = new(GetNodeName(local.Address), seed);

    /// <inheritdoc cref="VipStatus.HasProblem"/>
    public bool HasProblem { get; set; }

    /// <summary>This agent's observations, which the next call of <see cref="Update"/> publishes.</summary>
    public VipNodeFacts Facts { get; set; }

    /// <summary>Whether another agent was found and not forgotten. It may have expired since.</summary>
    public bool HadPeers => discovery.HadPeers;

    /// <summary>Whether this node is the owner, and another agent would take over at once.</summary>
    public bool HasSuccessor { get; private set; }

    /// <inheritdoc cref="VipStatus.Checks"/>
    public string? Checks
    {
        get;
        init => field = value is null ? null : Truncate(value);
    }

    /// <summary>The timing of the agent's failure detector.</summary>
    public MembershipTiming Timing { get; init; } = MembershipTiming.Fast;

    /// <summary>Whether this agent has listened for long enough to have discovered the other agents.</summary>
    public bool HasListened { get; private set; }

    /// <summary>
    /// Whether this node only replies to ARP and NDP requests. An isolated node may still be able to send, so its
    /// announcements could draw the clients away from a working owner.
    /// </summary>
    public bool IsMuted { get; private set; }

    /// <summary>
    /// Whether the latest <see cref="Update"/> has found that another node may have drawn clients away from this owner:
    /// a second owner has appeared or given up, or a node has returned, possibly from a partition.
    /// </summary>
    public bool IsDisputed { get; private set; }

    /// <summary>The messages to broadcast, after the address has been added or removed. The caller clears it.</summary>
    public Outbox<GossipMessage.Hello> Hellos { get; } = new();

    /// <summary>The lifetime with which an owner renews the address.</summary>
    public TimeSpan AddressLifetime => IsSoleMember ? SoleMemberLifetime : VipOwnership.AddressLifetime;

    /// <summary>Whether no other agent could take over an address that expires.</summary>
    private bool IsSoleMember { get; set; }

    private VipStatus Status =>
        Ownership.Status with { HasProblem = HasProblem, Checks = Checks, ForgottenNodes = forgottenNodes };

    /// <summary>Returns the name of a node. Unlike hostnames, addresses are unique on a link.</summary>
    public static NodeName GetNodeName(IpAddress address) => new(address.ToString());

    /// <summary>Processes an authenticated message, which may be a replay.</summary>
    /// <returns>False if the message is for the failure detector.</returns>
    public bool TryHandle(GossipMessage message, Instant now)
    {
        if (message is GossipMessage.Hello hello && IpAddress.TryParse(hello.Sender.Value, out _))
            discovery.OnHello(hello, now);
        else if (message is GossipMessage.ClientList list && discovery.IsOwnerSession(list.Sender, list.Session))
            Clients.OnClientList(list);
        return message is GossipMessage.Hello or GossipMessage.ClientList;
    }

    /// <summary>Returns this agent and all agents that were running within the last hour, sorted by name.</summary>
    public List<VipPeer> GetMembers(Instant now) =>
        [.. discovery.GetPeers(now).Append(new VipPeer(self, Status, TimeSpan.Zero)).OrderBy(member => member.Node)];

    /// <summary>Returns the UDP endpoints of the other agents that are running.</summary>
    public List<GossipEndpoint> GetPeerEndpoints(Instant now) =>
        [.. discovery.GetPeers(now).Where(peer => peer.IsActive).Select(peer => GetEndpoint(peer.Node))];

    /// <summary>Returns the new member list for the failure detector, or null if it is unchanged.</summary>
    public MembershipInput.MembersChanged? ConsumeMemberChange()
    {
        if (monitoredNodes?.SetEquals(discovery.Nodes) == true)
            return null;
        monitoredNodes = [.. discovery.Nodes];
        var members = monitoredNodes.Order().Select(node => new Member(node, GetEndpoint(node)));
        return new MembershipInput.MembersChanged([.. members]);
    }

    /// <summary>Removes a node from the member lists of all agents. It joins again if its agent returns.</summary>
    /// <returns>False if the node is unknown, is running or may still have the VIP.</returns>
    public bool TryForget(IpAddress node, Instant now)
    {
        if (!TryForgetLocally(node, now))
            return false;
        forgottenNodes = [node];
        forgottenAt = now;
        return true;
    }

    /// <summary>Applies the ownership rule, and adds the messages that are due to <see cref="Hellos"/>.</summary>
    public void Update(ApiServerHealth health, bool hasCarrier, MembershipState membership, Instant now)
    {
        if (now - updatedAt >= VipOwnership.AddressLifetime && !IsSoleMember)
            Ownership.Release($"the agent on node {self} was paused for longer than the lifetime of the address");
        if (updatedAt is null || now - updatedAt >= StallThreshold || !hasCarrier)
            Ownership.Listen(now);
        updatedAt = now;
        HasListened |= !Ownership.IsListening(now);
        if (hasCarrier)
            carrierSeenAt = now;
        var hasLink = now - carrierSeenAt < Timing.LinkLossDelay;

        discovery.Update(membership, now);
        var peers = discovery.GetPeers(now);
        foreach (var node in peers.Where(peer => peer.IsActive).SelectMany(peer => peer.Status.ForgottenNodes))
            _ = TryForgetLocally(node, now);
        if (now - forgottenAt >= VipOwnership.HelloTimeout)
            forgottenNodes = [];

        // A new agent that has found the owner must be able to take over, because the owner may restart next.
        if (!HasListened && hasCarrier && peers.Exists(peer => peer.IsServing))
            Ownership.StopListening();
        IsSoleMember = HasListened && peers.TrueForAll(peer => peer.Status.IsStopped);
        Ownership.Update(
            hasLink ? health : new ApiServerHealth(ApiServerLevel.Down), Facts, peers,
            isIsolated: membership.Phase == MembershipPhase.Isolated, now);
        HasSuccessor = Ownership.Status.IsOwner && peers.Exists(
            peer => peer is { IsActive: true, Status: { SeesOwner: true, Health.Level: not ApiServerLevel.Down } });
        UpdateMuting(membership, now);
        UpdateDispute(peers);
        discovery.Send(Status, now, Hellos);
    }

    /// <summary>Gives up the previous agent's ownership, because a peer may have taken over.</summary>
    public void OnInheritedAddressExpired() =>
        Ownership.Release($"the address expired while the agent on node {self} was starting");

    /// <summary>Hands the VIP over before the agent stops. Without a successor, the next agent inherits it.</summary>
    /// <param name="failure">The error that ends the agent, or null if it was stopped deliberately.</param>
    public void Leave(string? failure = null)
    {
        var explanation = failure is null
            ? $"the agent on node {self} was stopped"
            : Truncate($"the agent on node {self} failed: {failure.TrimEnd('.')}");
        var hasFailedAmongPeers = failure is not null && !IsSoleMember;
        if (HasSuccessor || hasFailedAmongPeers || !Ownership.Status.IsInService)
            Ownership.Release(explanation);
        var status = new VipStatus
        {
            IsStopped = true,
            IsOwner = Ownership.Status.IsOwner,
            HasProblem = failure is not null,
            Explanation = explanation,
            Checks = Checks,
            Facts = Facts,
        };
        discovery.SendLast(status, Hellos);
    }

    /// <summary>Shortens a text to the 255 bytes that a hello message allows, without splitting a character.</summary>
    private static string Truncate(string text)
    {
        Span<byte> buffer = stackalloc byte[byte.MaxValue];
        Utf8.FromUtf16(text, buffer, out _, out var length);
        return Encoding.UTF8.GetString(buffer[..length]);
    }

    /// <summary>Muting outlasts the isolation until the hello of another owner would have arrived.</summary>
    private void UpdateMuting(MembershipState membership, Instant now)
    {
        // Without a gateway, the last survivor is isolated too, so it still announces its takeover.
        var isRepeatingInIsolation = Ownership.Status.IsIsolated && now - Ownership.TakenAt >= FirstAnnouncements;
        if (!Ownership.Status.IsOwner)
            mutedUntil = now;
        else if (membership.HasLostGateway || isRepeatingInIsolation)
            mutedUntil = now + VipOwnership.HelloTimeout;
        IsMuted = now < mutedUntil;
    }

    private void UpdateDispute(List<VipPeer> peers)
    {
        var active = peers.FindAll(peer => peer.IsActive);
        var owners = active.Where(peer => peer.Status.IsOwner).Select(peer => peer.Node).ToHashSet();
        var hasPeerReturned = active.Exists(peer => failedPeers.Contains(peer.Node));
        IsDisputed = Ownership.Status.IsOwner && (hasPeerReturned || !owners.SetEquals(otherOwners));
        otherOwners = owners;
        failedPeers =
        [
            .. peers.Where(peer => !peer.IsActive && (peer.HasFailed || failedPeers.Contains(peer.Node)))
                .Select(peer => peer.Node),
        ];
    }

    private bool TryForgetLocally(IpAddress address, Instant now)
    {
        var node = GetNodeName(address);
        var peers = discovery.GetPeers(now);
        var haveAllPeersExpired = HadPeers && peers.Count == 0;
        if (!haveAllPeersExpired && !peers.Exists(peer => peer.Node == node && VipOwnership.CanForget(peer)))
            return false;
        discovery.Forget(node);
        return true;
    }

    private GossipEndpoint GetEndpoint(NodeName node) => local with { Address = IpAddress.ParseOrThrow(node.Value) };
}
