using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;

namespace Clarion.Tests.E2E.Metrics;

/// <summary>
/// A real Prometheus that scrapes the pods that the cluster's PodMonitors select. Debian builds Prometheus without
/// Kubernetes service discovery, so this class writes the targets to files, with the Prometheus Operator's labels.
/// </summary>
internal sealed class PrometheusServer(LabCluster cluster) : IAsyncDisposable
{
    private const string ListenAddress = "127.0.0.1:9090";

    /// <summary>The control plane's host, which has routes to all pods.</summary>
    private static readonly LabHost Host = new("cp");

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-prometheus-");
    private IReadOnlyList<JsonNode> monitors = [];
    private RunningCommand? process;

    /// <param name="rules">The content of a Prometheus rule file.</param>
    public async Task StartAsync(string rules, CancellationToken cancellation)
    {
        monitors = await ListAsync("podmonitors -A", cancellation);
        var jobs = await Task.WhenAll(monitors.Select(monitor => CreateScrapeConfigAsync(monitor, cancellation)));
        await DiscoverPodsAsync(cancellation);
        await File.WriteAllTextAsync($"{folder}/rules.yaml", rules, cancellation);
        await File.WriteAllTextAsync(
            $"{folder}/prometheus.yaml",
            $$"""
            global: {scrape_interval: 2s, evaluation_interval: 1s}
            rule_files: [rules.yaml]
            scrape_configs: {{JsonSerializer.Serialize(jobs)}}
            """,
            cancellation);
        await new Command("promtool", "check", "config", $"{folder}/prometheus.yaml").RunOrThrowAsync(cancellation);
        process = Host.CreateCommand(
            "prometheus", $"--config.file={folder}/prometheus.yaml", $"--storage.tsdb.path={folder}/data",
            $"--web.listen-address={ListenAddress}").Start();
    }

    /// <summary>Updates the targets. Call this method after a pod was replaced.</summary>
    public async Task DiscoverPodsAsync(CancellationToken cancellation)
    {
        foreach (var monitor in monitors)
        {
            var spec = monitor["spec"]!;
            var namespaces = spec["namespaceSelector"]!["matchNames"]!.AsArray().GetValues<string>();
            var pods = await ListAsync($"pods -A -l '{FormatSelector(spec["selector"]!)}'", cancellation);
            var targets = pods.Where(pod => namespaces.Contains((string)pod["metadata"]!["namespace"]!))
                .Select(pod => CreateTarget(pod, (string)spec["jobLabel"]!));
            await File.WriteAllTextAsync(GetTargetsPath(monitor), JsonSerializer.Serialize(targets), cancellation);
        }
    }

    /// <summary>Returns the sorted, distinct values that a label has in the result of an instant query.</summary>
    public static async Task<IReadOnlyList<string>> QueryAsync(
        string query, string label, CancellationToken cancellation)
    {
        var result = await GetAsync($"query?query={Uri.EscapeDataString(query)}", cancellation);
        var values = result["result"]!.AsArray().Select(series => (string)series!["metric"]![label]!);
        return [.. values.Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the names of the rules whose last evaluation failed, or that were never evaluated.</summary>
    public static async Task<IReadOnlyList<string>> GetUnhealthyRulesAsync(CancellationToken cancellation)
    {
        var rules = (await GetAsync("rules", cancellation))["groups"]![0]!["rules"]!.AsArray();
        return [.. rules.Where(rule => (string)rule!["health"]! != "ok").Select(rule => (string)rule!["name"]!)];
    }

    public async ValueTask DisposeAsync()
    {
        if (process is not null)
            await process.DisposeAsync();
        folder.Delete(recursive: true);
    }

    private static async Task<JsonNode> GetAsync(string path, CancellationToken cancellation)
    {
        var curl = Host.CreateCommand("curl", "-sSf", $"http://{ListenAddress}/api/v1/{path}");
        return JsonNode.Parse(await curl.RunOrThrowAsync(cancellation))!["data"]!;
    }

    private static string FormatSelector(JsonNode selector)
    {
        var labels = selector["matchLabels"]!.AsObject().Select(label => $"{label.Key}={label.Value}");
        var expressions =
            from expression in selector["matchExpressions"]!.AsArray()
            let values = string.Join(',', expression["values"]!.AsArray().GetValues<string>())
            select $"{expression["key"]} {expression["operator"]!.ToString().ToLowerInvariant()} ({values})";
        return string.Join(',', labels.Concat(expressions));
    }

    /// <summary>Creates a target without a port, so that only the PodMonitor's relabeling makes it work.</summary>
    private static object CreateTarget(JsonNode pod, string jobLabel) => new
    {
        targets = new[] { pod["status"]!["podIP"] },
        labels = new Dictionary<string, JsonNode?>
        {
            ["__meta_kubernetes_pod_ip"] = pod["status"]!["podIP"],
            ["job"] = pod["metadata"]!["labels"]![jobLabel],
            ["namespace"] = pod["metadata"]!["namespace"],
            ["pod"] = pod["metadata"]!["name"],
            ["container"] = pod["spec"]!["containers"]![0]!["name"],
        },
    };

    private async Task<object> CreateScrapeConfigAsync(JsonNode monitor, CancellationToken cancellation)
    {
        var endpoint = monitor["spec"]!["podMetricsEndpoints"]![0]!;
        string? token = null;
        if (endpoint["authorization"]?["credentials"] is { } secret)
        {
            token = await cluster.RunShellAsync(
                $"kubectl wait -n {monitor["metadata"]!["namespace"]} secret/{secret["name"]} "
                + $"--for=jsonpath={{.data.{secret["key"]}}} -o jsonpath={{.data.{secret["key"]}}} | base64 -d",
                cancellation);
        }

        return new
        {
            job_name = monitor["metadata"]!["name"],
            scheme = endpoint["scheme"],
            bearer_token = token,
            tls_config = new { insecure_skip_verify = endpoint["tlsConfig"]?["insecureSkipVerify"] },
            file_sd_configs = new[] { new { files = new[] { GetTargetsPath(monitor) } } },
            relabel_configs = endpoint["relabelings"]!.AsArray().Select(rule => new
            {
                source_labels = rule!["sourceLabels"],
                regex = (string?)rule["regex"] ?? "(.*)",
                target_label = rule["targetLabel"],
                replacement = rule["replacement"],
            }),
        };
    }

    private string GetTargetsPath(JsonNode monitor) => $"{folder}/{monitor["metadata"]!["name"]}.json";

    private async Task<IReadOnlyList<JsonNode>> ListAsync(string arguments, CancellationToken cancellation)
    {
        var list = await cluster.RunShellAsync($"kubectl get {arguments} -o json", cancellation);
        return [.. JsonNode.Parse(list)!["items"]!.AsArray().OfType<JsonNode>()];
    }
}
