using Clarion.Scenarios.Measuring;
using Clarion.Testing.Network;
using Clarion.Testing.Sources;

namespace Clarion.Scenarios.Gateways;

/// <summary>
/// Measures the proxy's CPU time per request for a route without a policy and for each of <see cref="FilterCases"/>.
/// </summary>
/// <remarks>
/// The speed of a shared machine varies within seconds. Each round therefore measures the route without a policy
/// several times, and compares the other routes with its latest result. GATEWAY_ROUNDS sets the number of rounds
/// (default 5). GATEWAY_SECONDS sets the duration of each load (default 1).
/// </remarks>
internal sealed class FilterCostScenario : IAsyncDisposable
{
    /// <summary>The number of filters that are compared with the same measurement of the plain route.</summary>
    private const int GroupSize = 6;

    private readonly int rounds = ScenarioOptions.ReadPositiveInteger("GATEWAY_ROUNDS", defaultValue: 5);
    private readonly int seconds = ScenarioOptions.ReadPositiveInteger("GATEWAY_SECONDS", defaultValue: 1);
    private readonly int[] backendPorts = FreePorts.Take(2);
    private readonly List<Series> allSeries = [];

    /// <param name="baselineExecutable">
    /// Another <c>clarion</c> executable to compare the route without a policy with, or null for no comparison.
    /// </param>
    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(
        string? baselineExecutable, CancellationToken cancellation)
    {
        await BenchmarkProxies.RequireToolsAsync(["nginx", "wrk", "openssl", "curl"], cancellation);
        using var setup = await BenchmarkProxies.CreateAsync(cancellation);
        await using var scenario = new FilterCostScenario();
        await using var backend = await FilterBackend.StartAsync(setup, scenario.backendPorts, cancellation);
        return await scenario.RunAsync(setup.Folder, baselineExecutable, cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var series in allSeries)
            await series.Proxy.DisposeAsync();
    }

    private static BenchmarkResult Summarize(Series series)
    {
        var filter = series.Proxy.Filter;
        var size = filter.Path == FilterBackend.DocumentPath ? $" ({series.Proxy.ResponseBytes:n0} bytes sent)" : "";
        var cpuTime = Quartiles.Format(series.CpuMicroseconds, "n0", "µs");
        var ratio = series.Ratios.Count == 0 ? "" : $", {Quartiles.Format(series.Ratios, "0.00", "×")}";
        return new BenchmarkResult(filter.Name + size, $"{cpuTime}{ratio}, {series.AllocatedBytes:n0} bytes", "None");
    }

    private async Task<List<BenchmarkResult>> RunAsync(
        string folder, string? baselineExecutable, CancellationToken cancellation)
    {
        var plain = await StartAsync(new FilterCase("No policy", Policy: null), SourceTree.Program);
        var baseline = baselineExecutable is null
            ? null
            : await StartAsync(new FilterCase("No policy, baseline version", Policy: null), baselineExecutable);
        var filters = new List<Series>();
        foreach (var filter in FilterCases.Create())
            filters.Add(await StartAsync(filter, SourceTree.Program));

        var ratiosToBaseline = new List<double>();
        for (var round = 1; round <= rounds; round++)
        {
            await Console.Error.WriteLineAsync($"Round {round} of {rounds}.");
            foreach (var group in filters.Chunk(GroupSize))
            {
                // The two versions take turns at being first, so that neither benefits from its position.
                Series?[] versions = ratiosToBaseline.Count % 2 == 0 ? [baseline, plain] : [plain, baseline];
                foreach (var series in versions.OfType<Series>().Concat(group))
                    series.CpuMicroseconds.Add(await series.Proxy.MeasureCpuTimeAsync(seconds, cancellation));
                foreach (var series in group)
                    series.Ratios.Add(series.CpuMicroseconds[^1] / plain.CpuMicroseconds[^1]);
                if (baseline is not null)
                    ratiosToBaseline.Add(plain.CpuMicroseconds[^1] / baseline.CpuMicroseconds[^1]);
            }
        }

        foreach (var series in allSeries)
            series.AllocatedBytes = await series.Proxy.MeasureAllocationsAsync(seconds, cancellation);
        var results = allSeries.ConvertAll(Summarize);
        if (baseline is not null)
        {
            results.Insert(allSeries.IndexOf(baseline) + 1, new BenchmarkResult(
                "No policy: CPU time compared with the baseline version",
                Quartiles.Format(ratiosToBaseline, "0.00", "×"), "≤ 1 ×"));
        }

        return results;

        async Task<Series> StartAsync(FilterCase filter, string executable)
        {
            var proxy = await FilterProxy.StartAsync(filter, executable, folder, backendPorts, cancellation);
            allSeries.Add(new Series(proxy));
            await proxy.VerifyAsync(cancellation);
            // The warm-up lets the proxy open its upstream connections and grow its heap.
            await proxy.MeasureCpuTimeAsync(seconds: 1, cancellation);
            return allSeries[^1];
        }
    }

    /// <summary>The measurements of one proxy.</summary>
    private sealed class Series(FilterProxy proxy)
    {
        public FilterProxy Proxy => proxy;

        /// <summary>The CPU time per request of each load.</summary>
        public List<double> CpuMicroseconds { get; } = [];

        /// <summary>The CPU time of each load, divided by the latest result of the route without a policy.</summary>
        public List<double> Ratios { get; } = [];

        /// <summary>The bytes that the proxy allocates per request.</summary>
        public long AllocatedBytes { get; set; }
    }
}
