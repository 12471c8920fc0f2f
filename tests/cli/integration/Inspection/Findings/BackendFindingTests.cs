using System.Text.RegularExpressions;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests how the commands show slow, failing and repaired backends. The site has the canary "next".</summary>
public sealed class BackendFindingTests
{
    private const string Explain = "explain www.shop.example";
    private const string Fast = "0, 0, 0, ";
    private const string Slow = "0, 0, 0, 0, 0, 0, 0, 0, 0, 0, ";

    private const string CanaryFailure =
        "cause: UpstreamStatus, detail: Status 500., endpoint: '10.1.0.2:8080', ageSeconds: 1";

    [Theory]
    [InlineData("backendSeconds: 60, loginSeconds: 0.1", "Pods +notice.* backend 6 s .*waited 6 s for the backend")]
    [InlineData("backendSeconds: 5, loginSeconds: 55", "Protection +notice.*login 5.5 s, backend 500 ms.*login server")]
    [InlineData("clientSeconds: 60", "client 6 s .*for the client")]
    public async Task Slow_site_shows_where_the_time_goes_and_is_no_error(string sums, string pattern)
    {
        await using var api = await StartAsync(
            $"{{backend: 'shop/web:80', seconds: 20, requests: 10, latencies: [{Fast}{Slow}10], {sums} }}");

        var (text, exitCode) = await RunAsync(api, Explain);

        Assert.Matches("example: \\w+, slow .*shop/web:80 0.5/s 0% 4-8 s.*10 of the last 10 requests", text);
        Assert.Matches(pattern, text);
        Assert.Equal(ExitCode.Success, exitCode);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData($"{{backend: 'shop/web:80', seconds: 20, requests: 10, latencies: [{Fast}10]}}", false)]
    public async Task Site_without_recent_requests_says_that_its_backends_are_not_verified(string backends, bool isSaid)
    {
        await using var api = await StartAsync(backends);

        var (text, exitCode) = await RunAsync(api, Explain);

        Assert.Equal(isSaid, text.Contains("the backends are not verified", StringComparison.Ordinal));
        Assert.Equal(ExitCode.Success, exitCode);
    }

    [Theory]
    [InlineData(97, 3)]
    [InlineData(0, 2)]
    public async Task Few_slow_requests_do_not_make_a_site_slow(int fast, int slow)
    {
        await using var api = await StartAsync(
            $"{{backend: 'shop/web:80', seconds: 60, requests: 100, latencies: [0, 0, {fast}, {Slow}{slow}]}}");

        Assert.DoesNotMatch("slow|response time", (await RunAsync(api, Explain)).Text);
    }

    [Theory]
    [InlineData(Explain, true)]
    [InlineData("warnings", true)]
    [InlineData("explain ingress/next", true)]
    [InlineData("explain ingress/www", false)]
    public async Task Failures_of_a_canary_are_blamed_on_its_Ingress_backend_and_pod(string command, bool isBlamed)
    {
        await using var api = await StartAsync("");
        SetReport(api, "failures: 20, total: 64, backend: 'shop/mail:80'");

        var (text, exitCode) = await RunAsync(api, command);

        const string Pattern = @"shop/next.*20 of the last 64.*pod mail-0 \(10.1.0.2:8080\) of backend shop/mail:80";
        Assert.True(isBlamed == Regex.IsMatch(text, Pattern), text);
        Assert.Equal(isBlamed, exitCode == ExitCode.ProblemFound);
    }

    [Theory]
    [InlineData("backend: 'shop/web:80'")]
    [InlineData("backend: 'shop/mail:80', hasSeveralBackends: true")]
    public async Task Failures_of_the_main_backend_are_not_blamed_on_the_canary(string backend)
    {
        await using var api = await StartAsync("");
        SetReport(api, $"failures: 20, total: 64, {backend}");

        Assert.Matches("problem Ingress/shop/www 20 of the last 64", (await RunAsync(api, "warnings")).Text);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(3, false)]
    public async Task Canary_with_a_small_weight_is_reported_until_it_works(int successes, bool isReported)
    {
        await using var api = await StartAsync($$"""
            {backend: 'shop/web:80', seconds: 60, requests: 600, latencies: [600], backendSeconds: 0.3},
            {backend: 'shop/mail:80', seconds: 60, requests: {{6 + successes}}, failures: 6, latencies: [],
             lastFailure: { {{CanaryFailure}}, successes: {{successes}} } }
            """);

        var (text, exitCode) = await RunAsync(api, Explain);

        Assert.Matches(@"shop/mail:80 0.\d/s \d+% - .*shop/web:80 10/s 0% <1 ms", text);
        Assert.Equal(isReported, Regex.IsMatch(text, "Ingress/shop/next: 6 of the last 6 .*pod mail-0"));
        Assert.Equal(isReported, exitCode == ExitCode.ProblemFound);
        Assert.Equal(isReported, (await RunAsync(api, "warnings")).ExitCode == ExitCode.ProblemFound);
    }

    [Theory]
    [InlineData("failures: 20, total: 23, successes: 3", "The last 3 requests succeeded, after 20 had failed")]
    [InlineData("failures: 20, total: 21, successes: 1", null)]
    [InlineData("failures: 12, total: 64, successes: 24", "The last 24 requests succeeded")]
    [InlineData("failures: 20, total: 64, successes: 4", null)]
    public async Task Site_is_repaired_if_its_successes_are_too_many_for_chance(string counts, string? notice)
    {
        await using var api = await StartAsync("");
        SetReport(api, $"{counts}, backend: 'shop/web:80'");

        var (text, exitCode) = await RunAsync(api, Explain);

        Assert.Matches(notice is null ? "Degraded.*targetPort" : $"Pods notice .*{notice}", text);
        Assert.Equal(notice is null, exitCode == ExitCode.ProblemFound);
    }

    private static void SetReport(RecordedApiServer api, string fields) => api.Set(
        "ProxyFailuresView/n2/failingRoutes",
        $"[{{route: Ingress/shop/www (Ingress), site: www.shop.example, {CanaryFailure}, {fields} }}]");

    private static async Task<(string Text, int ExitCode)> RunAsync(RecordedApiServer api, string command)
    {
        var run = await RecordedCli.RunAsync(api, command);
        return (Regex.Replace(run.Output, @"\s+", " "), run.ExitCode);
    }

    private static Task<RecordedApiServer> StartAsync(string backends) => EverydayCluster.StartAsync(api =>
    {
        api.ServesAllProxyQueries = true;
        api.Set(
                "ProxyFailuresView/n2/traffic",
                $"[{{site: www.shop.example, intervals: [], failedRequests: [], backends: [{backends}]}}]")
            .Set("EndpointSlice/mail/endpoints", "[{addresses: [10.1.0.2], targetRef: {kind: Pod, name: mail-0}}]")
            .Add("""
                kind: Ingress
                metadata:
                  name: next
                  namespace: shop
                  annotations:
                    nginx.ingress.kubernetes.io/canary: "true"
                    nginx.ingress.kubernetes.io/canary-weight: "30"
                spec:
                  ingressClassName: clarion
                  rules:
                  - host: www.shop.example
                    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: mail, port: {number: 80}}}}]}
                """);
    });
}
