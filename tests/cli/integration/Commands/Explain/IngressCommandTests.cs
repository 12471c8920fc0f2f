using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.CommandLine;
using Clarion.Inspection;
using Clarion.Output;
using Clarion.Primitives;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Commands.Explain;

/// <summary>Tests the inspection of Ingresses and TrafficPolicies on a cluster without the Gateway API CRDs.</summary>
public sealed class IngressCommandTests
{
    [Theory]
    [InlineData("explain ingress/www --verbose", "explain-ingress")]
    [InlineData("explain ingress/admin", "explain-ingress-closed")]
    [InlineData("explain ing/legacy", "explain-ingress-foreign")]
    [InlineData("explain ingresses/classless", "explain-ingress-classless")]
    [InlineData("explain ingressclass/clarion --verbose", "explain-ingressclass")]
    [InlineData("explain trafficpolicy/www --verbose", "explain-policy")]
    [InlineData("explain trafficpolicies/shop/stray", "explain-policy-unattached")]
    [InlineData("gateway routes www.shop.example/cart", "gateway-routes-ingress")]
    [InlineData("gateway routes admin.shop.example", "gateway-routes-closed")]
    [InlineData("status", "status-ingresses")]
    public async Task Output_matches_the_golden_file_and_contains_no_credentials(string command, string goldenName)
    {
        await using var api = await StartAsync();
        var table = (await RecordedCli.RunAsync(api, command)).ToString();
        var json = (await RecordedCli.RunAsync(api, $"{command} -o json")).ToString();
        Golden.Verify($"{goldenName}.table", table);
        if (goldenName is "explain-ingress" or "explain-policy")
            Golden.Verify($"{goldenName}.json", json);
        Assert.DoesNotContain("pw42", table + json, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("explain 192.0.2.1")]
    [InlineData("explain edge/ingress-clarion")]
    public async Task Service_and_IP_of_a_class_name_the_class(string command)
    {
        await using var api = await StartAsync();
        Assert.Contains("explain ingressclass/clarion", (await RecordedCli.RunAsync(api, $"{command} -v")).Output);
    }

    [Theory]
    [InlineData("warnings")]
    [InlineData("explain ingress/www")]
    [InlineData("explain ingress/admin")]
    [InlineData("explain trafficpolicy/admin")]
    public async Task Without_the_viewer_token_only_the_recorded_status_is_shown(string command)
    {
        await using var api = await StartAsync();
        var output = (await RecordedCli.RunAsync(api.Remove("Event").Forbid("secrets"), command)).Output;
        Assert.Matches("Only the recorded status .* is shown.*forbidden", output);
        Assert.DoesNotContain("proxies were not queried", output);
        Assert.DoesNotMatch("not found|fails closed|is rejected", output);
    }

    [Theory]
    [InlineData("secrets", true)]
    [InlineData("nothing", false)]
    public async Task Status_of_a_policy_is_used_only_without_the_view(string forbidden, bool isReported)
    {
        await using var api = await StartAsync();
        api.Forbid(forbidden).Remove("TrafficPolicy").Add("""
            kind: TrafficPolicy
            metadata: {name: admin, namespace: shop, generation: 2}
            spec: {targetRefs: [{group: networking.k8s.io, kind: Ingress, name: admin}]}
            status:
              ancestors:
              - ancestorRef: {kind: Ingress, namespace: shop, name: admin}
                controllerName: clarion-lb.dev/gateway
                conditions:
                - {type: Accepted, status: 'False', reason: Invalid, message: oops}
            """);
        Assert.Equal(isReported, (await RecordedCli.RunAsync(api, "explain ingress/admin")).Output.Contains("oops"));
    }

    [Theory]
    [InlineData(2025, "expired at")]
    [InlineData(2027, "516 days left")]
    public async Task Certificate_of_an_Ingress_is_checked(int lastYear, string expected)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=www.shop.example", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, new DateTimeOffset(lastYear, 6, 1, 0, 0, 0, TimeSpan.Zero));
        await using var api = await StartAsync();
        api.Add($$"""
            kind: Secret
            metadata: {name: site, namespace: shop}
            type: kubernetes.io/tls
            data:
              tls.crt: {{Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate.ExportCertificatePem()))}}
              tls.key: {{Convert.ToBase64String(Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem()))}}
            """);
        Assert.Contains(expected, (await RecordedCli.RunAsync(api, "explain ingress/www")).Output);
    }

