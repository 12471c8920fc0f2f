using Clarion.Membership.Claims;
using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Who of the cluster's nodes lives, and who says that it owns which address, as this node knows it. All nodes run one
/// each; their loops carry the messages. It decides nothing about addresses: placement does.
/// </summary>
public sealed class MembershipProtocol
{
    /// <summary>A cable that is out for less is none of our business: nobody calls a node gone so fast.</summary>
    private static readonly TimeSpan CarrierDamping = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// Who began without hearing any speaker, as beside MetalLB's, gets to know them one by one. Until then what they
    /// announce is not wholly known, and all go on by rank.
    /// </summary>
    private static readonly TimeSpan AcquaintanceTime = TimeSpan.FromSeconds(10);

    private readonly NodeName self;
    private readonly MembershipTiming timing;
    private readonly long unixMillisAtZero;
    private readonly NonceSource nonces;
    private readonly Peers peers;
    private readonly FailureDetector detector;
    private readonly Challenges challenges;
    private readonly MemberStatuses statuses;
    private readonly ClaimExchange claims;
    private readonly ClaimResync resync;
    private readonly Digests digests;
    private ListeningPeriod? listening;
    private bool hasGateway;
    private bool isLeaving;
    private bool hasHeardSpeaker;
    private bool knowsSpeakers;
    private Instant? beganAlone;
    private Instant? connectedSince;
    private Instant? carrierLostAt;

    /// <param name="self">This node.</param>
    /// <param name="timing">Times.</param>
    /// <param name="seed">Any number, another one at each start.</param>
    /// <param name="unixMillisAtZero">The time of day at <see cref="Instant.Zero"/>, in ms since 1970.</param>
    public MembershipProtocol(NodeName self, MembershipTiming timing, ulong seed, long unixMillisAtZero)
    {
        (this.self, this.timing, this.unixMillisAtZero) = (self, timing, unixMillisAtZero);
        nonces = new(seed);
        peers = new(self);
        challenges = new(self, timing, nonces);
        detector = new(self, peers, timing, nonces, challenges);
        statuses = new(self, peers, timing);
        claims = new(self, peers, timing, nonces);
        resync = new(peers, detector, claims, timing);
        digests = new(self, peers, claims, challenges);
    }

    /// <summary>Who lives; another object whenever that changes.</summary>
    public MembershipState State { get; private set; } = MembershipState.Start;

    /// <summary>
    /// Which node says that it owns which address; another object whenever that changes. Where speakers never heard
    /// each other their own claims say nothing: all must then decide alike, by what the API server says.
    /// </summary>
    public ImmutableDictionary<IpAddress, NodeName> Owners => hasHeardSpeaker || peers.All.Length == 0
        ? claims.Owners : ImmutableDictionary<IpAddress, NodeName>.Empty;

    /// <summary>
    /// Addresses of this node that another one has answered for until now, as each side of a cut does: the link must be
    /// told again whose they are. The loop that owns this takes and clears them.
    /// </summary>
    public Outbox<IpAddress> Disputed => claims.Disputed;

    /// <summary>How other nodes answer pings; another object whenever others take part.</summary>
    public ImmutableSortedDictionary<NodeName, PingStatistics> Pings => peers.Pings;

    /// <summary>When the next pings are due.</summary>
    public Instant NextRound => detector.NextRound;

    /// <summary>When <see cref="OnDeadline"/> is due.</summary>
    public Instant NextDeadline => Instant.Earlier(detector.NextDeadline, claims.NextDeadline)!.Value;

    /// <summary>
    /// With what a request for all claims is answered. Who has just started keeps the few that it has heard so far to
    /// itself: a neighbor that has just started too would take them for all, and the other addresses for free.
    /// </summary>
    private IEnumerable<Claim> VouchedClaims =>
        connectedSince is null && listening is { MustAskFurther: true } ? [] : claims.All;

    /// <summary>Takes the answer to a ping. Allocates nothing while nothing changes.</summary>
    public void Handle(EchoReply reply, Instant now, Outbox<Transmission> outbox)
    {
        if (detector.Hear(reply, now) is not { } peer)
            return;
        if (peer.IsGone)
            Return(peer, now, outbox);
        HearSomebody(now, outbox);
    }

