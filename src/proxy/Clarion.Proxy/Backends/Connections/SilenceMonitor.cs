using System.Collections.Concurrent;
using Clarion.Proxy.Capacity.Cpu;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Checks every open <see cref="UpstreamSocket"/> of the process for silence. One loop scans all sockets, so a request
/// needs no timer.
/// </summary>
internal static class SilenceMonitor
{
    /// <summary>
    /// Sockets to ready endpoints are checked only in every fifth scan, because each check is a system call.
    /// </summary>
    private const int ScansPerFullScan = 5;

    private static readonly TimeSpan ScanInterval = TimeSpan.FromMilliseconds(200);

    private static readonly ConcurrentDictionary<UpstreamSocket, bool> Sockets = new();

    private static int isStarted;

    public static void Add(UpstreamSocket socket)
    {
        Sockets.TryAdd(socket, true);
        if (Interlocked.Exchange(ref isStarted, 1) == 0)
            _ = RunAsync();
    }

    public static void Remove(UpstreamSocket socket) => Sockets.TryRemove(socket, out _);

    private static async Task RunAsync()
    {
        using var timer = new PeriodicTimer(ScanInterval, RealTime.Clock);
        for (var scan = 0L; await timer.WaitForNextTickAsync(); scan++)
        {
            foreach (var (socket, _) in Sockets)
                socket.CloseIfSilent(onlyIfRemoved: scan % ScansPerFullScan != 0);
        }
    }
}
