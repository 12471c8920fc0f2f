using System.Collections.Concurrent;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Checks every open <see cref="UpstreamSocket"/> of the process for silence. One thread scans all sockets, so a
/// request needs no timer. The thread sleeps while there are no sockets.
/// </summary>
internal static class SilenceMonitor
{
    /// <summary>The interval for the sockets to ready endpoints. Each check is a system call.</summary>
    private static readonly TimeSpan FullScanInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval for the sockets that are suspect or whose endpoint was removed.</summary>
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(200);

    private static readonly ConcurrentDictionary<UpstreamSocket, bool> Sockets = new();
    private static readonly AutoResetEvent ScanDue = new(initialState: false);
    private static readonly Lazy<Thread> Scanner = new(Start);
    private static volatile bool isAsleep = true;

    public static void Add(UpstreamSocket socket)
    {
        Sockets.TryAdd(socket, true);
        _ = Scanner.Value;
        if (isAsleep || socket.Endpoint.IsRemoved)
            ScanDue.Set();
    }

    public static void Remove(UpstreamSocket socket) => Sockets.TryRemove(socket, out _);

    /// <summary>Starts to watch the sockets of endpoints that have just been removed.</summary>
    public static void OnEndpointsRemoved() => ScanDue.Set();

    private static Thread Start()
    {
        var thread = new Thread(Run) { IsBackground = true, Name = "Silence monitor" };
        thread.UnsafeStart();
        return thread;
    }

    private static void Run()
    {
        var clock = RealTime.Clock;
        var fullScanAt = clock.GetTimestamp();
        while (true)
        {
            var isFullScan = clock.GetElapsedTime(fullScanAt) >= FullScanInterval;
            if (isFullScan)
                fullScanAt = clock.GetTimestamp();
            var isWatching = false;
            foreach (var (socket, _) in Sockets)
                isWatching |= socket.CloseIfSilent(onlyIfRemoved: !isFullScan);

            if (isWatching)
                Pause(WatchInterval);
            else
                WaitForScan(FullScanInterval - clock.GetElapsedTime(fullScanAt));
        }
    }

    /// <summary>Ignores signals, because a suspect endpoint must get the whole interval to reply.</summary>
    private static void Pause(TimeSpan span)
    {
        var startedAt = RealTime.Clock.GetTimestamp();
        while (span - RealTime.Clock.GetElapsedTime(startedAt) is { Ticks: > 0 } remaining)
            Wait(remaining);
    }

    private static void WaitForScan(TimeSpan untilFullScan)
    {
        // The flag is set first, so that a concurrent call of Add either reads it or is seen here.
        isAsleep = true;
        isAsleep = Sockets.IsEmpty;
        if (isAsleep)
            ScanDue.WaitOne();
        else
            Wait(untilFullScan);
        isAsleep = false;
    }

    private static void Wait(TimeSpan span) => ScanDue.WaitOne((int)Math.Max(0, Math.Ceiling(span.TotalMilliseconds)));
}