    [Fact]
    public async Task Commands_read_no_Secret_except_the_viewer_token()
    {
        await using var api = await StartAsync();
        Assert.Contains("Secret shop/site not found", (await RecordedCli.RunAsync(api, "status")).Output);
        Assert.All(
            api.Requests.Where(request => request.Contains("/secrets")),
            request => Assert.EndsWith("/secrets/clarion-gateway-viewer", request));
    }

    [Fact]
    public async Task View_comes_from_a_running_controller_and_not_from_the_arguments_of_a_new_pod()
    {
        await using var api = await StartAsync();
        api.Add("""
            kind: Pod
            metadata: {name: a-new, namespace: edge, labels: {app: metallb, component: gateway-controller}}
            spec: {containers: [{name: gateway-controller, args: [gateway-controller, --ingress, --multi-tenancy]}]}
            status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
            isUnreachable: true
            """);

        Assert.Matches("Multi-tenancy:? +off", (await RecordedCli.RunAsync(api, "status")).Output);
    }

    [Theory]
    [InlineData("warnings", "runs without --ingress")]
    [InlineData("explain ingress/www", "runs without --ingress")]
    [InlineData("explain ingressclass/clarion", "ingress.enabled=true")]
    [InlineData("check ingress/www --no-connect", "ingress.enabled=true")]
    [InlineData("gateway routes www.shop.example", "No route or Ingress has a rule")]
    public async Task Class_that_the_gateway_controller_ignores_is_reported(string command, string expected)
    {
        await using var api = await StartAsync();
        api.Modify("Pod", "gateway-controller-7c", pod => pod["spec"]!["containers"]![0]!["args"] = new JsonArray());
        var run = await RecordedCli.RunAsync(api, command);
        Assert.Contains(expected, run.ToString());
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData(@"Class: +nginx \(served by clarion\)")]
    [InlineData(@"headers +annotation auth-type .*remove:\[Authorization\]")]
    [InlineData("with header X +shop/cart:80\n.*with header X +shop/web:80")]
    public async Task Explain_describes_the_class_the_login_and_the_canary_of_an_nginx_Ingress(string pattern)
    {
        await using var api = await StartAsync();
        api.Modify("IngressClass", "clarion", item => item["metadata"]!["annotations"] = new JsonObject
        {
            [IngressClassAnnotations.ServeNginxClass] = "true",
        });
        Add("main", "web", "auth-type=basic", "auth-secret=users");
        Add("canary", "cart", "canary=true", "canary-by-header=X", "canary-by-cookie=c");

        var output = (await RecordedCli.RunAsync(api, "explain ingress/main -v")).Output;

        Assert.Matches(pattern, output);
        Assert.DoesNotMatch("headers +Ingress", output);

        void Add(string name, string service, params string[] annotations) => api.Add($$"""
            kind: Ingress
            metadata: {name: {{name}}, namespace: shop, annotations: { {{IngressCluster.Nginx(annotations)}} } }
            spec: {ingressClassName: nginx, rules: [{{IngressCluster.Rule("a.example", $"Prefix / {service}")}}]}
            """);
    }

    [Fact]
    public async Task Acknowledged_annotation_is_a_notice()
    {
        await using var api = await StartAsync();
        api.Remove("Ingress").Remove("TrafficPolicy").Add(CreateAcknowledgedIngress("old"));

        var run = await RecordedCli.RunAsync(api, "warnings");

        Assert.Matches("notice +Ingress/shop/old .*server-snippet", run.Output);
        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Matches(
            "shop/old +clarion +old.example +served",
            (await RecordedCli.RunAsync(api, "explain ingressclass/clarion -v")).Output);
        Assert.Matches("notice +Ingress", (await RecordedCli.RunAsync(api, "check ingress/old --no-connect")).Output);
    }

