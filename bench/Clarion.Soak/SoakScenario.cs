using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;

namespace Clarion.Soak;

/// <summary>
/// Injects random faults under traffic and Service churn, and checks for duplicate IPs, outages and leaks. Each
/// cycle has a recovery window, which lasts from a fault until the cluster serves traffic again, and an observation.
/// </summary>
internal sealed class SoakScenario(SoakCluster cluster, CancellationToken cancellation)
{
    private const int ObservationSeconds = 20;

    /// <summary>
    /// The number of failed connections that counts as an outage. Single connections fail without a fault when a client
    /// reuses a port that a node still has in its conntrack table.
    /// </summary>
    private const int MinOutageConnections = 5;

    /// <summary>The API server counts requests by FlowSchema. Only Clarion's pods match this one.</summary>
    private const string RequestMetric =
        "apiserver_flowcontrol_dispatched_requests_total{flow_schema=\"service-accounts\"";

    private readonly Dictionary<string, ResourceTrend> trends = [];
    private int faultCount;
    private int connectionCount;
    private int failedRecoveryCount;
    private int wrongOwnerCount;
    private int explainedOutageCount;
    private int unexplainedOutageCount;
    private int crashCount;

    public static Task<IEnumerable<SoakResult>> RunAsync(
        TimeSpan duration, int seed, CancellationToken cancellation) => SoakCluster.RunAsync(
        cluster => new SoakScenario(cluster, cancellation).MeasureAsync(duration, seed), cancellation);

    private async Task<IEnumerable<SoakResult>> MeasureAsync(TimeSpan duration, int seed)
    {
        await cluster.WaitUntilServingAsync();
        var churn = new ServiceChurn(cluster.Api, seed);
        var cycles = RunCyclesAsync(duration, seed);
        await Task.WhenAll(cycles, churn.RunDuringAsync(cycles, cancellation));
        return
        [
            new SoakResult(
                $"soak run of {duration.TotalMinutes} min, seed {seed}: faults; Service changes; connections",
                $"{faultCount}; {churn.ChangeCount}; {connectionCount}", "-"),
            ExpectNone("duplicate IPs", churn.DuplicateAddresses.Count),
            ExpectNone("recoveries after which the layer 2 IP did not have exactly one owner", wrongOwnerCount),
            ExpectNone("outages outside a recovery window with the verdict Announced", unexplainedOutageCount),
            new SoakResult(
                "outages outside a recovery window with another verdict", $"{explainedOutageCount}", "-"),
            ExpectNone("faults without recovery", failedRecoveryCount),
            ExpectNone("crashes on the spared node", crashCount),
            .. trends.Values.Select(trend => trend.GetResult()),
        ];
    }

