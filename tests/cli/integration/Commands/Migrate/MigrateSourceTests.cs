using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the rules for each product through the JSON report, with the real validation of the output.</summary>
public sealed class MigrateSourceTests
{
    private const string Pool = """
        {apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: a},
         spec: {addresses: [192.0.2.0/28], serviceAllocation: {namespaces: [shop]}}}
        """;

    [Theory]
    [InlineData("blocks: [{cidr: 192.0.2.0/29}]", """{"addresses":["192.0.2.0/29"]}""")]
    [InlineData("cidrs: [{cidr: 192.0.2.0/29}]", """{"addresses":["192.0.2.1-192.0.2.6"]}""")]
    [InlineData("allowFirstLastIPs: No, blocks: [{cidr: 192.0.2.0/29}, {cidr: 192.0.2.8/31}]",
        """{"addresses":["192.0.2.1-192.0.2.6","192.0.2.8/31"]}""")]
    [InlineData("disabled: true, blocks: [{start: 192.0.2.1}]",
        """{"addresses":["192.0.2.1/32"],"autoAssign":false}""")]
    [InlineData("blocks: [{start: 192.0.2.1}], serviceSelector: {matchLabels: {io.kubernetes.service.name: dns}}",
        """{"addresses":["192.0.2.1/32"],"autoAssign":false}""")]
    [InlineData(
        "blocks: [{start: 192.0.2.1}], serviceSelector: {matchExpressions: "
            + "[{key: io.kubernetes.service.namespace, operator: NotIn, values: [dev]}]}",
        """{"addresses":["192.0.2.1/32"],"serviceAllocation":{"namespaceSelectors":[{"matchExpressions":"""
            + """[{"key":"kubernetes.io/metadata.name","operator":"NotIn","values":["dev"]}]}]}}""")]
    public async Task Cilium_pool_is_converted(string spec, string expected)
    {
        var (exitCode, report) = await MigrateAsync(CreateCiliumPool(spec));
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Equal([expected], GetSpecs(report));
    }

    [Theory]
    [InlineData("^eth0$|^eth1$", """{"interfaces":["eth0","eth1"]}""", "")]
    [InlineData("^eth[0-9]+", "{}", "spec.interfaces=setting")]
    [InlineData("enp1", "{}", "spec.interfaces=setting")]
    [InlineData("^en.*$", "{}", "spec.interfaces=setting")]
    public async Task Cilium_interface_pattern_is_converted_only_if_it_lists_exact_names(
        string pattern, string expected, string lost)
    {
        var (_, report) = await MigrateAsync(Create(
            "cilium.io/v2alpha1", "CiliumL2AnnouncementPolicy", $"loadBalancerIPs: true, interfaces: ['{pattern}']"));
        Assert.Equal([expected], GetSpecs(report));
        Assert.Equal(lost, GetLost(report));
    }

    [Theory]
    [InlineData("interfaces: []", "spec.loadBalancerIPs=setting")]
    [InlineData("loadBalancerIPs: true, serviceSelector: {matchLabels: {io.kubernetes.service.namespace: a}}",
        "spec.serviceSelector=announcement")]
    public async Task Cilium_policy_is_not_converted_if_more_Services_would_be_announced(string spec, string lost)
    {
        var (_, report) = await MigrateAsync(Create("cilium.io/v2alpha1", "CiliumL2AnnouncementPolicy", spec));
        Assert.Empty(GetSpecs(report));
        Assert.Equal(lost, GetLost(report));
    }

