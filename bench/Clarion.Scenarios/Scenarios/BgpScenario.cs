using System.Globalization;
using System.Net;
using Clarion.Scenarios.Api;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Testing.Processes;
using Clarion.Testing.Routers;
using Clarion.Testing.Waiting;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Measures the impact on clients behind a router when speakers are replaced and when a node is drained, shut down or
/// loses power. Also measures how soon the router learns a new Service's route. The router is FRR, configured as in
/// docs/guides/bgp-routers.md.
/// </summary>
internal sealed class BgpScenario(BenchmarkCluster cluster, FrrRouter router, CancellationToken cancellation)
{
    private const int RestartCount = 10;
    private const int FailureCount = 5;
    private const int ConnectionCount = 200;
    private const int ServiceCount = 50;
    private const string Address = "192.168.10.250";

    /// <summary>How long to observe after a failure: ten times the target failover time.</summary>
    private static readonly TimeSpan ObservationTime = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The timeout of a probe request. It is short because ECMP sends a third of all connections to the dead node.
    /// </summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation)
    {
        await using var cluster = await BenchmarkCluster.StartAsync([], cancellation);
        await cluster.Clarion.InstallAsync(cancellation);
        await cluster.AddPoolAndWebServerAsync(cancellation);
        await cluster.Lab.ApplyAsync(BenchmarkCluster.BgpManifests, cancellation);
        await using var router = new FrrRouter($"{LabFolder.Prefix}router");
        await router.StartAsync(Router.ReadFrrExampleForCluster(), cancellation);
        return await new BgpScenario(cluster, router, cancellation).RunAsync();
    }

    private async Task<IEnumerable<BenchmarkResult>> RunAsync()
    {
        await ApplyPeerAsync(", enableGracefulRestart: true");
        await cluster.Api.CreateServiceAsync("bgp", Address, allocateNodePorts: true, cancellation);
        await WaitForNextHopsAsync(3);
        // kube-proxy syncs its rules once a second, so the router can learn a next hop before the node can forward.
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, cancellation);
        var brokenWithoutBfd = await ReplaceSpeakersAsync();
        await ApplyPeerAsync(", enableGracefulRestart: true, bfdProfile: standard");
        await WaitForNextHopsAsync(3);
        var brokenWithBfd = await ReplaceSpeakersAsync();
        var powerOffOutages = new DurationSample();
        var shutdownTimes = new DurationSample();
        var shutdownTimesWithoutGracefulRestart = new DurationSample();
        var gaps = new DurationSample();
        var refusedCount = 0;
        for (var run = 1; run <= FailureCount; run++)
        {
            await Console.Error.WriteLineAsync($"failure {run} of {FailureCount}");
            await WaitForBfdAsync();
            var drainResults = await DrainAsync();
            refusedCount += drainResults.Refused;
            gaps.Add(drainResults.LongestGap);
            powerOffOutages.Add(await PowerOffAsync());
            shutdownTimes.Add(await ShutDownAsync());
        }

        // The graceful restart setting of a BGPPeer is immutable, so re-create the peer.
        await cluster.Lab.RunShellAsync("kubectl delete bgppeer -n metallb-system router", cancellation);
        await ApplyPeerAsync(", bfdProfile: standard");
        await WaitForNextHopsAsync(3);
        for (var run = 1; run <= FailureCount; run++)
            shutdownTimesWithoutGracefulRestart.Add(await ShutDownAsync());

