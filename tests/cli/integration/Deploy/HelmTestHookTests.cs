using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Runs <c>helm test</c> on a real API server. There is no kubelet, so the test runs the pod's command with a token of
/// the pod's service account, and then sets the pod's phase.
/// </summary>
[NeedsApiServer]
public sealed class HelmTestHookTests(DeployServer server) : IClassFixture<DeployServer>
{
    private const string Pod = "pod/clarion-status";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hook_reports_missing_components_but_no_applications_and_leaves_no_permissions()
    {
        foreach (var crd in MinimalCrds.GatewayApi)
            await server.CreateCrdAsync(crd);
        await server.InstallCrdsAsync();
        await server.RunKubectlAsync("create", "ingress", "web", "--class=clarion", "--rule=www.example.com/*=web:80");
        await server.SendAsync(HttpMethod.Post, "/apis/gateway.networking.k8s.io/v1/namespaces/default/gateways", """
            {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "metadata": {"name": "front"},
             "spec": {"gatewayClassName": "clarion", "listeners": [{"name": "http", "port": 80, "protocol": "HTTP"}]}}
            """);

        await UpgradeAsync("ingress.enabled=false,gateway.enabled=false");
        var withoutClasses = await RunHookAsync("Failed");
        Assert.DoesNotMatch("ClassNotFound|GatewayPodsNotReady", withoutClasses);
        Assert.DoesNotContain("forbidden", withoutClasses, StringComparison.OrdinalIgnoreCase);

        await server.RunKubectlAsync("delete", "-n", "metallb-system", Pod);
        await UpgradeAsync("ingress.enabled=true,gateway.enabled=true,gateway.namespace=edge");
        var withoutProxies = await RunHookAsync("Succeeded");
        Assert.Contains("GatewayPodsNotReady", withoutProxies, StringComparison.Ordinal);
        Assert.DoesNotContain("forbidden", withoutProxies, StringComparison.OrdinalIgnoreCase);
    }

    private Task<string> UpgradeAsync(string values) => server.RunHelmAsync(
        "upgrade", "--install", "clarion", "deploy/chart",
        $"--set=crds.enabled=false,controller.webhookMode=disabled,{values}");

    /// <param name="phase">The phase in which the pod ends. Helm must clean up after both results.</param>
    /// <returns>The output of the pod's command.</returns>
    private async Task<string> RunHookAsync(string phase)
    {
        var helm = server.RunHelmAsync("test", "clarion", "--logs");
        var account = await Eventually.WaitUntilAsync(
            "Helm has created the pod", TimeSpan.FromSeconds(60),
            async _ => (string?)(await server.GetAsync("/api/v1/namespaces/metallb-system/pods/clarion-status"))
                ["spec"]?["serviceAccountName"] ?? "",
            name => name.Length > 0, Cancellation);
        var token = await server.RunKubectlAsync("create", "token", "-n", "metallb-system", account);
        var arguments = await server.RunKubectlAsync(
            "get", "-n", "metallb-system", Pod, "-o", "jsonpath={.spec.containers[0].args[*]}");
        var output = await RunCommandAsync(arguments.Trim().Split(' '), token.Trim());
        var readsSecrets = await server.IsAllowedAsync(
            "metallb-system", account, "list", "", "secrets:clarion-gossip", "metallb-system");

        await server.RunKubectlAsync(
            "patch", "-n", "metallb-system", Pod, "--subresource=status", $"--patch=status: {{phase: {phase}}}");
        Assert.Equal(phase == "Failed", await Record.ExceptionAsync(() => helm) is CommandFailedException);
        Assert.False(readsSecrets, output);
        var objects = await server.RunKubectlAsync(
            "get", "-A", "serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings", "-l", "app=metallb",
            "-o", "name");
        Assert.DoesNotContain("status", objects, StringComparison.Ordinal);
        return output;
    }

    private async Task<string> RunCommandAsync(string[] arguments, string token)
    {
        using var kubeconfig = server.CreateKubeconfig(token);
        var output = new StringWriter();
        var exitCode = await CliRun.InvokeAsync(
            [.. arguments, "-o", "json", "--kubeconfig", kubeconfig.Path],
            new Invocation(new Terminal(TextReader.Null, output, output), new ManualTime(), Invocation.ExecutableName),
            Cancellation);
        Assert.True(exitCode == ExitCode.ProblemFound, output.ToString());
        return output.ToString();
    }
}
