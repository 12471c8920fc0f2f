namespace Clarion.Membership;

/// <summary>
/// Measures how long one peer's speaker has been silent. Probe rounds advance the measurement, so time in which this
/// node was stalled or did not watch the peer does not count.
/// </summary>
internal sealed class SpeakerSilence
{
    /// <summary>
    /// The timeout for a speaker that is expected to start. It is longer than a restart or an image upgrade.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(15);

    private Instant? lastHeartbeatAt;

    /// <summary>The time since the last heartbeat.</summary>
    public TimeSpan SinceHeartbeat { get; private set; }

    /// <summary>The time since the speaker last echoed a fresh nonce.</summary>
    public TimeSpan SinceProofOfLife { get; private set; }

    /// <summary>
    /// Whether gossip with the speaker has worked. Otherwise, its silence is no evidence of a failure: the speaker may
    /// be MetalLB's, or it may be behind a firewall.
    /// </summary>
    public bool HasGossiped { get; set; }

    /// <summary>
    /// Whether the speaker's last digest reported a lack of CPU time. Such a speaker is slow, but its node still
    /// forwards traffic, and a failover would reset the connections.
    /// </summary>
    public bool IsStarved { get; set; }

    public TimeSpan GetTimeout(MembershipTiming timing) => HasGossiped ? timing.SpeakerTimeout : StartTimeout;

    public bool HasRecentHeartbeat(Instant now) => now - lastHeartbeatAt < Peer.DigestTimeout;

    /// <param name="interval">The length of the probe round.</param>
    /// <param name="elapsed">The part of it that counts, which is smaller while this node is overloaded.</param>
    public void Advance(TimeSpan interval, TimeSpan elapsed)
    {
        // A digest can be a replay, so it does not extend the timeout of a node whose kernel cannot be probed.
        SinceHeartbeat += IsStarved ? interval / LocalHealth.TimeoutMultiplier : elapsed;
        SinceProofOfLife += elapsed;
    }

    /// <summary>
    /// Records a sign that the speaker runs. It need not be trusted, because a speaker with another key or without its
    /// gossip port cannot pass a challenge, but still announces its addresses.
    /// </summary>
    public void OnHeartbeat(Instant now)
    {
        lastHeartbeatAt = now;
        SinceHeartbeat = TimeSpan.Zero;
    }

    public void OnProofOfLife() => SinceProofOfLife = TimeSpan.Zero;

    /// <summary>Gives the speaker of a node that has just returned the full timeout.</summary>
    public void OnNodeRevived() => SinceHeartbeat = TimeSpan.Zero;
}