        var advertiseTimes = await MeasureAdvertisementAsync();
        var totalConnections = RestartCount * ConnectionCount;
        return
        [
            new BenchmarkResult($"speakers replaced {RestartCount} times: connections broken (of {totalConnections})",
                FormatCount(brokenWithoutBfd), "0"),
            new BenchmarkResult(
                $"speakers replaced {RestartCount} times, with BFD: connections broken", FormatCount(brokenWithBfd),
                "0"),
            new BenchmarkResult($"node powered off: outage duration (p50; max of {FailureCount})",
                FormatPercentiles(powerOffOutages), "<= 1,000 ms"),
            new BenchmarkResult($"node shut down: time to route withdrawal (p50; max of {FailureCount})",
                FormatPercentiles(shutdownTimes), "<= 100 ms"),
            new BenchmarkResult("node shut down without graceful restart: time to route withdrawal",
                FormatPercentiles(shutdownTimesWithoutGracefulRestart), "<= 100 ms"),
            new BenchmarkResult(
                $"node drained {FailureCount} times: new connections refused", FormatCount(refusedCount), "0"),
            new BenchmarkResult(
                "node drained: longest gap between new connections (p50; max)", FormatPercentiles(gaps), "<= 100 ms"),
            new BenchmarkResult($"IP allocation to route in the router's table (p50; p99 of {ServiceCount})",
                $"{advertiseTimes.Median}; {advertiseTimes.Percentile99}", "<= 150 ms"),
        ];
    }

    private Task<string> ApplyPeerAsync(string options) => cluster.Lab.RunShellAsync(
        $$"""
        kubectl apply -f - <<'EOF'
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: router, namespace: metallb-system}
        spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.1{{options}}}
        EOF
        """, cancellation);

    private Task<IReadOnlyList<string>> WaitForNextHopsAsync(int count) => Eventually.WaitUntilAsync(
        $"the router has {count} next hops for {Address}", WaitTimeout,
        token => router.GetNextHopsAsync(Address, token),
        hops => hops.Count == count, cancellation);

    /// <summary>Waits until all BFD sessions are up. Before that, only the hold timer can detect a dead node.</summary>
    private Task<string> WaitForBfdAsync() => Eventually.WaitUntilAsync(
        "BFD is up on all nodes", WaitTimeout,
        token => cluster.Lab.RunShellAsync("clarion bgp sessions -o yaml | grep -c 'bfd: Up'", token),
        count => count.Trim() == "3", cancellation);

    /// <returns>The number of broken connections.</returns>
    private async Task<int> ReplaceSpeakersAsync()
    {
        var brokenCount = 0;
        for (var run = 1; run <= RestartCount; run++)
        {
            await Console.Error.WriteLineAsync($"restart {run} of {RestartCount}");
            await using var connections = await StreamingConnections.OpenAsync(
                cluster.Lab.RemoteClient, Address, ConnectionCount, cancellation);
            await cluster.Lab.RunShellAsync("kubectl rollout restart -n metallb-system ds/speaker", cancellation);
            await cluster.Lab.RunShellAsync(
                "kubectl rollout status -n metallb-system ds/speaker --timeout=110s", cancellation);
            await cluster.Clarion.WaitUntilReadyAsync(cancellation);
            brokenCount += await connections.CountBrokenAsync(cancellation);
        }

        return brokenCount;
    }

    /// <summary>Returns a node that does not run the web server pod.</summary>
    private async Task<LabHost> GetIdleNodeAsync()
    {
        var webServerNode = await cluster.Lab.RunShellAsync(
            "kubectl get pod -n bench -l app=page -o jsonpath={.items[*].spec.nodeName}", cancellation);
        return cluster.Lab.Nodes.First(node => node.Name != webServerNode);
    }

    /// <summary>Drains and undrains a node while a client opens a connection every 10 ms.</summary>
    private async Task<ConnectionResults> DrainAsync()
    {
        var node = await GetIdleNodeAsync();
        await using var connectionGenerator = ConnectionGenerator.Start(cluster.Lab.RemoteClient, Address);
        await cluster.Lab.RunShellAsync($"clarion drain {node.Name}", cancellation);
        await WaitForNextHopsAsync(2);
        await cluster.Lab.RunShellAsync($"clarion undrain {node.Name}", cancellation);
        await WaitForNextHopsAsync(3);
        return await connectionGenerator.StopAsync();
    }

    private async Task<TimeSpan> PowerOffAsync()
    {
        var node = await GetIdleNodeAsync();
        using var probeCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var outageTask = new HttpProber(cluster.Lab.RemoteClient).MeasureOutageAsync(
            IPAddress.Parse(Address), ProbeTimeout, probeCancellation.Token);
        await LabCluster.PowerOffAsync(node, cancellation);
        await Task.Delay(ObservationTime, TimeProvider.System, cancellation);
        await probeCancellation.CancelAsync();
        var speaker = await cluster.Clarion.GetSpeakerAsync(node, cancellation);
        await LabCluster.BootAsync(node, cancellation);
        await cluster.Lab.RunShellAsync($"kubectl delete pod -n metallb-system {speaker.Name}", cancellation);
        await cluster.Lab.RunShellAsync(
            $"kubectl wait --for=condition=Ready node/{node.Name} --timeout=120s", cancellation);
        await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        await WaitForNextHopsAsync(3);
        return await outageTask ?? TimeSpan.Zero;
    }

    /// <summary>
    /// Cordons a node and sends SIGTERM to its speaker, as during a reboot. Returns the time until the route changes.
    /// </summary>
    private async Task<TimeSpan> ShutDownAsync()
    {
        var node = await GetIdleNodeAsync();
        var speaker = await cluster.Clarion.GetSpeakerAsync(node, cancellation);
        await cluster.Lab.RunShellAsync($"kubectl cordon {node.Name}", cancellation);
        var processId = LabCluster.GetProcessIds(speaker.ContainerId).Max();
        await using var routeMonitor = router.WatchRoutes();
        // Give the route monitor time to start.
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellation);
        var startedAt = TimeProvider.System.GetTimestamp();
        await new Command("kill", ["-TERM", FormatCount(processId)]).RunOrThrowAsync(cancellation);
        while (!routeMonitor.Output.Contains(Address, StringComparison.Ordinal))
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, cancellation);
        var withdrawalTime = TimeProvider.System.GetElapsedTime(startedAt);
        await cluster.Lab.RunShellAsync($"kubectl uncordon {node.Name}", cancellation);
        // Replace the pod. Otherwise, the kubelet's restart backoff would grow with each run.
        await cluster.Lab.RunShellAsync($"kubectl delete pod -n metallb-system {speaker.Name}", cancellation);
        await cluster.Clarion.WaitUntilReadyAsync(cancellation);
        await WaitForNextHopsAsync(3);
        return withdrawalTime;
    }

    /// <summary>Measures the time from IP allocation until the router has all three next hops.</summary>
    private async Task<DurationSample> MeasureAdvertisementAsync()
    {
        await using var watch = await ServiceWatch.OpenAsync(cluster.Api, cancellation);
        var sample = new DurationSample();
        for (var number = 1; number <= ServiceCount; number++)
        {
            var address = $"192.168.10.{number}";
            await cluster.Api.CreateServiceAsync($"s{number}", address, allocateNodePorts: true, cancellation);
            var startedAt = await watch.WaitForAddressAsync($"s{number}", cancellation);
            while ((await router.GetNextHopsAsync(address, cancellation)).Count < 3)
            {
            }

            sample.Add(TimeProvider.System.GetElapsedTime(startedAt));
        }

        return sample;
    }

    private static string FormatPercentiles(DurationSample sample) => $"{sample.Median}; {sample.Percentile99}";

    private static string FormatCount(int count) => count.ToString(CultureInfo.InvariantCulture);
}
