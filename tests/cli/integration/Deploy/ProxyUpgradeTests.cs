using Clarion.Api;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Checks on a real API server that a Helm upgrade removes proxies and settings only on request.</summary>
[NeedsApiServer]
public sealed class ProxyUpgradeTests(DeployServer server) : IClassFixture<DeployServer>
{
    [Fact]
    public async Task Upgrade_removes_a_class_only_if_its_value_is_false_and_a_rollback_keeps_the_namespace()
    {
        await server.CreateCrdAsync(MinimalCrds.Create(Kinds.GatewayClass));
        await UpgradeAsync("controller.replicas=1");
        await UpgradeAsync("ingress.enabled=true,gateway.enabled=true");

        await AssertUpgradeFailsAsync("controller.replicas=2", "set gateway.enabled=false");
        await AssertUpgradeFailsAsync("gateway.enabled=true", "set ingress.enabled=false");
        Assert.Equal("DaemonSet IngressClass GatewayClass", await ListProxyObjectsAsync());

        await server.RunHelmAsync("rollback", "clarion");
        Assert.Equal("", await ListProxyObjectsAsync());
        var ns = await server.GetAsync("/api/v1/namespaces/clarion-gateway");
        Assert.Equal("Active", (string?)ns["status"]!["phase"]);

        await server.RunHelmAsync("rollback", "clarion");
        await UpgradeAsync("ingress.enabled=true,gateway.enabled=false");
        Assert.Equal("DaemonSet IngressClass", await ListProxyObjectsAsync());
        await UpgradeAsync("ingress.enabled=false");
        Assert.Equal("", await ListProxyObjectsAsync());

        await AssertClassKeepsItsSettingsAsync();
        await AssertManualSettingCanBeKeptAsync();
        await AssertMultiTenancyStaysOnAsync();
        await AssertProxiesKeepTheirNamespaceAsync();

        // Proxies that do not belong to the release do not block its upgrades.
        await server.RunKubectlAsync("apply", "-f", "deploy/manifests/clarion-ingress.yaml");
        await UpgradeAsync("controller.replicas=2");
        Assert.Equal("DaemonSet IngressClass", await ListProxyObjectsAsync());
    }

    /// <summary>Checks the settings of the classes, and then disables the proxies again.</summary>
    private async Task AssertClassKeepsItsSettingsAsync()
    {
        const string Enabled = "ingress.enabled=true,gateway.enabled=true";
        string[] settings =
        [
            "className=edge", "defaultPolicy=auth/login", "defaultClass=true", "nginx.enabled=true",
            "defaultCertificate=shop/site", "authServices={auth/login}",
            "nginx.writeStatus=false", "service.annotations.owner=shop",
            "service.loadBalancerIPs={192.0.2.1}", "service.externalTrafficPolicy=Cluster",
        ];
        await UpgradeAsync(CreateValues(settings));
        await server.RunKubectlAsync(
            "patch", "gatewayclass/clarion", "--type=merge", "--patch=spec: {parametersRef: {name: login}}");

        var overrides = new List<string>();
        foreach (var omitted in settings)
        {
            var name = omitted.Split('=')[0].Replace(".owner", "", StringComparison.Ordinal);
            var message = await AssertUpgradeFailsAsync(
                CreateValues(settings.Except([omitted])), $"ingress.{name} is no longer set");
            overrides.Add(message.Split("--set-json '")[1].Split('\'')[0]);
        }

        await UpgradeAsync(Enabled, $"--set-json={string.Join(',', overrides)}");
        await UpgradeAsync(Enabled);
        // The chart has no value for the parameters of its GatewayClass, so Helm does not change them.
        Assert.Equal("login", await server.RunKubectlAsync(
            "get", "gatewayclass/clarion", "-o", "jsonpath={.spec.parametersRef.name}"));
        await UpgradeAsync("ingress.enabled=false,gateway.enabled=false");

        static string CreateValues(IEnumerable<string> values) =>
            string.Join(',', values.Select(value => $"ingress.{value}").Prepend(Enabled));
    }

    /// <summary>The chart mistakes a manually added annotation for one that Helm has set.</summary>
    private async Task AssertManualSettingCanBeKeptAsync()
    {
        const string Annotation = "ingress.clarion-lb.dev/default-certificate";
        await UpgradeAsync("ingress.enabled=true");
        await server.RunKubectlAsync("annotate", "ingressclass/clarion", $"{Annotation}=shop/site");

        await AssertUpgradeFailsAsync("ingress.enabled=true", "--set-json 'ingress.defaultCertificate=\"\"'");
        await UpgradeAsync("ingress.enabled=true", "--set-json=ingress.defaultCertificate=\"\"");
        var ingressClass = await server.GetAsync("/apis/networking.k8s.io/v1/ingressclasses/clarion");
        Assert.Equal("shop/site", (string?)ingressClass["metadata"]!["annotations"]![Annotation]);
        await UpgradeAsync("ingress.enabled=false");
    }

    private async Task AssertMultiTenancyStaysOnAsync()
    {
        await UpgradeAsync("ingress.enabled=true,multiTenancy.enabled=true");
        await AssertUpgradeFailsAsync("ingress.enabled=true", "multiTenancy.enabled is no longer set");
        await UpgradeAsync("ingress.enabled=true,multiTenancy.enabled=false");
        await UpgradeAsync("ingress.enabled=false");
    }

    private async Task AssertProxiesKeepTheirNamespaceAsync()
    {
        await UpgradeAsync("ingress.enabled=true,gateway.namespace=edge");
        await AssertUpgradeFailsAsync("ingress.enabled=true", "set gateway.namespace=clarion-gateway");
        await UpgradeAsync("ingress.enabled=true,gateway.namespace=clarion-gateway");
        Assert.Equal("DaemonSet IngressClass", await ListProxyObjectsAsync());

        await UpgradeAsync("ingress.enabled=false,gateway.enabled=true,gateway.namespace=edge");
        await AssertUpgradeFailsAsync("gateway.enabled=true", "set gateway.namespace=clarion-gateway");
        await UpgradeAsync("gateway.enabled=false");
    }

    /// <returns>Helm's error.</returns>
    private async Task<string> AssertUpgradeFailsAsync(string values, string message)
    {
        var exception = await Assert.ThrowsAsync<CommandFailedException>(() => UpgradeAsync(values));
        Assert.Contains(message, exception.Message, StringComparison.Ordinal);
        return exception.Message;
    }

    private Task<string> UpgradeAsync(string values, params string[] options) => server.RunHelmAsync(
    [
        "upgrade", "--install", "--create-namespace", "clarion", "deploy/chart", $"--set=crds.enabled=false,{values}",
        .. options,
    ]);

    private Task<string> ListProxyObjectsAsync() => server.RunKubectlAsync(
        "get", "-n", "clarion-gateway", "daemonsets,ingressclasses,gatewayclasses", "-o", "jsonpath={.items[*].kind}");
}
