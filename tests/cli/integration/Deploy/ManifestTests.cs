using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Output;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests the installation manifests against a real API server.</summary>
[NeedsApiServer]
public sealed class ManifestTests(DeployServer server) : IClassFixture<DeployServer>
{
    private static readonly string[] NamespacedObjects =
    [
        "serviceaccount/clarion-viewer", "serviceaccount/controller", "serviceaccount/speaker",
        "role.rbac.authorization.k8s.io/controller", "role.rbac.authorization.k8s.io/pod-lister",
        "rolebinding.rbac.authorization.k8s.io/controller",
        "rolebinding.rbac.authorization.k8s.io/pod-lister", "configmap/metallb-excludel2", "deployment.apps/controller",
        "daemonset.apps/speaker", "service/metallb-webhook-service", "secret/clarion-gossip", "secret/clarion-webhook",
    ];

    [Theory]
    [InlineData("-f deploy/manifests/namespace.yaml -f deploy/manifests/clarion.yaml")]
    [InlineData("-f deploy/manifests/clarion-native.yaml")]
    [InlineData("-n metallb-system -f deploy/manifests/clarion-native.yaml")]
    [InlineData("-k deploy/manifests")]
    public async Task Every_installation_method_creates_the_same_objects(string applyArguments)
    {
        await server.RunKubectlAsync(["apply", .. applyArguments.Split(' ')]);
        Assert.Equal(NamespacedObjects.Order(), (await ListObjectsAsync("metallb-system")).Order());
        var labels = (await server.GetAsync("/api/v1/namespaces/metallb-system"))["metadata"]!["labels"]!;
        Assert.Equal("privileged", labels["pod-security.kubernetes.io/enforce"]!.GetValue<string>());
    }

    [Fact]
    public async Task Applying_the_manifests_again_changes_nothing()
    {
        await server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        var before = await GetResourceVersionsAsync();
        await server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        Assert.Equal(before, await GetResourceVersionsAsync());
    }

    [Fact]
    public async Task Ingress_manifest_needs_no_Gateway_API_CRDs_and_the_Gateway_manifest_changes_none_of_its_objects()
    {
        await server.RunKubectlAsync("apply", "-f", "deploy/manifests/clarion-ingress.yaml");
        await server.CreateCrdAsync(MinimalCrds.Create(Kinds.GatewayClass));
        var before = await GetResourceVersionsAsync();
        await server.RunKubectlAsync("apply", "-f", "deploy/manifests/clarion-gateway.yaml");
        Assert.Equal(before, await GetResourceVersionsAsync());
    }

    [Fact]
    public async Task Kustomize_overlay_installs_into_another_namespace()
    {
        await server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        await server.RunKubectlAsync("apply", "-k", "tests/cli/integration/Deploy/Examples/other-namespace");
        Assert.Equal(NamespacedObjects.Order(), (await ListObjectsAsync("load-balancer")).Order());
        Assert.Equal("load-balancer", await server.RunKubectlAsync(
            "get", "validatingwebhookconfiguration/metallb-webhook-configuration", "-o",
            "jsonpath={.webhooks[0].clientConfig.service.namespace}"));
        Assert.True(await server.IsAllowedAsync("load-balancer", "speaker", "list", "", "services", null));
        Assert.True(await server.IsAllowedAsync("load-balancer", "speaker", "watch", "", "pods", "load-balancer"));
        Assert.False(await server.IsAllowedAsync("metallb-system", "speaker", "list", "", "services", null));
    }

    [Fact]
    public async Task Controller_meets_the_restricted_Pod_Security_Standard()
    {
        await server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        await SetPodSecurityLevelAsync("restricted");
        var response = await DryRunPodAsync("deployments/controller");
        await SetPodSecurityLevelAsync("privileged");
        Assert.Equal("Pod", response["kind"]!.GetValue<string>());
    }

    [Fact]
    public async Task Speaker_violates_the_restricted_Pod_Security_Standard_only_where_required()
    {
        await server.RunKubectlAsync("apply", "-k", "deploy/manifests");
        await SetPodSecurityLevelAsync("restricted");
        var response = await DryRunPodAsync("daemonsets/speaker");
        await SetPodSecurityLevelAsync("privileged");
        // Only Kubernetes 1.34 and later check the host of a probe.
        const string ProbeHostViolation =
            "probe or lifecycle host (container \"speaker\" uses probe or lifecycle host \"127.0.0.1\"), ";
        Assert.EndsWith(
            "violates PodSecurity \"restricted:latest\": host namespaces (hostNetwork=true), "
            + "unrestricted capabilities (container \"speaker\" must not include \"NET_ADMIN\", \"NET_RAW\" in "
            + "securityContext.capabilities.add), "
            + "runAsNonRoot != true (pod or container \"speaker\" must set securityContext.runAsNonRoot=true), "
            + "runAsUser=0 (container \"speaker\" must not set runAsUser=0)",
            response["message"]!.GetValue<string>().Replace(ProbeHostViolation, "", StringComparison.Ordinal),
            StringComparison.Ordinal);
        Assert.Equal("Pod", (await DryRunPodAsync("daemonsets/speaker"))["kind"]!.GetValue<string>());
    }

    private async Task<JsonObject> DryRunPodAsync(string workload)
    {
        var pod = (await server.GetAsync($"/apis/apps/v1/namespaces/metallb-system/{workload}"))["spec"]!["template"]!;
        pod["apiVersion"] = "v1";
        pod["kind"] = "Pod";
        pod["metadata"]!["name"] = "trial";
        return await server.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces/metallb-system/pods?dryRun=All", pod.ToJsonString());
    }

    /// <summary>
    /// Labels the namespace and waits until the admission plugin, which reads namespaces from an informer, enforces
    /// the level. Only the privileged level admits the speaker.
    /// </summary>
    private async Task SetPodSecurityLevelAsync(string level)
    {
        await server.RunKubectlAsync(
            "label", "--overwrite", "namespace", "metallb-system", $"pod-security.kubernetes.io/enforce={level}");
        var expectedKind = level == "privileged" ? "Pod" : "Status";
        await Eventually.WaitUntilAsync(
            $"the {level} level is enforced", TimeSpan.FromSeconds(60), _ => DryRunPodAsync("daemonsets/speaker"),
            response => (string?)response["kind"] == expectedKind, TestContext.Current.CancellationToken);
    }

    private async Task<string[]> ListObjectsAsync(string ns) =>
        (await server.RunKubectlAsync(
            "get", "serviceaccount,role,rolebinding,configmap,secret,service,deployment,daemonset", "-n", ns,
            "-l", "app=metallb", "-o", "name")).Split('\n');

    private Task<string> GetResourceVersionsAsync() => server.RunKubectlAsync(
        "get", "crd,clusterrole,clusterrolebinding,serviceaccount,role,rolebinding,configmap,deployment,daemonset",
        "-A", "-l", "app=metallb", "-o", "custom-columns=N:.metadata.name,V:.metadata.resourceVersion");
}
