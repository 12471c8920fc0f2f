using Clarion.Manifests.Output;

namespace Clarion.Tests.Tooling.Deploy;

/// <summary>Checks how the Helm chart renders and validates its values.</summary>
public sealed class ChartTests
{
    [Fact]
    public void Committed_manifests_match_the_rendered_chart() => Rule.AssertNoViolations(
        from file in GeneratedFiles.RenderManifests(Repository.Root, Chart.Helm)
        where File.ReadAllText(Repository.GetPath(file.Key)) != file.Value
        select $"{file.Key} is stale. Run: dotnet run --project deploy/generator");

    [Fact]
    public void Chart_accepts_the_default_values_of_MetalLB_and_changes_only_the_settings_they_specify()
    {
        var values = Repository.GetPath("tests/tooling/Deploy/metallb-values.yaml");
        var changedLines = GetTrimmedLines(Chart.Render()).Except(
            GetTrimmedLines(Chart.Render("-f", values)));
        Assert.Equal(
            ["prometheus.io/port: \"9120\"", "prometheus.io/scheme: https", "prometheus.io/scrape: \"true\""],
            changedLines.Order());
    }

    [Theory]
    [InlineData("ingress.enable=true", "at '/ingress': additional properties 'enable' not allowed")]
    [InlineData("gateway.proxy.label.a=b", "'label' not allowed")]
    [InlineData("addresses={192.0.2.7}", "\"192.0.2.7\" in addresses is neither a CIDR nor a range")]
    [InlineData("addresses=192.0.2.0/24", "/addresses")]
    [InlineData("speaker.failoverTime=500", "failoverTime")]
    [InlineData("vip.enabled=true", "vip.enabled requires vip.addresses.")]
    [InlineData("speaker.stableFlows.enable=true", "'enable' not allowed")]
    [InlineData("gateway.enabled=true,gateway.namespace=metallb-system", "Choose another namespace.")]
    public void Chart_rejects_an_unsupported_value_and_names_it(string value, params string[] expectedFragments)
    {
        var exception = Chart.AssertRejects($"--set={value}");
        Assert.All(expectedFragments, text => Assert.Contains(text, exception.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("addresses={192.0.2.1-192.0.2.9,fd00::/120}", "- \"--addresses=192.0.2.1-192.0.2.9,fd00::/120\"")]
    [InlineData("ingress.enabled=true,ingress.service.loadBalancerIPs={192.0.2.1}", "- \"--ingress-ips=192.0.2.1\"")]
    [InlineData(
        "ingress.enabled=true,ingress.service.loadBalancerIPs={fd00::1}", "- --gateway-namespace=clarion-gateway")]
    [InlineData("speaker.failoverTime=500ms", "- --failover-time=500ms")]
    [InlineData("ingress.enabled=true,multiTenancy.enabled=true,multiTenancy.maxPorts=8", "- --namespace-ports=8")]
    [InlineData("speaker.labels.rack=1", "rack: \"1\"")]
    [InlineData("prometheus.podMonitor.enabled=true,prometheus.podMonitor.interval=30", "interval: 30s")]
    [InlineData("controller.replicas=2", "replicas: 2")]
    [InlineData("controller.replicas=2", "kind: PodDisruptionBudget")]
    [InlineData("controller.removeDeadEndpoints=true", "- --remove-dead-endpoints")]
    [InlineData("controller.removeDeadEndpoints=true", "resources: [pods/status]")]
    [InlineData("controller.removeDeadEndpoints=true", "replicas: 2")]
    [InlineData("controller.removeDeadEndpoints=true", "whenUnsatisfiable: DoNotSchedule")]
    [InlineData("controller.removeDeadEndpoints=true", "kind: PodDisruptionBudget")]
    [InlineData("controller.removeDeadEndpoints=true,controller.replicas=3", "replicas: 3")]
    [InlineData("networkpolicies.enabled=true", "kind: NetworkPolicy")]
    [InlineData("prometheus.podMonitor.enabled=true", "kind: PodMonitor")]
    [InlineData("prometheus.prometheusRule.enabled=true", "kind: PrometheusRule")]
    [InlineData("vip.addresses={192.0.2.5,fd00::}", "- \"--vips=192.0.2.5,fd00::\"")]
    [InlineData("vip.enabled=true,vip.addresses={192.0.2.5}", "- \"--vips=192.0.2.5\"")]
    [InlineData("vip.podMonitor.enabled=true", "- port: status")]
    [InlineData("gateway.enabled=true", "kind: GatewayClass")]
    [InlineData("speaker.stableFlows.enabled=true", "- --stable-flows")]
    [InlineData("speaker.stableFlows.enabled=true,speaker.stableFlows.interfaces={a,b}", "- --flow-interfaces=a,b")]
    public void Single_value_enables_a_feature_that_is_off_by_default(string value, string line)
    {
        Assert.DoesNotContain(line, File.ReadLines(Repository.GetPath("deploy/manifests/clarion.yaml"))
            .Select(manifestLine => manifestLine.Trim()));
        Assert.Contains(line, GetTrimmedLines(Chart.Render($"--set={value}")));
    }

    /// <summary>The value null imitates an upgrade with <c>--reuse-values</c> from a chart without the value.</summary>
    [Theory]
    [InlineData("speaker.avoidDeadNodes=true", true, true)]
    [InlineData("speaker.avoidDeadNodes=null", true, true)]
    [InlineData("speaker.avoidDeadNodes=false", false, false)]
    [InlineData("speaker.avoidDeadNodes=false,speaker.stableFlows.enabled=true", false, true)]
    [InlineData("speaker.avoidDeadNodes=false,speaker.extraArgs={--stable-flows}", false, true)]
    [InlineData("speaker.avoidDeadNodes=false,speaker.extraArgs={--drop-unserved}", false, true)]
    public void Speaker_has_NET_ADMIN_only_for_a_feature_that_needs_it(string values, bool avoids, bool hasNetAdmin)
    {
        var lines = GetTrimmedLines(Chart.Render($"--set={values}")).ToList();

        Assert.Equal(avoids, !lines.Contains("- --avoid-dead-nodes=false"));
        Assert.Contains(hasNetAdmin ? "add: [NET_RAW, NET_ADMIN]" : "add: [NET_RAW]", lines);
    }

    [Theory]
    [InlineData("replicas: 2")]
    [InlineData("whenUnsatisfiable: DoNotSchedule")]
    [InlineData("nodeTaintsPolicy: Honor")]
    [InlineData("tolerationSeconds: 30")]
    [InlineData("kind: PodDisruptionBudget")]
    public void Gateway_manifest_makes_the_controller_highly_available(string line) => Assert.Contains(
        line,
        File.ReadLines(Repository.GetPath("deploy/manifests/clarion-gateway.yaml"))
            .Select(manifestLine => manifestLine.Trim()));

    [Fact]
    public void Disabling_the_webhook_removes_its_objects_and_RBAC_permissions()
    {
        var manifest = Chart.Render("--set=controller.webhookMode=disabled,crds.enabled=false");
        Assert.Equal(
            ["- --webhook-mode=disabled"],
            GetTrimmedLines(manifest).Where(line => line.Contains("webhook", StringComparison.OrdinalIgnoreCase)));
    }

    [Fact]
    public void Chart_creates_nothing_in_kube_system_without_the_Role_for_the_virtual_IP()
    {
        var manifest = Chart.Render("--set=vip.rbac.enabled=false");
        Assert.DoesNotContain("namespace: kube-system", GetTrimmedLines(manifest));
    }

    [Fact]
    public void Single_node_value_omits_the_default_disruption_budgets()
    {
        var manifest = Chart.Render(
            "--set=singleNode=true,gateway.enabled=true,controller.removeDeadEndpoints=true");
        Assert.DoesNotContain("kind: PodDisruptionBudget", GetTrimmedLines(manifest));
    }

    [Fact]
    public void Disabled_alert_is_left_out_and_a_misspelled_one_is_rejected()
    {
        const string Values = "--set=prometheus.prometheusRule.enabled=true,prometheus.prometheusRule.disabledAlerts=";
        var manifest = GetTrimmedLines(Chart.Render(Values + "{ClarionRouteFailing}"));
        Assert.DoesNotContain("- alert: ClarionRouteFailing", manifest);
        Assert.Contains("- alert: ClarionProxyStale", manifest);

        var exception = Chart.AssertRejects(Values + "{RouteFailing}");
        Assert.Contains("\"RouteFailing\" in", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Gateway_namespace_value_moves_every_object_of_the_Gateway_components()
    {
        var manifest = Chart.Render(
            "--set=gateway.enabled=true,gateway.namespace=edge", "--show-only=templates/gateway.yaml");
        Assert.Equal(
            ["namespace: edge"],
            GetTrimmedLines(manifest).Where(line => line.StartsWith("namespace:", StringComparison.Ordinal))
                .Distinct());
    }

    [Fact]
    public void Dead_endpoint_removal_covers_Gateway_components_that_are_installed_separately()
    {
        var lines = GetTrimmedLines(Chart.Render(
            "--set=controller.removeDeadEndpoints=true,gateway.external=true")).ToList();

        Assert.Contains("- --gateway-namespace=clarion-gateway", lines);
        // Only the Role and the RoleBinding for listing the proxies are in that namespace.
        Assert.Equal(2, lines.Count(line => line == "namespace: clarion-gateway"));
    }

    /// <summary>GitOps tools render the chart without a cluster, and again for every comparison.</summary>
    [Fact]
    public void Chart_renders_nothing_from_the_cluster_and_generates_no_keys()
    {
        foreach (var text in Directory.GetFiles(Repository.GetPath("deploy/chart/templates")).Select(File.ReadAllText))
        {
            Assert.DoesNotMatch(@"\b(lookup|Capabilities|Release\.(IsUpgrade|IsInstall|Revision))\b", text);
            Assert.DoesNotMatch(@"\b(uuidv4|rand[A-Z]\w*|gen(CA|PrivateKey|SelfSigned|Signed)\w*)\b", text);
        }
    }

    [Theory]
    [InlineData("controller.replicas=1", "addresses: [192.168.1.240-192.168.1.250]", "Ingress")]
    [InlineData("addresses={192.0.2.0/28}", "to get an IP from 192.0.2.0/28.", "IPAddressPool")]
    [InlineData("ingress.enabled=true,ingress.service.loadBalancerIPs={192.0.2.1}", "names to 192.0.2.1.", "kubectl")]
    [InlineData(
        "addresses={192.0.2.0-192.0.2.9},ingress.enabled=true,ingress.service.loadBalancerIPs={192.0.2.10}",
        "WARNING: \"addresses\" does not contain 192.0.2.10 from", "DNS")]
    [InlineData(
        "addresses={192.0.2.0/24},ingress.enabled=true,ingress.service.loadBalancerIPs={192.0.2.1,c000:201::1}",
        "does not contain c000:201::1 from", "DNS")]
    [InlineData(
        "addresses={fd00::/64,192.0.2.0/29},ingress.enabled=true,ingress.service.loadBalancerIPs={192.0.2.7,fd00::}",
        "\"ingressClassName: clarion\", and point their DNS names to 192.0.2.7 and fd00::.", "WARNING")]
    public void Installation_notes_list_only_the_remaining_steps(string values, string expected, string unexpected)
    {
        var output = Chart.Helm.Run(
            ["install", "clarion", Repository.GetPath("deploy/chart"), "--dry-run=client", $"--set={values}"]);
        var notes = output[output.LastIndexOf("NOTES:", StringComparison.Ordinal)..];

        Assert.Contains(expected, notes, StringComparison.Ordinal);
        Assert.DoesNotContain(unexpected, notes, StringComparison.Ordinal);
    }

    /// <summary>Helm 3 requests the log of a pod for the name of each test hook, if it gets <c>--logs</c>.</summary>
    [Fact]
    public void Every_test_hook_has_the_name_of_the_pod()
    {
        var hooks = Chart.Helm.Run(
            ["template", "clarion", Repository.GetPath("deploy/chart"), "--show-only=templates/test.yaml"]);
        var names = hooks.Split('\n').Where(line => line.StartsWith("  name: ", StringComparison.Ordinal));

        Assert.Equal(["  name: clarion-status"], names.Distinct());
    }

    [Fact]
    public void Values_in_the_documentation_render_without_warnings()
    {
        var examples = Directory.GetFiles(Repository.GetPath("docs"), "*.md", SearchOption.AllDirectories)
            .SelectMany(page => File.ReadAllText(page).Split("```yaml\n# values.yaml\n").Skip(1))
            .Select(text => text.Split("```")[0])
            .ToList();
        Assert.NotEmpty(examples);

        var path = Path.GetTempFileName();
        try
        {
            foreach (var example in examples)
            {
                File.WriteAllText(path, example);
                // Multi-tenancy requires the proxies.
                var manifest = Chart.Render("-f", path, "--set=ingress.enabled=true,crds.enabled=false");
                Assert.DoesNotContain("# WARNING", manifest, StringComparison.Ordinal);
            }
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static IEnumerable<string> GetTrimmedLines(string manifest) =>
        manifest.Split('\n').Select(line => line.Trim());
}
