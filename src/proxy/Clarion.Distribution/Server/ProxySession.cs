using Clarion.Hosting.Loops;
using Clarion.Routing.Distribution;

namespace Clarion.Distribution.Server;

/// <summary>
/// Runs the controller's side of an authenticated connection to a proxy. <see cref="SnapshotMessages"/> describes the
/// protocol.
/// </summary>
public sealed class ProxySession(Stream proxy, SnapshotSource source, ProxyRegistry registry, TimeProvider time)
{
    /// <summary>
    /// The number of versions that a proxy can fall behind before it gets a complete snapshot instead of each delta.
    /// This bounds the deltas that a slow proxy keeps in the controller's memory.
    /// </summary>
    private const int MaxVersionsBehind = 1_000;

    private const int ChunkBytes = 64 * 1024;

    /// <summary>
    /// The timeout for writing one chunk. It is generous, because a proxy does not read while it applies a snapshot.
    /// </summary>
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(60);

    private readonly bool isLeader = registry.IsLeader;

    /// <summary>Runs until the connection ends or this replica loses its leadership.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await WriteAsync(SnapshotMessages.Encode(new ControllerGreeting(isLeader)), cancellationToken);
        var first = await ReadReportAsync(cancellationToken);
        string? error = null;
        try
        {
            registry.OnReport(this, first);
            await Supervisor.RunTogetherAsync(
                cancellationToken,
                token => SendChangesAsync(first, token),
                token => ReceiveReportsAsync(first.Pod, token));
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            // A proxy closes its connection when it stops or moves to the leader.
            if (exception is not EndOfStreamException)
                error = exception.Message;
        }
        finally
        {
            registry.OnDisconnected(this, first.Pod, error);
        }
    }

    private async Task ReceiveReportsAsync(string pod, CancellationToken cancellationToken)
    {
        while (true)
            registry.OnReport(this, await ReadReportAsync(cancellationToken) with { Pod = pod });
    }

    private async Task<ProxyReport> ReadReportAsync(CancellationToken cancellationToken)
    {
        var report = await SnapshotMessages.ReceiveAsync(
            proxy, SnapshotJson.Default.ProxyReport, SnapshotMessages.MaxReportBytes, time, cancellationToken);
        if (report is not { Pod.Length: <= SnapshotMessages.MaxPodNameLength, Version: not null, Errors: not null }
            || report.Errors.Any(error => error is not { Subject: not null, Message: not null }))
            throw new InvalidDataException("The proxy's report lacks a required field or has an invalid pod name.");
        return report.Truncate();
    }

    /// <summary>Sends the full snapshot unless the proxy already has it, then streams deltas and heartbeats.</summary>
    /// <param name="first">The report with the proxy's snapshot version and format.</param>
    private async Task SendChangesAsync(ProxyReport first, CancellationToken cancellationToken)
    {
        var version = source.Version;
        byte[]? message = null;
        if (version.Name != first.Version)
            (message, version) = source.GetFullSnapshot();
        Task? heartbeatTimer = null;

        // A former leader disconnects its proxies, so that they look for the new leader.
        while (!isLeader || registry.IsLeader)
        {
            var bytes = message is null ? SnapshotMessages.Heartbeat : SnapshotFormat.Convert(message, first.Format);
            await WriteAsync(bytes, cancellationToken);
            message = null;
            // Keep the heartbeat timer across changes, so that a busy cluster does not start a timer for each change.
            heartbeatTimer ??= Task.Delay(SnapshotMessages.HeartbeatInterval, time, cancellationToken);
            if (await Task.WhenAny(version.Next, heartbeatTimer) == heartbeatTimer)
            {
                await heartbeatTimer;
                heartbeatTimer = null;
                continue;
            }

            (message, version) = await version.Next;
            if (message is null || source.Version.Number - version.Number > MaxVersionsBehind)
                (message, version) = source.GetFullSnapshot();
        }
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        using var timeout = new TimeoutSource(WriteTimeout, time, cancellationToken);
        try
        {
            while (message.Length > 0)
            {
                var chunk = message[..Math.Min(message.Length, ChunkBytes)];
                await proxy.WriteAsync(chunk, timeout.Token);
                timeout.Restart(WriteTimeout);
                message = message[chunk.Length..];
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"The proxy read no data for {WriteTimeout.TotalSeconds:0}s.");
        }
    }
}
