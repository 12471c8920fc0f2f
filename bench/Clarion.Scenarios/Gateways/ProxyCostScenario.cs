using System.Diagnostics;
using System.Globalization;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Scenarios.Gateways;

/// <summary>
/// Measures the CPU time per request of the Gateway's proxy, nginx, HAProxy, Traefik and Caddy, and of a minimal
/// Kestrel relay as the floor for the Gateway's proxy. The speed of a shared machine varies, so the proxies take turns
/// for several rounds and the median is reported.
/// </summary>
/// <remarks>
/// GATEWAY_ROUNDS sets the number of rounds, and GATEWAY_SECONDS sets the duration of each load.
/// </remarks>
internal static class ProxyCostScenario
{
    private const string ClarionProxy = "Clarion";
    private const string Nginx = "nginx";
    private const string HAProxy = "HAProxy";
    private const string Baseline = "baseline";

    /// <summary>The target for small requests, as a multiple of nginx's CPU time.</summary>
    private const double SmallTarget = 1.5;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation)
    {
        var rounds = ScenarioOptions.ReadPositiveInteger("GATEWAY_ROUNDS", defaultValue: 3);
        var seconds = ScenarioOptions.ReadPositiveInteger("GATEWAY_SECONDS", defaultValue: 2);
        await BenchmarkProxies.RequireToolsAsync(
            ["nginx", "haproxy", "traefik", "caddy", "wrk", "h2load", "openssl", "curl"], cancellation);

        using var setup = await BenchmarkProxies.CreateAsync(cancellation);
        await using var backend = await setup.StartBackendAsync(cancellation);
        var loads = CreateLoads(setup, seconds);
        Proxy[] proxies =
        [
            new Proxy(ClarionProxy, setup.StartClarionAsync, Supports: _ => true),
            new Proxy("Kestrel relay", setup.StartKestrelRelayAsync, Supports: kind => kind == LoadKind.SmallResponse),
            new Proxy(Nginx, setup.StartNginxAsync, Supports: kind => kind != LoadKind.Tcp),
            new Proxy(HAProxy, setup.StartHAProxyAsync, Supports: _ => true),
            new Proxy("Traefik", setup.StartTraefikAsync, Supports: _ => true),
            new Proxy("Caddy", setup.StartCaddyAsync, Supports: kind => kind != LoadKind.Tcp),
        ];

        var results = await RunRoundsAsync(setup, proxies, loads, rounds, cancellation);
        var tableRows = results.GroupBy(result => result.Load).SelectMany(Summarize).ToList();
        tableRows.Add(await MeasureAllocationsAsync(setup, loads[0], cancellation));
        return tableRows;
    }

    /// <summary>
    /// Compares only Clarion and nginx, for small requests and in many short rounds. It also compares a client with one
    /// address, such as a CDN, with the same load from 16 addresses.
    /// </summary>
    /// <param name="baselineExecutable">Another version of Clarion to measure, or null.</param>
    public static async Task<IEnumerable<BenchmarkResult>> MeasureSmallAsync(
        string? baselineExecutable, CancellationToken cancellation)
    {
        var rounds = ScenarioOptions.ReadPositiveInteger("GATEWAY_ROUNDS", defaultValue: 15);
        var seconds = ScenarioOptions.ReadPositiveInteger("GATEWAY_SECONDS", defaultValue: 1);
        await BenchmarkProxies.RequireToolsAsync(
            ["nginx", "wrk", "h2load", "openssl", "curl", "python3"], cancellation);

        using var setup = await BenchmarkProxies.CreateAsync(cancellation);
        await using var backend = await setup.StartBackendAsync(cancellation);
        var client = $"python3 '{SourceTree.Root}/bench/Clarion.Scenarios/Gateways/client.py' {setup.Http1Port}";
        var oneAddress = new Load("HTTP/1.1 from 1 address", $"{client} 1 {seconds}", SmallTarget);
        var manyAddresses = new Load("HTTP/1.1 from 16 addresses", $"{client} 16 {seconds}", SmallTarget);
        Load[] loads = [.. CreateSmallLoads(setup, seconds), oneAddress, manyAddresses];
        List<Proxy> proxies =
        [
            new Proxy(ClarionProxy, setup.StartClarionAsync, Supports: _ => true),
            new Proxy(Nginx, setup.StartNginxAsync, Supports: _ => true),
        ];
        if (baselineExecutable is not null)
            proxies.Add(new Proxy(Baseline, token => setup.StartClarionAsync(baselineExecutable, token), _ => true));

        var results = await RunRoundsAsync(setup, proxies, loads, rounds, cancellation);
        var counts = results.ToLookup(result => (result.Proxy, result.Load), result => (double)result.Count);
        var throughputRatios =
            from proxy in proxies
            let ratios = counts[(proxy.Name, oneAddress)].Zip(counts[(proxy.Name, manyAddresses)], Divide)
            select $"{proxy.Name} {Quartiles.Format(ratios, "0.00", "×")}";
        return
        [
            .. results.GroupBy(result => result.Load).SelectMany(Summarize),
            new BenchmarkResult("Throughput of 1 address relative to 16", string.Join("; ", throughputRatios), "1 ×"),
            await MeasureAllocationsAsync(setup, loads[0], cancellation),
        ];
    }

    private static double Divide(double dividend, double divisor) => dividend / divisor;

    private static async Task<List<Result>> RunRoundsAsync(
        BenchmarkProxies setup, IReadOnlyList<Proxy> proxies, Load[] loads, int rounds, CancellationToken cancellation)
    {
        var results = new List<Result>();
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var proxy in proxies)
            {
                await Console.Error.WriteLineAsync($"Round {round} of {rounds}: measuring {proxy.Name}.");
                results.AddRange(await MeasureProxyAsync(setup, proxy, loads, cancellation));
            }
        }

        return results;
    }

    private static Load[] CreateSmallLoads(BenchmarkProxies setup, int seconds)
    {
        var wrk = $"wrk -t1 -d{seconds} --latency";
        var h2load = $"h2load -c8 -m8 -D{seconds}";
        var grpc = $"{h2load} -d {setup.Folder}/call -H content-type:application/grpc -H te:trailers";
        var tlsUrl = $"https://127.0.0.1:{setup.TlsPort}/small";
        return
        [
            new Load("HTTP/1.1, 100 bytes", $"{wrk} -c64 http://127.0.0.1:{setup.Http1Port}/small", SmallTarget),
            // The CPU time includes one handshake per connection. Use few connections to keep that overhead small.
            new Load("HTTP/1.1 over TLS, 100 bytes", $"{wrk} -c8 {tlsUrl}", SmallTarget),
            new Load("HTTP/2, 100 bytes", $"{h2load} http://127.0.0.1:{setup.Http2Port}/small", SmallTarget),
            // Offering only h2 makes the run fail instead of falling back to HTTP/1.1.
            new Load("HTTP/2 over TLS, 100 bytes", $"{h2load} --npn-list=h2 {tlsUrl}", SmallTarget),
            new Load("gRPC", $"{grpc} http://127.0.0.1:{setup.GrpcPort}/call", SmallTarget, LoadKind.OtherHttp),
        ];
    }

    private static Load[] CreateLoads(BenchmarkProxies setup, int seconds)
    {
        var wrk = $"wrk -t1 -d{seconds} --latency";
        return
        [
            .. CreateSmallLoads(setup, seconds),
            new Load("HTTP/1.1, 1 MB", $"{wrk} -c16 http://127.0.0.1:{setup.Http1Port}/large", 0.5, LoadKind.OtherHttp),
            new Load(
                "TLS 1.3 handshake with one request",
                $"openssl s_time -new -tls1_3 -time {seconds} -www /small -connect 127.0.0.1:{setup.TlsPort}",
                1.25),
            new Load("TCP, 1 MB", $"{wrk} -c16 http://127.0.0.1:{setup.TcpPort}/large", 1.67, LoadKind.Tcp),
        ];
    }

    private static async Task<List<Result>> MeasureProxyAsync(
        BenchmarkProxies setup, Proxy proxy, Load[] loads, CancellationToken cancellation)
    {
        await using var proxyCommand = await proxy.StartAsync(cancellation);
        await WarmUpAsync(setup, proxy, cancellation);
        using var process = Process.GetProcessById(proxyCommand.Id);
        var results = new List<Result>();
        foreach (var load in loads.Where(load => proxy.Supports(load.Kind)))
        {
            var before = process.TotalProcessorTime;
            var report = await ClientReport.RunAsync(load.ClientCommand, cancellation);
            var cpuMicroseconds = (process.TotalProcessorTime - before).TotalMicroseconds / report.Count;
            results.Add(new Result(load, proxy.Name, report.Count, cpuMicroseconds, report.Percentile99));
        }

        return results;
    }

    /// <summary>Waits until the proxy forwards requests, and then lets it open its upstream connections.</summary>
    private static async Task WarmUpAsync(BenchmarkProxies setup, Proxy proxy, CancellationToken cancellation)
    {
        // An open port is not enough: Traefik listens before it has loaded its routes.
        var probe = new Command(
            "curl", "--silent", "--insecure", "--noproxy", "*", "--output", "/dev/null",
            "--write-out", "%{http_code} %{size_download}", $"https://127.0.0.1:{setup.TlsPort}/small");
        await Eventually.WaitUntilAsync(
            $"{proxy.Name} returns the backend's response", StartTimeout, probe.RunAsync,
            result => result.Output == "200 100", cancellation);
        await ClientReport.RunAsync($"wrk -t1 -c64 -d1 http://127.0.0.1:{setup.Http1Port}/small", cancellation);
    }

    /// <summary>
    /// Creates the table rows for one load. For each proxy, it uses the round with the median CPU time. A ratio
    /// compares measurements from the same round.
    /// </summary>
    private static IEnumerable<BenchmarkResult> Summarize(IGrouping<Load, Result> results)
    {
        var load = results.Key;
        var medians = results.GroupBy(result => result.Proxy)
            .Select(rounds => rounds.OrderBy(result => result.CpuMicroseconds).ElementAt(rounds.Count() / 2))
            .ToList();
        var peer = load.Kind == LoadKind.Tcp ? HAProxy : Nginx;
        var samples = results.ToLookup(result => result.Proxy, result => result.CpuMicroseconds);
        var ratios =
            from proxy in samples
            where proxy.Key is ClarionProxy or Baseline
            select $"{proxy.Key}: {Quartiles.Format(proxy.Zip(samples[peer], Divide), "0.00", $"× {peer}")}";
        var cpuTimes = string.Join("; ", medians.Select(result => $"{result.Proxy} {result.CpuMicroseconds:0} µs"));
        yield return new BenchmarkResult(
            $"{load.Name}: CPU time",
            $"{cpuTimes}; {string.Join("; ", ratios)}",
            $"<= {load.TargetRatio} ×");

        if (medians.All(result => result.Percentile99 != ""))
        {
            var latencies = string.Join("; ", medians.Select(result => $"{result.Proxy} {result.Percentile99}"));
            yield return new BenchmarkResult($"{load.Name}: p99 latency", latencies, "-");
        }
    }

    private static async Task<BenchmarkResult> MeasureAllocationsAsync(
        BenchmarkProxies setup, Load load, CancellationToken cancellation)
    {
        await using var proxy = await setup.StartClarionAsync(cancellation);
        await ClientReport.RunAsync(load.ClientCommand, cancellation);
        var before = await ReadAllocatedBytesAsync();
        var report = await ClientReport.RunAsync(load.ClientCommand, cancellation);
        var bytesPerRequest = (await ReadAllocatedBytesAsync() - before) / report.Count;
        return new BenchmarkResult($"{load.Name}: allocated by Clarion", $"{bytesPerRequest} bytes", "Kestrel's alone");

        async Task<long> ReadAllocatedBytesAsync() => long.Parse(await BenchmarkProxies.RunClientAsync(
            $"curl -s 127.0.0.1:{setup.MetricsPort}/metrics | sed -n 's/^clarion_gateway_allocated_bytes_total //p'",
            cancellation), CultureInfo.InvariantCulture);
    }

    private enum LoadKind
    {
        /// <summary>HTTP requests without a body, whose responses have 100 bytes.</summary>
        SmallResponse,

        OtherHttp,
        Tcp,
    }

    private sealed record Proxy(
        string Name, Func<CancellationToken, Task<RunningCommand>> StartAsync, Func<LoadKind, bool> Supports);

    /// <param name="TargetRatio">The target ratio of Clarion's CPU time to nginx's (HAProxy's for TCP).</param>
    private sealed record Load(
        string Name, string ClientCommand, double TargetRatio, LoadKind Kind = LoadKind.SmallResponse);

    /// <param name="CpuMicroseconds">The proxy's user and system CPU time per request.</param>
    /// <param name="Percentile99">The p99 latency with its unit, or empty if the client does not report it.</param>
    private sealed record Result(Load Load, string Proxy, long Count, double CpuMicroseconds, string Percentile99);
}
