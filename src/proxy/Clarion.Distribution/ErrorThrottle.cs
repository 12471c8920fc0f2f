using Microsoft.Extensions.Logging;

namespace Clarion.Distribution;

/// <summary>Lets each distinct error through to the log once per interval. The class is thread-safe.</summary>
public sealed class ErrorThrottle(TimeProvider time, ILogger logger)
{
    /// <summary>The maximum number of distinct errors per interval. It bounds both the memory and the log.</summary>
    internal const int MaxErrorsPerInterval = 500;

    internal static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    private readonly Lock gate = new();
    private readonly HashSet<string> logged = new(StringComparer.Ordinal);
    private long intervalStart = time.GetTimestamp();

    public bool ShouldLog(string error)
    {
        lock (gate)
        {
            if (time.GetElapsedTime(intervalStart) >= Interval)
            {
                logged.Clear();
                intervalStart = time.GetTimestamp();
            }

            if (logged.Count == MaxErrorsPerInterval || !logged.Add(error))
                return false;
            if (logged.Count == MaxErrorsPerInterval)
                Log.ErrorsSuppressed(logger, MaxErrorsPerInterval, Interval.TotalMinutes);
            return true;
        }
    }
}
