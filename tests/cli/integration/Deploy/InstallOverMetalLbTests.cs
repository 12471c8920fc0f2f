using System.Text.Json.Nodes;
using Clarion.Output;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Tests installing Clarion over MetalLB's CRDs, in particular the two BGPPeer versions and the webhooks.
/// </summary>
[NeedsApiServer]
public sealed class InstallOverMetalLbTests : IAsyncLifetime
{
    private const string MetalLbChart = "tests/cli/integration/Deploy/Examples/metallb-chart";
    private const string MetalLbCrd = $"{MetalLbChart}/templates/crd.yaml";
    private const string WebhookConfiguration = "validatingwebhookconfiguration/metallb-webhook-configuration";
    private const string V1Beta1Peers = "/apis/metallb.io/v1beta1/namespaces/metallb-system/bgppeers";
    private const string V1Beta2Peers = "/apis/metallb.io/v1beta2/namespaces/metallb-system/bgppeers";

    private const string Peer = """
        {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer", "metadata": {"name": "router"},
         "spec": {"myASN": 64500, "peerASN": 64501, "peerAddress": "10.0.0.1", "peerPort": 179, "vrf": "red",
           "holdTime": "90s", "keepaliveTime": "0s", "connectTime": "5s", "dualStackAddressFamily": true,
           "disableMP": false, "passwordSecret": {"name": "bgp"}}}
        """;

    // Each test has its own API server, because deleting a CRD can take a minute if the CRD was recreated right after
    // an earlier deletion.
    private readonly DeployServer server = new();

