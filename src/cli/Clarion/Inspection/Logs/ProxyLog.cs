using System.Runtime.CompilerServices;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection.Logs;

/// <summary>
/// Reads the requests in the log of one proxy pod. Each read continues where the last one ended, also after a restart
/// of the container. Only one read may run at a time.
/// </summary>
internal sealed class ProxyLog(ClusterSession session, ComponentPod pod, LogWindow window)
{
    /// <summary>The idle timeout of a response that does not wait for new lines.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long after its end a request, or the warning that it was dropped, can reach the log.</summary>
    private static readonly TimeSpan MaxWriteDelay = TimeSpan.FromSeconds(15);

    private readonly LogCursor cursor = new();
    private int knownRestarts;
    private bool hasRead;
    private long droppedLines;

    /// <summary>The latest state of the pod.</summary>
    public ComponentPod Pod { get; set; } = pod;

    public AccessLogSettings Settings =>
        AccessLogSettings.FromArguments(ComponentContainer.Find(Pod.Object)?.Args ?? []);

    /// <summary>
    /// The time from which the log is complete. It is null until the first read has succeeded, and the time of that
    /// read if the log was empty.
    /// </summary>
    public DateTimeOffset? Start { get; private set; }

    /// <summary>The reason why the last read failed or ended early, or null.</summary>
    public ApiError? Error { get; private set; }

    /// <summary>The number of lines that the proxy has reported as dropped. Any thread may read it.</summary>
    public long DroppedLines => Interlocked.Read(ref droppedLines);

    public int UnreadableLines { get; private set; }

    /// <summary>Whether the lines that were read contain a request, whether or not it was selected.</summary>
    public bool HasRequests { get; private set; }

    /// <summary>Returns the requests in the window that no earlier read has returned.</summary>
    /// <param name="follows">Whether to wait for new lines until the container stops or the connection breaks.</param>
    public async IAsyncEnumerable<LoggedRequest> ReadAsync(
        bool follows, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var restarts = Pod.Object.Status.ContainerStatuses?.Sum(status => status.RestartCount) ?? 0;
        var query = new PodLogQuery(ComponentContainer.Find(Pod.Object)?.Name)
        {
            TailLines = hasRead ? null : window.TailLines,
        };
        if (restarts > knownRestarts && query.TailLines is null)
        {
            // The kubelet may have removed the previous container, so this read can fail without consequence.
            await foreach (var request in ReadResponseAsync(query with { IsPrevious = true }, cancellationToken))
                yield return request;
        }

        if (Start is null && (window.Since ?? cursor.Time) is not null && query.TailLines is null)
            Start = await ReadStartAsync(query, cancellationToken);
        await foreach (var request in ReadResponseAsync(query with { Follows = follows }, cancellationToken))
            yield return request;
        if (Error is null)
            knownRestarts = restarts;
    }

    private async IAsyncEnumerable<LoggedRequest> ReadResponseAsync(
        PodLogQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var result = await session.Client.Raw.OpenLogAsync(
            Pod.Object.Metadata.Key, query with { Since = cursor.Time ?? window.Since }, cancellationToken);
        if (!query.IsPrevious)
            Error = result.Error;
        if (!result.TryGet(out var stream, out _))
            yield break;

        await using (stream)
        {
            var reader = new KubeletLogReader(stream);
            cursor.BeginResponse();
            while (!(cursor.Time - MaxWriteDelay > window.Until) && await FillAsync(reader, query, cancellationToken))
            {
                while (ReadRequest(reader, query) is { } request)
                    yield return request;
            }
        }

        if (!query.IsPrevious && Error is null)
        {
            hasRead = true;
            Start ??= session.Time.GetUtcNow();
        }
    }

    /// <summary>Reads the time of the first line, which a response that starts later does not reveal.</summary>
    private async Task<DateTimeOffset?> ReadStartAsync(PodLogQuery query, CancellationToken cancellationToken)
    {
        var result = await session.Client.Raw.OpenLogAsync(
            Pod.Object.Metadata.Key, query with { LimitBytes = KubeletLogReader.MaxPrefixBytes }, cancellationToken);
        if (!result.TryGet(out var stream, out _))
            return null;
        await using (stream)
        {
            var reader = new KubeletLogReader(stream);
            while (await FillAsync(reader, query, cancellationToken))
            {
                if (reader.RemainderTime is { } time)
                    return time;
            }

            return null;
        }
    }

    /// <returns>False if the response has ended. <see cref="Error"/> is set if it ended early.</returns>
    private async ValueTask<bool> FillAsync(
        KubeletLogReader reader, PodLogQuery query, CancellationToken cancellationToken)
    {
        using var timeout = new TimeoutSource(
            query.Follows ? Timeout.InfiniteTimeSpan : IdleTimeout, session.Time, cancellationToken);
        string? cause;
        try
        {
            if (await reader.FillAsync(timeout.Token))
                return true;
            cause = reader.RemainderError;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            cause = $"no data for {IdleTimeout.TotalSeconds} s";
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException or InvalidDataException
            or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            cause = exception.GetBaseException().Message;
        }

        if (cause is not null && !query.IsPrevious)
            Error = new ApiError(ApiErrorReason.Unreachable, 0, $"the log of {Pod.Name} ended early: {cause}");
        return false;
    }

    /// <returns>The next request among the buffered lines, or null if there is none.</returns>
    private LoggedRequest? ReadRequest(KubeletLogReader reader, PodLogQuery query)
    {
        while (reader.TryReadLine(out var time, out var text))
        {
            if (time is not { } received)
            {
                UnreadableLines++;
                continue;
            }

            if (!query.IsPrevious)
                Start ??= received;
            if (!cursor.Advance(received))
                continue;
            var line = ProxyLogLine.Parse(text, received);
            if (line.DroppedLines > 0)
                Interlocked.Add(ref droppedLines, line.DroppedLines);
            if (line.IsUnreadable)
                UnreadableLines++;
            if (line.Request is not { } request)
                continue;
            HasRequests = true;
            request.Proxy = Pod.Name;
            if (!(request.Time < window.Since || request.Time > window.Until))
                return request;
        }

        return null;
    }
}

/// <summary>The part of each proxy's log to read. A null property sets no limit.</summary>
/// <param name="TailLines">The number of lines from the end of the log with which the first read starts.</param>
internal sealed record LogWindow(DateTimeOffset? Since = null, DateTimeOffset? Until = null, int? TailLines = null);
