using System.Globalization;
using Clarion.Kubernetes.Yaml;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Scenarios.Api;
using Clarion.Scenarios.Measuring;
using Clarion.Scenarios.Scenarios;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Scenarios.GarbageCollection;

/// <summary>
/// Measures how the generation 0 size affects the speaker, the controller and the CLI. Each run starts a lab with two
/// nodes and creates Services one by one, while a client sends ARP requests for the IP of another Service.
/// </summary>
internal static class LabGcScenario
{
    private const int ServiceCount = 500;
    private const int StatusRuns = 5;
    private const string ProbedAddress = "10.0.11.200";

    /// <summary>How long to wait for the speakers to process the last Service.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1);

    private static readonly Component[] Components =
    [
        new Component("speaker", "n1", LabAddresses.Node(1)),
        new Component("speaker", "n2", LabAddresses.Node(2)),
        new Component("controller", "control", LabAddresses.Control),
    ];

    public static Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation) =>
        Gen0Comparison.RunAsync(results => RunAsync(results, cancellation));

    private static async Task RunAsync(Gen0Comparison results, CancellationToken cancellation)
    {
        await using var lab = new BenchmarkLab(SourceTree.Program);
        await lab.WaitUntilReadyAsync(cancellation);
        var startupCounters = new Dictionary<Component, GcCounters>();
        foreach (var component in Components)
        {
            startupCounters[component] = await ScrapeAsync(component, cancellation);
            var processId = await FindProcessAsync(component, cancellation);
            results.RecordProcess($"{component.Name} startup", startupCounters[component], processId);
        }

        await CreateServicesAsync(results, cancellation);
        foreach (var component in Components)
        {
            var counters = await ScrapeAsync(component, cancellation);
            var processId = await FindProcessAsync(component, cancellation);
            results.RecordProcess(
                $"{component.Name}, {ServiceCount} Services", counters.Since(startupCounters[component]), processId);
        }

        for (var run = 0; run < StatusRuns; run++)
            results.Record($"clarion status, {ServiceCount} Services (ms)", await TimeStatusAsync(cancellation));
    }

    private static async Task CreateServicesAsync(Gen0Comparison results, CancellationToken cancellation)
    {
        using var api = ApiSession.Open(BenchmarkLab.Kubeconfig);
        await api.CreateAsync("api/v1/namespaces", """{"metadata":{"name":"bench"}}""", cancellation);
        await api.CreateServiceAsync("probed", ProbedAddress, allocateNodePorts: false, cancellation);
        await api.CreateEndpointsAsync("probed", "n1", cancellation);
        var client = new LabHost("client")
        {
            NetworkNamespace = $"/run/netns/{BenchmarkLab.GetNetworkNamespace("client")}",
        };
        var prober = await ArpProber.CreateAsync(client, cancellation);
        var address = IpAddress.ParseOrThrow(ProbedAddress);
        await prober.WaitForFirstReplyAsync(address, cancellation);

        await using var watch = await ServiceWatch.OpenAsync(api, cancellation);
        using var probeCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var replies = prober.CollectRepliesAsync(address, probeCancellation.Token);
        var allocationTimes = new DurationSample();
        for (var number = 0; number < ServiceCount; number++)
        {
            var name = $"service-{number}";
            var start = TimeProvider.System.GetTimestamp();
            await api.CreateServiceAsync(name, null, allocateNodePorts: false, cancellation);
            allocationTimes.Add(
                TimeProvider.System.GetElapsedTime(start, await watch.WaitForAddressAsync(name, cancellation)));
            await api.CreateEndpointsAsync(name, "n1", cancellation);
        }

        await Task.Delay(SettleTime, TimeProvider.System, cancellation);
        await probeCancellation.CancelAsync();
        results.Record("longest ARP silence (ms)", ArpProbeReply.GetLongestSilence(await replies).TotalMilliseconds);
        results.Record("Service creation to IP allocation, p99 (ms)", allocationTimes.GetQuantile(0.99));
    }

    private static async Task<double> TimeStatusAsync(CancellationToken cancellation)
    {
        var start = TimeProvider.System.GetTimestamp();
        var result = await new Command(SourceTree.Program, "status", "--kubeconfig", BenchmarkLab.Kubeconfig)
            .RunAsync(cancellation);
        // Exit code 1 is not a failure: it means that the report is complete but contains warnings.
        if (result.ExitCode > 1)
            throw new CommandFailedException(result.ToString());
        return TimeProvider.System.GetElapsedTime(start).TotalMilliseconds;
    }

    private static async Task<GcCounters> ScrapeAsync(Component component, CancellationToken cancellation)
    {
        var text = await File.ReadAllTextAsync(BenchmarkLab.Kubeconfig, cancellation);
        if (!YamlText.TryParse(text, out var kubeconfig, out var error))
            throw new InvalidDataException($"{BenchmarkLab.Kubeconfig}: {error}");
        var token = (string)kubeconfig!["users"]![0]!["user"]!["token"]!;
        var arguments = GcCounters.GetCurlArguments($"https://{component.Address}:9120/metrics", token);
        return GcCounters.Parse(await BenchmarkLab.RunOnAsync("client", ["curl", .. arguments], cancellation));
    }

    private static async Task<int> FindProcessAsync(Component component, CancellationToken cancellation)
    {
        var processes = await new Command("ip", "netns", "pids", BenchmarkLab.GetNetworkNamespace(component.Machine))
            .RunOrThrowAsync(cancellation);
        return processes.Split('\n').Select(id => int.Parse(id, CultureInfo.InvariantCulture))
            .First(id => RunsCommand(id, component.Name));
    }

    private static bool RunsCommand(int processId, string command)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/cmdline").Split('\0').Contains(command);
        }
        catch (IOException)
        {
            // The lab runs short-lived tools in the same namespace.
            return false;
        }
    }

    private sealed record Component(string Name, string Machine, string Address);
}
