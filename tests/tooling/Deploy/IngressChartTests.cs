namespace Clarion.Tests.Tooling.Deploy;

/// <summary>Checks what the <c>ingress</c> values of the Helm chart render.</summary>
public sealed class IngressChartTests
{
    [Fact]
    public void Ingress_installs_the_proxies_and_no_object_that_needs_the_Gateway_API_CRDs()
    {
        var lines = Render("--set=ingress.enabled=true");

        Assert.Contains("component: gateway-proxy", lines);
        Assert.Contains("- --ingress", lines);
        Assert.Contains("kind: IngressClass", lines);
        Assert.DoesNotContain("kind: GatewayClass", lines);
    }

    [Fact]
    public void Proxy_can_be_installed_without_the_load_balancer()
    {
        var lines = Render(
            "--set=ingress.enabled=true,controller.enabled=false,speaker.enabled=false",
            "--set=ingress.defaultCertificate=self-signed");

        Assert.Contains("component: gateway-proxy", lines);
        Assert.Contains("ingress.clarion-lb.dev/default-certificate: \"self-signed\"", lines);
        Assert.Single(lines, "kind: DaemonSet");
        Assert.Single(lines, "kind: Deployment");
        Assert.DoesNotContain("kind: ValidatingWebhookConfiguration", lines);
    }

    [Theory]
    [InlineData("accessLog.format=json", "")]
    [InlineData("accessLog=null", "")]
    [InlineData("accessLog.enabled=false", "- --access-log-format=off")]
    [InlineData("accessLog.format=ingress-nginx", "- --access-log-format=ingress-nginx")]
    [InlineData("accessLog.queries=true", "- --access-log-queries")]
    public void Proxy_gets_an_option_only_for_an_access_log_that_differs_from_the_default(string value, string expected)
    {
        var lines = Render($"--set=ingress.enabled=true,gateway.proxy.{value}");

        var options = lines.Where(line => line.Contains("--access-log", StringComparison.Ordinal));
        Assert.Equal(expected, string.Concat(options));
    }

    [Fact]
    public void Ports_become_one_annotation_of_the_class() => Assert.Contains(
        "ingress.clarion-lb.dev/ports: \"22=git/ssh:22, 25=mail/smtp:25 send-proxy\"",
        Render(
            "--set=ingress.enabled=true",
            """--set-json=ingress.ports=["22=git/ssh:22","25=mail/smtp:25 send-proxy"]"""));

    [Fact]
    public void Ports_for_the_allow_list_can_be_numbers() => Assert.Contains(
        "ingress.clarion-lb.dev/allow-list-ports: \"22, 25=open\"",
        Render("--set=ingress.enabled=true", """--set-json=ingress.allowListPorts=[22,"25=open"]"""));

    [Fact]
    public void GatewayClass_names_its_default_policy()
    {
        var lines = Render("--set=gateway.enabled=true,gateway.defaultPolicy=edge/login");

        Assert.Equal(
            ["group: clarion-lb.dev", "kind: TrafficPolicy", "namespace: \"edge\"", "name: \"login\""],
            lines.SkipWhile(line => line != "parametersRef:").Skip(1).Take(4));
        Assert.DoesNotContain("parametersRef:", Render("--set=gateway.enabled=true"));
        Chart.AssertRejects("--set=gateway.external=true,gateway.defaultPolicy=edge/login");
    }

    [Fact]
    public void GatewayClass_is_rendered_without_access_to_a_cluster() =>
        Assert.Contains("kind: GatewayClass", Render("--set=ingress.enabled=true,gateway.enabled=true"));

    [Fact]
    public void Chart_without_Ingress_grants_no_Ingress_permissions() => Assert.DoesNotContain(
        Render("--set=gateway.enabled=true,controller.removeDeadEndpoints=true"),
        line => line is "- --ingress" || line.Contains("ingresses", StringComparison.Ordinal));

    [Fact]
    public void Values_become_annotations_of_the_class_and_network_policies_cover_the_proxies()
    {
        var lines = Render(
            "--set=ingress.enabled=true,ingress.nginx.enabled=true,ingress.service.annotations.team=edge",
            "--set=ingress.service.loadBalancerIPs={192.0.2.1},networkpolicies.enabled=true");

        Assert.Contains("ingress.clarion-lb.dev/serve-nginx-class: \"true\"", lines);
        Assert.Contains("ingress.clarion-lb.dev/load-balancer-ips: \"192.0.2.1\"", lines);
        Assert.Contains("""ingress.clarion-lb.dev/service-annotations: "{\"team\":\"edge\"}" """.TrimEnd(), lines);
        Assert.Contains("egress: [{}]", lines);
    }

    /// <summary>Applying the plain manifest again would reset every annotation that it contains.</summary>
    [Theory]
    [InlineData("defaultClass=true", "is-default-class")]
    [InlineData("nginx.enabled=true", "serve-nginx-class")]
    [InlineData("nginx.writeStatus=false", "write-nginx-status")]
    [InlineData("service.externalTrafficPolicy=Cluster", "external-traffic-policy")]
    public void Class_has_an_annotation_only_if_its_value_is_not_the_default(string value, string annotation)
    {
        Assert.DoesNotContain(Render("--set=ingress.enabled=true"), HasAnnotation);
        Assert.Contains(Render($"--set=ingress.enabled=true,ingress.{value}"), HasAnnotation);

        bool HasAnnotation(string line) => line.Contains($"/{annotation}: ", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ingress.enabled=true")]
    [InlineData("gateway.enabled=true")]
    public void Load_balancer_class_is_passed_to_the_gateway_controller(string values) => Assert.Contains(
        "- --default-lb-class=example.com/lb", Render($"--set={values},loadBalancerClass=example.com/lb"));

    [Fact]
    public void Domains_are_passed_to_the_gateway_controller()
    {
        var lines = Render(
            "--set=ingress.enabled=true,multiTenancy.enabled=true",
            """--set-json=multiTenancy.domains={"*": ["a"], "b.example": ["b", "c"]}""");

        Assert.Contains("- --multi-tenancy", lines);
        Assert.Contains("- --domains=*=a,b.example=b+c", lines);
        Assert.DoesNotContain("- --multi-tenancy", Render("--set=ingress.enabled=true"));
    }

    [Theory]
    [InlineData("ingress.enabled=true,multiTenancy.domains.shop={a}", "multiTenancy.enabled=true")]
    [InlineData("ingress.enabled=true,multiTenancy.enabled=true,multiTenancy.domains.Shop={a}", "Shop")]
    [InlineData("multiTenancy.enabled=true", "no gateway controller")]
    public void Invalid_or_ineffective_multi_tenancy_is_rejected(string values, string reason) =>
        Assert.Contains(reason, Chart.AssertRejects($"--set={values}").Message, StringComparison.Ordinal);

    private static List<string> Render(params string[] arguments) =>
        [.. Chart.Render(arguments).Split('\n').Select(line => line.Trim())];
}
