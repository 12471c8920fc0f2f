namespace Clarion.Membership;

/// <summary>
/// Counts the probes (pings) of one peer. Only the gossip thread writes. Every value is 64 bits wide, so other threads
/// can read without a lock, although they may see slightly stale values.
/// </summary>
public sealed class PingStatistics
{
    private const long NeverDead = long.MinValue;

    private long lastContactNanoseconds = NeverDead;

    /// <summary>The number of probes sent in probe rounds. It is 0 for a peer that only other nodes probe.</summary>
    public long SentCount { get; private set; }

    /// <summary>The number of those probes that were not acked before the next round.</summary>
    public long TimeoutCount { get; private set; }

    /// <summary>The highest recent round-trip time.</summary>
    public RecentPeak Latency { get; } = new();

    /// <summary>The last contact before the peer was most recently declared dead, or null if it never was.</summary>
    public Instant? LastContactBeforeFailure
    {
        get
        {
            var nanoseconds = lastContactNanoseconds;
            return nanoseconds == NeverDead ? null : new Instant(nanoseconds);
        }
    }

    /// <summary>The length of the last outage that the peer recovered from, or zero if there was none.</summary>
    public TimeSpan LastOutageDuration { get; private set; }

    internal void RecordSent() => SentCount++;

    internal void RecordTimeout() => TimeoutCount++;

    internal void RecordAck(TimeSpan latency, Instant now) => Latency.Add(latency, now);

    internal void RecordDeath(Instant lastContact) => lastContactNanoseconds = lastContact.Nanoseconds;

    internal void RecordRecovery(Instant now) => LastOutageDuration = (now - LastContactBeforeFailure) ?? TimeSpan.Zero;
}
