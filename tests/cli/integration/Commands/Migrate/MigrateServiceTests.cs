using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Tests.Integration.Inspection.Findings;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the changes of IPs and announcements that <c>clarion migrate</c> predicts for a cluster.</summary>
public sealed class MigrateServiceTests
{
    [Theory]
    [InlineData("InternalIP")]
    [InlineData("ExternalIP")]
    public async Task Service_with_the_address_of_a_node_is_unchanged(string type)
    {
        await using var api = await StartAsync();
        Set(api, "Node", "n1", "status", "addresses", $$"""[{"type": "{{type}}", "address": "192.0.2.1"}]""");
        var report = await MigrateAsync(api, ExitCode.Success, "No loss of");
        Assert.DoesNotContain("shop/web", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Namespace_selector_that_matches_no_namespace_is_reported_as_a_lost_IP()
    {
        await using var api = await StartAsync();
        api.Add("{kind: Namespace, metadata: {name: shop}}");
        Set(api, "IPAddressPool", "first", "spec", "serviceAllocation",
            """{"namespaceSelectors": [{"matchLabels": {"team": "a"}}]}""");
        await MigrateAsync(api, ExitCode.ProblemFound, "The Service would lose 192.0.2.1 and have no IP.");
    }

    [Theory]
    [InlineData("192.0.2.0/28", ExitCode.Success, "The Service would get 192.0.2.2.")]
    [InlineData("192.0.2.2/31", ExitCode.ProblemFound, "192.0.2.1")]
    public async Task IP_from_Cilium_remains_only_in_a_converted_pool(string cidr, int exitCode, string expected)
    {
        await using var api = await StartAsync();
        api.RemoveCrds().Remove("Pod").Set("Service/web/metadata/managedFields", CiliumServiceTests.ManagedFields);
        api.Add($$"""
            {apiVersion: cilium.io/v2, kind: CiliumLoadBalancerIPPool, metadata: {name: lan},
             spec: {blocks: [{cidr: {{cidr}} }]} }
            """).Add("""
            {kind: Service, metadata: {name: new, namespace: shop},
             spec: {type: LoadBalancer, clusterIPs: [10.96.0.9], loadBalancerIP: 192.0.2.2}}
            """);
        await MigrateAsync(api, exitCode, expected);
    }

    [Fact]
    public async Task Allocator_runs_on_converted_pools_before_the_CRDs_are_installed()
    {
        await using var api = await StartAsync();
        api.RemoveCrds().Remove("Pod").Add("""
            {kind: ConfigMap, metadata: {name: kubevip, namespace: kube-system},
             data: {range-global: 192.0.2.1-192.0.2.9}}
            """).Add("""
            {kind: Service, metadata: {name: new, namespace: shop},
             spec: {type: LoadBalancer, clusterIPs: [10.96.0.9]}}
            """);
        await MigrateAsync(api, ExitCode.Success, "The Service would get 192.0.2.2.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Service_that_no_node_would_announce_fails_the_command(bool hasStatusObjects)
    {
        await using var api = await StartAsync();
        if (!hasStatusObjects)
            api.Remove("ServiceL2Status");
        ExcludeFirstNode(api);
        await MigrateAsync(
            api, ExitCode.ProblemFound, "No node would announce the Service. Every eligible node is excluded");
    }

    [Fact]
    public async Task Options_of_speakers_from_the_Helm_chart_of_MetalLB_apply()
    {
        await using var api = await StartAsync();
        ExcludeFirstNode(api);
        Set(api, "Pod", "speaker-1", "metadata", "labels", """{"app.kubernetes.io/component": "speaker"}""");
        Set(api, "Pod", "speaker-1", "spec", "containers", """[{"args": ["--ignore-exclude-lb"]}]""");
        await MigrateAsync(api, ExitCode.Success, "also run with --ignore-exclude-lb");
    }

    [Fact]
    public async Task Move_to_another_node_is_reported()
    {
        await using var api = await StartAsync();
        api.Remove("Pod")
            .Add("{kind: Node, metadata: {name: n2}, status: {conditions: [{type: Ready, status: 'True'}]}}");
        ExcludeFirstNode(api);
        await MigrateAsync(api, ExitCode.Success, "The layer 2 announcement would change from n1 to n2.");
    }

    [Fact]
    public async Task Lost_BGP_announcement_fails_the_command_even_if_layer_2_remains()
    {
        await using var api = await StartAsync();
        api.Add("""
            {kind: ServiceBGPStatus, metadata: {name: bgp-a, namespace: metallb-system},
             status: {node: n1, serviceName: web, serviceNamespace: shop, peers: [router]}}
            """);
        await MigrateAsync(api, ExitCode.ProblemFound, "The BGP announcement from n1 would stop.");
    }

    [Fact]
    public async Task Missing_permission_is_reported_as_not_checked()
    {
        await using var api = await StartAsync();
        api.Forbid("nodes");
        await MigrateAsync(api, ExitCode.Inconclusive, "IPs and announcements: Cannot list nodes");
    }

    private static async Task<RecordedApiServer> StartAsync() =>
        (await RecordedApiServer.StartAsync("healthy")).Remove("SpeakerReport");

    private static void ExcludeFirstNode(RecordedApiServer api) => Set(
        api, "Node", "n1", "metadata", "labels", """{"node.kubernetes.io/exclude-from-external-load-balancers": ""}""");

    private static void Set(
        RecordedApiServer api, string kind, string name, string section, string field, string json) =>
        api.Modify(kind, name, item => item[section]![field] = JsonNode.Parse(json));

    private static async Task<string> MigrateAsync(RecordedApiServer api, int exitCode, string expectedText)
    {
        var run = await RecordedCli.RunAsync(api, "migrate");
        Assert.True(run.Error.Contains(expectedText, StringComparison.Ordinal) && run.ExitCode == exitCode, $"{run}");
        return run.Error;
    }
}
