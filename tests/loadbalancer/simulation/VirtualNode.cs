using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;
using Clarion.Membership.Wire;
using Clarion.Neighbors.Conflicts;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Ownership;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation;

/// <summary>
/// A simulated node. Its kernel replies to pings while it has power, and its speaker can be started, killed or stalled.
/// </summary>
internal sealed class VirtualNode(VirtualCluster cluster, int number)
{
    private static readonly InterfaceIndex Link = new(2);

    /// <summary>The speed of this node's clock relative to virtual time: 1% slow, exact or 1% fast.</summary>
    private readonly double clockRate = 1 + (((number % 3) - 1) * 0.01);

    private readonly List<PlacementInput> pendingInputs = [];
    private readonly Outbox<Transmission> outbox = new();
    private readonly Outbox<ServicePlacement> placements = new();
    private readonly Queue<Action<Instant>> inbox = new();
    private MembershipProtocol? protocol;
    private IpOwnership? ownership;
    private ConflictDetector conflictDetector = new(new ConflictContext());
    private ImmutableArray<IpAddress> desiredAddresses = [];
    private ImmutableHashSet<IpAddress> previouslyAnnounced = [];
    private bool hasClusterFacts;
    private bool hasNewPlacements;
    private bool isSilent;
    private Instant stalledUntil;
    private Instant? wakesAt;

    public NodeName Name { get; } = new($"n{number:0000}");

    public IpAddress Address { get; } =
        IpAddress.FromBytes([192, 168, (byte)(number / 250), (byte)((number % 250) + 1)]);

    public MacAddress Mac { get; } = new((ulong)(0x0200_0000_0000 + number));

    /// <summary>The timing of the next speaker that starts.</summary>
    public MembershipTiming Timing { get; set; } = MembershipTiming.Fast;

    public bool HasPower { get; private set; } = true;

    /// <summary>Whether the node's firewall drops ICMP echo requests.</summary>
    public bool DropsPings { get; set; }

    /// <summary>Whether the node's firewall drops incoming UDP gossip. Frames bypass the firewall.</summary>
    public bool DropsGossip { get; set; }

    /// <summary>Whether the node's firewall drops frames with an unknown EtherType, in both directions.</summary>
    public bool DropsFrames { get; set; }

    /// <summary>
    /// Whether another process is using the gossip port, as MetalLB's speaker does during a migration.
    /// </summary>
    public bool IsGossipPortInUse { get; set; }

    /// <summary>The usable interfaces that the speaker publishes, or null if it publishes none.</summary>
    public NodeInterfaces? Interfaces
    {
        get;
        set
        {
            field = value;
            if (IsRunning)
                PublishInterfaces();
        }
    }

    public bool IsRunning => HasPower && protocol is not null;

    public MembershipState? Membership => protocol?.State;

    public SnapshotDictionary<IpAddress, NodeName> Owners => protocol!.Owners;

    /// <summary>
    /// The addresses that this node had to announce again because another node had also announced them.
    /// </summary>
    public IEnumerable<IpAddress> DisputedAddresses => protocol!.DisputedAddresses.Items.ToArray();

    /// <summary>Returns this node's probe statistics for a peer.</summary>
    public PingStatistics GetPingStatistics(VirtualNode peer) =>
        protocol!.Pings.GetValueOrDefault(peer.Name) ?? new PingStatistics();

    /// <summary>Returns this node's view of a peer, or the default value if it does not watch the peer.</summary>
    public PeerReachability GetReachability(VirtualNode peer) =>
        Membership!.Reachability.FirstOrDefault(entry => entry.Node == peer.Name);

    /// <summary>The addresses that the speaker answers ARP requests for.</summary>
    public IReadOnlyCollection<IpAddress> Announced { get; private set; } = [];

    /// <summary>The wall clock time. Clocks are deliberately decades apart: 1957, 2027 and 2097.</summary>
    private long UnixMillis => 1_800_000_000_000 + (((number % 3) - 1) * 2_209_000_000_000);

