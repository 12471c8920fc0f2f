namespace Clarion.Membership.Claims;

/// <summary>
/// Limits the epochs that this node accepts, so that a holder of the gossip key cannot make a claim that is impossible
/// to supersede. A claim above the limit is demoted to epoch 0: it still names an owner, but every new claim wins.
/// </summary>
/// <remarks>
/// The limit advances with the clock. A fixed limit would not help, because a claim exactly at the limit could never be
/// superseded. After a key change, the limit is lower for a while, which removes the claims that are close to it.
/// </remarks>
/// <param name="unixMillisAtZero">The Unix time at <see cref="Instant.Zero"/>, in milliseconds.</param>
internal sealed class EpochLimit(long unixMillisAtZero)
{
    /// <summary>How far an epoch may be ahead of this node's clock. Linux clocks differ by under 300 years.</summary>
    private static readonly TimeSpan MaxLead = TimeSpan.FromDays(1_000 * 365);

    /// <summary>How long the limit stays lower. Every speaker reads a changed Secret within this time.</summary>
    private static readonly TimeSpan KeyChangeWindow = TimeSpan.FromMinutes(10);

    private Instant? keysChangedAt;

    /// <summary>Returns the epoch that corresponds to the clock: the Unix time in milliseconds.</summary>
    public long GetClockEpoch(Instant now) => unixMillisAtZero + (now.Nanoseconds / 1_000_000);

    /// <summary>Returns the highest epoch that is accepted now.</summary>
    public long GetMaxEpoch(Instant now)
    {
        var lead = now - keysChangedAt < KeyChangeWindow ? MaxLead / 2 : MaxLead;
        return GetClockEpoch(now) + (long)lead.TotalMilliseconds;
    }

    public void OnKeysChanged(Instant now) => keysChangedAt = now;
}
