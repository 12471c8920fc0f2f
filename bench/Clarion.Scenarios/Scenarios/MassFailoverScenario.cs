using System.Globalization;
using Clarion.Scenarios.Lan;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;

namespace Clarion.Scenarios.Scenarios;

/// <summary>Measures the failover of thousands of addresses from a dead node to a single other node.</summary>
internal static class MassFailoverScenario
{
    private const int ServiceCount = 2_500;
    private const string ExcludeLabel = "node.kubernetes.io/exclude-from-external-load-balancers";

    private const string Pool =
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: many, namespace: metallb-system}
        spec: {addresses: [10.91.0.0/20]}
        """;

    /// <summary>
    /// How long to capture announcements. This is long enough for the first announcement of every address.
    /// </summary>
    private static readonly TimeSpan ObservationTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(30);

    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation)
    {
        await using var cluster = await BenchmarkCluster.StartAsync([], cancellation);
        await cluster.Clarion.InstallAsync(cancellation);
        await cluster.AddPoolAndWebServerAsync(cancellation);
        await cluster.Lab.RunShellAsync("kubectl delete -n metallb-system ipaddresspool lan", cancellation);
        await cluster.Lab.ApplyAsync(Pool, cancellation);
        var owner = cluster.Lab.Nodes[0];
        var successor = cluster.Lab.Nodes[1];
        var excludedNode = cluster.Lab.Nodes[2];
        await cluster.Lab.RunShellAsync(
            $"kubectl label node {successor.Name} {excludedNode.Name} {ExcludeLabel}=", cancellation);
        await BenchmarkApiServer.RunInParallelAsync(
            ServiceCount,
            async (i, token) =>
                await cluster.Api.CreateServiceAsync($"many-{i}", null, allocateNodePorts: false, token),
            cancellation);
        await Eventually.WaitUntilAsync(
            "all Services are announced", TimeSpan.FromMinutes(5),
            async token => (await cluster.Lab.RunShellAsync(
                "kubectl get servicel2status -A --no-headers | wc -l", token)).Trim(),
            count => count == ServiceCount.ToString(CultureInfo.InvariantCulture), cancellation);
        await cluster.Lab.RunShellAsync($"kubectl label node {successor.Name} {ExcludeLabel}-", cancellation);
        await cluster.Lab.RunShellAsync("kubectl delete pod -n metallb-system --all", cancellation);
        var pods = await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        await Task.Delay(SettleTime, TimeProvider.System, cancellation);
        var memoryBytes = pods.Where(pod => pod.Component == "speaker")
            .Max(pod => LabCluster.GetProcessIds(pod.ContainerId).Sum(PrivateMemory.GetBytes));

        using var captureCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var captureTask = new AnnouncementListener(cluster.Lab.Client).CaptureFirstAnnouncementsAsync(
            captureCancellation.Token);
        await LabCluster.PowerOffAsync(owner, cancellation);
        await Task.Delay(ObservationTime, TimeProvider.System, cancellation);
        await captureCancellation.CancelAsync();
        var announcementTimes = (await captureTask).Values.Order().ToList();
        if (announcementTimes.Count != ServiceCount)
            throw new InvalidOperationException(
                $"{announcementTimes.Count} of {ServiceCount} addresses were announced again");
        var sample = new DurationSample();
        sample.Add(TimeProvider.System.GetElapsedTime(announcementTimes[0], announcementTimes[^1]));
        return
        [
            new BenchmarkResult(
                $"failover of {ServiceCount} IPs to one node: time from the first IP announced to the last",
                sample.Median, "<= 600 ms"),
            new BenchmarkResult(
                $"private memory 30 s after Ready, {ServiceCount} Services: speaker", PrivateMemory.Format(memoryBytes),
                "-"),
        ];
    }
}
