namespace Clarion.Membership;

/// <summary>Another node as <see cref="MembershipProtocol"/> knows it, which owns it.</summary>
internal sealed class Peer(Member member)
{
    /// <summary>Three digests may be lost, or late on a busy node.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(3_500);

    /// <summary>By the first objection. With fewer, the next question would fall into the same loss burst.</summary>
    private const int MissesExcused = 2;

    private readonly HashSet<int> parts = [];
    private int expectedPartCount;
    private bool hasWitness;

    public NodeName Node => member.Node;

    public GossipEndpoint Endpoint => member.Endpoint;

    /// <summary>Whether it is pinged in every round; in large clusters others watch it.</summary>
    public bool IsWatched { get; set; }

    /// <summary>Whether a ping was sent in the last round.</summary>
    public bool WasAsked { get; set; }

    /// <summary>Whether it answered since the last round.</summary>
    public bool HasAnswered { get; set; }

    /// <summary>Unanswered pings in a row.</summary>
    public int Misses { get; private set; }

    /// <summary>When the first of <see cref="Misses"/> was sent.</summary>
    public Instant MissingSince { get; private set; }

    public bool IsGone { get; set; }

    /// <summary>Its kernel answers, and nobody has heard its speaker for long.</summary>
    public bool IsSpeakerGone { get; set; }

    /// <summary>Whether its speaker said that it ends, and no other one has come.</summary>
    public bool HasLeft { get; set; }

    /// <summary>When its kernel answered last.</summary>
    public Instant? LastAnswer { get; set; }

    /// <summary>When its speaker said last that it runs, or that what it said counts.</summary>
    public Instant? LastDigest { get; set; }

    /// <summary>When it was heard last in any way; null: others watch it.</summary>
    public Instant? LastHeard => !IsWatched ? null : LastDigest > LastAnswer ? LastDigest : LastAnswer ?? LastDigest;

    /// <summary>When its kernel answered again after it was gone.</summary>
    public Instant? ReturnedAt { get; set; }

    /// <summary>When it returned, or this node did from a stall: either may have missed the other's claims.</summary>
    public Instant? ReconnectedAt { get; set; }

    /// <summary>When its kernel answered first.</summary>
    public Instant? FirstAnswer { get; set; }

    /// <summary>Since when its speaker is missing, if it is; null: nothing was ever heard of the node.</summary>
    public Instant? SpeakerMissingSince
    {
        get
        {
            var since = LastDigest ?? FirstAnswer;
            return since < ReturnedAt ? ReturnedAt : since;
        }
    }

    /// <summary>When its speaker last repeated a number that it was asked to: nobody can have recorded that.</summary>
    public Instant? LastProof { get; set; }

    /// <summary>What was said of it last.</summary>
    public MemberStatus Status { get; set; }

    /// <summary>Whether it was said last that a firewall drops pings.</summary>
    public bool IsSaidToDropPings { get; set; }

    /// <summary>The others are being asked whether it is gone.</summary>
    public Inquiry? Inquiry { get; set; }

    /// <summary>When the others may be asked about its speaker again.</summary>
    public Instant NextSpeakerInquiry { get; set; } = new(long.MinValue);

    /// <summary>What it must repeat to prove that it speaks now; 0: nothing was asked.</summary>
    public ulong Challenge { get; set; }

    /// <summary>When it may be asked for that again.</summary>
    public Instant NextChallenge { get; set; } = new(long.MinValue);

    /// <summary>When its claims may be asked for again.</summary>
    public Instant NextPull { get; set; } = new(long.MinValue);

    /// <summary>When it may be told all claims again.</summary>
    public Instant NextAnswer { get; set; } = new(long.MinValue);

    /// <summary>Whether it has sent all its claims since <see cref="ForgetClaims"/>.</summary>
    public bool HasSentClaims { get; private set; }

    /// <summary>Others watch it, and nothing about it is in doubt: passing time changes nothing for it.</summary>
    public bool IsLeftToOthers => !(IsWatched || WasAsked || IsGone || IsSpeakerGone || HasLeft || IsSaidToDropPings)
        && Inquiry is null && Misses == 0 && Status == MemberStatus.Unknown;

    /// <summary>Others watch it, but may have died with it: see <see cref="RingSweep"/>.</summary>
    public bool IsSuspect => !IsWatched && !IsGone && Misses > 0;

    /// <summary>For operators.</summary>
    public PingStatistics Pings { get; } = new();

    /// <summary>
    /// Whether what its speaker says counts. One that was silent, gone or had said goodbye must first answer a
    /// question: whoever listens on the link can play back what it said before.
    /// </summary>
    public bool IsHeard(Instant now) => !IsGone && !HasLeft && now - LastDigest < Patience;

    /// <summary>
    /// Whether its speaker answered while its kernel did not: then a firewall drops pings, and its speaker must do.
    /// </summary>
    public bool DropsPings(MembershipTiming timing) =>
        Misses >= timing.MissesMax && LastProof - MissingSince >= timing.HearingTime;

    public bool HasAnsweredLately(MembershipTiming timing, Instant now) => now - LastAnswer < timing.HearingTime;

    /// <summary>A ping was not answered in time.</summary>
    public void Miss(Instant sent)
    {
        if (Misses++ == 0)
            MissingSince = sent;
        Pings.CountMiss();
    }

    /// <summary>It was not pinged, and may have fallen silent with another one.</summary>
    public void AssumeMisses(int count, Instant since) => (Misses, MissingSince) = (count, since);

    /// <summary>
    /// Another node still hears it. Pings that were lost just before a death make this one ask too early, so the first
    /// time it asks again soon.
    /// </summary>
    public void HearWitness() =>
        (Misses, hasWitness) = hasWitness || Misses <= MissesExcused ? (0, false) : (Misses - MissesExcused, true);

    public void ForgetMisses() => (Misses, hasWitness) = (0, false);

    public void ForgetClaims()
    {
        parts.Clear();
        HasSentClaims = false;
    }

    /// <summary>Parts may come from several answers, as long as those have the same number of them.</summary>
    /// <returns>Whether all parts of such an answer have come.</returns>
    public bool ApplyPart(int part, int partCount)
    {
        if (partCount != expectedPartCount)
            parts.Clear();
        expectedPartCount = partCount;
        parts.Add(part);
        var isWhole = parts.Count >= partCount;
        HasSentClaims |= isWhole;
        return isWhole;
    }
}

/// <summary>Whether a node is gone is being found out.</summary>
/// <param name="Nonce">Of the question.</param>
/// <param name="Subject">What of the node.</param>
/// <param name="Begin">When it was asked first.</param>
/// <param name="AsksOthers">Not where others have done so.</param>
/// <param name="Asked">How often it was asked.</param>
internal readonly record struct Inquiry(
    ulong Nonce, Wire.GossipSubject Subject, Instant Begin, bool AsksOthers, int Asked);
