using System.Buffers;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Kubernetes.Informers;

/// <summary>Reads one open watch into the cache, until it ends in whatever way.</summary>
internal sealed class WatchReader<T>(ObjectKind<T> kind, Cache<T> cache, InformerHealth health, TimeProvider time)
    where T : class, IObject
{
    public string ResourceVersion { get; private set; } = "";

    public ApiError? Error { get; private set; }

    /// <summary>Whether all there was at the beginning has been read.</summary>
    public bool IsPastInitial { get; private set; }

    private TimeSpan SilenceMax =>
        IsPastInitial ? ClientLimits.WatchSilenceMax : ClientLimits.WatchSilenceMaxInitially;

    /// <param name="resumedAt">The version that it resumes at; null when it begins with all objects.</param>
    /// <param name="cancellationToken">Ends it with an exception.</param>
    /// <returns>
    /// Whether to go on where it stands: the API server ended it, or it broke just after a sign of life. Else there is
    /// an error, or room for the API server to have been replaced by one that knows less, as after a restore.
    /// </returns>
    public async Task<bool> ReadAsync(
        OpenWatch watch, ApiOperation operation, string? resumedAt, CancellationToken cancellationToken)
    {
        (ResourceVersion, IsPastInitial) = (resumedAt ?? "", resumedAt is not null);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(watch.Replaced, cancellationToken);
        var lastLine = Instant.Now(time);
        var initialDeadline = lastLine + ClientLimits.StreamingListTimeout;
        var isSilent = false;
        try
        {
            while (true)
            {
                var reading = watch.Reader.ReadAsync(either.Token).AsTask();
                while (!await health.TickUntilAsync(reading))
                {
                    isSilent = Instant.Now(time) - lastLine > SilenceMax;
                    if (isSilent)
                        await either.CancelAsync();
                }

                var read = await reading;
                lastLine = Instant.Now(time);
                watch.Connection.Sign(lastLine);
                if (!Consume(read.Buffer, operation, out var rest))
                    return false;
                watch.Reader.AdvanceTo(rest.Start, rest.End);
                if (read.IsCompleted)
                    return true;
                if (!IsPastInitial && lastLine > initialDeadline)
                    return false;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return !isSilent && IsAlive(watch);
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException or InvalidDataException)
        {
            return IsAlive(watch);
        }
        finally
        {
            cache.SignalSubscribers();
        }
    }

    private bool IsAlive(OpenWatch watch) =>
        Instant.Now(time) - watch.Connection.LastSign < ClientLimits.SignOfLifeAgeMax;

    /// <returns>False when the watch cannot go on.</returns>
    private bool Consume(ReadOnlySequence<byte> buffer, ApiOperation operation, out ReadOnlySequence<byte> rest)
    {
        rest = buffer;
        while (rest.PositionOf((byte)'\n') is { } end)
        {
            if (!WatchLine.TryParse(rest.Slice(0, end), kind, operation, out var watchEvent) || !Apply(watchEvent))
                return false;
            rest = rest.Slice(rest.GetPosition(1, end));
        }

        cache.SignalSubscribers();
        return rest.Length <= ClientLimits.WatchLineBytesMax;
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
            health.Look(changed.Metadata);
        }

        if (watchEvent.Deleted is { } deleted)
            cache.Remove(deleted.Metadata.Key);
        if (watchEvent.ResourceVersion.Length > 0)
            ResourceVersion = watchEvent.ResourceVersion;
        if (watchEvent.IsInitialEnd && !IsPastInitial)
        {
            cache.EndView();
            health.Works(cache.Store.Count);
            IsPastInitial = true;
        }

        return true;
    }
}
