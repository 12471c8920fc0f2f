using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>The failure detector's verdict on a peer. <see cref="Peer"/> documents the transitions.</summary>
internal enum PeerLiveness
{
    /// <summary>No failure is known or suspected. Every peer starts in this state.</summary>
    Alive,

    /// <summary>The node or its speaker stopped responding, and a <see cref="Suspicion"/> is in progress.</summary>
    Suspect,

    /// <summary>The node stopped responding, and the suspicion was not refuted.</summary>
    Dead,

    /// <summary>The node's kernel acks probes, but a suspicion of its speaker was not refuted.</summary>
    SpeakerDead,

    /// <summary>The speaker confirmed that it is leaving, and it has not rejoined or been replaced since.</summary>
    Left,
}

/// <summary>A suspected failure. The failure is confirmed unless a refutation arrives before the timeout.</summary>
/// <param name="Nonce">Identifies the suspect queries. A refutation must echo this value.</param>
/// <param name="Subject">Whether the whole node or only its speaker is suspected.</param>
/// <param name="Origin">Whether this node or another node first noticed the failure.</param>
/// <param name="StartedAt">The time of the first query.</param>
/// <param name="QueriesSent">The number of times that the query has been sent.</param>
internal readonly record struct Suspicion(
    ulong Nonce, SuspicionSubject Subject, SuspicionOrigin Origin, Instant StartedAt, int QueriesSent = 0)
{
    /// <summary>The time of the next query or, after the last query, of the verdict.</summary>
    public Instant NextStepAt { get; init; }
}

/// <summary>The source of a <see cref="Suspicion"/>.</summary>
internal enum SuspicionOrigin
{
    /// <summary>This node noticed the failure. It queries the suspect and the suspect's watchers.</summary>
    Local,

    /// <summary>Another node reported the failure after querying the watchers.</summary>
    DeadReport,
}