    /// <summary>Powers the node on and starts a new speaker process without any previous state.</summary>
    public void Start()
    {
        HasPower = true;
        inbox.Clear();
        pendingInputs.Clear();
        protocol = new MembershipProtocol(Name, Timing, (ulong)cluster.Random.NextInt64(), UnixMillis);
        hasClusterFacts = false;
        wakesAt = null;
        conflictDetector = new ConflictDetector(new ConflictContext
        {
            GetOtherNodeIps = () => cluster.Nodes.Except([this]).Select(node => node.Address),
            FindPoolRange = address => IpRange.FromPrefix(Prefix.Create(address, 16)),
        });
        desiredAddresses = [];
        ownership = new IpOwnership(Name, Timing, TimeSpan.FromSeconds(10), cluster.IsRebalancingEnabled);
        Post(now => protocol.Handle(new MembershipInput.MembersChanged(
            [
                .. cluster.Nodes.Where(node => node != this)
                    .Select(node => new Member(node.Name, new GossipEndpoint(node.Address, 7946))),
            ]),
            now, outbox));
        PublishInterfaces();
        Handle(new MembershipInput.ServedInterfacesChanged(Address, cluster.ServedInterfaces));
    }

    /// <summary>Begins a graceful shutdown. The speaker keeps announcing until other nodes have taken over.</summary>
    public void Leave() => Handle(new MembershipInput.Leave());

    /// <summary>Kills the speaker process. The kernel keeps running.</summary>
    public void Kill()
    {
        protocol = null;
        ownership = null;
        // The next speaker learns from the API server which addresses this node announced.
        previouslyAnnounced = [.. Announced];
        Announced = [];
        cluster.RecordAnnouncements(this);
    }

    public void PowerOff()
    {
        HasPower = false;
        Kill();
    }

    /// <summary>Suspends the speaker for a while. Incoming packets are queued in its sockets.</summary>
    public void Stall(TimeSpan duration)
    {
        stalledUntil = cluster.Now + duration;
        wakesAt = null;
        Schedule(stalledUntil);
    }

    /// <summary>Queues an input and wakes up the speaker.</summary>
    public void Post(Action<Instant> input)
    {
        inbox.Enqueue(input);
        Schedule(cluster.Now);
    }

    /// <summary>Queues an echo reply without waking the speaker, which reads the reply in its next iteration.</summary>
    public void OnEchoReply(IpAddress from, ushort sequence)
    {
        var receivedAt = cluster.Now;
        inbox.Enqueue(now => protocol?.Handle(new EchoReply(from, sequence, cluster.Now - receivedAt), now, outbox));
    }

    public void Handle(MembershipInput input) => Post(now => protocol?.Handle(input, now, outbox));

    public void Handle(PlacementInput input) => Post(now =>
    {
        pendingInputs.Add(input);
        UpdateOwnership(now);
    });

    /// <summary>Handles an ARP request. The kernel replies immediately for the node's own address.</summary>
    public void OnArpRequest(IpAddress target, Action reply)
    {
        if (target == Address && HasPower)
            reply();
        else if (Announced.Contains(target))
            Post(_ => ReplyIfAnnounced(target, reply));
    }

    /// <summary>Handles a reply to an ARP request that this node sent.</summary>
    public void OnArpReply(IpAddress address, MacAddress owner) =>
        Post(now => conflictDetector.OnBindingObserved(new NeighborBinding(Link, address, owner), now));

    private void PublishInterfaces()
    {
        if (Interfaces is { } interfaces)
            Handle(new MembershipInput.InterfacesChanged(interfaces));
    }

    private void ReplyIfAnnounced(IpAddress target, Action reply)
    {
        if (Announced.Contains(target))
            reply();
    }

    private void Schedule(Instant requestedTime)
    {
        var due = requestedTime < stalledUntil ? stalledUntil : requestedTime;
        if (wakesAt <= due)
            return;
        wakesAt = due;
        cluster.Schedule(due, () =>
        {
            if (wakesAt == due)
                RunIteration();
        });
    }

