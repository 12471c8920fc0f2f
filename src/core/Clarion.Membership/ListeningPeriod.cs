using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// How long a node that has just come, or come back, must hear the others' claims before it may answer for any address.
/// </summary>
internal sealed class ListeningPeriod(
    NodeName self, Peers peers, MembershipTiming timing, NonceSource nonces, Instant begin)
{
    /// <summary>In each round. What one node of a thousand knows has then reached all in half a second.</summary>
    private const int FanOut = 4;

    /// <summary>After so long the claims of one node are enough: they hold what all others had told.</summary>
    private static readonly TimeSpan OneIsEnough = TimeSpan.FromMilliseconds(500);

    /// <summary>After so long nobody has a speaker that runs.</summary>
    private static readonly TimeSpan NoneIsEnough = TimeSpan.FromMilliseconds(1_500);

    private Instant? firstAnswer;

    /// <summary>With which claims are asked for.</summary>
    public ulong Nonce { get; } = nonces.Next();

    /// <summary>Whether a whole answer has come that was not empty.</summary>
    public bool HasHeardClaims { get; set; }

    /// <summary>In a large cluster all the nearest nodes may have just started too, and know nothing.</summary>
    public bool MustAskFurther => peers.Ring.IsPartial && !HasHeardClaims;

    /// <summary>Once in each round: the nodes that this one watches, then any.</summary>
    public void AskForClaims(Instant now, Outbox<Transmission> outbox)
    {
        foreach (var peer in peers.Active)
        {
            if (!peer.IsWatched || peer.HasSentClaims || now < peer.NextPull)
                continue;
            peer.NextPull = now + (timing.PingInterval * 2);
            outbox.Add(new(peer.Endpoint, 0, new GossipMessage.Pull(self, Nonce)));
        }

        for (var i = 0; i < FanOut && MustAskFurther && firstAnswer is not null; i++)
        {
            var peer = peers.All[nonces.Next() % (ulong)peers.All.Length];
            outbox.Add(new(peer.Endpoint, 0, new GossipMessage.Pull(self, Nonce)));
        }
    }

    /// <summary>Somebody answers.</summary>
    public void HearAnswer(Instant now) => firstAnswer ??= now;

    /// <summary>Looks whether it is over.</summary>
    /// <returns>The next phase; the present one while it is not over.</returns>
    public MembershipPhase NextPhase(bool hasCarrier, Instant now)
    {
        if (!peers.AreKnown || !hasCarrier)
            return MembershipPhase.Listening;
        if (peers.All.Length == 0)
            return MembershipPhase.Connected;
        if (firstAnswer is not { } first)
            return now - begin >= NoneIsEnough ? MembershipPhase.Alone : MembershipPhase.Listening;
        var (sent, missing, unheard) = (0, 0, 0);
        foreach (var peer in peers.Active)
        {
            if (!peer.IsWatched)
                continue;
            if (peer.HasSentClaims)
                sent++;
            else if (peer.LastAnswer >= begin)
                missing++;
            else if (!peer.IsGone)
                unheard++;
        }

        // Who lives has answered within two rounds.
        var haveAllAnswered = unheard == 0 || now - begin >= timing.PingInterval * 2;
        var isOver = sent > 0 && !MustAskFurther && ((missing == 0 && haveAllAnswered) || now - first >= OneIsEnough);
        return isOver || now - first >= NoneIsEnough ? MembershipPhase.Connected : MembershipPhase.Listening;
    }
}
