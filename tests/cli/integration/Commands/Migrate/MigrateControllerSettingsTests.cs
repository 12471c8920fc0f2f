using System.Text.Json.Nodes;
using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that the plan has the effective settings of ingress-nginx, and that its advice works.</summary>
public sealed class MigrateControllerSettingsTests
{
    private const string Release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\n"
        + "metadata: {name: ingress-nginx, namespace: edge}\n";

    private const string Advertisement =
        "{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: lan}}";

    private const string MailService = "{apiVersion: v1, kind: Service, metadata: {name: smtp, namespace: mail}, "
        + "spec: {selector: {app: mail}, ports: [{port: 25}]}}";

    [Theory]
    [InlineData("{}")]
    [InlineData("{proxy-read-timeout: 90s, hsts: maybe}")]
    public async Task Plan_has_the_defaults_for_missing_and_invalid_keys(string config)
    {
        var run = await MigrateAsync($"controller: {{config: {config}}}");

        var expected = JsonNode.Parse("""
            {"limits": {"bodySize": "1Mi"}, "ingressOverrides": {"bodySize": true},
             "upstream": {"connectTimeout": "5s", "readTimeout": "60s", "sendTimeout": "60s"},
             "headers": {"hsts": {"maxAgeSeconds": 31536000, "includeSubdomains": true}}}
            """);
        var spec = GetOutput(run.Output, "TrafficPolicy").Single()["spec"];
        Assert.True(JsonNode.DeepEquals(expected, spec), $"{spec}");
        Assert.Equal("self-signed", FindAnnotation(GetClasses(run.Output).Single(), "default-certificate"));
        Assert.Empty(GetLosses(run.Output, "invalid"));
    }

