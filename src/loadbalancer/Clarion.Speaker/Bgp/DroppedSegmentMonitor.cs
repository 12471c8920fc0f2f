using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Uses the kernel's counters of dropped TCP segments to diagnose a session that does not come up. To the application,
/// a TCP MD5 or TTL security mismatch looks like a timeout. The counters do not identify the peer that sent the
/// segments.
/// </summary>
/// <param name="readCounters">Returns the kernel's current counters.</param>
internal sealed class DroppedSegmentMonitor(Func<DroppedSegments> readCounters)
{
    /// <summary>How long a cause outlasts the last dropped segment. Routers retry at least every two minutes.</summary>
    private static readonly TimeSpan CauseLifetime = TimeSpan.FromMinutes(3);

    private DroppedSegments? baseline = readCounters();
    private string? cause;
    private Instant lastDropAt;

    /// <summary>
    /// Adds a probable cause to the session's error if segments were dropped while the session was down.
    /// </summary>
    /// <param name="isUp">Whether the session is established.</param>
    /// <param name="error">The session's last error, or null if there is none.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The error, preceded by the probable cause if one was found.</returns>
    public string? Diagnose(bool isUp, string? error, Instant now)
    {
        if (isUp)
        {
            baseline = null;
            cause = null;
            return error;
        }

        var current = readCounters();
        if (FindCause(baseline ?? current, current) is { } found)
        {
            cause = found;
            lastDropAt = now;
        }

        baseline = current;
        if (cause is null || now - lastDropAt >= CauseLifetime)
            return error;
        return error is null ? cause : $"{cause}; {error}";
    }

    private static string? FindCause(DroppedSegments before, DroppedSegments after)
    {
        if (after.Md5Mismatch > before.Md5Mismatch)
            return "a peer uses a different TCP MD5 password than this node";
        if (after.Md5Missing > before.Md5Missing)
            return "a peer uses no TCP MD5 password, but this node has one configured for it";
        if (after.Md5Unexpected > before.Md5Unexpected)
            return "a peer uses a TCP MD5 password, but this node has none configured for it";
        if (after.TtlTooLow > before.TtlTooLow)
            return "a peer is more hops away than TTL security allows, or does not use TTL security";
        return null;
    }
}
