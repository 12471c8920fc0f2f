using System.Text.Json;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Gateways;

/// <summary>Tests the listener and route output of <c>clarion gateway</c>.</summary>
public sealed class GatewayCommandTests
{
    private const string ApiVersionField = "apiVersion: gateway.networking.k8s.io/v1";

    [Fact]
    public async Task ListenerSet_of_a_deleted_Gateway_is_reported_although_its_status_remains()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add("""
            {kind: ListenerSet, metadata: {name: orphan, namespace: shop}, spec: {parentRef: {name: deleted}},
             status: {conditions: [{type: Accepted, status: "True"}, {type: Programmed, status: "True"}]}}
            """);

        var run = await RecordedCli.RunAsync(api, "warnings");

        Assert.Matches("ListenerSet/shop/orphan +Parent Gateway \"deleted\" not found", run.Output);
    }

    [Fact]
    public async Task Gateway_routes_command_names_the_matching_rule_and_explains_why_the_others_do_not_apply()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.AddGatewayController().Add($"{{{ApiVersionField}, kind: GatewayClass, metadata: {{name: clarion}}, "
            + "spec: {controllerName: clarion-lb.dev/gateway}}")
            .Add($$$"""
                {{{{ApiVersionField}}}, kind: Gateway, metadata: {name: front, namespace: shop},
                 spec: {gatewayClassName: clarion, listeners: [{name: http, port: 80, protocol: HTTP}]},
                 status: {listeners: [{name: http, attachedRoutes: 4, supportedKinds: [], conditions: [
                   {type: Programmed, status: 'False', reason: AddressNotAssigned, message: no address}]}]}}
                """)
            .Add(CreateRouteYaml("all", "path: {type: PathPrefix, value: /}"))
            .Add(CreateRouteYaml("cart", "path: {type: PathPrefix, value: /cart}"))
            .Add(CreateRouteYaml("api", "path: {type: PathPrefix, value: /api}"))
            .Add(CreateRouteYaml(
                "beta", "path: {type: PathPrefix, value: /cart}, headers: [{name: x-beta, value: '1'}]"));

        var run = await RecordedCli.RunAsync(api, "gateway routes https://www.example.com/cart/1?x");
        var lines = run.Output.Split('\n').Select(line => line.TrimEnd())
            .Where(line => line.Contains("shop/front", StringComparison.Ordinal)).ToList();
        Assert.True(lines.Count == 4, $"{run.Output}{run.Error}");
        Assert.Matches(@"^Gateway/shop/front +http:80 +HTTPRoute/shop/cart .*handles the request$", lines[0]);
        Assert.Matches("shop/all .*a more specific or older rule", lines.Single(line => line.Contains("shop/all ")));
        Assert.Matches("path does not match$", lines.Single(line => line.Contains("shop/api ")));
        Assert.Matches("requires a different method", lines.Single(line => line.Contains("shop/beta ")));
        Assert.Equal(0, run.ExitCode);

        var encodedRun = await RecordedCli.RunAsync(api, "gateway routes WWW.example.com./api/../%63art");
        Assert.Matches("shop/cart .*handles the request", encodedRun.Output);
        var ambiguousRun = await RecordedCli.RunAsync(api, "gateway routes www.example.com/api/..%2F..%2Fcart");
        Assert.Matches("shop/api .*rejects the request", ambiguousRun.Output);
        Assert.Equal(1, ambiguousRun.ExitCode);

        var listenersRun = await RecordedCli.RunAsync(api, "gateway listeners");
        Assert.Matches(@"shop/front +http +80 +HTTP +\* +4 +AddressNotAssigned: no address", listenersRun.Output);
        Assert.Equal(1, listenersRun.ExitCode);
    }

    [Theory]
    [InlineData("warnings")]
    [InlineData("explain httproute/all -n shop")]
    public async Task Access_control_of_another_product_is_shown_on_its_route(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.AddGatewayController().Add($"{{{ApiVersionField}, kind: GatewayClass, metadata: {{name: clarion}}, "
            + "spec: {controllerName: clarion-lb.dev/gateway}}")
            .Add($"{{{ApiVersionField}, kind: Gateway, metadata: {{name: front, namespace: shop}}, "
                + "spec: {gatewayClassName: clarion, listeners: [{name: http, port: 80, protocol: HTTP}]}}")
            .Add(CreateRouteYaml("all", "path: {type: PathPrefix, value: /}"))
            .Add("{kind: SecurityPolicy, metadata: {name: staff, namespace: shop}, "
                + "spec: {targetRef: {kind: HTTPRoute, name: all}, jwt: {}}}");

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Contains("SecurityPolicy shop/staff (spec.jwt)", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("warnings")]
    [InlineData("explain gateway/front -n shop")]
    [InlineData("explain httproute/all -n shop")]
    public async Task Stale_proxy_is_shown_with_its_pod_and_cause(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add($"{{{ApiVersionField}, kind: GatewayClass, metadata: {{name: clarion}}, "
            + "spec: {controllerName: clarion-lb.dev/gateway}}")
            .Add($$$"""
                {{{{ApiVersionField}}}, kind: Gateway, metadata: {name: front, namespace: shop},
                 spec: {gatewayClassName: clarion, listeners: [{name: http, port: 80, protocol: HTTP}]},
                 status: {conditions: [
                   {type: Programmed, status: 'False', reason: ProxyStale, message: Proxy p-17 is unplugged.}]}}
                """)
            .Add(CreateRouteYaml("all", "path: {type: PathPrefix, value: /}"));

        var run = await RecordedCli.RunAsync(api, command);
        Assert.Matches(@"p-17\s+is\s+unplugged", run.Output);
        Assert.Equal(1, run.ExitCode);
    }

    [Fact]
    public async Task Explain_command_shows_invalid_certificates_and_conditions_with_unknown_reasons()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add($"{{{ApiVersionField}, kind: GatewayClass, metadata: {{name: clarion}}, "
            + "spec: {controllerName: clarion-lb.dev/gateway}}")
            .Add($$$"""
                {{{{ApiVersionField}}}, kind: Gateway, metadata: {name: front, namespace: shop},
                 spec: {gatewayClassName: clarion, listeners: [{name: https, port: 443, protocol: HTTPS}]},
                 status: {listeners: [{name: https, attachedRoutes: 0, supportedKinds: [], conditions: [
                   {type: ResolvedRefs, status: 'False', reason: InvalidCertificateRef, message: shop/missing},
                   {type: clarion-lb.dev/CertificateNotValid, status: 'True', reason: CertificateExpired, message: old},
                   {type: Programmed, status: 'False', reason: FromNewerVersion, message: unheard-of}]}]}}
                """);

        var run = await RecordedCli.RunAsync(api, "explain gateway/front -n shop");

        Assert.Contains("Listener https: shop/missing", run.Output, StringComparison.Ordinal);
        Assert.Contains("Listener https: old", run.Output, StringComparison.Ordinal);
        Assert.Contains("Listener https: unheard-of", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("edge")]
    [InlineData(null)]
    public async Task Pods_of_a_tenant_are_not_taken_for_the_Gateway_components(string? recordedNamespace)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Remove("Pod", "gateway-proxy-1").Remove("Pod", "gateway-controller-7c")
            .Add(CreateProxyYaml("a-tenant", isReady: true))
            .Add(CreateProxyYaml("edge", isReady: false)).Set("Pod/proxy-in-edge/status/phase", "Pending");
        if (recordedNamespace is not null)
        {
            api.Add(CreateProxyYaml("clarion-gateway", isReady: true)).Remove("GatewayClass", "clarion").Add($$$"""
                {kind: GatewayClass, metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway},
                 status: {conditions: [
                   {type: clarion-lb.dev/ComponentNamespace, status: 'True', message: {{{recordedNamespace}}}}]}}
                """);
        }

        var output = (await RecordedCli.RunAsync(api, "warnings")).Output;

        Assert.Contains("DaemonSet/gateway-proxy", output, StringComparison.Ordinal);
        Assert.Equal(recordedNamespace is not null, output.Contains("proxy-in-edge", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--remove-dead-endpoints", true)]
    [InlineData("--remove-dead-endpoints --gateway-namespace=edge", true)]
    [InlineData("--remove-dead-endpoints --gateway-namespace=clarion-gateway", false)]
    [InlineData("controller", false)]
    public async Task Dead_endpoint_removal_that_misses_the_proxies_is_reported(string arguments, bool isReported)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add(CreateProxyYaml("clarion-gateway", isReady: true)).Modify(
            "Pod", "controller-5b",
            pod => pod["spec"]!["containers"]![0]!["args"] = JsonSerializer.SerializeToNode(arguments.Split(' ')));

        var output = (await RecordedCli.RunAsync(api, "warnings")).Output;

        Assert.Equal(isReported, output.Contains("gateway.external", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("typo", true)]
    [InlineData("web", false)]
    public async Task BackendTLSPolicy_for_a_missing_Service_is_reported(string service, bool isReported)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add($$$"""
            {kind: BackendTLSPolicy, metadata: {name: tls, namespace: shop},
             spec: {targetRefs: [{group: '', kind: Service, name: {{{service}}}}],
                    validation: {hostname: a, wellKnownCACertificates: System}} }
            """);

        var output = (await RecordedCli.RunAsync(api, "warnings")).Output;

        Assert.Equal(isReported, output.Contains("BackendTLSPolicy/shop/tls", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Unassigned_host_is_reported_from_the_status_without_the_view()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Forbid("pods").Add("""
            {kind: HTTPRoute, metadata: {name: other, namespace: shop}, spec: {parentRefs: [{name: front}]},
             status: {parents: [{parentRef: {name: front}, controllerName: clarion-lb.dev/gateway, conditions:
               [{type: Accepted, status: 'False', reason: HostNotAssigned, message: Host a is not served.}]}]}}
            """);

        Assert.Matches("HTTPRoute/shop/other +Host a is not", (await RecordedCli.RunAsync(api, "warnings")).Output);
    }

    [Fact]
    public async Task Status_command_names_a_proxy_that_is_not_ready_while_others_are()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Remove("HTTPRoute").Add(CreateProxyYaml("metallb-system", isReady: false));
        Assert.Matches("proxy-in-metallb-system .*is not Ready", (await RecordedCli.RunAsync(api, "status")).Output);
    }

    [Theory]
    [InlineData("explain gateway/front -v", "gateway")]
    [InlineData("explain httproute/shop/www -v", "route")]
    [InlineData("gateway routes www.shop.example/cart", "request")]
    public async Task Effective_policy_shows_the_origin_of_each_field(string command, string goldenName)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Modify("HTTPRoute", "www", route => route["spec"]!["rules"]![1]!["name"] = "cart")
            .Remove("GatewayClass", "clarion").Add("""
                {kind: GatewayClass, metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway,
                 parametersRef: {group: clarion-lb.dev, kind: TrafficPolicy, name: defaults, namespace: shop}}}
                """)
            .Add(CreatePolicyYaml("defaults", "", "compression: {}, sourceRanges: {deny: [10.9.0.0/16]}"))
            .Add(CreatePolicyYaml(
                "secure", "{kind: Gateway, name: front, sectionName: https}", "tls: {minVersion: '1.3'}"))
            .Add(CreatePolicyYaml(
                "cart", "{kind: HTTPRoute, name: www, sectionName: cart}",
                "compression: {minSize: 2k}, sourceRanges: {allow: [10.0.0.0/8]}"));

        var output = (await RecordedCli.RunAsync(api, command)).Output;

        var section = output.Split("\n\n").Single(text => text.StartsWith("Effective", StringComparison.Ordinal));
        Golden.Verify($"effective-policy-{goldenName}.table", section.TrimEnd() + "\n");
    }

    private static string CreatePolicyYaml(string name, string target, string fields) => $$"""
        kind: TrafficPolicy
        metadata: {name: {{name}}, namespace: shop}
        spec: {targetRefs: [{{target}}], {{fields}} }
        """;

    private static string CreateProxyYaml(string ns, bool isReady) => $$"""
        kind: Pod
        metadata: {name: proxy-in-{{ns}}, namespace: {{ns}}, labels: {app: metallb, component: gateway-proxy} }
        status: {phase: Running, conditions: [{type: Ready, status: '{{isReady}}'}]}
        """;

    private static string CreateRouteYaml(string name, string match) => $$$"""
        {{{{ApiVersionField}}}, kind: HTTPRoute, metadata: {name: {{{name}}}, namespace: shop},
         spec: {parentRefs: [{name: front}], hostnames: [www.example.com],
                rules: [{matches: [{{{{match}}}}], backendRefs: [{name: web, port: 80}]}]}}
        """;
}
