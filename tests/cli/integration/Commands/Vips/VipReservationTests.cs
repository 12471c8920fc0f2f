using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Output;
using Clarion.Tests.Integration.Controller.Support;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Vips;

/// <summary>
/// Tests that the controller keeps the API server's virtual IP from Services, and that the CLI agrees. The class has a
/// dedicated API server, because a pod in kube-system affects every controller.
/// </summary>
[NeedsApiServer]
public sealed class VipReservationTests(ControllerApiServerFixture api) : IClassFixture<ControllerApiServerFixture>
{
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1";

    [Fact]
    public async Task Controller_does_not_allocate_the_VIP_of_a_mirror_pod_and_ignores_the_pods_of_tenants()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await CreateAgentAsync(harness, "kube-system", "--address=fd00:89::1", "--address", "10.89.0.1");
        await CreateAgentAsync(harness, "default", "--address=10.89.0.2");
        await harness.CreatePoolAsync("first", "10.89.0.1/32", "10.89.0.2-10.89.0.4", "fd00:89::/126");
        await harness.CreateServiceAsync("web");
        await harness.CreateServiceAsync("annotation", null, ("metallb.io/loadBalancerIPs", "10.89.0.1"));
        await harness.CreateServiceAsync("field", new JsonObject { ["loadBalancerIP"] = "10.89.0.1" });
        harness.StartController();

        await harness.WaitForIpsAsync("web", "10.89.0.2");
        await harness.WaitForReasonAsync("annotation", "AddressReserved");
        Assert.Contains(
            "10.89.0.1 belongs to the API server as its virtual IP",
            await harness.WaitForReasonAsync("field", "AddressReserved"), StringComparison.Ordinal);
        await harness.Pools.WaitForAsync(
            "first", pool => pool.Status is { AssignedIPv4: 1, AvailableIPv4: 2, AvailableIPv6: 3 });
        await CreateControllerPodAsync(harness);
        var explanation = await RunAsync(harness, $"explain {harness.Namespace}/field");
        Assert.Equal("AddressReserved", (string?)explanation["service"]!["allocation"]);
    }

    [Fact]
    public async Task Service_that_has_the_VIP_keeps_it_with_a_problem_but_neither_shares_nor_regains_it()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        var sharing = ("metallb.io/allow-shared-ip", "key");
        await harness.CreatePoolAsync("first", "10.89.1.1-10.89.1.4");
        await CreateControllerPodAsync(harness);
        harness.StartController();
        await harness.CreateServiceAsync("web", null, sharing);
        await harness.WaitForIpsAsync("web", "10.89.1.1");

        await CreateAgentAsync(harness, "kube-system", "--address=10.89.1.1");
        await harness.WaitForEventAsync("first", "ConfigurationWarning", "10.89.1.1 belongs to the API server");
        var otherPort = new JsonObject { ["ports"] = JsonNode.Parse("""[{"port": 6443}]""") };
        await harness.CreateServiceAsync("shared", otherPort, sharing);
        await harness.WaitForIpsAsync("shared", "10.89.1.2");
        await harness.WaitForIpsAsync("web", "10.89.1.1");
        Assert.Contains("AddressReserved", await GetWarningCodesAsync(harness));

        await harness.DeleteServiceAsync("web");
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.1.3");
    }

    [Fact]
    public async Task Controller_that_cannot_list_the_agents_still_allocates_and_status_reports_the_risk()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.SendAsync(HttpMethod.Post, $"{Rbac}/clusterroles", JsonNode.Parse("""
            {"metadata": {"name": "no-pods"}, "rules": [{"apiGroups": ["*"], "verbs": ["*"],
             "resources": ["services", "namespaces", "nodes", "endpointslices"]}]}
            """));
        await BindAsync(harness, "clusterrolebindings", "no-pods");
        await BindAsync(harness, $"namespaces/{harness.Namespace}/rolebindings", "cluster-admin");
        await CreateAgentAsync(harness, "kube-system", "--address=10.89.2.4");
        await CreateControllerPodAsync(harness);
        await harness.CreatePoolAsync("first", "10.89.2.1-10.89.2.4");
        var configuration = (await api.GetServerAsync()).CreateConfiguration() with
        {
            Impersonation = new Impersonation($"system:serviceaccount:{harness.Namespace}:controller"),
        };
        harness.StartController(KubernetesClient.Connect(configuration, TimeProvider.System, harness.Logs), "a", null);
        await harness.CreateServiceAsync("web");

        await harness.WaitForIpsAsync("web", "10.89.2.1");
        Assert.Contains("VipNotReserved", await GetWarningCodesAsync(harness));
        // The plain manifests omit this permission, and most clusters do not need it.
        Assert.DoesNotContain(harness.Logs.Warnings, line => line.Contains("kube-system", StringComparison.Ordinal));

        await BindAsync(harness, "namespaces/kube-system/rolebindings", "cluster-admin");
        Assert.DoesNotContain("VipNotReserved", await GetWarningCodesAsync(harness));
    }

    private static Task<string> BindAsync(ControllerHarness harness, string resource, string role) =>
        harness.SendAsync(HttpMethod.Post, $"{Rbac}/{resource}", JsonNode.Parse($$"""
            {"metadata": {"name": "controller"}, "roleRef": {"kind": "ClusterRole", "name": "{{role}}"},
             "subjects": [{"kind": "ServiceAccount", "name": "controller", "namespace": "{{harness.Namespace}}"}]}
            """));

    private static Task<string> CreateAgentAsync(ControllerHarness harness, string ns, params string[] options) =>
        harness.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{ns}/pods", JsonNode.Parse($$"""
            {"metadata": {"generateName": "clarion-vip-", "labels": {"app.kubernetes.io/name": "clarion-vip"},
                          "annotations": {"kubernetes.io/config.mirror": "hash"} },
             "spec": {"nodeName": "n1", "containers": [
               {"name": "vip", "image": "clarion", "args": ["vip", "{{string.Join("\", \"", options)}}"]}]} }
            """));

    private static async Task CreateControllerPodAsync(ControllerHarness harness)
    {
        await harness.CreateObjectAsync(
            "/api/v1", "serviceaccounts", new JsonObject { ["metadata"] = new JsonObject { ["name"] = "controller" } });
        await harness.CreateObjectAsync("/api/v1", "pods", JsonNode.Parse($$"""
            {"metadata": {"name": "a", "labels": {"app": "metallb", "component": "controller"} },
             "spec": {"serviceAccountName": "controller", "containers": [
               {"name": "controller", "image": "clarion", "args": ["--lb-class={{harness.Namespace}}"]}]} }
            """)!.AsObject());
    }

    private async Task<IEnumerable<string?>> GetWarningCodesAsync(ControllerHarness harness) =>
        (await RunAsync(harness, "status"))["warnings"]!.AsArray().Select(item => (string?)item!["finding"]!["code"]);

    private async Task<JsonNode> RunAsync(ControllerHarness harness, string command)
    {
        using var kubeconfig = TemporaryKubeconfig.Create(await api.GetServerAsync());
        using var output = new StringWriter();
        var terminal = new Terminal(TextReader.Null, output, TextWriter.Null);
        await CliRun.InvokeAsync(
            [.. command.Split(' '), "-o", "json", "--kubeconfig", kubeconfig.Path,
                "--clarion-namespace", harness.Namespace],
            new Invocation(terminal, TimeProvider.System, Invocation.ExecutableName),
            TestContext.Current.CancellationToken);
        return JsonNode.Parse(output.ToString())!;
    }
}