    private async Task RunCyclesAsync(TimeSpan duration, int seed)
    {
        var pods = await cluster.Clarion.GetPodsAsync(cancellation);
        var sparedNode = pods.Where(pod => pod.Component == "controller").Min(pod => pod.Node)!;
        var faults = new SoakFaults(cluster, sparedNode, seed, cancellation);
        var startedAt = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(startedAt) < duration && crashCount == 0)
        {
            var fault = "";
            var traffic = await cluster.SendTrafficDuringAsync(async () => fault = await faults.InjectAndRepairAsync());
            faultCount++;
            connectionCount += traffic.Layer2.Count + traffic.Bgp.Count;
            await Console.Error.WriteLineAsync(
                $"{TimeProvider.System.GetElapsedTime(startedAt):hh\\:mm\\:ss} fault {faultCount}: {fault}, "
                + $"failed connections: layer 2 {traffic.Layer2.Failed}, BGP {traffic.Bgp.Failed}");
            try
            {
                await cluster.WaitUntilServingAsync();
            }
            catch (TimeoutException exception)
            {
                failedRecoveryCount++;
                await Console.Error.WriteLineAsync($"VIOLATION: {exception.Message}");
                await Console.Error.WriteLineAsync(await cluster.Clarion.GetDiagnosticsAsync(cancellation));
                return;
            }

            await ObserveAsync();
            await CheckOwnerAsync();
            foreach (var pod in pods.Where(pod => pod.Node == sparedNode))
                await SampleProcessAsync(pod);
        }
    }

    /// <summary>Sends traffic without a fault, and samples the verdicts and the API request rate.</summary>
    private async Task ObserveAsync()
    {
        string[] services = [SoakCluster.Layer2Service, SoakCluster.BgpService];
        var alwaysAnnounced = services.ToHashSet();
        var requestsBefore = await CountApiRequestsAsync();
        var startedAt = TimeProvider.System.GetTimestamp();
        var traffic = await cluster.SendTrafficDuringAsync(async () =>
        {
            for (var second = 0; second < ObservationSeconds; second++)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellation);
                foreach (var service in services)
                {
                    if (!await IsAnnouncedAsync(service))
                        alwaysAnnounced.Remove(service);
                }
            }
        });
        var requestCount = await CountApiRequestsAsync() - requestsBefore;
        AddSample("API requests per second", requestCount / TimeProvider.System.GetElapsedTime(startedAt).TotalSeconds);
        await CheckTrafficAsync(services[0], traffic.Layer2, alwaysAnnounced.Contains(services[0]));
        await CheckTrafficAsync(services[1], traffic.Bgp, alwaysAnnounced.Contains(services[1]));
    }

    private async Task CheckTrafficAsync(string service, ConnectionResults connections, bool wasAlwaysAnnounced)
    {
        connectionCount += connections.Count;
        if (connections.Failed < MinOutageConnections)
            return;
        if (wasAlwaysAnnounced)
            unexplainedOutageCount++;
        else
            explainedOutageCount++;
        await Console.Error.WriteLineAsync(
            $"{(wasAlwaysAnnounced ? "VIOLATION: unexplained" : "Explained")} outage of Service {service}: "
            + $"{connections.Failed} of {connections.Count} connections failed");
    }

    private async Task CheckOwnerAsync()
    {
        var owners = await cluster.Lab.Client.ResolveAsync(SoakCluster.Layer2Address, cancellation);
        if (owners.Count == 1)
            return;
        wrongOwnerCount++;
        await Console.Error.WriteLineAsync($"VIOLATION: {owners.Count} nodes reply for the layer 2 IP");
    }

    private async Task SampleProcessAsync(PodSummary pod)
    {
        var processIds = LabCluster.GetProcessIds(pod.ContainerId);
        if (processIds.Count == 0)
        {
            crashCount++;
            await Console.Error.WriteLineAsync($"VIOLATION: the container of {pod.Name} has exited");
            return;
        }

        AddSample($"private memory of the {pod.Component} in MB", processIds.Sum(PrivateMemory.GetBytes) / 1e6);
        AddSample(
            $"file descriptors of the {pod.Component}",
            processIds.Sum(id => Directory.GetFileSystemEntries($"/proc/{id}/fd").Length));
    }

    /// <summary>Returns whether a Service's verdict is Announced, so that it has no Healthy condition.</summary>
    private async Task<bool> IsAnnouncedAsync(string name)
    {
        var service = await cluster.Api.GetAsync(
            $"api/v1/namespaces/{ApiSession.Namespace}/services/{name}", cancellation);
        var conditions = service["status"]?["conditions"] as JsonArray ?? [];
        return conditions.All(condition => (string?)condition!["type"] != ConditionTypes.Healthy);
    }

    private async Task<double> CountApiRequestsAsync()
    {
        var metrics = await cluster.Api.GetTextAsync("metrics", cancellation);
        var line = metrics.Split('\n').First(line => line.StartsWith(RequestMetric, StringComparison.Ordinal));
        return double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture);
    }

    private void AddSample(string name, double value)
    {
        trends.TryAdd(name, new ResourceTrend(name));
        trends[name].Add(value);
    }

    private static SoakResult ExpectNone(string name, int count) =>
        new(name, $"{count}", "0") { IsViolation = count > 0 };
}
