using System.Text.Json.Nodes;
using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that a converted class grants no permission, and opens or closes no site unreported.</summary>
public sealed class MigrateClassSafetyTests
{
    private const string MultiTenancy = "--multi-tenancy, '--domains=*=edge'";

    [Theory]
    [InlineData("http://auth.login.svc:4180/auth", "auth-services")]
    [InlineData("https://login.example/auth", "gateway.allowExternalNames")]
    [InlineData("http://192.168.1.5:9091/auth", "gateway.allowExternalNames")]
    public async Task Permission_that_an_Ingress_needs_is_reported_and_not_granted(string url, string permission)
    {
        var controller = CreateGatewayController("clarion-gateway", MultiTenancy);
        var run = await MigrateAsync(Values, CreateIngress("nginx", $"{Nginx}auth-url: '{url}'"), controller);
        Assert.Equal(GetPlan(await MigrateAsync(Values, controller)), GetPlan(run));
        Assert.Contains(permission, GetLosses(run.Output, "stopsWorking"));
    }

    [Theory]
    [InlineData("clarion")]
    [InlineData("invented")]
    public async Task Ingress_without_an_IngressClass_does_not_enable_the_proxy(string className)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var before = await RecordedCli.RunAsync(api, "migrate -o json");
        var run = await RecordedCli.RunAsync(api.Add(CreateIngress(className)), "migrate -o json");
        Assert.Equal(GetPlan(before), GetPlan(run));
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }

    [Theory]
    [InlineData("{}", true)]
    [InlineData("{loadBalancer: {ingress: [{ip: 192.0.2.9}]}}", false)]
    public async Task Ingress_with_an_unknown_class_is_unused_unless_it_has_an_address(string status, bool isUnused)
    {
        await using var api = await StartClusterAsync();
        api.Add($$"""
            {kind: Ingress, metadata: {name: old, namespace: shop}, status: {{status}},
             spec: {ingressClassName: gone, defaultBackend: {service: {name: web, port: {number: 80} } } } }
            """);

        var run = await RecordedCli.RunAsync(api, "migrate -o json");

        Assert.Equal(isUnused, run.Output.Contains("the Ingress is not in use", StringComparison.Ordinal));
        Assert.Equal(isUnused, !run.Output.Contains("installation-wide settings", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("sso.example/required: 'true'", "none", "none", "nginx")]
    [InlineData("", "networkpolicies", "none", null)]
    [InlineData("", "none", "IngressClass", null)]
    [InlineData(Nginx + "auth-type: basic, " + Nginx + "auth-secret: missing", "none", "none", "nginx")]
    public async Task Class_serves_its_Ingresses_only_if_each_is_checked_or_fails_closed(
        string annotations, string forbidden, string removed, string? served)
    {
        await using var api = await StartClusterAsync();
        api.Add("{kind: NetworkPolicy, metadata: {name: a, namespace: blog}}").Forbid(forbidden).Remove(removed);
        var run = await RecordedCli.RunAsync(api.Add(CreateIngress("nginx", annotations)), "migrate -o json");
        Assert.Equal(served, FindAnnotation(Assert.Single(GetClasses(run.Output)), "serve-classes"));
    }

    [Theory]
    [InlineData("10.0.0.0/8", ExitCode.Success)]
    [InlineData("0.0.0.0/0", ExitCode.Inconclusive)]
    public async Task Second_run_does_not_overwrite_the_policy_of_a_serving_class(string range, int exitCode)
    {
        await using var api = await StartClusterAsync();
        var first = (await RecordedCli.RunAsync(api, "migrate -o json")).Output;
        foreach (var item in GetOutput(first, "IngressClass").Concat(GetOutput(first, "TrafficPolicy")))
            api.Add(item.ToJsonString().Replace("10.0.0.0/8", range, StringComparison.Ordinal));

        var run = await RecordedCli.RunAsync(api, "migrate -o json");

        Assert.Empty(GetOutput(run.Output, "TrafficPolicy"));
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Theory]
    [InlineData("kube-system", "kube-system/traefik")]
    [InlineData("blog", null)]
    public async Task Class_keeps_only_a_Service_of_the_operator(string ns, string? service)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add("{kind: IngressClass, metadata: {name: traefik}, spec: {controller: traefik.io/ingress-controller}}")
            .Add(CreateIngress("traefik")).Add(CreateService("traefik", "192.0.2.7", ns));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(service, FindAnnotation(Assert.Single(GetClasses(run.Output)), "existing-services"));
    }

    [Theory]
    [InlineData("shop.example", "stopsWorking", "^$")]
    [InlineData("other.example", "setting", "does not cover host shop.example")]
    [InlineData(null, "stopsWorking", "tls.crt has no PEM block")]
    public async Task Certificates_in_a_cluster_are_parsed(string? host, string impact, string pattern)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var data = host is null ? "data: {tls.crt: YQ==, tls.key: YQ==}" : CreateKeyPair(host);
        api.Add($"{{kind: Secret, metadata: {{name: site, namespace: edge}}, {data}}}")
            .Add($"{CreateIngress("nginx")}\n  tls: [{{hosts: [shop.example], secretName: site}}]");
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Matches(pattern, GetLosses(run.Output, impact));
    }

    [Theory]
    [InlineData("$1$$ysVNzQc4CTMkp5daOdZ.3/", "stopsWorking", "^$")]
    [InlineData("!", "stopsWorking", "^$")]
    [InlineData("!", "setting", "locked user in line 2")]
    [InlineData("dvL1LEtfLNzOk", "stopsWorking", "unsupported or damaged hash in line 2")]
    public async Task User_who_loses_the_login_is_reported(string hash, string impact, string pattern)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var file = Encode($"ann:{{PLAIN}}secret\nbob:{hash}");
        api.Add($"{{kind: Secret, metadata: {{name: users, namespace: edge}}, data: {{auth: {file}}}}}")
            .Add(CreateIngress("nginx", $"{Nginx}auth-type: basic, {Nginx}auth-secret: users"));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Matches(pattern, GetLosses(run.Output, impact));
    }

    private static string GetPlan(CliRun run) =>
        $"{JsonNode.Parse(run.Output)!["helmValues"]} {string.Join(' ', GetOutput(run.Output, "IngressClass"))}";

    private static string CreateService(string name, string address, string ns) => $$"""
        {apiVersion: v1, kind: Service,
         metadata: {name: {{name}}, namespace: {{ns}}, labels: {app.kubernetes.io/instance: {{name}} } },
         spec: {type: LoadBalancer, loadBalancerIP: {{address}}, loadBalancerSourceRanges: [10.0.0.0/8],
           ports: [{port: 80}, {port: 443}]} }
        """;

    private static string CreateGatewayController(string ns, string arguments) => $$"""
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: {{ns}} },
         spec: {template: {spec: {containers: [{args: [{{arguments}}]}]} } } }
        """;
}
