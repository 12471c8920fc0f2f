using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Clarion.Distribution;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;

namespace Clarion.Scenarios.Gateways;

/// <summary>
/// A proxy process on core 1 that serves one <see cref="FilterCase"/>. Each case has a separate process, so that the
/// timers and the garbage of one filter do not count toward another.
/// </summary>
internal sealed class FilterProxy : IAsyncDisposable
{
    private const string AllocationMetric = "clarion_gateway_allocated_bytes_total ";

    private readonly int[] ports = FreePorts.Take(2);
    private readonly string filePrefix;
    private RunningCommand command = null!;

    private FilterProxy(FilterCase filter, string folder)
    {
        Filter = filter;
        filePrefix = Path.Combine(folder, $"proxy-{Port}");
    }

    public FilterCase Filter { get; }

    /// <summary>The size of the measured response's body as the client receives it.</summary>
    public int ResponseBytes { get; private set; }

    private int Port => ports[0];

    private int MetricsPort => ports[1];

    /// <summary>Starts the proxy. The caller must dispose it.</summary>
    /// <param name="folder">The directory for the snapshot and the load generator's script.</param>
    /// <param name="backendPorts">The ports of <see cref="FilterBackend"/>.</param>
    public static async Task<FilterProxy> StartAsync(
        FilterCase filter, string executable, string folder, int[] backendPorts, CancellationToken cancellation)
    {
        var proxy = new FilterProxy(filter, folder);
        var snapshot = PartitionedSnapshot.Create(proxy.CreateSnapshot(backendPorts));
        var snapshotFile = $"{proxy.filePrefix}.snapshot";
        await File.WriteAllBytesAsync(snapshotFile, SnapshotMessages.Encode(snapshot.FullUpdate), cancellation);
        await File.WriteAllTextAsync($"{proxy.filePrefix}.lua", proxy.CreateResponseCheck(), cancellation);
        string[] commandLine =
        [
            executable, "gateway-proxy", "--controller=127.0.0.1:1", $"--snapshot-file={snapshotFile}",
            $"--health-probe-port={proxy.MetricsPort}", "--log-level=error",
        ];
        proxy.command = await BenchmarkProxies.StartAsync(core: 1, proxy.Port, commandLine, cancellation);
        return proxy;
    }

    /// <summary>Checks that the filter is active. The first request also fills the filter's caches.</summary>
    /// <exception cref="InvalidOperationException">A response is not the expected one.</exception>
    public async Task VerifyAsync(CancellationToken cancellation)
    {
        string[] header = Filter.RequestHeader is null ? [] : ["--header", Filter.RequestHeader];
        var firstRequest = new FilterProbe(
            Filter.Path, $"^{Filter.StatusCode} ",
            [.. header, "--output", "/dev/null", "--write-out", "%{http_code} %{size_download}"]);
        var output = await RunProbeAsync(firstRequest, cancellation);
        ResponseBytes = int.Parse(output.Split(' ')[1], CultureInfo.InvariantCulture);
        if (Filter.Probe is not { } probe)
            return;
        string[] host = Filter.StrictPolicy is null ? [] : ["--header", $"Host: {FilterCase.StrictHost}"];
        await RunProbeAsync(
            probe with { Options = [.. probe.Options, .. host, "--write-out", "[%{http_code}]"] }, cancellation);
    }

    /// <summary>Runs the load generator and returns the proxy's user and system CPU time per request.</summary>
    /// <returns>The CPU time in microseconds.</returns>
    public async Task<double> MeasureCpuTimeAsync(int seconds, CancellationToken cancellation)
    {
        using var process = Process.GetProcessById(command.Id);
        var before = process.TotalProcessorTime;
        var report = await RunLoadAsync(seconds, cancellation);
        return (process.TotalProcessorTime - before).TotalMicroseconds / report.Count;
    }

