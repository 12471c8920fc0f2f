using System.Net;
using Clarion.Primitives;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Lan;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Measures the time from the start of a Service's creation until a client gets the first ARP reply and the first HTTP
/// response.
/// </summary>
internal static class FirstResponseScenario
{
    private const int ServiceCount = 30;
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns the median times to the first ARP reply and the first HTTP response. The two measurements use separate
    /// Services.
    /// </summary>
    public static async Task<(string Arp, string Http)> MeasureAsync(
        BenchmarkCluster cluster, CancellationToken cancellation)
    {
        var arp = await ArpProber.CreateAsync(cluster.Lab.Client, cancellation);
        var http = new HttpProber(cluster.Lab.Client);
        var arpTimes = await MeasureAsync(cluster, 101, (address, token) =>
            arp.WaitForFirstReplyAsync(IpAddress.ParseOrThrow(address), token), cancellation);
        var httpTimes = await MeasureAsync(cluster, 101 + ServiceCount, (address, token) =>
            http.WaitForFirstResponseAsync(IPAddress.Parse(address), token), cancellation);
        return (arpTimes.Median, httpTimes.Median);
    }

    private static async Task<DurationSample> MeasureAsync(
        BenchmarkCluster cluster,
        int firstHostNumber,
        Func<string, CancellationToken, Task<long>> probe,
        CancellationToken cancellation)
    {
        var sample = new DurationSample();
        for (var i = 0; i < ServiceCount; i++)
        {
            var name = $"answer-{i}";
            var address = BenchmarkCluster.AddressPrefix + (firstHostNumber + i);
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            timeout.CancelAfter(ResponseTimeout);
            var probeTask = probe(address, timeout.Token);
            var start = TimeProvider.System.GetTimestamp();
            await cluster.Api.CreateServiceAsync(name, address, allocateNodePorts: true, cancellation);
            sample.Add(TimeProvider.System.GetElapsedTime(start, await probeTask));
            await cluster.Api.DeleteServiceAsync(name, cancellation);
        }

        return sample;
    }
}
