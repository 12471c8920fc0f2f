using System.Buffers;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Kubernetes.Informers;

/// <summary>Applies the events of one watch to the cache until the watch ends.</summary>
internal sealed class WatchReader<T>(
    ObjectKind<T> kind, InformerCache<T> cache, InformerHealth health, TimeProvider time)
    where T : class, IObject
{
    public string ResourceVersion { get; private set; } = "";

    public ApiError? Error { get; private set; }

    /// <summary>Gets whether the initial events have been read. Always true for a resumed watch.</summary>
    public bool HasReadInitialEvents { get; private set; }

    private TimeSpan IdleTimeout =>
        HasReadInitialEvents ? ClientLimits.WatchIdleTimeout : ClientLimits.InitialWatchIdleTimeout;

    /// <param name="resumeVersion">The resourceVersion that the watch resumes at, or null for a streaming list.</param>
    /// <param name="cancellationToken">Cancels reading with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>
    /// True if the watch can resume at <see cref="ResourceVersion"/>: the API server closed it, or it broke shortly
    /// after the connection received data. False if a relist is needed: an error occurred, or the API server may have
    /// been replaced by one with older state, for example after a restore.
    /// </returns>
    public async Task<bool> ReadAsync(
        WatchResponse watch, ApiOperation operation, string? resumeVersion, CancellationToken cancellationToken)
    {
        ResourceVersion = resumeVersion ?? "";
        HasReadInitialEvents = resumeVersion is not null;
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(watch.Replaced, cancellationToken);
        var lastReadAt = Instant.Now(time);
        var initialDeadline = lastReadAt + ClientLimits.StreamingListTimeout;
        var isIdleTimeout = false;
        try
        {
            while (true)
            {
                var readTask = watch.Reader.ReadAsync(linkedSource.Token).AsTask();
                while (!await health.WaitOneTickAsync(readTask))
                {
                    isIdleTimeout = Instant.Now(time) - lastReadAt > IdleTimeout;
                    if (isIdleTimeout)
                        await linkedSource.CancelAsync();
                }

                var readResult = await readTask;
                lastReadAt = Instant.Now(time);
                watch.Connection.RecordActivity(lastReadAt);
                if (!Consume(readResult.Buffer, operation, out var remaining))
                    return false;
                watch.Reader.AdvanceTo(remaining.Start, remaining.End);
                if (readResult.IsCompleted)
                    return true;
                if (!HasReadInitialEvents && lastReadAt > initialDeadline)
                    return false;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return !isIdleTimeout && WasRecentlyActive(watch);
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException or InvalidDataException)
        {
            return WasRecentlyActive(watch);
        }
        finally
        {
            cache.SignalSubscribers();
        }
    }

    private bool WasRecentlyActive(WatchResponse watch) =>
        Instant.Now(time) - watch.Connection.LastActivity < ClientLimits.WatchResumeWindow;

    /// <returns>False if the watch must end because of an error or an invalid or oversized event.</returns>
    private bool Consume(ReadOnlySequence<byte> buffer, ApiOperation operation, out ReadOnlySequence<byte> remaining)
    {
        remaining = buffer;
        while (remaining.PositionOf((byte)'\n') is { } lineEnd)
        {
            if (!WatchEventParser.TryParse(remaining.Slice(0, lineEnd), kind, operation, out var watchEvent)
                || !Apply(watchEvent))
                return false;
            remaining = remaining.Slice(remaining.GetPosition(1, lineEnd));
        }

        cache.SignalSubscribers();
        return remaining.Length <= ClientLimits.MaxWatchLineBytes;
    }

    private bool Apply(in WatchEvent<T> watchEvent)
    {
        if (watchEvent.Error is not null)
        {
            Error = watchEvent.Error;
            return false;
        }

        if (watchEvent.Changed is { } changed)
        {
            cache.Put(changed);
            health.WarnIfUnreadable(changed.Metadata);
        }

        if (watchEvent.Deleted is { } deleted)
            cache.Remove(deleted.Metadata.Key);
        if (watchEvent.ResourceVersion.Length > 0)
            ResourceVersion = watchEvent.ResourceVersion;
        if (watchEvent.IsInitialEventsEnd && !HasReadInitialEvents)
        {
            cache.CompleteRelist();
            health.ReportHealthy(cache.Store.Count);
            HasReadInitialEvents = true;
        }

        return true;
    }
}