    /// <summary>Takes anything else.</summary>
    public void Handle(MembershipInput input, Instant now, Outbox<Transmission> outbox)
    {
        switch (input)
        {
            case MembershipInput.MembersSeen { Others: var others }:
                var wereKnown = peers.AreKnown;
                peers.Replace(others);
                statuses.Reset();
                detector.HasChanged = true;
                ListenAnew(!wereKnown, now, outbox);
                break;
            case MembershipInput.LinkSeen { HasCarrier: var hasCarrier }:
                var isBack = hasCarrier && carrierLostAt is not null;
                carrierLostAt = hasCarrier ? null : carrierLostAt ?? now;
                ListenAnew(isBack, now, outbox);
                break;
            case MembershipInput.GatewayAnswered:
                hasGateway = true;
                detector.HearGateway();
                HearSomebody(now, outbox);
                break;
            case MembershipInput.Claiming { Addresses: var addresses }:
                claims.Claim(addresses, EpochFloor(now), now, outbox);
                break;
            case MembershipInput.Transferring(var addresses, var to):
                claims.Transfer(addresses, to, EpochFloor(now), now, outbox);
                break;
            case MembershipInput.Releasing { Addresses: var addresses }:
                claims.Release(addresses, EpochFloor(now), now, outbox);
                break;
            case MembershipInput.Leaving:
                isLeaving = true;
                digests.NextDeadline = now;
                break;
            case MembershipInput.Received { Message: var message, From: var from }:
                Receive(message, from, now, outbox);
                break;
        }
    }

    /// <summary>Does what is due.</summary>
    public void OnDeadline(Instant now, Outbox<Transmission> outbox)
    {
        ArgumentNullException.ThrowIfNull(outbox);
        if (now >= detector.NextRound)
            TurnRound(now, outbox);
        detector.Pursue(now, outbox);
        claims.Repeat(now, outbox);
        if (now >= digests.NextDeadline)
            SendDigests(now, outbox);

        Update(now);
    }

    /// <summary>The time of day; none after a stall, so that claims which this node has missed beat its own.</summary>
    private long EpochFloor(Instant now) => resync.IsBehind(now) ? 0 : unixMillisAtZero + (now.Nanoseconds / 1_000_000);

    private void TurnRound(Instant now, Outbox<Transmission> outbox)
    {
        resync.TurnRound(now);
        detector.TurnRound(now, State.Phase == MembershipPhase.Alone, outbox);
        if (listening is not null)
            listening.AskForClaims(now, outbox);
        else if (IsUnplugged(now) || connectedSince is null)
            Listen(now, outbox);
        else
            resync.Pull(now, outbox);
    }

    private bool IsUnplugged(Instant now) => now - carrierLostAt >= CarrierDamping;

    /// <summary>Who was alone may have been called gone: it must know at once who has taken what.</summary>
    private void HearSomebody(Instant now, Outbox<Transmission> outbox)
    {
        // A single other node that heard nobody either has taken nothing.
        if (State.Phase == MembershipPhase.Alone && (peers.All.Length > 1 || hasGateway))
            Listen(now, outbox);
        else if (State.Phase == MembershipPhase.Alone)
            State = State with { Phase = MembershipPhase.Connected };
        listening?.HearAnswer(now);
    }

    private void Listen(Instant now, Outbox<Transmission> outbox)
    {
        listening = new(self, peers, timing, nonces, now);
        foreach (var peer in peers.All)
        {
            if (!peer.DropsPings(timing))
                peer.ForgetMisses();
            peer.NextPull = now;
            peer.ForgetClaims();
        }

        listening.AskForClaims(now, outbox);
        Update(now);
    }

    /// <summary>Its time counts from the moment from which somebody can answer.</summary>
    private void ListenAnew(bool canAnswer, Instant now, Outbox<Transmission> outbox)
    {
        if (canAnswer && listening is not null)
            Listen(now, outbox);
        else
            Update(now);
    }

    /// <summary>It did not know that it was called gone, or each side of a cut took the other's addresses.</summary>
    private void Return(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        (peer.IsGone, peer.ReturnedAt, peer.ReconnectedAt, detector.HasChanged) = (false, now, now, true);
        peer.ForgetMisses();
        if (listening is null)
            peer.ForgetClaims();
        claims.Pull(peer, now, outbox);
        digests.ExpectReturns(now);
    }

    private void Receive(GossipMessage message, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        var sender = peers.Find(message.Sender);
        if (sender is { IsGone: true })
            challenges.Ask(sender, detector.Round, now, outbox);

        switch (message)
        {
            case GossipMessage.Question question:
                Answer(question, from, now, outbox);
                break;
            case GossipMessage.Objection { Nonce: var nonce }:
                if (!(detector.Object(nonce, sender) | Challenges.Accept(sender, nonce)))
                    break;
                (sender!.HasLeft, sender.LastProof) = (false, now);
                HearSpeaker(sender, now, outbox);
                break;
            case GossipMessage.Gone report:
                detector.Verify(report, now, outbox);
                break;
            case GossipMessage.Leaving { Nonce: var nonce } when sender is not null:
                if (detector.Object(nonce, sender) | Challenges.Accept(sender, nonce))
                    (sender.HasLeft, sender.LastDigest) = (true, now);
                else if (!sender.HasLeft)
                    challenges.Ask(sender, detector.Round, now, outbox);
                peers.Activate(sender);
                Update(now);
                break;
            case GossipMessage.Digest { Value: var value } when sender is not null:
                HearDigest(sender, value, now, outbox);
                break;
            case GossipMessage.Pull { Nonce: var nonce }:
                claims.Answer(sender, nonce, from, VouchedClaims, now, outbox);
                break;
            case GossipMessage.Claimed claimed:
                claims.Hear(claimed, outbox);
                if (sender is not null && claimed.Nonce != 0)
                    ApplyAnswer(sender, claimed, now, outbox);
                Update(now);
                break;
        }
    }

