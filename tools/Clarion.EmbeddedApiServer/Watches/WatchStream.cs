using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.EmbeddedApiServer.Watches;

/// <summary>
/// Streams the events of one watch. It has no event queue and tracks only its position in the change history.
/// </summary>
internal sealed class WatchStream(
    ObjectStore store, ServedKind kind, WatchQuery query, WatchEventWriter writer, TimeProvider time)
{
    private static readonly TimeSpan BookmarkInterval = TimeSpan.FromSeconds(60);

    // A bookmark shortly before the timeout lets the next watch resume where this watch ends.
    private static readonly TimeSpan FinalBookmarkLeadTime = TimeSpan.FromSeconds(2);

    // The extra time that a slow client has after the timeout to read the remaining events.
    private static readonly TimeSpan SlowClientGracePeriod = TimeSpan.FromSeconds(5);

    private readonly long startTimestamp = time.GetTimestamp();
    private long resourceVersion;
    private TimeSpan nextBookmarkTime;

    /// <summary>Runs until the watch times out, the client disconnects, or the watch's position is compacted.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var deadline = new TimeoutSource(query.Timeout + SlowClientGracePeriod, time, cancellationToken);
        try
        {
            await StreamAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Abort the connection. The client has stopped reading, so the stream cannot be ended cleanly.
            writer.Abort();
        }
    }

    private async Task StreamAsync(CancellationToken cancellationToken)
    {
        nextBookmarkTime = GetNextBookmarkTime();
        if (!await InitializeAsync(cancellationToken))
            return;
        for (var isFirst = true; Elapsed < query.Timeout; isFirst = false)
        {
            var (oldestVersion, changes, version, moreAvailable) = store.GetChangesAfter(kind, resourceVersion);
            if (changes is null)
            {
                if (isFirst)
                    await SendErrorAsync(
                        ApiFailure.Expired($"too old resource version: {resourceVersion} ({oldestVersion})"),
                        cancellationToken);
                return;
            }

            await SendAsync(changes, version, cancellationToken);
            if (changes.Count == 0)
                await WaitAsync(moreAvailable, cancellationToken);
        }
    }

    private TimeSpan Elapsed => time.GetElapsedTime(startTimestamp);

    /// <summary>
    /// Sends the initial events and sets the starting position. Returns <c>false</c> if the watch ended with an error.
    /// </summary>
    private async Task<bool> InitializeAsync(CancellationToken cancellationToken)
    {
        if (query is { IsWatchList: true, Version: { } minVersion }
            && !await store.WaitForVersionAsync(minVersion, time, cancellationToken))
        {
            await SendErrorAsync(ApiFailure.VersionTooLarge(minVersion, store.Version), cancellationToken);
            return false;
        }

        if (query.SendsInitialEvents)
        {
            var snapshot = store.List(kind);
            resourceVersion = snapshot.Version;
            foreach (var existing in snapshot.Objects.Where(query.Selector.Matches))
            {
                writer.WriteObject(ChangeType.Added, existing);
                if (writer.IsFull)
                    await writer.FlushAsync(cancellationToken);
            }

            if (query.AllowsBookmarks)
                writer.WriteBookmark(resourceVersion, isInitialEventsEnd: true);
        }
        else
        {
            resourceVersion = query.Version ?? store.Version;
        }

        await writer.FlushAsync(cancellationToken);
        return true;
    }

    private Task SendErrorAsync(ApiFailure failure, CancellationToken cancellationToken)
    {
        writer.WriteError(failure);
        return writer.FlushAsync(cancellationToken);
    }

    private async Task SendAsync(IReadOnlyList<StoreChange> changes, long version, CancellationToken cancellationToken)
    {
        foreach (var change in changes)
        {
            Send(change);
            resourceVersion = change.Current.ResourceVersion;
            if (writer.IsFull)
                await writer.FlushAsync(cancellationToken);
        }

        if (changes.Count == 0)
            resourceVersion = Math.Max(resourceVersion, version);
        if (query.AllowsBookmarks && Elapsed >= nextBookmarkTime)
        {
            writer.WriteBookmark(resourceVersion);
            nextBookmarkTime = GetNextBookmarkTime();
        }

        await writer.FlushAsync(cancellationToken);
    }

    /// <summary>
    /// Sends a change as seen through the selector: ADDED when an object starts to match, and DELETED when it stops
    /// matching.
    /// </summary>
    private void Send(StoreChange change)
    {
        var matchedBefore = change.Previous is { } previous && query.Selector.Matches(previous);
        var matchesNow = change.Type != ChangeType.Deleted && query.Selector.Matches(change.Current);
        if (matchesNow)
            writer.WriteObject(matchedBefore ? ChangeType.Modified : ChangeType.Added, change.Current);
        else if (matchedBefore)
            writer.WriteObject(ChangeType.Deleted, change.Type == ChangeType.Deleted
                ? change.Current
                : change.Previous!.WithResourceVersion(change.Current.ResourceVersion));
    }

    private async Task WaitAsync(Task moreAvailable, CancellationToken cancellationToken)
    {
        var wakeTime = query.AllowsBookmarks && nextBookmarkTime < query.Timeout ? nextBookmarkTime : query.Timeout;
        var remaining = wakeTime - Elapsed;
        if (remaining > TimeSpan.Zero)
            await moreAvailable.WaitAsync(remaining, time, cancellationToken).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private TimeSpan GetNextBookmarkTime()
    {
        var periodicBookmarkTime = Elapsed + BookmarkInterval;
        var finalBookmarkTime = query.Timeout - FinalBookmarkLeadTime;
        return finalBookmarkTime > Elapsed && finalBookmarkTime < periodicBookmarkTime
            ? finalBookmarkTime
            : periodicBookmarkTime;
    }
}
