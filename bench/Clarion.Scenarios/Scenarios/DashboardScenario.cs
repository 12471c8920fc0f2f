using System.Text.Json.Nodes;
using Clarion.Scenarios.Api;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Browser;
using PuppeteerSharp;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Measures <c>clarion dashboard</c> in Chromium. A real controller allocates the addresses. The scenario writes the
/// objects that speakers and kubelets would write.
/// </summary>
internal static class DashboardScenario
{
    private const int DashboardRuns = 20;

    private const string FirstPaintScript = """
        new Promise(done => new PerformanceObserver(list => {
          for (const paint of list.getEntriesByName("first-contentful-paint")) done(paint.startTime);
        }).observe({type: "paint", buffered: true}))
        """;

    private const string WaitForEventScript = """
        name => new Promise(done => {
          const look = () => document.querySelector("#events").textContent.includes(name)
            && requestAnimationFrame(done);
          new MutationObserver(look).observe(document, {subtree: true, childList: true});
          look();
        })
        """;

    private const int ServiceCount = 2_000;
    private const string ReadyStatusJson = """{"conditions": [{"type": "Ready", "status": "True"}]}""";

    private const string Manifests =
        """
        apiVersion: v1
        kind: Node
        metadata: {name: n1}
        ---
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: large, namespace: metallb-system}
        spec: {addresses: [10.100.0.0/16]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: all, namespace: metallb-system}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: controller, namespace: metallb-system, labels: {app: metallb, component: controller}}
        spec: {nodeName: n1, containers: [{name: controller, image: "clarion:bench"}]}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: speaker, namespace: metallb-system, labels: {app: metallb, component: speaker}}
        spec: {nodeName: n1, containers: [{name: speaker, image: "clarion:bench"}]}
        """;

    /// <summary>The timeout for allocating the addresses of all Services.</summary>
    private static readonly TimeSpan AllocationTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The time in which the controller writes its rate-limited conditions and Events.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    public static async Task<IEnumerable<BenchmarkResult>> MeasureAsync(CancellationToken cancellation)
    {
        await using var server = await BenchmarkApiServer.StartAsync(Manifests, cancellation);
        await using var controller = server.StartController(SourceTree.Program);
        await PopulateAsync(server, cancellation);
        var startupTimes = new DurationSample();
        var firstPaintTimes = new DurationSample();
        var eventDisplayTimes = new DurationSample();
        var startedAt = TimeProvider.System.GetTimestamp();
        await using var dashboard = await DashboardProcess.StartAsync(server.Kubeconfig, cancellation);
        startupTimes.Add(TimeProvider.System.GetElapsedTime(startedAt));
        await using var browser = await Chromium.StartAsync();
        await using var tab = await browser.NewPageAsync();
        using var api = ApiSession.Open(server.Kubeconfig);
        for (var run = 0; run < DashboardRuns; run++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellation);
            await tab.GoToAsync(dashboard.Link);
            firstPaintTimes.Add(TimeSpan.FromMilliseconds(await tab.EvaluateExpressionAsync<double>(FirstPaintScript)));
            eventDisplayTimes.Add(await TimeEventAsync(api, tab, $"new-{run:00}", cancellation));
        }

        var label = $"clarion dashboard, {ServiceCount} Services";
        return
        [
            new BenchmarkResult($"{label}: startup until the URL is printed", startupTimes.Median, "-"),
            new BenchmarkResult($"{label}: first paint (p50; max of {DashboardRuns})",
                $"{firstPaintTimes.Median}; {firstPaintTimes.Percentile99}", "<= 300 ms"),
            new BenchmarkResult(
                $"{label}: new Event displayed (p50; max)",
                $"{eventDisplayTimes.Median}; {eventDisplayTimes.Percentile99}", "<= 500 ms"),
        ];
    }

    private static async Task PopulateAsync(BenchmarkApiServer server, CancellationToken cancellation)
    {
        await server.PatchStatusAsync("node/n1", ReadyStatusJson, cancellation);
        await server.PatchStatusAsync("pod/controller -n metallb-system", ReadyStatusJson, cancellation);
        await server.PatchStatusAsync("pod/speaker -n metallb-system", ReadyStatusJson, cancellation);
        using var api = ApiSession.Open(server.Kubeconfig);
        await BenchmarkApiServer.RunInParallelAsync(
            ServiceCount,
            async (i, token) =>
            {
                await api.CreateServiceAsync(GetServiceName(i), null, allocateNodePorts: false, token);
                await api.CreateEndpointsAsync(GetServiceName(i), "n1", token);
                await CreateL2StatusAsync(api, GetServiceName(i), token);
            },
            cancellation);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(AllocationTimeout);
        while (await api.CountAllocatedServicesAsync(timeout.Token) < ServiceCount)
            await Task.Delay(PollInterval, TimeProvider.System, timeout.Token);
        await Task.Delay(SettleTime, TimeProvider.System, cancellation);
    }

    private static string GetServiceName(int number) => $"status-{number}";

    /// <summary>Creates the ServiceL2Status that a speaker would write.</summary>
    private static async Task CreateL2StatusAsync(ApiSession api, string service, CancellationToken cancellation)
    {
        const string Collection = "apis/metallb.io/v1beta1/namespaces/metallb-system/servicel2statuses";
        var labels = new JsonObject
        {
            ["metallb.io/node"] = "n1",
            ["metallb.io/service-name"] = service,
            ["metallb.io/service-namespace"] = ApiSession.Namespace,
        };
        var l2Status = new JsonObject
        {
            ["apiVersion"] = "metallb.io/v1beta1",
            ["kind"] = "ServiceL2Status",
            ["metadata"] = new JsonObject { ["name"] = service, ["labels"] = labels },
        };
        var status = new JsonObject
        {
            ["node"] = "n1", ["serviceName"] = service, ["serviceNamespace"] = ApiSession.Namespace,
        };
        await api.CreateAsync(Collection, l2Status.ToJsonString(), cancellation);
        await api.PatchAsync(
            $"{Collection}/{service}/status", new JsonObject { ["status"] = status }.ToJsonString(), cancellation);
    }

    /// <summary>
    /// Measures the time from creating a Service until the browser renders the controller's Event for it.
    /// </summary>
    private static async Task<TimeSpan> TimeEventAsync(
        ApiSession api, IPage tab, string service, CancellationToken cancellation)
    {
        var startedAt = TimeProvider.System.GetTimestamp();
        await api.CreateServiceAsync(service, null, allocateNodePorts: false, cancellation);
        await tab.EvaluateFunctionAsync(WaitForEventScript, service);
        return TimeProvider.System.GetElapsedTime(startedAt);
    }
}