    /// <summary>Runs the load generator and returns the bytes that the proxy allocates per request.</summary>
    public async Task<long> MeasureAllocationsAsync(int seconds, CancellationToken cancellation)
    {
        var before = await ReadAllocatedBytesAsync(cancellation);
        var report = await RunLoadAsync(seconds, cancellation);
        return (await ReadAllocatedBytesAsync(cancellation) - before) / report.Count;
    }

    public ValueTask DisposeAsync() => command.DisposeAsync();

    private Task<ClientReport> RunLoadAsync(int seconds, CancellationToken cancellation)
    {
        var header = Filter.RequestHeader is null ? "" : $"-H '{Filter.RequestHeader}'";
        var url = $"http://127.0.0.1:{Port}{Filter.Path}";
        return ClientReport.RunAsync(
            $"wrk -t1 -c{Filter.Connections} -d{seconds} -s {filePrefix}.lua {header} {url}", cancellation);
    }

    private async Task<long> ReadAllocatedBytesAsync(CancellationToken cancellation)
    {
        var metrics = await BenchmarkProxies.RunClientAsync(
            $"curl --silent --noproxy '*' 127.0.0.1:{MetricsPort}/metrics", cancellation);
        var line = metrics.Split('\n').Single(line => line.StartsWith(AllocationMetric, StringComparison.Ordinal));
        return long.Parse(line[AllocationMetric.Length..], CultureInfo.InvariantCulture);
    }

    private async Task<string> RunProbeAsync(FilterProbe probe, CancellationToken cancellation)
    {
        // The exit code is not checked, because a probe can include a request that is expected to time out.
        var curl = new Command(
            "curl", ["--silent", "--noproxy", "*", .. probe.Options, $"http://127.0.0.1:{Port}{probe.Path}"]);
        var result = await curl.RunAsync(cancellation);
        if (Regex.IsMatch(result.Output, probe.ExpectedOutput, RegexOptions.Singleline))
            return result.Output;
        throw new InvalidOperationException(
            $"{Filter.Name}: the output of {curl} does not match {probe.ExpectedOutput}: {result}{command.Error}");
    }

    /// <summary>
    /// Creates a script that makes wrk fail on an unexpected response. An overloaded proxy would otherwise look
    /// cheaper, because it rejects requests and skips compression.
    /// </summary>
    private string CreateResponseCheck()
    {
        var headerCheck = Filter.ResponseHeader is var (name, value)
            ? $"expect('{name}', headers['{name}'], '{value}')"
            : "";
        return $"""
            local function expect(name, actual, expected)
              if actual ~= expected then
                io.stderr:write(string.format('Expected %s %s, but got %s.', name, expected, tostring(actual)))
                os.exit(1)
              end
            end

            function response(status, headers)
              expect('status', status, {Filter.StatusCode})
              {headerCheck}
            end
            """;
    }

    private RoutingSnapshot CreateSnapshot(int[] backendPorts)
    {
        var rules = new List<HttpRule>();
        var policies = new Dictionary<string, ProxyPolicy>();
        AddRule("bench/measured", "", Filter.Policy);
        if (Filter.StrictPolicy is not null)
            AddRule("bench/strict", FilterCase.StrictHost, Filter.StrictPolicy);
        var port = new GatewayPort("bench/front", Port, Port, [new GatewayListener("http", "", rules)]);
        var endpoints = new Dictionary<string, IReadOnlyList<string>>
        {
            [FilterBackend.Name] = [.. backendPorts.Select(backendPort => $"127.0.0.1:{backendPort}")],
        };
        return new RoutingSnapshot([port], endpoints) { Policies = policies };

        void AddRule(string name, string host, ProxyPolicy? policy)
        {
            var rule = new HttpRule(name, [host], [new()], [], [new WeightedBackend(FilterBackend.Name, 1, [])]);
            rules.Add(policy is null ? rule : rule with { Policies = [name] });
            if (policy is not null)
                policies.Add(name, policy);
        }
    }
}
