namespace Clarion.Proxy.Telemetry;

/// <summary>
/// The time at which a site or a stream route last worked, which ends its outages on other proxies. This class is
/// thread-safe. If two successes are recorded at once, the earlier one may win.
/// </summary>
internal sealed class LastSuccess
{
    private const long Never = long.MinValue;

    private long latest = Never;

    /// <param name="timestamp">
    /// The start of the request, in <see cref="TimeProvider"/> timestamp ticks. A long download or a WebSocket that
    /// ends during an outage therefore does not count as a later success.
    /// </param>
    public void Record(long timestamp)
    {
        if (timestamp > Volatile.Read(ref latest))
            Volatile.Write(ref latest, timestamp);
    }

    /// <summary>Returns the time since the last success, or null if there was none.</summary>
    public TimeSpan? GetAge(TimeProvider time) =>
        Volatile.Read(ref latest) is not Never and var timestamp ? time.GetElapsedTime(timestamp) : null;
}