    [Theory]
    [InlineData(Release + "spec: {valuesFrom: [{kind: ConfigMap, name: values}]}")]
    [InlineData("{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: edge}, "
        + "spec: {source: {chart: ingress-nginx, helm: {valueFiles: [values.yaml]}}}}")]
    [InlineData("controller: {config: {}, extraArgs: {configmap: edge/other}}")]
    [InlineData("{apiVersion: apps/v1, kind: Deployment, metadata: {name: front, namespace: edge}, "
        + "spec: {template: {spec: {containers: [{args: [/nginx-ingress-controller, --configmap=edge/a]}]}}}}")]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {name: nginx-configuration}, data: {keep-alive: '5'}}")]
    [InlineData(Pool)]
    public async Task Plan_has_no_default_if_the_configuration_was_not_read(string input)
    {
        var run = await MigrateAsync(input, CreateIngress("nginx"));

        Assert.Empty(GetOutput(run.Output, "TrafficPolicy"));
        Assert.Null(FindAnnotation(GetClasses(run.Output).Single(), "default-certificate"));
    }

    [Theory]
    [InlineData("{readTimeout: 90s, sendTimeout: 60s}", ExitCode.Success)]
    [InlineData("{readTimeout: 60s}", ExitCode.Inconclusive)]
    public async Task Existing_class_is_compared_only_on_configured_settings(string upstream, int exitCode)
    {
        var values = $"controller: {{config: {{proxy-read-timeout: 90}}, service: {{{FixedIP}}}}}";
        var plan = (await MigrateAsync(values, Pool)).Output;
        var ingressClass = GetOutput(plan, "IngressClass").Single();
        ingressClass["metadata"]!["annotations"]!.AsObject().Remove("ingress.clarion-lb.dev/default-certificate");
        var policy = "{apiVersion: clarion-lb.dev/v1alpha1, kind: TrafficPolicy, "
            + $"metadata: {{name: clarion-nginx, namespace: clarion-gateway}}, spec: {{upstream: {upstream}}}}}";

        Assert.Equal(exitCode, (await MigrateAsync(values, Pool, ingressClass.ToJsonString(), policy)).ExitCode);
    }

    [Theory]
    [InlineData("edge.example.com", ExitCode.Success)]
    [InlineData("https://edge.example.com", ExitCode.ProblemFound)]
    public async Task Class_keeps_the_fixed_address_in_the_status(string address, int exitCode)
    {
        var run = await MigrateAsync(
            $"controller: {{config: {{}}, extraArgs: {{publish-status-address: '{address}'}}, service: {{{FixedIP}}}}}",
            Pool, CreateIngress("nginx"));

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Equal(address, FindAnnotation(GetClasses(run.Output).Single(), "status-address"));
        Assert.Null(FindAnnotation(GetClasses(run.Output).Single(), "write-nginx-status"));
    }

    [Theory]
    [InlineData("::PROXY", "off in the server,")]
    [InlineData(":PROXY", "off in the load balancer in front,")]
    [InlineData(":PROXY:PROXY", "off in the load balancer in front and the server,")]
    public async Task Port_with_the_PROXY_protocol_moves_to_a_LoadBalancer_Service(string options, string phrase)
    {
        var before = await MigrateAsync($"tcp: {{'25': 'mail/smtp:25{options}'}}\n{Values}", MailService);
        var advice = GetLosses(before.Output, "stopsWorking");
        Assert.Contains(phrase, advice, StringComparison.Ordinal);
        Assert.DoesNotContain("TCPRoute", advice, StringComparison.Ordinal);
        Assert.Empty(GetOutput(before.Output, "Service"));

        var exposed = MailService.Replace(
            "spec: {", "spec: {type: LoadBalancer, externalTrafficPolicy: Local, ", StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, (await MigrateAsync(Values, Advertisement, exposed)).ExitCode);
    }

    [Fact]
    public async Task Plain_port_can_move_to_a_TCPRoute()
    {
        var before = await MigrateAsync($"tcp: {{'25': 'mail/smtp:25'}}\n{Values}");
        Assert.Contains("TCPRoute", GetLosses(before.Output, "stopsWorking"), StringComparison.Ordinal);

        var after = await MigrateAsync(Values, Advertisement, MailService, """
            apiVersion: gateway.networking.k8s.io/v1
            kind: Gateway
            metadata: {name: mail, namespace: mail}
            spec: {gatewayClassName: clarion, listeners: [{name: smtp, port: 25, protocol: TCP}]}
            ---
            apiVersion: gateway.networking.k8s.io/v1
            kind: TCPRoute
            metadata: {name: smtp, namespace: mail}
            spec: {parentRefs: [{name: mail}], rules: [{backendRefs: [{name: smtp, port: 25}]}]}
            """);
        Assert.Equal(ExitCode.Success, after.ExitCode);
    }

    [Fact]
    public async Task Proxy_only_plan_leaves_the_IPs_to_the_other_load_balancer()
    {
        var input = CreateIngress("nginx") + "\n---\n" + Release + """
            spec: {values: {controller: {service: {annotations: {lbipam.cilium.io/ips: 192.0.2.5}}}}}
            ---
            {apiVersion: cilium.io/v2, kind: CiliumLoadBalancerIPPool, metadata: {name: lan},
             spec: {blocks: [{cidr: 192.0.2.0/28}]}}
            ---
            {apiVersion: cilium.io/v2, kind: CiliumBGPClusterConfig, metadata: {name: lan}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: dns, namespace: edge},
             spec: {type: LoadBalancer, loadBalancerClass: io.cilium/l2-announcer, ports: [{port: 53}]}}
            """;

        var run = await CliRun.RunAsync(["migrate", "-", "--proxy-only", "-o", "json"], input);

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.DoesNotContain("metallb", run.Output, StringComparison.Ordinal);
        Assert.Equal("nginx", FindAnnotation(GetClasses(run.Output).Single(), "serve-classes"));
        Assert.Equal(
            """{"ingress":{"enabled":true},"controller":{"enabled":false},"speaker":{"enabled":false}}""",
            JsonNode.Parse(run.Output)!["helmValues"]!.ToJsonString());
    }
}
