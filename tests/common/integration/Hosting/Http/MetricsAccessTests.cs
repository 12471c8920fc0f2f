using System.Diagnostics.Metrics;
using System.Net;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Hosting.Http;

/// <summary>Verifies authentication and authorization of the metrics endpoint.</summary>
public abstract class MetricsAccessTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : MetricsAccessTests(api)
    {
        [Fact]
        public async Task Metrics_are_served_to_an_authorized_ServiceAccount()
        {
            await using var scraper = await StartAsync();
            var (code, text) = await scraper.SendRequestAsync(await scraper.CreateTokenAsync("scraper"));
            Assert.Equal((HttpStatusCode.OK, ExpectedMetrics), (code, text));
        }
    }

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : MetricsAccessTests(api)
    {
        [Fact]
        public async Task Metrics_are_served_to_a_ServiceAccount_only_with_the_RBAC_permission()
        {
            await using var scraper = await StartAsync();
            var (deniedCode, body) = await scraper.SendRequestAsync(await scraper.CreateTokenAsync("unauthorized"));
            Assert.Equal(HttpStatusCode.Forbidden, deniedCode);
            Assert.Contains("ClusterRole", body, StringComparison.Ordinal);

            var token = await scraper.CreateTokenAsync("scraper");
            await GrantAsync("scraper");
            var (code, text) = await scraper.SendRequestAsync(token);
            Assert.Equal((HttpStatusCode.OK, ExpectedMetrics), (code, text));
        }

        private async Task GrantAsync(string account)
        {
            const string Rbac = "/apis/rbac.authorization.k8s.io/v1";
            var server = await Api.GetServerAsync();
            await server.SendAsync(HttpMethod.Post, $"{Rbac}/clusterroles", $$$"""
                {"metadata":{"name":"{{{Namespace}}}"},"rules":[{"nonResourceURLs":["/metrics"],"verbs":["get"]}]}
                """, Cancellation);
            await server.SendAsync(HttpMethod.Post, $"{Rbac}/clusterrolebindings", $$$"""
                {"metadata":{"name":"{{{Namespace}}}"},
                 "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"{{{Namespace}}}"},
                 "subjects":[{"kind":"ServiceAccount","name":"{{{account}}}","namespace":"{{{Namespace}}}"}]}
                """, Cancellation);
        }
    }

    private const string ExpectedMetrics = "# HELP sample A sample gauge.\n# TYPE sample gauge\nsample 42\n";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private ServerFixture Api => api;

    private string Namespace { get; set; } = "";

    [Fact]
    public async Task Metrics_request_is_unauthorized_when_the_token_is_missing_or_invalid()
    {
        await using var scraper = await StartAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, (await scraper.SendRequestAsync(null)).Code);
        var (code, body) = await scraper.SendRequestAsync("wrong");
        Assert.Equal(HttpStatusCode.Unauthorized, code);
        Assert.StartsWith("the Authorization header must contain the bearer token", body, StringComparison.Ordinal);
    }

    private async Task<Scraper> StartAsync()
    {
        Namespace = await api.CreateNamespaceAsync(Cancellation);
        var meter = new Meter("test");
        meter.CreateObservableGauge("sample", () => 42L, null, "A sample gauge.");
        return new Scraper(await api.GetServerAsync(), Namespace, meter);
    }
}
