namespace Clarion.Membership.ControlPlane;

/// <summary>The result of one request for <c>/readyz</c>.</summary>
public enum ReadyzResult
{
    Passed,

    /// <summary>The request is taking long. The API server keeps its level, but is not stable.</summary>
    Slow,

    /// <summary>The request timed out or got an error.</summary>
    Failed,

    ConnectionRefused,
}

/// <summary>
/// Derives the health of an API server from its checks. Short failures are tolerated, because moving the VIP during an
/// overload resets every client and makes the overload worse.
/// </summary>
public sealed class ApiServerHealthTracker
{
    private static readonly TimeSpan DegradedAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FlappingAfter = TimeSpan.FromSeconds(30);

    private ApiServerLevel level = ApiServerLevel.Down;
    private ReadyzResult previous = ReadyzResult.ConnectionRefused;
    private Instant passingSince;
    private Instant lastPassedAt;
    private Instant? unstableSince;

    /// <summary>Whether the API server has been Ready for 30 s without becoming stable.</summary>
    public bool IsFlapping => lastPassedAt - unstableSince >= FlappingAfter;

    /// <summary>Records the latest result, and returns the resulting health.</summary>
    public ApiServerHealth Record(ReadyzResult result, Instant now)
    {
        if (result == ReadyzResult.Passed)
        {
            if (previous != ReadyzResult.Passed)
                passingSince = now;
            lastPassedAt = now;
            level = ApiServerLevel.Ready;
        }
        else if (result == ReadyzResult.ConnectionRefused && previous == result)
        {
            level = ApiServerLevel.Down;
        }
        else if (result != ReadyzResult.Slow && (level == ApiServerLevel.Down || now - lastPassedAt >= DegradedAfter))
        {
            level = ApiServerLevel.Degraded;
        }

        previous = result;
        var isStable = result == ReadyzResult.Passed && now - passingSince >= StableAfter;
        var isReadyButUnstable = level == ApiServerLevel.Ready && !isStable;
        if (isReadyButUnstable)
            unstableSince ??= now;
        else
            unstableSince = null;
        return new ApiServerHealth(level, isStable);
    }
}