    private void HearDigest(Peer sender, ulong digest, Instant now, Outbox<Transmission> outbox)
    {
        digests.Hear(now);
        // Else a thousand speakers that start together would ask each other a million questions.
        if (sender.IsLeftToOthers && hasHeardSpeaker)
            return;
        // With misses, a firewall may drop the pings; or it is dead, and somebody plays back what it said.
        if (!sender.IsHeard(now) || sender.Misses > 0)
            challenges.Ask(sender, detector.Round, now, outbox);
        if (!sender.IsHeard(now))
            return;
        HearSpeaker(sender, now, outbox);
        claims.Compare(sender, digest, now, outbox);
    }

    /// <summary>Who listens takes answers to its present question alone, and whoever answers that speaks now.</summary>
    private void ApplyAnswer(Peer sender, GossipMessage.Claimed answer, Instant now, Outbox<Transmission> outbox)
    {
        if (listening is not null && answer.Nonce != listening.Nonce)
            return;
        var isWhole = sender.ApplyPart(answer.Part, answer.PartCount);
        if (sender.HasSentClaims)
            resync.HearAllClaims();
        if (listening is null)
            return;
        listening.HasHeardClaims |= isWhole && !answer.Items.IsEmpty;
        sender.LastProof = now;
        HearSpeaker(sender, now, outbox);
    }

    /// <summary>Whoever hears the node says so, and so does the node itself. All others are silent.</summary>
    private void Answer(
        GossipMessage.Question question, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        var (node, subject) = (question.Node, question.Subject);
        if (node == self && (isLeaving || HasLostLink(now)))
            outbox.Add(new(from, 0, new GossipMessage.Leaving(self, question.Nonce)));
        else if (subject == GossipSubject.Node
            ? node == self || (listening is null && detector.Hears(node, now))
            : listening is null && (node == self || peers.Find(node)?.IsHeard(now) == true))
            outbox.Add(new(from, 0, new GossipMessage.Objection(self, question.Nonce)));
    }

    /// <summary>A speaker takes part; it has just proved it, or had before and still speaks.</summary>
    private void HearSpeaker(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        if (!hasHeardSpeaker && connectedSince is not null)
            beganAlone = now;
        hasHeardSpeaker = true;
        var isNew = !peer.IsHeard(now);
        detector.HasChanged |= peer.IsSpeakerGone;
        (peer.LastDigest, peer.IsSpeakerGone) = (now, false);
        if (peer.IsGone)
            Return(peer, now, outbox);
        else if (isNew && peer.IsWatched && listening is null)
            claims.Pull(peer, now, outbox);
        if (peer.DropsPings(timing))
            HearSomebody(now, outbox);
        listening?.HearAnswer(now);
    }

    /// <summary>
    /// Who has lost the link that it announces on, and is still heard on another one, is of no use to its clients.
    /// </summary>
    private bool HasLostLink(Instant now) => connectedSince is not null && IsUnplugged(now);

    /// <summary>Who still listens has nothing to offer, and must not be given anything.</summary>
    private void SendDigests(Instant now, Outbox<Transmission> outbox)
    {
        if (listening is not null && !HasLostLink(now))
            return;
        if (isLeaving || HasLostLink(now))
            digests.SendGoodbye(isUrgent: isLeaving, now, outbox);
        else
            digests.Send(detector.Round, now, outbox);
    }

    private void Update(Instant now)
    {
        var phase = State.Phase;
        if (listening is not null)
            phase = listening.NextPhase(carrierLostAt is null, now);
        else if (peers.All.Length > 0 && now - detector.UnheardSince >= timing.HearingTime)
            phase = MembershipPhase.Alone;
        if (listening is not null && phase != MembershipPhase.Listening)
        {
            (listening, connectedSince) = (null, connectedSince ?? now);
            digests.TellAll(now);
        }

        knowsSpeakers |= hasHeardSpeaker
            && (beganAlone is not { } since || now - since >= AcquaintanceTime || peers.HaveAllSentClaims);
        if (detector.HasChanged)
            peers.ChooseWatched();
        var hasEverHeard = hasHeardSpeaker || detector.HasEverHeardNode;
        if (statuses.Mark(hasEverHeard, knowsSpeakers, connectedSince, now)
            || detector.HasChanged || phase != State.Phase
            || knowsSpeakers != State.KnowsSpeakers || digests.HearsClaims(now) != State.HearsClaims)
            State = statuses.Read(phase, knowsSpeakers) with { HearsClaims = digests.HearsClaims(now) };
        detector.HasChanged = false;
    }
}
