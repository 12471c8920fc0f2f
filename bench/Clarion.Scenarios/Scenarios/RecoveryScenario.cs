using Clarion.Primitives;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;

namespace Clarion.Scenarios.Scenarios;

/// <summary>Measures how long a client gets no ARP replies after the announcing speaker or its node dies.</summary>
internal static class RecoveryScenario
{
    private const string Address = BenchmarkCluster.AddressPrefix + "250";
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Kills the announcing speaker, then powers off its node. The node stays off.</summary>
    public static async Task<IReadOnlyList<BenchmarkResult>> MeasureAsync(
        BenchmarkCluster cluster, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(RecoveryTimeout);
        await cluster.Lab.RunShellAsync("kubectl scale -n bench deploy/page --replicas=3", cancellation);
        await cluster.Lab.RunShellAsync("kubectl rollout status -n bench deploy/page --timeout=60s", cancellation);
        await cluster.Api.CreateServiceAsync("recovery", Address, allocateNodePorts: true, cancellation);
        var arpClient = await ArpProber.CreateAsync(cluster.Lab.Client, cancellation);
        await arpClient.WaitForFirstReplyAsync(IpAddress.ParseOrThrow(Address), timeout.Token);

        var node = await cluster.GetAnnouncingNodeAsync(Address, cancellation);
        var speaker = await cluster.Clarion.GetSpeakerAsync(node, cancellation);
        var restartTime = await MeasureAsync(
            arpClient, LabCluster.KillContainerAsync(speaker.ContainerId, cancellation), timeout);
        if (await cluster.GetAnnouncingNodeAsync(Address, cancellation) != node)
            throw new InvalidOperationException($"Node {node.Name} lost the address after its speaker was killed.");

        await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        var failoverTime = await MeasureAsync(arpClient, LabCluster.PowerOffAsync(node, cancellation), timeout);
        if (await cluster.GetAnnouncingNodeAsync(Address, cancellation) == node)
            throw new InvalidOperationException($"Node {node.Name} is powered off but still replies to ARP requests.");
        return
        [
            new BenchmarkResult(
                "announcing speaker killed: time until its node replies to ARP again", restartTime, "<= 1.5 s"),
            new BenchmarkResult(
                "announcing node powered off: time until another node replies to ARP", failoverTime, "<= 1 s"),
        ];
    }

    private static async Task<string> MeasureAsync(ArpProber arpClient, Task failure, CancellationTokenSource timeout)
    {
        var start = TimeProvider.System.GetTimestamp();
        await failure;
        timeout.CancelAfter(RecoveryTimeout);
        var repliedAt = await arpClient.WaitForFirstReplyAsync(IpAddress.ParseOrThrow(Address), timeout.Token);
        var sample = new DurationSample();
        sample.Add(TimeProvider.System.GetElapsedTime(start, repliedAt));
        return sample.Median;
    }
}
