using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the verdict "stops working", and the objects that prevent those outages.</summary>
public sealed class MigrateOutageTests
{
    private const string Edge = "{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: edge}}}";
    private const string ByLabel = "{namespaceSelector: {matchLabels: {zone: dmz}}}";
    private const string Cilium = "apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy";
    private const string Calico = "apiVersion: projectcalico.org/v3, kind: NetworkPolicy";

    private const string Backend = """
        {apiVersion: v1, kind: Service, metadata: {name: ssh, namespace: git},
         spec: {selector: {app: git}, ports: [{port: 22, targetPort: 2222}, {name: dns, port: 53, protocol: UDP}]}}
        """;

    [Theory]
    [InlineData($"ingress: [{{from: [{Edge}], ports: [{{port: 3000}}]}}]", true)]
    [InlineData($"ingress: [{{from: [{ByLabel}]}}]", true)]
    [InlineData("ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: front}}}]}]", true)]
    [InlineData($"egress: [{{to: [{Edge}], ports: [{{port: 443}}]}}]", true)]
    [InlineData("egress: [{to: [{namespaceSelector: {}}], ports: [{port: https}]}]", true)]
    [InlineData($"egress: [{{to: [{Edge}], ports: [{{port: 53}}]}}]", false)]
    [InlineData($"egress: [{{to: [{Edge}]}}], policyTypes: [Ingress]", false)]
    [InlineData("ingress: [{from: [{namespaceSelector: {}}]}]", false)]
    [InlineData("ingress: [{from: [{podSelector: {matchLabels: {app: front}}}]}]", false)]
    public async Task Policy_for_only_the_old_proxy_is_an_outage_until_the_plan_is_applied(string rules, bool isOutage)
    {
        await using var api = await StartClusterAsync();
        api.RemoveCrds("crd.projectcalico.org").Add(CreatePolicy(rules))
            .Add("{kind: Namespace, metadata: {name: edge, labels: {zone: dmz}}}");

        var run = await RecordedCli.RunAsync(api, "migrate -o json");

        Assert.Equal(isOutage ? ExitCode.RequestsBroken : ExitCode.Success, run.ExitCode);
        var added = GetOutput(run.Output, "NetworkPolicy").ToList();
        Assert.Equal(isOutage ? 1 : 0, added.Count);
        added.ForEach(policy => api.Add(policy.ToJsonString()));
        Assert.Equal(ExitCode.Success, (await RecordedCli.RunAsync(api, "migrate")).ExitCode);
    }

    [Fact]
    public async Task Added_policy_admits_only_the_proxies_to_the_same_pods_and_ports()
    {
        var policy = CreatePolicy($"ingress: [{{from: [{Edge}], ports: [{{port: 3000}}]}}]");
        var run = await MigrateAsync(Pool, CreateRelease(), policy);
        Assert.Equal(
            """
            {"podSelector":{"matchLabels":{"app":"web"}},"ingress":[{"from":[{"namespaceSelector":{"matchLabels":
            {"kubernetes.io/metadata.name":"clarion-gateway"}},"podSelector":{"matchLabels":
            {"app":"metallb","component":"gateway-proxy"}}}],"ports":[{"port":3000}]}],"policyTypes":["Ingress"]}
            """.ReplaceLineEndings(""),
            Assert.Single(GetOutput(run.Output, "NetworkPolicy"))["spec"]!.ToJsonString());
    }

    [Fact]
    public async Task Policy_that_only_lists_the_ports_of_the_old_proxy_passes()
    {
        var run = await MigrateAsync(Pool, CreateRelease(), """
            {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a, namespace: edge},
             spec: {podSelector: {matchLabels: {app.kubernetes.io/name: ingress-nginx}},
               ingress: [{ports: [{port: 80}]}], egress: [{to: [{namespaceSelector: {}}], ports: [{port: 80}]}]}}
            """);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Imitated_proxy_does_not_add_a_policy()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddController(api, "edge", "tokenreviews");
        api.RemoveCrds("crd.projectcalico.org").Add(CreatePolicy($"ingress: [{{from: [{Edge}]}}]"));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(ExitCode.RequestsBroken, run.ExitCode);
        Assert.Empty(GetOutput(run.Output, "NetworkPolicy"));
    }

    [Fact]
    public async Task Policy_that_depends_on_a_missing_Namespace_is_not_checked()
    {
        var run = await MigrateAsync(Pool, CreateRelease(), CreatePolicy($"ingress: [{{from: [{ByLabel}]}}]"));
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }

