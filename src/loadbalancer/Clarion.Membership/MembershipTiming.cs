namespace Clarion.Membership;

/// <summary>
/// Derives the timers of failure detection from one setting. Nodes with different settings can work together.
/// </summary>
/// <remarks>
/// <code>
/// Failover time   Probe interval   Missed probes   A dead node is detected after
/// 500 ms          50 ms            7               390 to 440 ms
/// 3 s             250 ms           9               2.45 to 2.7 s
/// </code>
/// </remarks>
/// <param name="FailoverTime">
/// The time within which a dead node's addresses move, from 500 ms to <see cref="MaxFailoverTime"/>.
/// </param>
public sealed record MembershipTiming(TimeSpan FailoverTime)
{
    /// <summary>The longest setting. It stays below the 15s after which a silent peer is reported.</summary>
    public static readonly TimeSpan MaxFailoverTime = TimeSpan.FromSeconds(10);

    private const int MinRoundsPerFailover = 10;

    /// <summary>One round each for the wait for the next probe, the suspicion and the takeover.</summary>
    private const int ReservedRounds = 3;

    /// <summary>Probe rounds also drive the heartbeats, which are due once per second.</summary>
    private static readonly TimeSpan MaxPingInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Covers a pause of 5s that begins just before a digest is due.</summary>
    private static readonly TimeSpan MinSpeakerSilence = TimeSpan.FromMilliseconds(6_100);

    /// <summary>The speaker's default, with which a pause of 2s moves no address.</summary>
    public static MembershipTiming Default { get; } = new(TimeSpan.FromSeconds(3));

    /// <summary>The shortest setting, which is the VIP agent's default.</summary>
    public static MembershipTiming Fast { get; } = new(TimeSpan.FromMilliseconds(500));

    /// <summary>The interval between two probes of a peer, which is also the probe timeout.</summary>
    public TimeSpan PingInterval => new(Math.Min(FailoverTime.Ticks / MinRoundsPerFailover, MaxPingInterval.Ticks));

    /// <summary>The number of consecutive missed probes after which a peer becomes suspect.</summary>
    public int MaxMissedProbes => (int)(FailoverTime.Ticks / PingInterval.Ticks) - ReservedRounds;

    /// <summary>
    /// The time that other nodes have to refute a suspicion. The minimum of 40 ms is twice the slowest response that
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
    /// How long a link must be down before this node gives up its addresses. It ends shortly before peers would
    /// suspect the node: after 200 ms with the fast setting, and after 2.1s by default.
    /// </summary>
    public TimeSpan LinkLossDelay => (PingInterval * MaxMissedProbes) - TimeSpan.FromMilliseconds(150);

    /// <summary>
    /// The silence after which a speaker is suspected. The two rounds cover a late digest and the resolution of the
    /// measurement.
    /// </summary>
    internal TimeSpan SpeakerTimeout =>
        new TimeSpan(Math.Max(MinSpeakerSilence.Ticks, FailoverTime.Ticks)) + (PingInterval * 2);

    /// <summary>
    /// The probe interval of an isolated node, which must notice quickly that its link is back. It also limits the
    /// rate of challenges and of pull responses per peer.
    /// </summary>
    internal TimeSpan RetryInterval => PingInterval * 0.4;
}
