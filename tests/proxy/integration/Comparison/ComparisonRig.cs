using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The outcomes of one combination with nginx and with an Ingress or a route.</summary>
/// <param name="Front">Either <c>ingress</c> or <c>route</c>.</param>
internal sealed record Result(Combination Combination, string Front, Outcome Nginx, Outcome Clarion)
{
    public override string ToString() => $"{Combination.Name} | nginx: {Nginx} | {Front}: {Clarion}";
}

/// <summary>Runs combinations through both proxies. Each batch gets new proxies.</summary>
internal sealed class ComparisonRig : IDisposable
{
    private const int BatchLength = 300;

    /// <summary>The number of combinations that compete for the CPU.</summary>
    private const int Concurrency = 12;

    /// <summary>The time after which a combination with short timeouts lets the next one start.</summary>
    private static readonly TimeSpan BusyTime = TimeSpan.FromSeconds(1);

    private readonly Site site = new();
    private readonly FrontPorts nginxPorts = new() { H2c = FreePorts.Take(1)[0] };
    private readonly FrontPorts ingressPorts = new();
    private readonly FrontPorts routePorts = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async Task<List<Result>> RunAsync(IEnumerable<Combination> combinations)
    {
        List<Result> results = [];
        // The combinations that wait for timeouts come last, when the code has been compiled.
        foreach (var batch in combinations.OrderBy(combination => combination.HasShortTimeouts).Chunk(BatchLength))
        {
            results.AddRange(await RunBatchAsync(batch));
            Console.WriteLine($"{results.Count} comparisons have finished.");
        }

        return results;
    }

    public void Dispose() => site.Dispose();

    private async Task<IEnumerable<Result>> RunBatchAsync(Combination[] batch)
    {
        var rows = batch.Select((combination, index) => new Row(
            index, combination.CreateTrial(site), combination.CreateTrial(site),
            combination.UsesHttpPorts ? combination.CreateTrial(site) : null)).ToList();
        try
        {
            await using var nginx = new NginxFront(site, nginxPorts, [.. rows.Select(row => row.Nginx)]);
            await using var clarion = new ClarionFront(site, ingressPorts, routePorts);
            foreach (var row in rows)
            {
                clarion.AddRoute(row.Index, row.Route);
                if (row.Ingress is not null)
                    clarion.AddIngress(row.Index, row.Ingress);
            }

            await clarion.StartAsync();
            await nginx.WaitUntilListeningAsync(Cancellation);
            var runs = new Task<Result[]>[rows.Count];
            var options = new ParallelOptions { MaxDegreeOfParallelism = Concurrency };
            await Parallel.ForEachAsync(rows, options, async (row, _) =>
            {
                runs[row.Index] = CompareAsync(row);
                var busyTime = row.Nginx.Combination.HasShortTimeouts ? BusyTime : Timeout.InfiniteTimeSpan;
                await Task.WhenAny(runs[row.Index], Task.Delay(busyTime, TimeProvider.System, Cancellation));
            });
            var results = await Task.WhenAll(runs);
            nginx.AssertRunning();
            return results.SelectMany(result => result);
        }
        finally
        {
            foreach (var trial in rows.SelectMany(row => new[] { row.Nginx, row.Route, row.Ingress }))
                trial?.Dispose();
        }
    }

    private async Task<Result[]> CompareAsync(Row row)
    {
        var combination = row.Nginx.Combination;
        var nginx = row.Nginx.RunAsync(nginxPorts.GetEntrance(row.Index, combination));
        var route = row.Route.RunAsync(routePorts.GetEntrance(row.Index, combination));
        var ingress = row.Ingress?.RunAsync(ingressPorts.GetEntrance(row.Index, combination));
        var result = new Result(combination, "route", await nginx, await route);
        return ingress is null ? [result] : [result, result with { Front = "ingress", Clarion = await ingress }];
    }

    private sealed record Row(int Index, Trial Nginx, Trial Route, Trial? Ingress);
}
