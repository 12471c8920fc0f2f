using Clarion.Membership.Paths;
using Clarion.Membership.Wire;

namespace Clarion.Membership.ControlPlane;

/// <summary>Exchanges hello messages with the other agents on the link, so that no peer list is needed.</summary>
/// <remarks>
/// Any host on the link can replay a message. A hello therefore counts only if it responds to a recent challenge, or
/// if it continues the session of such a hello with a higher sequence number.
/// </remarks>
/// <param name="session">A random number that is different at each start.</param>
internal sealed class VipDiscovery(NodeName self, ulong session)
{
    private const int MaxAgents = 64;

    /// <summary>The number of sessions whose possibly replayed challenge gets one response per regular hello.</summary>
    private const int MaxResponses = 32;

    /// <summary>The number of times that a new status is sent in quick succession, in case a frame is lost.</summary>
    private const int CopiesPerChange = 3;

    private static readonly TimeSpan HelloInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ChallengeInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AgentLifetime = TimeSpan.FromHours(1);

    private readonly NonceSource nonces = new(session);
    private readonly Dictionary<NodeName, Entry> agents = [];
    private readonly List<ulong> pendingResponses = [];
    private readonly HashSet<ulong> challengers = [];
    private MembershipState membership = MembershipState.Initial;
    private VipStatus sentStatus;
    private ulong sequence;
    private ulong challenge;
    private Instant challengedAt = Instant.Zero - HelloInterval;
    private bool needsChallenge = true;
    private Instant nextHelloAt;
    private int copiesLeft;

    /// <summary>The other agents that sent a valid hello within the last hour, or now use an unknown key.</summary>
    public IReadOnlyCollection<NodeName> Nodes => agents.Keys;

    /// <summary>Whether another agent was found and not forgotten. It may have expired since.</summary>
    public bool HadPeers { get; private set; }

    public List<VipPeer> GetPeers(Instant now) =>
    [
        .. agents.Values.Select(entry => new VipPeer(entry.Hello.Sender, entry.Hello.Status, now - entry.ReceivedAt)
        {
            HasFailed = entry.HasFailed,
            HasUnknownKey = entry.HasUnknownKey(now),
        }),
    ];

    /// <summary>Returns whether a session is the current one of an agent that owns the VIP.</summary>
    public bool IsOwnerSession(NodeName node, ulong peerSession) =>
        agents.GetValueOrDefault(node)?.Hello is { Status.IsOwner: true } hello && hello.Session == peerSession;

    public void Forget(NodeName node)
    {
        agents.Remove(node);
        HadPeers = agents.Count > 0;
    }

    public void OnHello(GossipMessage.Hello hello, Instant now)
    {
        if (hello.Sender == self)
            return;
        var previous = agents.GetValueOrDefault(hello.Sender)?.Hello;
        var isFresh = previous?.Session == hello.Session && hello.Sequence > previous.Sequence;
        if (hello.Challenge != 0 && (isFresh || TryAddChallenger(hello.Session)))
            pendingResponses.Add(hello.Challenge);

        if (previous?.Session == hello.Session)
        {
            if (isFresh)
                Accept(hello, now);
        }
        else if (hello.Response != challenge || now - challengedAt >= HelloInterval)
        {
            needsChallenge = true;
        }
        else if (previous is not null || agents.Count < MaxAgents)
        {
            Accept(hello, now);
        }
    }

    /// <summary>
    /// Applies the failure detector's verdicts. An agent's next hello overrules a verdict, unless the agent is
    /// isolated: a node that can only send cannot serve clients.
    /// </summary>
    public void Update(MembershipState current, Instant now)
    {
        foreach (var (node, entry) in agents)
        {
            entry.HasFailed |= current.Members.GetValueOrDefault(node) == MemberStatus.Gone
                && (membership.Members.GetValueOrDefault(node) != MemberStatus.Gone || entry.Hello.Status.IsIsolated);
            if (current.Reachability.Any(path => path.Node == node && path.Gossip == GossipReachability.WrongKey))
                entry.UnknownKeyAt = now;

            // An agent with another key may still own the VIP, so it is remembered for as long as it sends.
            var isStillRunning = entry.HasUnknownKey(now) && !entry.HasFailed && !entry.Hello.Status.IsStopped;
            if (now - entry.ReceivedAt >= AgentLifetime && !isStillRunning)
                agents.Remove(node);
        }

        membership = current;
    }

    /// <summary>Adds the hello messages that are due to the outbox.</summary>
    public void Send(VipStatus status, Instant now, Outbox<GossipMessage.Hello> outbox)
    {
        GossipMessage.Hello CreateHello() => new(self, session, ++sequence, status);

        foreach (var response in pendingResponses)
            outbox.Add(CreateHello() with { Response = response });
        pendingResponses.Clear();

        if (needsChallenge && now - challengedAt >= ChallengeInterval)
        {
            needsChallenge = false;
            challenge = nonces.Next();
            challengedAt = now;
            outbox.Add(CreateHello() with { Challenge = challenge });
        }

        if (status != sentStatus)
            copiesLeft = CopiesPerChange;
        else if (now < nextHelloAt)
            return;
        outbox.Add(CreateHello());
        sentStatus = status;
        challengers.Clear();
        copiesLeft = Math.Max(copiesLeft - 1, 0);
        nextHelloAt = now + (copiesLeft > 0 ? RepeatInterval : HelloInterval);
    }

    /// <summary>Sends the last status of an agent that stops, with all copies at once.</summary>
    public void SendLast(VipStatus status, Outbox<GossipMessage.Hello> outbox)
    {
        for (var copy = 0; copy < CopiesPerChange; copy++)
            outbox.Add(new GossipMessage.Hello(self, session, ++sequence, status));
    }

    private bool TryAddChallenger(ulong challenger) => challengers.Count < MaxResponses && challengers.Add(challenger);

    private void Accept(GossipMessage.Hello hello, Instant now)
    {
        HadPeers = true;
        agents[hello.Sender] = new Entry(hello, now);
    }

    private sealed record Entry(GossipMessage.Hello Hello, Instant ReceivedAt)
    {
        public bool HasFailed { get; set; }

        /// <summary>When the key was last wrong. After a correction, the next hello can take a second.</summary>
        public Instant? UnknownKeyAt { get; set; }

        public bool HasUnknownKey(Instant now) => now - UnknownKeyAt < VipOwnership.HelloTimeout;
    }
}
