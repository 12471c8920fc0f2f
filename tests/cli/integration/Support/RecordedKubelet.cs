using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Support;

/// <summary>Serves the logs of pods with the options of core/v1 PodLogOptions. This class is thread-safe.</summary>
internal sealed class RecordedKubelet
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<string, LogFile> current = new();
    private readonly ConcurrentDictionary<string, LogFile> previous = new();
    private int generation;

    /// <summary>The pods whose requests get an error, as on a dead node.</summary>
    public HashSet<string> UnreachablePods { get; } = [];

    /// <summary>The responses start only when this task has completed.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    public void Write(string pod, DateTimeOffset received, string text) =>
        current.GetOrAdd(pod, _ => new LogFile()).Lines.Enqueue((received, text));

    /// <summary>Stops a pod's container, which ends its streams, and starts a new one with an empty log.</summary>
    public void Restart(string pod)
    {
        var stopped = current.GetOrAdd(pod, _ => new LogFile());
        previous[pod] = stopped;
        current[pod] = new LogFile();
        stopped.IsClosed = true;
    }

    /// <summary>Aborts the connections that follow a log.</summary>
    public void BreakConnections() => Interlocked.Increment(ref generation);

    public async Task HandleAsync(HttpContext context, string pod)
    {
        var query = context.Request.Query;
        var startGeneration = Volatile.Read(ref generation);
        await Gate.WaitAsync(context.RequestAborted);
        var file = query["previous"] == "true" ? previous.GetValueOrDefault(pod) : current.GetOrAdd(pod, _ => new());
        if (file is null || UnreachablePods.Contains(pod))
        {
            context.Response.StatusCode = file is null ? 400 : 500;
            var message = file is null ? "previous terminated container not found" : "dial tcp: no route to host";
            await context.Response.WriteAsync(
                $$"""{"kind":"Status","message":"{{message}}"}""", context.RequestAborted);
            return;
        }

        _ = DateTimeOffset.TryParse(query["sinceTime"], CultureInfo.InvariantCulture, out var since);
        var position = int.TryParse(query["tailLines"], out var tail) ? Math.Max(file.Lines.Count - tail, 0) : 0;
        var limit = int.TryParse(query["limitBytes"], out var limitBytes) ? limitBytes : int.MaxValue;
        while (startGeneration == Volatile.Read(ref generation))
        {
            var isLast = file.IsClosed || query["follow"] != "true";
            var lines = file.Lines.Skip(position).ToList();
            position += lines.Count;
            var text = string.Concat(lines.Where(line => line.Received >= since).Select(Format));
            await context.Response.WriteAsync(text[..Math.Min(text.Length, limit)], context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
            if (isLast)
                return;
            await Task.Delay(PollInterval, TimeProvider.System, context.RequestAborted);
        }

        context.Abort();
    }

    /// <summary>The kubelet writes nine decimals, and the offset of the node's time zone.</summary>
    private static string Format((DateTimeOffset Received, string Text) line)
    {
        var time = line.Received.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'42'K", CultureInfo.InvariantCulture);
        return $"{time.Replace("+00:00", "Z", StringComparison.Ordinal)} {line.Text}\n";
    }

    private sealed class LogFile
    {
        public volatile bool IsClosed;

        public ConcurrentQueue<(DateTimeOffset Received, string Text)> Lines { get; } = new();
    }
}
