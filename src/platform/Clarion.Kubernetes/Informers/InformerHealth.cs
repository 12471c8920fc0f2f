using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// How an informer is, and its log lines: one when that changes, none while it stays. Its loop waits here, so that it
/// is seen to iterate also while it waits for something that may never come.
/// </summary>
internal sealed class InformerHealth(string resource, TimeProvider time, ILogger logger)
{
    private readonly HashSet<(ObjectKey Key, string? Version)> told = [];
    private ApiError? problem;
    private bool wasComplete;
    private bool hasLoggedListFallback;
    private Task? tick;
    private long lastIteration = Instant.Now(time).Nanoseconds;

    public Instant LastIteration => new(Volatile.Read(ref lastIteration));

    public ApiError? Error => Volatile.Read(ref problem);

    public void Fails(ApiError error, bool isExpected = false)
    {
        var before = Interlocked.Exchange(ref problem, error);
        if (before?.Reason != error.Reason && !isExpected)
            logger.NotFollowing(resource, error.Message);
    }

    public void Works(int count)
    {
        var before = Interlocked.Exchange(ref problem, null);
        if (before is not null && wasComplete)
            logger.FollowingAgain(resource);
        if (!wasComplete)
            logger.Synced(resource, count);
        wasComplete = true;
    }

    /// <summary>Logs, once per informer, that a LIST succeeded after a streaming list had failed.</summary>
    public void ReportListFallback(string cause)
    {
        if (!hasLoggedListFallback)
            logger.FellBackToList(resource, cause);
        hasLoggedListFallback = true;
    }

    /// <summary>Waits for something until the next tick.</summary>
    /// <returns>Whether it is done.</returns>
    public async Task<bool> TickUntilAsync(Task something)
    {
        if (!something.IsCompleted)
        {
            // One delay serves many waits, so a busy loop starts no timer per change.
            tick ??= Task.Delay(ClientLimits.HeartbeatInterval, time, CancellationToken.None);
            if (await Task.WhenAny(something, tick) == tick)
                tick = null;
        }

        Volatile.Write(ref lastIteration, Instant.Now(time).Nanoseconds);
        return something.IsCompleted;
    }

    /// <summary>Waits for something as long as it takes, iterating.</summary>
    public async Task<TResult> IterateUntilAsync<TResult>(Task<TResult> something)
    {
        while (!await TickUntilAsync(something))
        {
        }

        return await something;
    }

    /// <summary>Looks whether a new state of an object could be read wholly.</summary>
    public void Look(ObjectMeta metadata)
    {
        if (metadata.Unreadable is not { } field)
            return;
        if (told.Count >= ClientLimits.UnreadableToldMax)
            told.Clear();
        if (told.Add((metadata.Key, metadata.ResourceVersion)))
            logger.ObjectIsUnreadable(resource, metadata.Key, field);
    }
}
