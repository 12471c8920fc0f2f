using Clarion.Announcing.Layer2;
using Clarion.Linux.Links;
using Clarion.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Benchmarks.ArpRoundTrip;

/// <summary>
/// Runs the layer 2 announcer in isolation. For each line on standard input, prints the bytes allocated so far.
/// </summary>
internal static class ResponderProcess
{
    public static async Task RunAsync(string address)
    {
        using var stopSource = new CancellationTokenSource();
        var monitor = new LinkMonitor(TimeProvider.System, NullLogger<LinkMonitor>.Instance);
        var announcer = new Layer2Announcer(
            monitor,
            new Layer2Options(),
            TimeProvider.System,
            NullLogger<Layer2Announcer>.Instance,
            outcomes => Console.WriteLine("ready"));
        var ip = IpAddress.ParseOrThrow(address);
        announcer.Announce(
            SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty.SetItem(ip, new AnnouncedAddress(ip, [])));
        var runTask = Task.WhenAll(monitor.RunAsync(stopSource.Token), announcer.RunAsync(stopSource.Token));
        while (await Console.In.ReadLineAsync(CancellationToken.None) is not null)
            Console.WriteLine(GC.GetTotalAllocatedBytes(precise: true));
        await stopSource.CancelAsync();
        await runTask;
    }
}