    [Theory]
    [InlineData("blocks: [{cidr: 192.0.2.0/29}]", false)]
    [InlineData("blocks: []", true)]
    [InlineData(null, true)]
    public async Task Cilium_policy_has_a_note_if_all_pools_would_be_announced(string? pool, bool hasNote)
    {
        var policy = Create("cilium.io/v2alpha1", "CiliumL2AnnouncementPolicy", "loadBalancerIPs: true");
        var input = pool is null ? policy : $"{CreateCiliumPool(pool)}\n---\n{policy}";
        var run = await CliRun.RunAsync(["migrate", "-", "-o", "json"], input);
        Assert.Equal(hasNote, run.Output.Contains("announces all IPAddressPools", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("io.cilium/l2-announcer", ExitCode.ProblemFound, "spec.loadBalancerClass=fixedIP")]
    [InlineData("clarion-lb.dev/trial", ExitCode.Success, "")]
    public async Task Service_with_the_class_of_another_product_fails_the_command(
        string name, int expected, string lost)
    {
        var (exitCode, report) = await MigrateAsync(
            Create("v1", "Service", $"type: LoadBalancer, loadBalancerClass: {name}"));
        Assert.Equal(expected, exitCode);
        Assert.Equal(lost, GetLost(report));
    }

    [Fact]
    public async Task Lost_setting_does_not_hide_that_the_object_is_invalid()
    {
        var (exitCode, report) = await MigrateAsync("""
            {apiVersion: v1, kind: Service, spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.1},
             metadata: {name: a, annotations: {kube-vip.io/egress: 'true', metallb.io/loadBalancerIPs: 192.0.2.1}}}
            """);
        Assert.Contains("=invalid", GetLost(report));
        Assert.Equal(ExitCode.ProblemFound, exitCode);
    }

    [Fact]
    public async Task Output_that_overlaps_an_existing_pool_is_omitted()
    {
        var (exitCode, report) = await MigrateAsync(Pool, CreateCiliumPool("blocks: [{cidr: 192.0.2.0/29}]"));
        Assert.Equal(ExitCode.ProblemFound, exitCode);
        Assert.Equal("unsupported", (string?)report["outcome"]);
        Assert.Empty(GetSpecs(report));
    }

    [Fact]
    public async Task Output_never_overwrites_an_existing_object()
    {
        var (_, renamed) = await MigrateAsync(Pool, CreateCiliumPool("blocks: [{cidr: 198.51.100.0/29}]"));
        Assert.Equal("a-2", (string?)renamed["output"]![0]!["metadata"]!["name"]);

        var (_, same) = await MigrateAsync(Pool, CreateCiliumPool("blocks: [{cidr: 192.0.2.0/28}]"));
        Assert.Equal("converted", (string?)same["outcome"]);
        Assert.Empty(GetSpecs(same));

        var (exitCode, conflict) = await MigrateAsync(
            Pool, Create("metallb.io/v1beta1", "AddressPool", "protocol: layer2, addresses: [198.51.100.0/29]"));
        Assert.Equal(ExitCode.ProblemFound, exitCode);
        Assert.Empty(GetSpecs(conflict));
    }

    [Theory]
    [InlineData("cidr-global: 0.0.0.0/32", 0, "", "data.cidr-global=setting")]
    [InlineData("cidr-global: 192.0.2.0/29, skip-end-ips-in-cidr: 'true'", 2, "192.0.2.1-192.0.2.6", "")]
    [InlineData("cidr-a: 192.0.2.0/29, cidr-b: 192.0.2.0/29", 2, "\"namespaces\":[\"a\",\"b\"]", "")]
    [InlineData("cidr-global: 192.0.2.0/29, range-a: 192.0.2.9-192.0.2.11", 4, "\"autoAssign\":false", "")]
    [InlineData("range-global: 192.0.2.9, search-order: desc", 0, "",
        "data.range-global=invalid data.search-order=setting")]
    public async Task Kube_vip_ranges_are_converted(string data, int count, string expected, string lost)
    {
        var (_, report) = await MigrateAsync(
            $"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: kubevip}}, data: {{{data}}}}}");
        Assert.Equal(count, GetSpecs(report).Count);
        Assert.Contains(expected, string.Concat(GetSpecs(report)), StringComparison.Ordinal);
        Assert.Equal(lost, GetLost(report));
    }

    [Theory]
    [InlineData("shop", "lbipam.cilium.io/ips: 192.0.2.1", "192.0.2.1", "")]
    [InlineData("shop", "", "198.51.100.1", "status.loadBalancer.ingress=fixedIP")]
    [InlineData("other", "", "192.0.2.1", "status.loadBalancer.ingress=fixedIP")]
    [InlineData("shop", "kube-vip.io/loadbalancerIPs: 0.0.0.0", "",
        "metadata.annotations[kube-vip.io/loadbalancerIPs]=fixedIP")]
    [InlineData("shop", "lbipam.cilium.io/ips: '192.0.2.1,192.0.2.2'", "",
        "metadata.annotations[lbipam.cilium.io/ips]=fixedIP")]
    [InlineData("shop", "purelb.io/addresses: 192.0.2.1", "", "metadata.annotations[purelb.io/addresses]=fixedIP")]
    public async Task Service_fails_the_command_if_it_would_lose_an_IP(
        string ns, string annotations, string ip, string lost)
    {
        var (exitCode, report) = await MigrateAsync(Pool, $$"""
            {apiVersion: v1, kind: Service, metadata: {name: s, namespace: {{ns}}, annotations: { {{annotations}} } },
             spec: {type: LoadBalancer}, status: {loadBalancer: {ingress: [{ip: '{{ip}}'}]} } }
            """);
        Assert.StartsWith(lost, GetLost(report), StringComparison.Ordinal);
        Assert.Equal(lost.Length == 0 ? ExitCode.Success : ExitCode.ProblemFound, exitCode);
    }

    [Theory]
    [InlineData("lbipam.cilium.io/sharing-key: k", "Cluster", "")]
    [InlineData("kube-vip.io/loadbalancerIPs: 192.0.2.1", "Cluster", "")]
    [InlineData("lbipam.cilium.io/sharing-key: k", "Local", "identical selectors")]
    [InlineData("", "Cluster", "192.0.2.1 is in use by Service shop/s1")]
    [InlineData("", "[Local]", "spec.externalTrafficPolicy cannot be read in one of them")]
    public async Task Service_fails_the_command_if_it_could_no_longer_share_its_IP(
        string annotations, string trafficPolicy, string reason)
    {
        string CreateService(int port) => $$"""
            {apiVersion: v1, kind: Service,
              metadata: {name: s{{port}}, namespace: shop, annotations: { {{annotations}} } },
              spec: {type: LoadBalancer, externalTrafficPolicy: {{trafficPolicy}}, selector: {app: a{{port}} },
                ports: [{port: {{port}} }]},
              status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]} } }
            """;

        var (exitCode, report) = await MigrateAsync(Pool, CreateService(1), CreateService(2));

        Assert.Equal(reason.Length == 0 ? ExitCode.Success : ExitCode.ProblemFound, exitCode);
        Assert.Contains(reason, report["lost"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("traefik.io", "Middleware", "forwardAuth: {}", "spec.forwardAuth=accessControl")]
    [InlineData("traefik.containo.us", "Middleware", "plugin: {crowdsec: {}}", "spec.plugin=accessControl")]
    [InlineData("traefik.io", "Middleware", "stripPrefix: {}", "spec.stripPrefix=setting")]
    [InlineData("traefik.io", "IngressRoute", "routes: [{middlewares: [{name: auth@file}]}]",
        "=setting spec.routes[0].middlewares=accessControl")]
    [InlineData("gateway.envoyproxy.io", "ClientTrafficPolicy", "tls: {minVersion: '1.3', clientValidation: {}}",
        "spec.tls.minVersion=setting spec.tls.clientValidation=accessControl")]
    [InlineData("gateway.envoyproxy.io", "BackendTrafficPolicy", "compression: []", "spec.compression=setting")]
    [InlineData("gateway.envoyproxy.io", "SecurityPolicy", "newField: {}", "spec.newField=accessControl")]
    public async Task Proxy_setting_fails_the_command_only_if_it_may_control_access(
        string group, string kind, string spec, string lost)
    {
        var (exitCode, report) = await MigrateAsync(Create($"{group}/v1alpha1", kind, spec));
        Assert.Equal(lost, GetLost(report));
        Assert.Equal(lost.Contains("accessControl", StringComparison.Ordinal), exitCode == ExitCode.ProblemFound);
    }

    [Fact]
    public async Task FRR_neighbor_reuses_the_BGPPeer_with_the_same_address()
    {
        var (_, report) = await MigrateAsync(
            Create("metallb.io/v1beta2", "BGPPeer", "myASN: 1, peerASN: 2, peerAddress: 10.0.0.1"),
            Create("frrk8s.metallb.io/v1beta1", "FRRConfiguration",
                "bgp: {routers: [{asn: 1, neighbors: [{asn: 2, address: 10.0.0.1}]}]}"));
        Assert.Empty(GetSpecs(report));
        Assert.Equal("", GetLost(report));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData(", enableGracefulRestart: false", false)]
    [InlineData(", enableGracefulRestart: true", true)]
    public async Task FRR_neighbor_keeps_absent_and_false_graceful_restart_apart(string field, bool? expected)
    {
        var (_, report) = await MigrateAsync(Create("frrk8s.metallb.io/v1beta1", "FRRConfiguration",
            "bgp: {routers: [{asn: 1, neighbors: [{asn: 2, address: 10.0.0.1" + field + "}]}]}"));
        Assert.Equal(expected, (bool?)JsonNode.Parse(Assert.Single(GetSpecs(report)))!["enableGracefulRestart"]);
    }

    [Fact]
    public async Task Flux_HelmRelease_with_configInline_as_text_is_converted()
    {
        var (_, report) = await MigrateAsync(Create("helm.toolkit.fluxcd.io/v2", "HelmRelease",
            "values: {configInline: 'address-pools: [{name: a, protocol: layer2, addresses: [192.0.2.0/28]}]'}"));
        Assert.Equal(["""{"addresses":["192.0.2.0/28"]}""", """{"ipAddressPools":["a"]}"""], GetSpecs(report));
    }

    private static string CreateCiliumPool(string spec) => Create("cilium.io/v2", "CiliumLoadBalancerIPPool", spec);

    private static string Create(string apiVersion, string kind, string spec) =>
        $"{{apiVersion: {apiVersion}, kind: {kind}, metadata: {{name: a}}, spec: {{{spec}}}}}";

    /// <summary>Returns the exit code and the last entry of the report.</summary>
    private static async Task<(int ExitCode, JsonNode Report)> MigrateAsync(params string[] documents)
    {
        var run = await CliRun.RunAsync(["migrate", "-", "-o", "json"], string.Join("\n---\n", documents));
        Assert.Equal("", run.Error);
        return (run.ExitCode, JsonNode.Parse(run.Output)!["objects"]!.AsArray()[^1]!);
    }

    private static List<string> GetSpecs(JsonNode report) =>
        [.. report["output"]!.AsArray().Select(output => output!["spec"]!.ToJsonString())];

    private static string GetLost(JsonNode report) =>
        string.Join(' ', report["lost"]!.AsArray().Select(setting => $"{setting!["field"]}={setting["impact"]}"));
}