    [Fact]
    public async Task Notices_do_not_displace_a_problem_from_the_report_of_a_class()
    {
        await using var api = await StartAsync();
        for (var index = 0; index < 30; index++)
            api.Add(CreateAcknowledgedIngress($"a{index}"));

        var run = await RecordedCli.RunAsync(api, "explain ingressclass/clarion");

        Assert.Contains("Secret shop/site not found", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Class_lists_its_ports_and_reports_one_without_a_backend()
    {
        await using var api = await StartAsync();
        api.Modify("IngressClass", "clarion", item => item["metadata"]!["annotations"] = new JsonObject
        {
            [IngressClassAnnotations.Ports] = "22=shop/web:80, 25=shop/missing:25",
        });

        var output = (await RecordedCli.RunAsync(api, "explain ingressclass/clarion")).Output;

        Assert.Matches(@"22\S* +shop/web:80 +2", output);
        Assert.Matches("(?s)What to do.*shop/missing", output);
    }

    [Fact]
    public async Task Hand_written_endpoints_with_another_port_name_are_reported_as_that()
    {
        await using var api = await StartAsync();
        api.Remove("Service", "web").Set("EndpointSlice/web-1/ports", "[{name: ui, port: 8080}]").Add(
            "{kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{name: http, port: 80}]}}");

        var output = (await RecordedCli.RunAsync(api, "warnings -o json")).Output;

        Assert.Matches("names its port .*http.*, but EndpointSlice web-1 has .*ui", output);
    }

    [Fact]
    public async Task Without_a_class_of_Clarion_its_Ingresses_are_a_problem()
    {
        await using var api = await StartAsync();
        api.Remove("IngressClass", "clarion");
        Assert.Equal(ExitCode.ProblemFound, (await RecordedCli.RunAsync(api, "status")).ExitCode);
        Assert.Matches(
            @"(?s)""clarion"" does not exist.*Ingress is disabled",
            (await RecordedCli.RunAsync(api, "explain ingress/www")).Output);
    }

    [Fact]
    public async Task Class_without_its_Service_is_reported()
    {
        await using var api = await StartAsync();
        api.MoveNamespace("edge", GatewayNamespace.Default).Remove("Service", "ingress-clarion");
        Assert.Contains(
            "Service clarion-gateway/ingress-clarion has no IP",
            (await RecordedCli.RunAsync(api, "warnings")).Output);
    }

    [Fact]
    public async Task Gateway_API_needs_no_permissions_if_it_is_not_installed()
    {
        await using var api = await StartAsync();
        api.Forbid("gateways", "gatewayclasses", "referencegrants");
        var output = (await RecordedCli.RunAsync(api, "status")).Output;
        Assert.Contains("1 failing closed, 1 of 1 proxies ready", output);
        Assert.DoesNotContain("Not checked", output);
    }

    [Theory]
    [InlineData(1, "problem +Ingress/shop/large .*multiTenancy.maxMebibytes")]
    [InlineData(2, "^(?!.*maxMebibytes)")]
    public async Task Ingress_is_checked_against_the_limit_of_the_gateway_controller(int mebibytes, string expected)
    {
        await using var api = await StartAsync();
        var paths = Enumerable.Range(0, 50).Select(number => $"Prefix /{number}x{{1000}} web");
        api.Add($$"""
            kind: Ingress
            metadata: {name: large, namespace: shop}
            spec: {ingressClassName: clarion, rules: [{{IngressCluster.Rule("large.example", [.. paths])}}]}
            """);
        foreach (var option in new[] { "--multi-tenancy", "--domains=*=shop", $"--namespace-mebibytes={mebibytes}" })
        {
            api.Modify(
                "Pod", "gateway-controller-7c", pod => pod["spec"]!["containers"]![0]!["args"]!.AsArray().Add(option));
        }

        var output = (await RecordedCli.RunAsync(api, "warnings")).Output;

        Assert.Matches(expected, string.Join(' ', output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)));
    }

    [Theory]
    [InlineData("--multi-tenancy=false", "off")]
    [InlineData("--multi-tenancy", "on, 0 domains")]
    [InlineData("--multi-tenancy --domains *=shop,a.example=a+b", "on, 2 domains")]
    public async Task Status_shows_the_multi_tenancy_of_the_gateway_controller(string arguments, string expected)
    {
        await using var api = await StartAsync();
        foreach (var argument in arguments.Split(' '))
        {
            api.Modify(
                "Pod", "gateway-controller-7c",
                pod => pod["spec"]!["containers"]![0]!["args"]!.AsArray().Add(argument));
        }

        Assert.Matches($"Multi-tenancy:? +{expected}", (await RecordedCli.RunAsync(api, "status")).Output);
    }

    [Fact]
    public async Task Namespaces_of_a_host_include_that_of_a_canary()
    {
        await using var api = await StartAsync();
        api.Add("{kind: Service, metadata: {name: web, namespace: beta}, spec: {ports: [{port: 80}]}}").Add("""
            kind: Ingress
            metadata:
              name: canary
              namespace: beta
              annotations: {nginx.ingress.kubernetes.io/canary: 'true', nginx.ingress.kubernetes.io/canary-weight: '5'}
            spec:
              ingressClassName: clarion
              rules:
              - host: www.shop.example
                http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
            """);

        Assert.Matches("beta, ?shop", (await RecordedCli.RunAsync(api, "explain ing/shop/www -v")).Output);
    }

    [Fact]
    public async Task Event_of_an_Ingress_is_a_notice_without_the_view()
    {
        await using var api = await StartAsync();
        api.Forbid("pods/proxy");
        Assert.Matches(
            "notice +Ingress/shop/www +A recent Event", (await RecordedCli.RunAsync(api, "warnings")).Output);
    }

    [Fact]
    public async Task Service_in_a_namespace_named_ingress_can_still_be_explained()
    {
        await using var api = await StartAsync();
        var run = await RecordedCli.RunAsync(api.MoveNamespace("edge", "ingress"), "explain ingress/ingress-clarion");
        Assert.StartsWith("Service ingress/ingress-clarion", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_command_tests_the_IP_of_the_class_and_fails_for_an_Ingress_that_fails_closed()
    {
        await using var api = await StartAsync();
        var run = await RecordedCli.RunAsync(api, "check ingress/shop/admin --no-connect -v");
        Assert.Contains("Service edge/ingress-clarion (192.0.2.1)", run.Output);
        Assert.Matches("problem +.*Secret shop/admins not found", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);

        run = await RecordedCli.RunAsync(api.Remove("TrafficPolicy"), "check ingress/shop/admin --no-connect -v");
        Assert.Matches("Site +passed", run.Output);
    }

    [Fact]
    public async Task Diag_command_collects_Ingresses_and_policies_without_credentials()
    {
        await using var api = await StartAsync();
        var path = Path.Combine(Directory.CreateTempSubdirectory("clarion-diag-").FullName, "fault.tar.gz");
        await RecordedCli.RunAsync(api, $"diag --file {path}");
        var files = await TarGzReader.ReadAsync(path, TestContext.Current.CancellationToken);
        Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);

        Assert.Contains("www.shop.example", files["fault/objects/ingresses.yaml"]);
        Assert.Contains("X-Api-Key", files["fault/objects/trafficpolicies.yaml"]);
        Assert.Contains("shop/admins", files["fault/commands/warnings.txt"]);
        Assert.DoesNotContain(files, file => file.Value.Contains("pw42"));
    }

    [Theory]
    [InlineData("\"https://me:pw@a.example/x\"", "\"https://(removed)@a.example/x\"")]
    [InlineData("See http://a.example/x?key=1&b=2 now?", "See http://a.example/x?(removed) now?")]
    [InlineData("https://a.example/@me", "https://a.example/@me")]
    public void Credentials_in_URLs_are_redacted(string text, string expected) =>
        Assert.Equal(expected, UrlCredentials.RemoveAll(text));

    private static string CreateAcknowledgedIngress(string name) => $$"""
        kind: Ingress
        metadata:
          name: {{name}}
          namespace: shop
          annotations:
            nginx.ingress.kubernetes.io/server-snippet: auth_request /a;
            {{Annotations.AcknowledgeUnsupported}}: server-snippet@410efff961340e0e
        spec: {ingressClassName: clarion, rules: [{{IngressCluster.Rule($"{name}.example", "Prefix / web")}}]}
        """;

    private static async Task<RecordedApiServer> StartAsync() =>
        (await RecordedApiServer.StartAsync("ingresses")).RemoveCrds("gateway.networking.k8s.io");
}
