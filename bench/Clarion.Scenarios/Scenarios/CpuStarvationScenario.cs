using System.Globalization;
using Clarion.Primitives;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Starves the speakers of CPU time with competing busy loops. Their nodes keep forwarding traffic, so no address
/// should fail over. Requires the cgroup v1 CPU controller.
/// </summary>
internal static class CpuStarvationScenario
{
    private const string Address = BenchmarkCluster.AddressPrefix + "250";
    private const int BusyLoopCount = 4;

    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation)
    {
        await using var cluster = await BenchmarkCluster.StartAsync([], cancellation);
        await cluster.Clarion.InstallAsync(cancellation);
        await cluster.AddPoolAndWebServerAsync(cancellation);
        await cluster.Api.CreateServiceAsync("starved", Address, allocateNodePorts: true, cancellation);
        await cluster.GetAnnouncingNodeAsync(Address, cancellation);
        return
        [
            .. await StarveAsync(cluster, shares: 2, TimeSpan.FromMinutes(10), "<= 3 s", cancellation),
            .. await StarveAsync(cluster, shares: 102, TimeSpan.FromMinutes(2), "<= 0.6 s", cancellation),
        ];
    }

    private static async Task<IEnumerable<BenchmarkResult>> StarveAsync(
        BenchmarkCluster cluster, int shares, TimeSpan duration, string target, CancellationToken cancellation)
    {
        foreach (var pod in await cluster.Clarion.GetPodsAsync(cancellation))
        {
            if (pod.Component != "speaker")
                continue;
            var cgroupPath = $"/sys/fs/cgroup/cpu/clarion-bench-{shares}-{pod.Node}";
            Directory.CreateDirectory(cgroupPath);
            await File.WriteAllTextAsync($"{cgroupPath}/cpu.shares", $"{shares}", cancellation);
            foreach (var processId in LabCluster.GetProcessIds(pod.ContainerId))
                await File.WriteAllTextAsync($"{cgroupPath}/cgroup.procs", $"{processId}", cancellation);
        }

        var arpClient = await ArpProber.CreateAsync(cluster.Lab.Client, cancellation);
        // A higher request rate would flood a speaker that gets one millisecond of CPU time per second.
        arpClient.PauseMillis = 100;
        using var probeCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var repliesTask = arpClient.CollectRepliesAsync(IpAddress.ParseOrThrow(Address), probeCancellation.Token);
        var loops = Enumerable.Range(0, BusyLoopCount)
            .Select(_ => new Command("sh", "-c", "while :; do :; done") { TimeLimit = duration * 2 }.Start()).ToList();
        try
        {
            await Task.Delay(duration, TimeProvider.System, cancellation);
        }
        finally
        {
            foreach (var loop in loops)
                await loop.DisposeAsync();
        }

        await probeCancellation.CancelAsync();
        var replies = await repliesTask;
        var sample = new DurationSample();
        sample.Add(ArpProbeReply.GetLongestSilence(replies));
        var label = $"{duration.TotalMinutes} min with cpu.shares {shares} and {BusyLoopCount} busy loops";
        return
        [
            new BenchmarkResult(
                $"{label}: addresses that moved",
                (replies.DistinctBy(reply => reply.Mac).Count() - 1).ToString(CultureInfo.InvariantCulture),
                "0"),
            new BenchmarkResult($"{label}: longest gap in ARP replies", sample.Median, target),
        ];
    }
}
