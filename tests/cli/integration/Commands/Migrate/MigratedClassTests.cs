using System.Net;
using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Tests.Integration.Proxy.Support;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Applies the class that <c>clarion migrate</c> writes, and sends requests through a proxy.</summary>
public sealed class MigratedClassTests : AnnotationTest
{
    private const string Shop = "https://shop.example/";

    [Theory]
    [InlineData("{}", "max-age=31536000; includeSubDomains")]
    [InlineData("{hsts-max-age: 60, hsts-include-subdomains: false}", "max-age=60")]
    [InlineData("{hsts: false}", "")]
    public async Task Site_sends_the_HSTS_header_of_the_old_controller(string config, string expected)
    {
        await ApplyPlanAsync(config);
        PutNginxSite();

        using var response = await SendAsync(Shop);

        Assert.Equal(expected, GetHeader(response, "Strict-Transport-Security"));
    }

    [Theory]
    [InlineData("ssl-redirect=true", HttpStatusCode.RequestEntityTooLarge)]
    [InlineData("proxy-body-size=2m", HttpStatusCode.OK)]
    [InlineData("proxy-body-size=0", HttpStatusCode.OK)]
    public async Task Default_body_limit_applies_unless_the_Ingress_raises_it(string annotation, HttpStatusCode status)
    {
        await ApplyPlanAsync("{}");
        PutNginxSite(annotation);

        using var response = await SendAsync(Shop, request =>
        {
            request.Method = HttpMethod.Put;
            request.Headers.ExpectContinue = true;
            request.Content = new ByteArrayContent(new byte[(1024 * 1024) + 1]);
        });

        Assert.Equal(status, response.StatusCode);
    }

    [Theory]
    [InlineData("{}", "proxy-read-timeout=1", "504")]
    [InlineData("{proxy-read-timeout: 1}", "proxy-send-timeout=30", "504")]
    [InlineData("{proxy-read-timeout: 1}", "proxy-read-timeout=30", "a/web")]
    public async Task Ingress_overrides_only_the_timeout_that_it_sets(string config, string annotation, string outcome)
    {
        var delay = TimeSpan.FromSeconds(outcome == "504" ? 20 : 2);
        await StartServiceAsync(
            "a/web", handler: context => Task.Delay(delay, TimeProvider.System, context.RequestAborted));
        await ApplyPlanAsync(config);
        PutNginxSite(annotation);

        await AssertOutcomesAsync($"{Shop} -> {outcome}");
    }

    [Fact]
    public async Task Tunnel_gets_no_redirect_if_the_controller_has_turned_it_off()
    {
        var report = await ApplyPlanAsync("{ssl-redirect: 'false'}");
        PutNginxSite();

        await AssertOutcomesAsync("http://shop.example/ -> a/web");
        Assert.Empty(GetLosses(report, "Setting"));
    }

    [Fact]
    public async Task Removed_headers_are_reported_and_the_advice_restores_them()
    {
        var report = await ApplyPlanAsync("{use-forwarded-headers: true, proxy-real-ip-cidr: 127.0.0.0/8}");
        PutNginxSite();
        var user = Header("X-Forwarded-User", "ann");
        Assert.Matches("X-Forwarded-User.*headers.preserve", report);
        Assert.DoesNotContain("X-Forwarded-User: ann", await GetLinesAsync(Shop, user));

        var policy = GetOutput(report, "TrafficPolicy").Single();
        policy["spec"]!["headers"]!["preserve"] = new JsonArray("X-Forwarded-User");
        Cluster.Put(Cluster.Informers.TrafficPolicies, policy.ToJsonString());

        Assert.Contains("X-Forwarded-User: ann", await GetLinesAsync(Shop, user));
    }

    private void PutNginxSite(params string[] annotations) => Cluster.PutIngress(
        "a/site", $"ingressClassName: nginx, {ShopTls}, rules: [{IngressCluster.Rule("shop.example", "Prefix / web")}]",
        IngressCluster.Nginx(annotations));

    /// <returns>The report.</returns>
    private async Task<string> ApplyPlanAsync(string config)
    {
        var run = await MigrateAsync($"controller: {{config: {config}, service: {{{FixedIP}}}}}", Pool);
        Assert.Equal(ExitCode.Success, run.ExitCode);
        IngressCluster.Delete(Cluster.Informers.Ingress.Classes, "/clarion");
        Cluster.Put(Cluster.Informers.Ingress.Classes, GetOutput(run.Output, "IngressClass").Single().ToJsonString());
        Cluster.Put(Cluster.Informers.TrafficPolicies, GetOutput(run.Output, "TrafficPolicy").Single().ToJsonString());
        return run.Output;
    }
}
