using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that a converted class grants no permission, opens no site and loses no IP unreported.</summary>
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
    [InlineData("clarion-gateway", "--ingress", ExitCode.Success)]
    [InlineData("clarion-gateway", MultiTenancy, ExitCode.RequestsBroken)]
    [InlineData("clarion-gateway", $"{MultiTenancy}, --allow-external-names", ExitCode.Success)]
    [InlineData("blog", MultiTenancy, ExitCode.Success)]
    public async Task External_server_needs_consent_only_with_multi_tenancy(string ns, string arguments, int exitCode)
    {
        var ingress = CreateIngress("nginx", $"{Nginx}auth-url: 'https://login.example/'");
        var run = await MigrateAsync(Values, ingress, CreateGatewayController(ns, arguments));
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Theory]
    [InlineData("nginx", "'*.corp.example'", "--ingress", "edge/login")]
    [InlineData("public", "'*.corp.example'", "--ingress", "edge/login")]
    [InlineData("public", "id.corp.example", "--ingress", "edge/login")]
    [InlineData("public", "id.corp.example", $"{MultiTenancy}, --allow-external-names", null)]
    [InlineData("public", "id.corp.example", "--ingress", "edge/portal", "portal")]
    [InlineData("nginx", "'*.corp.example'", "--ingress", null, "pages")]
    public async Task Likely_login_server_is_listed_without_multi_tenancy_and_needs_a_review(
        string className, string host, string arguments, string? listed, string service = "login")
    {
        var login = CreateIngress(className).Replace("shop.example", host, StringComparison.Ordinal)
            .Replace("name: shop", "name: login", StringComparison.Ordinal)
            .Replace("name: web", $"name: {service}", StringComparison.Ordinal);
        var site = CreateIngress("nginx", $"{Nginx}auth-url: 'https://id.corp.example/auth'");

        var run = await MigrateAsync(Values, site, login, CreateGatewayController("clarion-gateway", arguments));

        Assert.Equal(listed, FindAnnotation(GetClasses(run.Output)[0], "auth-services"));
        Assert.Null(FindAnnotation(GetClasses(run.Output)[0], "serve-classes"));
        Assert.Contains($"Service edge/{service}", GetLosses(run.Output, "notChecked"));
    }

    [Fact]
    public async Task Login_server_on_an_alias_in_another_class_is_listed()
    {
        var login = CreateIngress("public", $"{Nginx}server-alias: id.corp.example")
            .Replace("shop.example", "id.internal", StringComparison.Ordinal)
            .Replace("name: shop", "name: login", StringComparison.Ordinal)
            .Replace("name: web", "name: portal", StringComparison.Ordinal);
        var site = CreateIngress("nginx", $"{Nginx}auth-url: 'https://id.corp.example/auth'");

        var run = await MigrateAsync(Values, site, login);

        Assert.Equal("edge/portal", FindAnnotation(GetClasses(run.Output)[0], "auth-services"));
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

    [Fact]
    public async Task Legacy_annotation_does_not_add_a_class_to_a_controller()
    {
        var run = await MigrateAsync("controller: {ingressClassResource: {name: public}}",
            CreateIngress("null", "kubernetes.io/ingress.class: nginx"));
        Assert.Equal("public", FindAnnotation(GetClasses(run.Output)[0], "serve-classes"));
        Assert.Contains("also serves the annotation", GetLosses(run.Output, "notChecked"));
    }

    [Theory]
    [InlineData("sso.example/required: 'true'", "none", "none", null)]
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

    [Fact]
    public async Task Ingress_is_translated_with_the_policy_of_its_class()
    {
        var run = await MigrateAsync(
            "controller: {config: {global-auth-url: 'http://a.b.svc/'}, extraArgs: {enable-ssl-passthrough: true}}",
            CreateIngress("nginx", $"{Nginx}ssl-passthrough: 'true'"));
        Assert.Equal(ExitCode.RequestsBroken, run.ExitCode);
    }

    [Theory]
    [InlineData("addresses: [203.0.113.0/24], avoidBuggyIPs: true", "", "fixedIP", "would not get 203.0.113.0")]
    [InlineData("addresses: [203.0.113.0/32]", "", "invalid", "ingress-clarion-nginx")]
    [InlineData("addresses: [203.0.113.0/24]", "serviceSelectors: [{matchLabels: {a: old}}]", "announcement", "old")]
    [InlineData("addresses: [203.0.113.0/24], serviceAllocation: {namespaces: [a]}", "", "fixedIP", "would not get")]
    public async Task Allocator_checks_the_IPs_of_a_class(string pool, string rule, string impact, string phrase)
    {
        var run = await MigrateAsync("controller: {config: {}, service: {loadBalancerIP: 203.0.113.0}}",
            CreateMetalLb("IPAddressPool", pool), CreateMetalLb("L2Advertisement", rule));
        Assert.Contains(phrase, GetLosses(run.Output, impact));
    }

    [Fact]
    public async Task IP_that_the_files_lack_stays_with_its_Service()
    {
        var run = await MigrateAsync("controller: {config: {}}", CreateIngress("nginx"));
        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Equal("nginx", FindAnnotation(Assert.Single(GetClasses(run.Output)), "serve-classes"));
    }

    [Theory]
    [InlineData("203.0.113.5", true)]
    [InlineData("203.0.113.255", true)]
    [InlineData("203.0.113.9", false)]
    public async Task Allocator_checks_an_IP_that_a_file_has_only_in_the_status(string address, bool isLost)
    {
        var run = await MigrateAsync(
            "controller: {config: {}, service: {loadBalancerIP: 203.0.113.5}}",
            CreateMetalLb("IPAddressPool", "addresses: [203.0.113.0/24], avoidBuggyIPs: true"),
            CreateAssignedService("name: ssh", address));
        Assert.Equal(isLost ? ExitCode.ProblemFound : ExitCode.Success, run.ExitCode);
        Assert.Equal(isLost, GetLosses(run.Output, "fixedIP").Contains(address, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", ExitCode.ProblemFound)]
    [InlineData("{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, name: old, uid: a}", ExitCode.Success)]
    [InlineData("{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, name: gone, uid: a}", ExitCode.ProblemFound)]
    public async Task Replaced_Service_in_a_dump_neither_hides_nor_causes_a_conflict(string owner, int exitCode)
    {
        var run = await MigrateAsync(
            Values,
            """
            {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: old},
             spec: {gatewayClassName: clarion, listeners: [{name: http, protocol: HTTP, port: 80}]}}
            """,
            CreateAssignedService("name: ingress-clarion-nginx, namespace: clarion-gateway", "203.0.113.9"),
            CreateAssignedService($"name: ssh, ownerReferences: [{owner}]", "203.0.113.5"));
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task IP_that_another_Service_shares_is_reported()
    {
        var run = await MigrateAsync("controller: {config: {}, service: {loadBalancerIP: 203.0.113.5}}",
            CreateMetalLb("IPAddressPool", "addresses: [203.0.113.0/24]"), CreateService("git", "203.0.113.5"));
        Assert.Contains("203.0.113.5", GetLosses(run.Output, "fixedIP"));
    }

    [Fact]
    public async Task Class_of_another_controller_keeps_the_Service_of_its_release()
    {
        var run = await MigrateAsync(
            CreateMetalLb("IPAddressPool", "addresses: [203.0.113.0/24]"), CreateIngress("office"),
            CreateService("traefik-a", "203.0.113.5"), CreateService("traefik-b", "203.0.113.6"), """
            {apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: traefik.io/ingress-controller},
             metadata: {name: office, labels: {app.kubernetes.io/instance: traefik-b}}}
            """);

        var converted = Assert.Single(GetClasses(run.Output));
        Assert.EndsWith("/traefik-b", FindAnnotation(converted, "existing-services"));
        Assert.Null(FindAnnotation(converted, "serve-classes"));
        Assert.Contains("203.0.113.5", GetLosses(run.Output, "fixedIP"));
        Assert.DoesNotContain("203.0.113.6", GetLosses(run.Output, "fixedIP"));
    }

    [Fact]
    public async Task Class_with_two_possible_Services_reports_both_IPs()
    {
        var run = await MigrateAsync(CreateIngress("traefik"),
            CreateService("traefik-a", "203.0.113.5"), CreateService("traefik-b", "203.0.113.6"));
        Assert.Null(FindAnnotation(Assert.Single(GetClasses(run.Output)), "existing-services"));
        Assert.Contains("203.0.113.5 or 203.0.113.6", GetLosses(run.Output, "fixedIP"));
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

    private static string CreateMetalLb(string kind, string spec) =>
        $"{{apiVersion: metallb.io/v1beta1, kind: {kind}, metadata: {{name: a}}, spec: {{{spec}}}}}";

    private static string CreateAssignedService(string metadata, string address) => $$"""
        {apiVersion: v1, kind: Service, metadata: { {{metadata}} }, spec: {type: LoadBalancer, ports: [{port: 22}]},
         status: {loadBalancer: {ingress: [{ip: {{address}} }]} } }
        """;

    private static string CreateService(string name, string address, string ns = "edge") => $$"""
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
