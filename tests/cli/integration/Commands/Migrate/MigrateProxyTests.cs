using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests <c>clarion migrate</c> on other proxies, their policies, and Gateways.</summary>
public sealed class MigrateProxyTests
{
    private const string GatewayApi = "gateway.networking.k8s.io/v1";
    private const string Address = "'--entryPoints.web.address=:80'";
    private const string OldLabel = "serviceSelectors: [{matchLabels: {io.cilium.gateway/owning-gateway: a}}]";
    private const string FromOffice = "ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]";

    [Fact]
    public async Task Applications_and_their_policies_pass_without_a_proxy()
    {
        var runs = await MigrateBothAsync(
            CreateWorkload("image: traefik/whoami"), Create("cert-manager.io/v1", "Certificate", ""),
            Create("networking.k8s.io/v1", "NetworkPolicy", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]"));
        Assert.All(runs, run => Assert.Equal(ExitCode.Success, run.ExitCode));
    }

    [Theory]
    [InlineData($"args: [{Address}, --entryPoints.web.http.middlewares=login@file]", "accessControl")]
    [InlineData($"command: [traefik, {Address}, --entrypoints.web.http.middlewares, login@file]", "accessControl")]
    [InlineData("env: [{name: TRAEFIK_ENTRYPOINTS_WEB_HTTP_MIDDLEWARES, value: login@file}]", "accessControl")]
    [InlineData($"args: [{Address}, --configFile=/a.toml]", "notChecked")]
    [InlineData($"args: [{Address}, --entrypoints.web.http.tls.options=mtls@file]", "notChecked")]
    [InlineData($"args: [{Address}], volumeMounts: [{{mountPath: /etc/traefik/}}]", "notChecked")]
    [InlineData("args: []", "notChecked")]
    public async Task Entry_point_of_Traefik_stops_the_migration(string container, string impact)
    {
        var route = Create("traefik.io/v1alpha1", "IngressRoute", "entryPoints: [web]");
        foreach (var run in await MigrateBothAsync(CreateWorkload($"image: 'traefik:v3', {container}"), route))
        {
            Assert.NotEqual(ExitCode.Success, run.ExitCode);
            AssertLoss(run, "Deployment/", impact, "");
            Assert.DoesNotContain("entry points may add", run.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Traefik_with_harmless_options_passes()
    {
        var runs = await MigrateBothAsync(CreateWorkload($"image: traefik, args: [{Address}, --log.level=INFO]"));
        Assert.All(runs, run => Assert.Equal(ExitCode.Success, run.ExitCode));
    }

    [Theory]
    [InlineData("traefik")]
    [InlineData("kong")]
    public async Task Service_of_a_proxy_loses_its_source_ranges_and_its_IP(string image)
    {
        var service = Create("v1", "Service", "type: LoadBalancer, selector: {app: edge}, clusterIP: 10.96.0.9, "
            + "loadBalancerIP: 203.0.113.5, loadBalancerSourceRanges: [10.0.0.0/8]");
        foreach (var run in await MigrateBothAsync(CreateWorkload($"image: {image}"), service, CreatePool()))
        {
            AssertLoss(run, "Service/shop/a", "accessControl", "10.0.0.0/8");
            AssertLoss(run, "Service/shop/a", "fixedIP", "another IP than 203.0.113.5");
        }
    }

    [Theory]
    [InlineData("networking.k8s.io/v1", "NetworkPolicy", $"podSelector: {{}}, {FromOffice}", "accessControl")]
    [InlineData("security.istio.io/v1", "AuthorizationPolicy", "selector: {matchLabels: {app: edge}}", "accessControl")]
    [InlineData("networking.istio.io/v1alpha3", "EnvoyFilter", "configPatches: [{}]", "notChecked")]
    [InlineData("cilium.io/v2", "CiliumNetworkPolicy",
        "endpointSelector: {matchLabels: {'k8s:app': edge}}, ingress: [{fromCIDR: [10.0.0.0/8]}]", "accessControl")]
    public async Task Policy_for_the_pods_of_a_proxy_is_reported(
        string apiVersion, string kind, string spec, string impact)
    {
        var runs = await MigrateBothAsync(CreateWorkload("image: envoyproxy/gateway"), Create(apiVersion, kind, spec));
        Assert.All(runs, run => AssertLoss(run, kind, impact, "old proxy"));
    }

    [Theory]
    [InlineData("clarion", ExitCode.Success)]
    [InlineData("cilium", ExitCode.Inconclusive)]
    [InlineData("other", ExitCode.Inconclusive)]
    public async Task Gateway_passes_only_if_its_controller_is_Clarion(string className, int exitCode)
    {
        var runs = await MigrateBothAsync(CreatePool(), CreateGateway(className), CreateRoute());
        Assert.All(runs, run => Assert.True(run.ExitCode == exitCode, run.Output));
    }

    [Theory]
    [InlineData("", "infrastructure: {annotations: {lbipam.cilium.io/ips: 198.51.100.7}}", "198.51.100.7")]
    [InlineData(OldLabel, "addresses: [{value: 203.0.113.9}]", "owning-gateway")]
    public async Task Gateway_that_would_not_get_its_IP_is_reported(string allocation, string request, string phrase)
    {
        var pool = CreatePool(allocation);
        var runs = await MigrateBothAsync(pool, CreateGateway("cilium", request));
        Assert.All(runs, run => AssertLoss(run, "Gateway/", "fixedIP", phrase));

        var validated = await CliRun.RunAsync(["validate", "-"], $"{pool}\n---\n{CreateGateway("clarion", request)}");
        Assert.Contains(phrase, validated.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("filters: [{type: ExtensionRef, extensionRef: {group: a.io, kind: B, name: c}}]", "accessControl")]
    [InlineData("matches: [{path: {type: RegularExpression, value: '('}}]", "stopsWorking")]
    public async Task Route_that_Clarion_would_reject_is_reported(string rule, string impact)
    {
        var runs = await MigrateBothAsync(CreateGateway("cilium"), CreateRoute(rule));
        Assert.All(runs, run => AssertLoss(run, "HTTPRoute", impact, ""));
    }

    [Fact]
    public async Task Installation_wide_settings_of_Envoy_Gateway_are_not_checked()
    {
        string[] input = [CreateWorkload("image: envoyproxy/gateway"), CreateGateway("eg"), CreateRoute()];
        foreach (var run in await MigrateBothAsync(input))
        {
            AssertLoss(run, "Deployment/", "notChecked", "envoy-gateway-config");
            Assert.DoesNotContain("parent Gateway", run.Output, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("example.com/v1", "Login", ExitCode.Inconclusive, ExitCode.Success)]
    [InlineData("cilium.io/v2", "CiliumEnvoyConfig", ExitCode.Inconclusive, ExitCode.Success)]
    [InlineData("cilium.io/v2", "CiliumIdentity", ExitCode.Success, ExitCode.Success)]
    [InlineData("helm.toolkit.fluxcd.io/v2", "HelmRelease", ExitCode.Inconclusive, ExitCode.Success)]
    public async Task Custom_resource_passes_if_it_is_harmless_or_no_product_can_read_it(
        string apiVersion, string kind, int inFiles, int inCluster)
    {
        var runs = await MigrateBothAsync(Create(apiVersion, kind, ""));
        Assert.Equal([inFiles, inCluster], runs.Select(run => run.ExitCode));
    }

    [Fact]
    public async Task Gateway_loses_a_current_IP_that_it_does_not_request()
    {
        var gateway = CreateGateway("cilium").Insert(1, "status: {addresses: [{value: 203.0.113.9}]}, ");
        var runs = await MigrateBothAsync(CreatePool(), gateway);
        Assert.All(runs, run => AssertLoss(run, "Gateway/", "fixedIP", "another IP than 203.0.113.9"));
    }

    [Fact]
    public async Task Routes_with_different_policies_share_one_entry()
    {
        var policy = Create("gateway.envoyproxy.io/v1alpha1", "SecurityPolicy",
            "targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}], oidc: {clientID: b}");
        var site = $"{CreateGateway("clarion")}\n---\n{CreateRoute()}\n---\n{policy}\n---\n";
        var sites = Enumerable.Range(0, 8)
            .Select(number => site.Replace("name: a", $"name: a{number}", StringComparison.Ordinal));

        var run = await CliRun.RunAsync(["migrate", "-"], string.Concat(sites));

        Assert.Single(run.Error.Split('\n'), line => line.Contains("All traffic of", StringComparison.Ordinal));
    }

    private static string Create(string apiVersion, string kind, string spec, string ns = "shop") =>
        $"{{apiVersion: {apiVersion}, kind: {kind}, metadata: {{name: a, namespace: {ns}}}, spec: {{{spec}}}}}";

    private static string CreateWorkload(string container) => Create("apps/v1", "Deployment",
        $$"""template: {metadata: {labels: {app: edge} }, spec: {containers: [{ {{container}} }]} }""");

    private static string CreatePool(string allocation = "") => Create("metallb.io/v1beta1", "IPAddressPool",
        $"addresses: [203.0.113.0/28], serviceAllocation: {{{allocation}}}", "metallb-system");

    private static string CreateGateway(string className, string fields = "addresses: []") => Create(GatewayApi,
        "Gateway", $"gatewayClassName: {className}, listeners: [{{name: http, port: 80, protocol: HTTP}}], {fields}");

    private static string CreateRoute(string rule = "backendRefs: [{name: app, port: 80}]") =>
        Create(GatewayApi, "HTTPRoute", $"parentRefs: [{{name: a}}], rules: [{{{rule}}}]");

    private static Task<CliRun> MigrateFilesAsync(params string[] documents) =>
        CliRun.RunAsync(["migrate", "-", "-o", "json"], string.Join("\n---\n", documents));

    /// <summary>Runs the command on the documents as files, and on a cluster that contains them.</summary>
    private static async Task<CliRun[]> MigrateBothAsync(params string[] documents)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("SpeakerReport");
        foreach (var document in documents)
            api.Add(document);
        return [await MigrateFilesAsync(documents), await RecordedCli.RunAsync(api, "migrate -o json")];
    }

    private static void AssertLoss(CliRun run, string titlePrefix, string impact, string phrase)
    {
        var matches =
            from item in JsonNode.Parse(run.Output)!["objects"]!.AsArray()
            where $"{item["object"]}".StartsWith(titlePrefix, StringComparison.Ordinal)
            from loss in item["lost"]!.AsArray()
            where $"{loss["impact"]}" == impact
            select $"{loss["detail"]} {loss["fix"]}";
        Assert.True(matches.Any(text => text.Contains(phrase, StringComparison.Ordinal)), run.Output);
    }
}
