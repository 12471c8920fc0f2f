using System.Text.Json.Nodes;
using Clarion.Scenarios.Measuring;
using Clarion.Testing.Controllers;
using Clarion.Testing.Sources;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Measures leader failover time and admission webhook latency with two controllers on one API server.
/// </summary>
internal static class ControllerScenarios
{
    private const int Rounds = 5, ReviewCount = 1_000, ServiceCount = 2_000, PoolCount = 20;
    private const string PoolPath = "/apis/metallb.io/v1beta1/namespaces/metallb-system/ipaddresspools";

    /// <summary>
    /// How long to wait for the controller to write its Events and to report that the Services are not announced.
    /// </summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(90);

    public static async Task<IEnumerable<BenchmarkResult>> MeasureStandbyAsync(CancellationToken cancellation)
    {
        await using var pair = await StartAsync(cancellation);
        await using var load = new ServiceLoad(pair.Server);
        var results = new List<BenchmarkResult>();
        foreach (var failure in Enum.GetValues<LeaderFailure>())
        {
            var sample = new DurationSample();
            for (var i = 0; i < Rounds; i++)
                sample.Add(await pair.FailOverAsync(failure, load, cancellation));
            results.Add(new BenchmarkResult(
                $"leader {failure.ToString().ToLowerInvariant()}: failover time (p50; max of {Rounds})",
                $"{sample.Median}; {sample.Percentile99}", failure == LeaderFailure.Stopped ? "<= 3 s" : "<= 15 s"));
        }

        results.Add(
            new BenchmarkResult(
                $"IPs assigned twice or moved, of {load.Addresses.Count}", $"{load.Violations.Count}", "0"));
        return results;
    }

    public static async Task<IEnumerable<BenchmarkResult>> MeasureWebhookAsync(CancellationToken cancellation)
    {
        await using var pair = await StartAsync(cancellation);
        await using var load = new ServiceLoad(pair.Server);
        for (var i = 1; i < PoolCount; i++)
            await pair.Server.SendAsync(
                HttpMethod.Post, PoolPath, CreatePoolJson($"more-{i}", $"10.101.{i}.0/24"), cancellation);
        while (load.Addresses.Count < ServiceCount)
            await load.CreateServicesAsync(ServiceLoad.BurstSize, cancellation);
        await Task.Delay(SettleTime, TimeProvider.System, cancellation);

        using var http = pair.Server.CreateHttpClient();
        http.BaseAddress = new Uri($"https://127.0.0.1:{pair.WebhookPorts.First()}/validate");
        return
        [
            await ReviewAsync("new pool", "null", CreatePoolJson("new", "10.102.0.0/24"), true),
            await ReviewAsync(
                "shrunk pool", CreatePoolJson("load", "10.100.0.0/16"), CreatePoolJson("load", "10.100.0.0/17"), true),
            await ReviewAsync("rejected overlap", "null", CreatePoolJson("new", "10.100.0.0/24"), false),
        ];

        async Task<BenchmarkResult> ReviewAsync(string label, string oldObject, string newObject, bool isAllowed)
        {
            var sample = new DurationSample();
            for (var i = 0; i < ReviewCount; i++)
            {
                using var review = new StringContent($$$"""
                    {"request": {"oldObject": {{{oldObject}}}, "object": {{{newObject}}},
                     "kind": {"kind": "IPAddressPool"} }}
                    """);
                var start = TimeProvider.System.GetTimestamp();
                using var response = await http.PostAsync(http.BaseAddress, review, cancellation);
                sample.Add(TimeProvider.System.GetElapsedTime(start));
                var body = await response.Content.ReadAsStringAsync(cancellation);
                if ((bool)JsonNode.Parse(body)!["response"]!["allowed"]! != isAllowed)
                    throw new InvalidOperationException($"{label}: unexpected webhook response {body}");
                // Stay below the webhook's rate limit for API server reads, so that it confirms every rejection with
                // the API server.
                if (!isAllowed)
                    await Task.Delay(TimeSpan.FromMilliseconds(55), TimeProvider.System, cancellation);
            }

            return new BenchmarkResult(
                $"webhook, {label} (p50; p99)", $"{sample.Median}; {sample.Percentile99}", "p99 <= 10 ms");
        }
    }

    private static string CreatePoolJson(string name, string addresses) => $$$"""
        {"apiVersion": "metallb.io/v1beta1", "kind": "IPAddressPool", "spec": {"addresses": ["{{{addresses}}}"]},
         "metadata": {"name": "{{{name}}}", "namespace": "metallb-system"}}
        """;

    private static async Task<ControllerPair> StartAsync(CancellationToken cancellation)
    {
        var pair = TestTools.TryFindKubernetes(out var binDirectory)
            ? await ControllerPair.InstallAsync(binDirectory, cancellation)
            : throw new InvalidOperationException(TestTools.KubernetesSkipReason);
        await pair.CreateShellCommand(ServiceLoad.CreatePoolCommand).RunOrThrowAsync(cancellation);
        await pair.StartAsync(cancellation);
        return pair;
    }
}
