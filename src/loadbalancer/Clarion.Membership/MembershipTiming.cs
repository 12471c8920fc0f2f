namespace Clarion.Membership;

/// <summary>
/// Configures the speed of failure detection. A dead node is detected after about <see cref="PingInterval"/> ×
/// (<see cref="MaxMissedProbes"/> + 1) + <see cref="SuspicionTimeout"/>, which is 440 ms by default.
/// </summary>
public sealed record MembershipTiming
{
    /// <summary>
    /// The preset for nodes with up to 200 ms of latency between them. It detects a dead node after 2.2s.
    /// </summary>
    public static MembershipTiming Wan { get; } = new() { PingInterval = TimeSpan.FromMilliseconds(250) };

    /// <summary>The interval between two probes of a peer, which is also the probe timeout.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The number of consecutive missed probes after which a peer becomes suspect.</summary>
    public int MaxMissedProbes { get; init; } = 7;

    /// <summary>
    /// The time that other nodes have to refute a suspicion. The default of 40 ms is twice the slowest response that
    /// is expected on a healthy LAN.
    /// </summary>
    public TimeSpan SuspicionTimeout => PingInterval * 0.8;

    /// <summary>
    /// How long an ack counts as evidence against a suspicion. A node that gets no response for this long assumes that
    /// it may have been declared dead. The window must therefore be shorter than <see cref="MaxMissedProbes"/> probe
    /// intervals.
    /// </summary>
    public TimeSpan LivenessWindow => PingInterval * (MaxMissedProbes - 1);

    /// <summary>
    /// The silence after which a speaker is suspected, 6.2s by default. It covers a pause of 5s that begins just before
    /// a digest is due.
    /// </summary>
    internal TimeSpan SpeakerTimeout => TimeSpan.FromSeconds(6) + (PingInterval * 4);

    /// <summary>
    /// The probe interval of an isolated node, which must notice quickly that its link is back. It also limits the
    /// rate of challenges and of pull responses per peer.
    /// </summary>
    internal TimeSpan RetryInterval => PingInterval * 0.4;
}
