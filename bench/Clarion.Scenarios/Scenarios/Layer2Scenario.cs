using System.Globalization;
using System.Net;
using Clarion.Primitives;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Repeatedly measures the impact on clients when the announcing node loses power or its link, and when all speakers
/// are replaced. The web server pod runs on a node that never announces the address.
/// </summary>
internal sealed class Layer2Scenario(BenchmarkCluster cluster, ArpProber arp, CancellationToken cancellation)
{
    private const int Runs = 20;
    private const int ConnectionCount = 100;
    private const string Address = BenchmarkCluster.AddressPrefix + "250";

    /// <summary>How long to observe after a failure: ten times the target failover time.</summary>
    private static readonly TimeSpan ObservationTime = TimeSpan.FromSeconds(5);

    /// <summary>The interval between the ARP requests of <see cref="ArpProber"/>.</summary>
    private static readonly TimeSpan ArpInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>The timeout of a probe request, which determines the resolution of a measured outage.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(10);

    private int movedCount;

    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation)
    {
        await using var cluster = await BenchmarkCluster.StartAsync([], cancellation);
        await cluster.Clarion.InstallAsync(cancellation);
        var webServerNode = cluster.Lab.Nodes[0].Name;
        await cluster.Lab.RunShellAsync(
            $"kubectl label node {webServerNode} node.kubernetes.io/exclude-from-external-load-balancers=",
            cancellation);
        await cluster.AddPoolAndWebServerAsync(cancellation);
        var patch = $$"""[{"op": "add", "path": "/spec/template/spec/nodeName", "value": "{{webServerNode}}"}]""";
        await cluster.Lab.RunShellAsync($"kubectl patch -n bench deploy/page --type=json -p '{patch}'", cancellation);
        await cluster.Lab.RunShellAsync("kubectl rollout status -n bench deploy/page --timeout=60s", cancellation);
        await cluster.Api.CreateServiceAsync("layer2", Address, allocateNodePorts: true, cancellation);
        await new HttpProber(cluster.Lab.Client).WaitForFirstResponseAsync(IPAddress.Parse(Address), cancellation);
        // Requests that arrived before kube-proxy's rules left conntrack entries without NAT. A later connection from
        // the same port would match such an entry and fail.
        foreach (var node in cluster.Lab.Nodes)
            await node.CreateCommand("conntrack", "-D", "-d", Address).RunAsync(cancellation);
        var scenario = new Layer2Scenario(
            cluster, await ArpProber.CreateAsync(cluster.Lab.Client, cancellation), cancellation);
        return await scenario.RunAsync();
    }

    private async Task<IEnumerable<BenchmarkResult>> RunAsync()
    {
        var powerOffOutages = new DurationSample();
        var linkDownOutages = new DurationSample();
        var dualOwnerTimes = new DurationSample();
        var arpGaps = new DurationSample();
        var brokenCount = 0;
        for (var run = 1; run <= Runs; run++)
        {
            dualOwnerTimes.Add(await FailAsync(powerOffOutages, LabCluster.PowerOffAsync, BootAsync));
            dualOwnerTimes.Add(await FailAsync(linkDownOutages, LabCluster.DisconnectAsync, LabCluster.ReconnectAsync));
            brokenCount += await ReplaceSpeakersAsync(arpGaps);
            await Console.Error.WriteLineAsync(
                $"run {run} of {Runs}: power {FormatPercentiles(powerOffOutages)}, silence "
                    + $"{FormatPercentiles(arpGaps)}");
        }

        return
        [
            new BenchmarkResult($"node powered off: outage duration (p50; p99 of {Runs})",
                FormatPercentiles(powerOffOutages), "<= 450; 600 ms"),
            new BenchmarkResult(
                $"link down: outage duration (p50; p99 of {Runs})", FormatPercentiles(linkDownOutages), "<= 700 ms"),
            new BenchmarkResult($"node or link recovers: time with two owners (p50; p99 of {2 * Runs})",
                FormatPercentiles(dualOwnerTimes), "<= 100 ms"),
            new BenchmarkResult($"node or link recovers: IPs moved (of {2 * Runs})", FormatCount(movedCount), "0"),
            new BenchmarkResult($"speakers replaced: longest gap in ARP replies (p50; p99 of {Runs})",
                FormatPercentiles(arpGaps), "<= 50 ms"),
            new BenchmarkResult(
                $"speakers replaced: connections broken (of {Runs * ConnectionCount})", FormatCount(brokenCount), "0"),
        ];
    }

    /// <returns>How long two nodes replied to ARP requests after the recovery.</returns>
    private async Task<TimeSpan> FailAsync(
        DurationSample gaps, Func<LabHost, CancellationToken, Task> fail,
        Func<LabHost, CancellationToken, Task> recover)
    {
        var owner = await GetOwnerAsync();
        using var probeCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var longestGapTask = new HttpProber(cluster.Lab.Client).MeasureLongestGapAsync(
            IPAddress.Parse(Address), ProbeTimeout, probeCancellation.Token);
        await fail(owner, cancellation);
        await Task.Delay(ObservationTime, TimeProvider.System, cancellation);
        await probeCancellation.CancelAsync();
        gaps.Add(await longestGapTask);

        var newOwner = await GetOwnerAsync();
        var replies = await CaptureRepliesAsync(async () =>
        {
            await recover(owner, cancellation);
            await cluster.Lab.RunShellAsync(
                $"kubectl wait --for=condition=Ready node/{owner.Name} --timeout=120s", cancellation);
            await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        });
        if (await GetOwnerAsync() != newOwner)
            movedCount++;
        return ArpInterval * ArpProbeReply.CountConflicts(replies);
    }

    /// <summary>
    /// Boots a node and replaces its speaker pod, because the kubelet's restart backoff grows to minutes after repeated
    /// crashes.
    /// </summary>
    private async Task BootAsync(LabHost node, CancellationToken token)
    {
        var speaker = await cluster.Clarion.GetSpeakerAsync(node, token);
        await LabCluster.BootAsync(node, token);
        await cluster.Lab.RunShellAsync($"kubectl delete pod -n metallb-system {speaker.Name}", token);
    }

    /// <returns>The number of broken connections.</returns>
    private async Task<int> ReplaceSpeakersAsync(DurationSample arpGaps)
    {
        await using var connections =
            await StreamingConnections.OpenAsync(cluster.Lab.Client, Address, ConnectionCount, cancellation);
        arpGaps.Add(ArpProbeReply.GetLongestSilence(await CaptureRepliesAsync(async () =>
        {
            await cluster.Lab.RunShellAsync("kubectl rollout restart -n metallb-system ds/speaker", cancellation);
            await cluster.Lab.RunShellAsync(
                "kubectl rollout status -n metallb-system ds/speaker --timeout=110s", cancellation);
        })));
        return await connections.CountBrokenAsync(cancellation);
    }

    private async Task<IReadOnlyList<ArpProbeReply>> CaptureRepliesAsync(Func<Task> action)
    {
        using var probeCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var replies = arp.CollectRepliesAsync(IpAddress.ParseOrThrow(Address), probeCancellation.Token);
        await action();
        await probeCancellation.CancelAsync();
        return await replies;
    }

    private Task<LabHost> GetOwnerAsync() => cluster.GetAnnouncingNodeAsync(Address, cancellation);

    private static string FormatPercentiles(DurationSample sample) => $"{sample.Median}; {sample.Percentile99}";

    private static string FormatCount(int count) => count.ToString(CultureInfo.InvariantCulture);
}