    /// <summary>
    /// Runs one iteration of the speaker's loop. Like the real loop, it reads all inputs before it evaluates deadlines.
    /// </summary>
    private void RunIteration()
    {
        wakesAt = null;
        if (protocol is null)
            return;
        var now = new Instant((long)(cluster.Now.Nanoseconds * clockRate));
        while (inbox.TryDequeue(out var input))
            input(now);
        protocol.OnDeadline(now, outbox);
        UpdateOwnership(now);
        UpdateAnnouncements(now);
        foreach (var transmission in outbox.Items)
        {
            cluster.Send(this, transmission);
            if (DropsFrames && transmission.Kind == TransmissionKind.Beacon)
                protocol.OnBeaconDropped(((GossipMessage.Beacon)transmission.Message).Interface);
            var isMessage = transmission.Kind == TransmissionKind.Message;
            if (isMessage && protocol.SelectFrameRecipient(transmission.Destination, now) is not null)
                cluster.SendFrames(this, transmission);
        }

        outbox.Clear();
        var next = Instant.Earliest(protocol.NextDeadline, conflictDetector.NextDeadline)!.Value;
        Schedule(new Instant((long)Math.Ceiling(next.Nanoseconds / clockRate)));
    }

    /// <summary>
    /// Updates the announced addresses. Like the real announcer, it probes for conflicts before it announces an
    /// address.
    /// </summary>
    private void UpdateAnnouncements(Instant now)
    {
        var hasNewPlan = hasNewPlacements || isSilent != protocol!.State.MustNotAnnounce;
        if (hasNewPlan)
        {
            hasNewPlacements = false;
            isSilent = protocol!.State.MustNotAnnounce;
            var previousAddresses = desiredAddresses;
            desiredAddresses = isSilent ? [] :
            [
                .. ownership!.Placements.Values.Where(placement => placement.Owner == Name)
                    .SelectMany(placement => placement.Addresses)
                    .Order(),
            ];
            foreach (var address in previousAddresses.Except(desiredAddresses))
                conflictDetector.RemoveAddress(Link, address);
            foreach (var address in desiredAddresses)
                conflictDetector.SetAddress(Link, address, isNew: !previouslyAnnounced.Contains(address));
            if (desiredAddresses.Length > 0)
                previouslyAnnounced = [];
        }

        conflictDetector.OnDeadline(now);
        foreach (var probe in conflictDetector.Probes.Items)
            cluster.BroadcastArpRequest(this, probe.Address);
        conflictDetector.Probes.Clear();
        var hasConflictChanges = conflictDetector.Changes.Count > 0;
        conflictDetector.Changes.Clear();
        if (!hasConflictChanges && !hasNewPlan)
            return;
        Announced = [.. desiredAddresses.Where(ip => conflictDetector.FindVerdict(Link, ip) is { IsAllowed: true })];
        cluster.RecordAnnouncements(this);
    }

    /// <summary>Drives <see cref="IpOwnership"/> with the same steps as the speaker's loop.</summary>
    private void UpdateOwnership(Instant now)
    {
        if (!hasClusterFacts)
        {
            hasClusterFacts = true;
            pendingInputs.InsertRange(0, cluster.InitialInputs);
            if (!cluster.HasApiServer)
                pendingInputs.Add(new PlacementInput.ApiServerLost());
        }

        ownership!.Observe(protocol!.State, protocol.Owners, pendingInputs);
        var hasWork = pendingInputs.Count > 0 || ownership.NextDeadline <= now;
        if (ownership.MustNotAnnounce || !hasWork)
            return;

        hasNewPlacements = true;
        var changes = ownership.Update(pendingInputs, now, placements);
        pendingInputs.Clear();
        placements.Clear();
        previouslyAnnounced = previouslyAnnounced.Union(
            changes.Claimed.Where(claim => claim.PreviousOwner is not null).Select(claim => claim.Address));
        foreach (var request in changes.GetRequests())
            protocol.Handle(request, now, outbox);

        // In the speaker, the gossip thread wakes the loop when the claims change.
        if (!ReferenceEquals(ownership.ClusterState.Owners, protocol.Owners))
            UpdateOwnership(now);
    }
}