    public ValueTask InitializeAsync() => server.InitializeAsync();

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Theory]
    [InlineData("create")]
    [InlineData("apply")]
    [InlineData("apply --server-side")]
    public async Task Manifest_applies_over_any_MetalLB_installation_and_keeps_stored_objects(string installCommand)
    {
        await InstallMetalLbCrdAndPeerAsync(installCommand);
        var originalSpec = await GetPeerSpecAsync(V1Beta2Peers);
        await server.RunKubectlAsync(
            [.. installCommand.Split(' '), "-f", "tests/cli/integration/Deploy/Examples/metallb-webhook.yaml"]);

        await server.RunKubectlAsync("apply", "-f", "deploy/manifests/clarion.yaml");

        await AssertOnlyClarionWebhooksRemainAsync();
        var crd = await server.GetAsync(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/bgppeers.metallb.io");
        Assert.Equal("""{"strategy":"None"}""", crd["spec"]!["conversion"]!.ToJsonString());
        Assert.Equal(originalSpec.ToJsonString(), (await GetPeerSpecAsync(V1Beta2Peers)).ToJsonString());
        Assert.Equal("10.0.0.1", (await GetPeerSpecAsync(V1Beta1Peers))["peerAddress"]!.GetValue<string>());
    }

    [Theory]
    [InlineData("apply")]
    [InlineData("apply --server-side --force-conflicts --field-manager=gitops")]
    public async Task Released_manifest_of_MetalLB_is_replaced_and_restored(string command)
    {
        string[] apply = [.. command.Split(' '), "-f"];
        var metalLbManifest = TestTools.GetPath("metallb-native.yaml");
        await server.RunKubectlAsync([.. apply, metalLbManifest]);
        var original = await GetWorkloadSpecsAsync();
        await server.RunKubectlAsync(
            "patch", "crd/bgppeers.metallb.io", "--type=json", "-p",
            """[{"op": "replace", "path": "/spec/conversion", "value": {"strategy": "None"}}]""");

        await server.RunKubectlAsync([.. apply, "deploy/manifests/clarion-native.yaml"]);
        Assert.DoesNotContain("quay.io/metallb", await GetWorkloadSpecsAsync(), StringComparison.Ordinal);
        await AssertOnlyClarionWebhooksRemainAsync();

        await server.RunKubectlAsync([.. apply, metalLbManifest]);
        Assert.Equal(original, await GetWorkloadSpecsAsync());
    }

    [Fact]
    public async Task Object_with_a_newly_invalid_field_still_accepts_changes_to_other_fields()
    {
        await InstallMetalLbCrdAndPeerAsync("apply");
        await server.SendAsync(
            HttpMethod.Patch, $"{V1Beta2Peers}/router", """{"spec": {"myASN": 0}}""", "application/merge-patch+json");
        await server.InstallCrdsAsync();

        const string patch = """{"spec": {"peerPort": 180}, "metadata": {"labels": {"rack": "a"}}}""";
        var response =
            await server.SendAsync(HttpMethod.Patch, $"{V1Beta2Peers}/router", patch, "application/merge-patch+json");
        Assert.Empty(response.GetCauses());
        Assert.Equal(180, response["spec"]!["peerPort"]!.GetValue<int>());
    }

    [Fact]
    public async Task Helm_upgrade_from_the_MetalLB_chart_keeps_stored_objects()
    {
        await server.RunHelmAsync(
            "install", "metallb", MetalLbChart, "--create-namespace", "-f",
            "tests/tooling/Deploy/metallb-values.yaml",
            "--set=speaker.logLevel=debug");
        await CreatePeerAsync();
        var originalSpec = await GetPeerSpecAsync(V1Beta2Peers);
        await server.RunKubectlAsync(
            "patch", WebhookConfiguration, "--field-manager=MetalLB", "--type=json", "-p",
            """[{"op": "add", "path": "/webhooks/0/clientConfig/caBundle", "value": "dGhlaXJz"}]""");

        await server.RunHelmAsync("upgrade", "metallb", "deploy/chart");

        var speaker = await server.RunKubectlAsync("get", "ds/speaker", "-n", "metallb-system", "-o", "yaml");
        Assert.Contains("--log-level=debug", speaker, StringComparison.Ordinal);
        Assert.Equal(originalSpec.ToJsonString(), (await GetPeerSpecAsync(V1Beta2Peers)).ToJsonString());
        var deployments = await server.RunKubectlAsync("get", "deploy", "-n", "metallb-system", "-o", "name");
        Assert.Equal("deployment.apps/controller", deployments);
        await AssertOnlyClarionWebhooksRemainAsync();

        await server.RunHelmAsync("rollback", "metallb", "1", "--server-side=false");

        Assert.Equal(originalSpec.ToJsonString(), (await GetPeerSpecAsync(V1Beta2Peers)).ToJsonString());
        Assert.Equal(
            "deployment.apps/metallb-controller",
            await server.RunKubectlAsync("get", "deploy,ds", "-n", "metallb-system", "-o", "name"));
    }

    private Task<string> GetWorkloadSpecsAsync() =>
        server.RunKubectlAsync("get", "deploy,ds", "-n", "metallb-system", "-o", "jsonpath={.items[*].spec}");

    private async Task AssertOnlyClarionWebhooksRemainAsync()
    {
        var policies =
            await server.RunKubectlAsync("get", WebhookConfiguration, "-o", "jsonpath={.webhooks[*].failurePolicy}");
        Assert.Equal(Enumerable.Repeat("Ignore", 6), policies.Split(' '));
        var service = await server.GetAsync("/api/v1/namespaces/metallb-system/services/metallb-webhook-service");
        Assert.Equal("""{"app":"metallb","component":"controller"}""", service["spec"]!["selector"]!.ToJsonString());
    }

    private async Task<JsonNode> GetPeerSpecAsync(string path) => (await server.GetAsync($"{path}/router"))["spec"]!;

    private async Task InstallMetalLbCrdAndPeerAsync(string installCommand)
    {
        await server.RunKubectlAsync("apply", "-f", "deploy/manifests/namespace.yaml");
        await server.RunKubectlAsync([.. installCommand.Split(' '), "-f", MetalLbCrd]);
        await CreatePeerAsync();
    }

    private async Task CreatePeerAsync()
    {
        var stored = await server.SendAsync(HttpMethod.Post, V1Beta2Peers, Peer);
        Assert.Equal("BGPPeer", stored["kind"]!.GetValue<string>());
    }
}