    [Theory]
    [InlineData(Cilium, "ingress: [{fromEndpoints: [{matchLabels: {'k8s:io.kubernetes.pod.namespace': edge}}]}]", 5)]
    [InlineData(Cilium, "egress: [{toEndpoints: [{matchLabels: {app.kubernetes.io/instance: front}}]}]", 5)]
    [InlineData(Cilium, "ingress: [{fromEndpoints: [{matchLabels: {io.kubernetes.pod.namespace: edge-db}}]}]", 0)]
    [InlineData(Cilium, "ingressDeny: [{fromEndpoints: [{matchLabels: {io.kubernetes.pod.namespace: edge}}]}]", 1)]
    [InlineData(Cilium, "endpointSelector: {matchLabels: {app.kubernetes.io/instance: front}}, egress: [{}]", 4)]
    [InlineData(Cilium, "egress: [{toEntities: [cluster], toPorts: [{ports: [{port: '443'}]}]}]", 4)]
    [InlineData(Calico, "ingress: [{source: {namespaceSelector: \"name == 'edge'\"}}]", 5)]
    [InlineData(Calico, "ingress: [{source: {namespaceSelector: \"name in {'edge', 'clarion-gateway'}\"}}]", 0)]
    public async Task Policy_of_a_network_plugin_matters_if_it_names_the_proxy(string type, string spec, int exitCode)
    {
        var policy = $"{{{type}, metadata: {{name: a, namespace: shop}}, spec: {{{spec}}}}}";
        Assert.Equal(exitCode, (await MigrateAsync(Pool, CreateRelease(), policy)).ExitCode);
    }

    [Theory]
    [InlineData("tcp: {'22': 'git/ssh:22'}", """[{"protocol":"TCP","port":22,"targetPort":2222}]""")]
    [InlineData("udp: {'5353': 'git/ssh:dns'}", """[{"protocol":"UDP","port":5353,"targetPort":53}]""")]
    [InlineData("tcp: {'22': 'git/ssh:22::PROXY'}", null)]
    [InlineData("tcp: {'22': 'git/missing:22'}", null)]
    public async Task Port_stops_working_and_gets_a_Service(string values, string? ports)
    {
        var run = await MigrateAsync(Pool, Backend, CreateRelease(values));
        Assert.Equal(ExitCode.RequestsBroken, run.ExitCode);
        Assert.Equal(ports, GetOutput(run.Output, "Service").SingleOrDefault()?["spec"]!["ports"]!.ToJsonString());
    }

    [Fact]
    public async Task Service_of_a_port_keeps_the_pool_and_the_source_ranges()
    {
        var release = CreateRelease("tcp: {'22': 'git/ssh:22'}", "loadBalancerSourceRanges: [10.0.0.0/8]");
        var service = Assert.Single(GetOutput((await MigrateAsync(Pool, Backend, release)).Output, "Service"));
        Assert.Equal("sites", (string?)service["metadata"]!["annotations"]!["metallb.io/address-pool"]);
        Assert.Equal("10.0.0.0/8", (string?)service["spec"]!["loadBalancerSourceRanges"]![0]);
    }

    [Theory]
    [InlineData(22, "LoadBalancer")]
    [InlineData(23, "ClusterIP")]
    public async Task Port_is_published_only_if_the_old_Service_has_it(int published, string type)
    {
        await using var api = await StartClusterAsync();
        api.Add(Backend).Add("{kind: ConfigMap, metadata: {name: ports, namespace: edge}, data: {'22': 'git/ssh:22'}}")
            .Modify("Service", "front", item => item["spec"]!["ports"]![0]!["port"] = published);
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(ExitCode.RequestsBroken, run.ExitCode);
        Assert.Equal(type, (string?)Assert.Single(GetOutput(run.Output, "Service"))["spec"]!["type"]);
    }

    [Theory]
    [InlineData("front.edge.svc.cluster.local", ExitCode.Success)]
    [InlineData("second.edge.svc.cluster.local", ExitCode.RequestsBroken)]
    [InlineData("second.edge:443", ExitCode.RequestsBroken)]
    [InlineData("second", ExitCode.RequestsBroken)]
    [InlineData("second.edge.example.com", ExitCode.Success)]
    [InlineData("my-second.edge.svc", ExitCode.Success)]
    public async Task Tunnel_stops_working_only_if_its_Service_is_not_kept(string host, int exitCode)
    {
        await using var api = await StartClusterAsync();
        api.Add("{kind: Service, metadata: {name: second, namespace: edge}, spec: {selector: {app: front}}}");
        Assert.Equal(exitCode, (await RecordedCli.RunAsync(api.Add(CreateTunnel(host)), "migrate")).ExitCode);
    }

