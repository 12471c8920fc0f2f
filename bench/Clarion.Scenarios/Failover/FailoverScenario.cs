using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;

namespace Clarion.Scenarios.Failover;

/// <summary>
/// Measures how long new connections fail after a node that runs one of a Service's pods loses power, with and without
/// dead endpoint removal. Each failure is measured for layer 2 and for BGP at the same time.
/// </summary>
internal sealed class FailoverScenario(FailoverCluster cluster, CancellationToken cancellation)
{
    /// <summary>Without dead endpoint removal, a round takes over a minute.</summary>
    private const int MaxRoundsWithoutRemoval = 2;

    /// <summary>
    /// How long the traffic continues after the power-off, and again after the endpoint was removed. The scenario sends
    /// no API requests during these periods, so it does not compete with the failover for CPU time.
    /// </summary>
    private static readonly TimeSpan ObservationTime = TimeSpan.FromSeconds(4);

    /// <param name="rounds">The number of failures with dead endpoint removal.</param>
    public static Task<IEnumerable<BenchmarkResult>> MeasureAsync(int rounds, CancellationToken cancellation) =>
        FailoverCluster.RunAsync(
            removesDeadEndpoints: true, cluster => new FailoverScenario(cluster, cancellation).RunAsync(rounds),
            cancellation);

    private async Task<IEnumerable<BenchmarkResult>> RunAsync(int rounds)
    {
        var withRemoval = await MeasureRoundsAsync("with dead endpoint removal", rounds, "< 2,000 ms");
        await cluster.InstallAsync(removesDeadEndpoints: false);
        var withoutRemoval = await MeasureRoundsAsync(
            "without dead endpoint removal", Math.Min(rounds, MaxRoundsWithoutRemoval), "-");
        return [.. withRemoval, .. withoutRemoval];
    }

    private async Task<BenchmarkResult[]> MeasureRoundsAsync(string setup, int rounds, string target)
    {
        var layer2 = new DurationSample();
        var bgp = new DurationSample();
        for (var round = 1; round <= rounds; round++)
        {
            var traffic = await PowerOffOwnerAsync();
            layer2.Add(traffic.Layer2.Outage);
            bgp.Add(traffic.Bgp.Outage);
            await Console.Error.WriteLineAsync(
                $"{setup}, round {round} of {rounds}: "
                + $"layer 2 {traffic.Layer2.Outage.TotalMilliseconds:0} ms ({traffic.Layer2.Failed} failed), "
                + $"BGP {traffic.Bgp.Outage.TotalMilliseconds:0} ms ({traffic.Bgp.Failed} failed)");
        }

        return [CreateResult("layer 2", layer2), CreateResult("BGP with BFD", bgp)];

        BenchmarkResult CreateResult(string mode, DurationSample sample) => new(
            $"{mode}, {setup}: time until the last failed connection (p50; max of {rounds})",
            $"{sample.Median}; {sample.Percentile99}", target);
    }

    /// <summary>Powers off the node that announces the layer 2 IP, the worst case, and boots it again.</summary>
    private async Task<TrafficResults> PowerOffOwnerAsync()
    {
        await cluster.WaitUntilServingAsync();
        var node = await cluster.GetLayer2OwnerAsync();
        var traffic = await cluster.SendTrafficDuringAsync(async () =>
        {
            await LabCluster.PowerOffAsync(node, cancellation);
            await Task.Delay(ObservationTime, TimeProvider.System, cancellation);
            await cluster.WaitForReadyEndpointsAsync(cluster.Lab.Nodes.Count - 1);
            await Task.Delay(ObservationTime, TimeProvider.System, cancellation);
        });
        await cluster.BootAsync(node);
        return traffic;
    }
}
