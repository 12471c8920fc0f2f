using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Tracks an informer's health and logs only when it changes. The informer's loop awaits its tasks through this class,
/// which keeps the heartbeat going during long waits.
/// </summary>
internal sealed class InformerHealth(string resource, TimeProvider time, ILogger logger)
{
    private readonly HashSet<(ObjectKey Key, string? Version)> loggedUnreadable = [];
    private ApiError? currentError;
    private bool hasSynced;
    private bool hasLoggedListFallback;
    private Task? heartbeatDelay;
    private long lastIterationNanoseconds = Instant.Now(time).Nanoseconds;

    public Instant LastIteration => new(Volatile.Read(ref lastIterationNanoseconds));

    public ApiError? Error => Volatile.Read(ref currentError);

    public void ReportError(ApiError error, bool isExpected = false)
    {
        var previous = Interlocked.Exchange(ref currentError, error);
        if (previous?.Reason != error.Reason && !isExpected)
            logger.WatchFailed(resource, error.Message);
    }

    public void ReportHealthy(int objectCount)
    {
        var previous = Interlocked.Exchange(ref currentError, null);
        if (previous is not null && hasSynced)
            logger.WatchRecovered(resource);
        if (!hasSynced)
            logger.Synced(resource, objectCount);
        hasSynced = true;
    }

    /// <summary>Logs, once per informer, that a LIST succeeded after a streaming list had failed.</summary>
    public void ReportListFallback(string cause)
    {
        if (!hasLoggedListFallback)
            logger.FellBackToList(resource, cause);
        hasLoggedListFallback = true;
    }

    /// <summary>Waits until a task completes or the heartbeat interval elapses, then updates the heartbeat.</summary>
    /// <returns>Whether the task has completed.</returns>
    public async Task<bool> WaitOneTickAsync(Task task)
    {
        if (!task.IsCompleted)
        {
            // Reuse the delay across waits, so that a busy loop does not start a timer for every change.
            heartbeatDelay ??= Task.Delay(ClientLimits.HeartbeatInterval, time, CancellationToken.None);
            if (await Task.WhenAny(task, heartbeatDelay) == heartbeatDelay)
                heartbeatDelay = null;
        }

        Volatile.Write(ref lastIterationNanoseconds, Instant.Now(time).Nanoseconds);
        return task.IsCompleted;
    }

    /// <summary>Waits for a task without a time limit and keeps updating the heartbeat.</summary>
    public async Task<TResult> WaitWithHeartbeatAsync<TResult>(Task<TResult> task)
    {
        while (!await WaitOneTickAsync(task))
        {
        }

        return await task;
    }

    /// <summary>Logs a warning, once per resourceVersion, if a field of an object could not be deserialized.</summary>
    public void WarnIfUnreadable(ObjectMeta metadata)
    {
        if (metadata.Unreadable is not { } field)
            return;
        if (loggedUnreadable.Count >= ClientLimits.MaxLoggedUnreadableObjects)
            loggedUnreadable.Clear();
        if (loggedUnreadable.Add((metadata.Key, metadata.ResourceVersion)))
            logger.InvalidFieldIgnored(resource, metadata.Key, field);
    }
}