    [Theory]
    [InlineData("https", ExitCode.RequestsBroken)]
    [InlineData("http", ExitCode.Success)]
    public async Task Tunnel_needs_a_default_certificate_only_for_HTTPS(string scheme, int exitCode)
    {
        var tunnel = CreateTunnel("front-ingress-nginx-controller").Replace("https", scheme, StringComparison.Ordinal);
        var withoutDefault = CreateRelease().Replace(
            "controller: {", "controller: {config: {ssl-reject-handshake: true}, ", StringComparison.Ordinal);
        Assert.Equal(exitCode, (await MigrateAsync(Pool, withoutDefault, tunnel)).ExitCode);
        Assert.Equal(ExitCode.Success, (await MigrateAsync(Pool, CreateRelease(), tunnel)).ExitCode);
    }

    [Theory]
    [InlineData("", ExitCode.Inconclusive)]
    [InlineData("{ipBlock: {cidr: 0.0.0.0/0}}", ExitCode.Inconclusive)]
    [InlineData("{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}", ExitCode.Success)]
    public async Task Egress_by_port_is_not_checked_if_it_includes_pods(string peer, int exitCode)
    {
        var policy = CreatePolicy($"egress: [{{to: [{peer}], ports: [{{port: 443}}]}}]");
        Assert.Equal(exitCode, (await MigrateAsync(Pool, CreateRelease(), policy)).ExitCode);
    }

    [Fact]
    public async Task Added_policy_names_the_namespace_of_the_installed_proxies()
    {
        var run = await MigrateAsync(Pool, CreateRelease(), CreatePolicy($"ingress: [{{from: [{Edge}]}}]"), """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: gateway-controller, namespace: door},
             spec: {template: {metadata: {labels: {component: gateway-controller}}}}}
            """);
        Assert.Contains("\"door\"", Assert.Single(GetOutput(run.Output, "NetworkPolicy")).ToJsonString());
    }

    [Theory]
    [InlineData("service: {type: ClusterIP}", null, ExitCode.Success)]
    [InlineData("service: {type: NodePort}, publishService: {enabled: false}", "false", ExitCode.RequestsBroken)]
    [InlineData("extraArgs: {publish-status-address: $(HOST_IP)}", "false", ExitCode.RequestsBroken)]
    [InlineData("extraArgs: {update-status: false}", "false", ExitCode.Success)]
    public async Task Class_keeps_an_address_that_it_cannot_publish(string values, string? writesStatus, int exitCode)
    {
        var run = await MigrateAsync($"controller: {{config: {{}}, {values}}}");
        Assert.Equal(writesStatus, FindAnnotation(Assert.Single(GetClasses(run.Output)), "write-nginx-status"));
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task Kept_Service_passes_after_the_removal_of_the_old_proxy()
    {
        var run = await MigrateAsync(Pool, """
            {apiVersion: v1, kind: Service, metadata: {name: ingress-nginx-controller, namespace: edge},
             spec: {type: LoadBalancer, loadBalancerIP: 203.0.113.5, loadBalancerSourceRanges: [10.0.0.0/8],
               selector: {ingress.clarion-lb.dev/class: clarion-nginx}, ports: [{port: 80}]}}
            """);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Other_port_of_a_kept_Service_stops_working()
    {
        await using var api = await StartClusterAsync();
        api.Modify("Service", "front", item => item["spec"]!["ports"]![0]!["port"] = 10254);
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Contains("Port 10254", GetLosses(run.Output, "stopsWorking"));
    }

    private static string CreateTunnel(string host) => $$"""
        {apiVersion: v1, kind: ConfigMap, metadata: {name: tunnel, namespace: edge},
         data: {config.yaml: 'ingress: [{service: "https://{{host}}"}]'} }
        """;

    private static string CreateRelease(string values = "tcp: {}", string service = "enabled: true") => $$"""
        {apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: front, namespace: edge},
         spec: {chart: {spec: {chart: ingress-nginx} },
           values: { {{values}}, controller: {service: { {{FixedIP}}, {{service}} } } } } }
        """;

    private static string CreatePolicy(string rules) => $$"""
        {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a, namespace: shop},
         spec: {podSelector: {matchLabels: {app: web} }, {{rules}} } }
        """;
}
