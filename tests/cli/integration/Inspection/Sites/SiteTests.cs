using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Inspection;
using Clarion.Inspection.Sites;
using Clarion.Primitives;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Inspection.Sites;

/// <summary>Tests that <c>clarion explain</c> follows a hostname or URL to the step at which it breaks.</summary>
public sealed class SiteTests
{
    [Theory]
    [InlineData("good.example", "Ok", null)]
    [InlineData("GOOD.example.:80", "Ok", null)]
    [InlineData("a.wild.example", "Ok", null)]
    [InlineData("empty.example", "Down", "Certificate")]
    [InlineData("mixed.example", "Degraded", "Pods")]
    [InlineData("http://mixed.example/", "Ok", null)]
    [InlineData("http://mixed.example/cart/1?a=b", "Down", "Pods")]
    [InlineData("narrow.example/other", "Down", "Rule")]
    [InlineData("good.example:8080", "Down", "Rule")]
    [InlineData("admin.shop.example", "Down", "Protection")]
    [InlineData("login.example", "Down", "Protection")]
    [InlineData("www.shop.example", "Down", "Certificate")]
    [InlineData("typo.example", "Down", "Rule")]
    [InlineData("https://good.example", "Down", "Rule")]
    [InlineData("claimed.wild.example", "Ok", null)]
    public async Task Explain_marks_the_first_step_that_breaks(string url, string state, string? brokenStep)
    {
        await using var api = await StartAsync();

        var run = await RecordedCli.RunAsync(api, $"explain {url} -o json");

        // The hostnames do not resolve, which is not a fault of the cluster.
        var steps = JsonNode.Parse(run.Output)!["path"]!.AsArray().Where(step => (string)step!["step"]! != "DNS")
            .Select(step => (Name: (string)step!["step"]!, State: Enum.Parse<StepState>((string)step["state"]!, true)))
            .ToList();
        Assert.True(state == $"{steps.Max(step => step.State)}", run.Output);
        Assert.Equal(brokenStep, steps.Find(step => step.State >= StepState.Degraded).Name);
        Assert.Equal(brokenStep is null ? ExitCode.Success : ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData("www.shop.example", "Down")]
    [InlineData("other.example", "Up")]
    public async Task Site_of_a_route_has_only_the_problems_of_its_listeners(string host, string state)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Remove("GRPCRoute").Add("""
            {kind: HTTPRoute, metadata: {name: other, namespace: shop},
             spec: {parentRefs: [{name: front}], hostnames: [other.example],
                    rules: [{backendRefs: [{name: web, port: 80}]}]}}
            """);

        Assert.Equal(state, (await ListSitesAsync(api))[host]);
    }

    [Fact]
    public async Task Explain_names_the_cause_of_an_outage_once()
    {
        await using var api = await StartAsync();
        api.Remove("Pod", "gateway-proxy-1").Remove("EndpointSlice", "ingress-clarion-v4");

        var run = await RecordedCli.RunAsync(api, "explain good.example -o json");

        var advice = JsonNode.Parse(run.Output)!["whatToDo"]!.AsArray();
        Assert.StartsWith("DaemonSet/gateway-proxy: ", (string)Assert.Single(advice)!);
    }

    [Theory]
    [InlineData(8080, true)]
    [InlineData(3000, false)]
    public async Task Explain_mentions_a_target_port_that_the_pods_of_a_site_do_not_declare(int port, bool isMentioned)
    {
        await using var api = await StartAsync();
        api.Remove("Service", "web").Add($$"""
            kind: Service
            metadata: {name: web, namespace: shop}
            spec: {selector: {app: web}, ports: [{port: 80, targetPort: {{port}} }]}
            """).Add("""
            kind: Pod
            metadata: {name: web, namespace: shop, labels: {app: web}}
            spec: {containers: [{name: web, ports: [{containerPort: 3000}]}]}
            """);

        var run = await RecordedCli.RunAsync(api, "explain good.example");

        Assert.Equal(isMentioned, run.Output.Contains("shop/web: The pods do not declare targetPort 8080, only 3000."));
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Rejected_Ingress_of_another_tenant_does_not_affect_a_site()
    {
        await using var api = await StartAsync();
        AddIngress(api, "thief", "bank", "good.example", "Prefix /steal web");
        api.Modify("Pod", "gateway-controller-7c", pod => pod["spec"]!["containers"]![0]!["args"] =
            new JsonArray("--ingress", "--multi-tenancy", "--domains=*=shop"));

        Assert.Equal("Up", (await ListSitesAsync(api))["good.example"]);
    }

    [Fact]
    public async Task Explain_fails_if_no_object_has_the_host()
    {
        await using var api = await StartAsync();
        var run = await RecordedCli.RunAsync(api, "explain a.b.wild.example");
        Assert.Contains("No Ingress or route has a rule", run.Error);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData("explain www.shop.example", "pods/proxy", "Unverified.*A recent Event.*Only the recorded status")]
    [InlineData("check www.shop.example --no-connect", "pods/proxy", "inconclusive.*Only the recorded status")]
    [InlineData("check ingress/www --no-connect", "pods/proxy", "inconclusive.*Only the recorded status")]
    public async Task Site_is_unverified_without_the_view(string command, string forbidden, string pattern)
    {
        await using var api = await StartAsync();
        Assert.Matches($"(?si){pattern}", (await RecordedCli.RunAsync(api.Forbid(forbidden), command)).Output);
    }

    [Theory]
    [InlineData("warnings", "Secret/shop/site")]
    [InlineData("check good.example --no-connect", "DaemonSet/gateway-proxy")]
    public async Task Cause_of_several_findings_is_listed_once(string command, string subject)
    {
        await using var api = await StartAsync();
        api.Remove("Pod", "gateway-proxy-1").Remove("EndpointSlice", "ingress-clarion-v4");

        var output = (await RecordedCli.RunAsync(api, $"{command} -o json")).Output;

        var findings = JsonNode.Parse(output)!["warnings"]!.AsArray().Select(WarningJson.Summarize).ToList();
        Assert.Single(findings, finding => finding.EndsWith(subject, StringComparison.Ordinal));
        Assert.DoesNotContain(findings, finding => finding.Contains("NoProxyReady"));
        Assert.DoesNotContain("InvalidCertificateRef Ingress/shop/www", findings);
    }

    [Theory]
    [InlineData("ingresses", "good.example")]
    [InlineData("healthy", "shop/web")]
    public async Task Healthy_subject_takes_a_few_lines_unless_the_output_is_verbose(string cluster, string subject)
    {
        await using var api = cluster == "healthy" ? await RecordedApiServer.StartAsync(cluster) : await StartAsync();
        var lineCount = (await RecordedCli.RunAsync(api, $"explain {subject}")).Output.Count(item => item == '\n');
        var verbose = (await RecordedCli.RunAsync(api, $"explain {subject} -v")).Output;
        Assert.InRange(lineCount, 4, 16);
        Assert.True(verbose.Count(item => item == '\n') > lineCount, verbose);
    }

    [Theory]
    [InlineData("192.0.2.1", true)]
    [InlineData("203.0.113.7", false)]
    [InlineData("192.0.2.1 2001:db8::dead", false)]
    public void Name_with_another_address_is_unverified(string resolved, bool isVerified)
    {
        var step = DnsStep.Compare(
            IpAddress.ParseDistinct(resolved.Split(' ')), [IpAddress.ParseOrThrow("192.0.2.1")],
            new ClusterSnapshot("metallb-system", default));

        Assert.Equal(isVerified ? StepState.Ok : StepState.Unverified, step.State);
    }

    [Theory]
    [InlineData("https://Bücher.example:8443/a%20b?c#d", "xn--bcher-kva.example:8443/a%20b?c")]
    [InlineData("*.example.com", "*.example.com")]
    [InlineData("http://wiki", "wiki")]
    [InlineData("wiki", null)]
    [InlineData("ftp://a.example", null)]
    [InlineData("a.example:70000", null)]
    [InlineData("a..example", null)]
    [InlineData("user:password@a.example", null)]
    public void Argument_is_parsed(string text, string? expected) =>
        Assert.Equal(expected, SiteArgument.Parse(text)?.ToString());

    [Theory]
    [InlineData("check sso.example --no-connect")]
    [InlineData("check ingress/shop/sso --no-connect")]
    [InlineData("check --no-connect")]
    [InlineData("explain sso.example")]
    [InlineData("explain ingress/shop/sso")]
    public async Task Auth_url_that_a_proxy_cannot_resolve_fails_without_any_request(string command)
    {
        await using var api = await StartWithLoginByDnsAsync();
        Assert.NotEqual(ExitCode.ProblemFound, (await RecordedCli.RunAsync(api, command)).ExitCode);
        api.Set(
            "ProxyFailuresView/n1/unresolvedBackends", "{'dns:id.wild.example:443/tls': 'The address is blocked.'}");

        var run = await RecordedCli.RunAsync(api, $"{command} -o json");

        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains("The address is blocked.", run.Output);
        Assert.Contains("add shop/id to the Helm value ingress.authServices", run.Output);
    }

    [Fact]
    public async Task Explain_names_an_unlisted_login_server_while_its_name_resolves()
    {
        await using var api = await StartWithLoginByDnsAsync();

        var run = await RecordedCli.RunAsync(api, "explain sso.example -o json");

        Assert.Contains("add shop/id to the Helm value ingress.authServices", run.Output);
    }

    [Fact]
    public async Task Missing_error_page_is_reported_for_a_site_that_is_up()
    {
        await using var api = await StartAsync();
        api.Add("""
            kind: TrafficPolicy
            metadata: {name: pages, namespace: shop}
            spec:
              targetRefs: [{group: networking.k8s.io, kind: Ingress, name: narrow}]
              sourceRanges: {deny: [192.0.2.0/24]}
              errorPages: [{statusCodes: [404], body: {backendRef: {name: pages, port: 80}}}]
            """);

        Assert.Equal("Up", (await ListSitesAsync(api))["narrow.example"]);
        var run = await RecordedCli.RunAsync(api, "explain narrow.example -o json");
        Assert.Contains("Service shop/pages not found", run.Output);
    }

    [Fact]
    public async Task Missing_default_backend_is_reported_for_a_site_that_is_up()
    {
        await using var api = await StartAsync();
        api.Set("Ingress/narrow/metadata/annotations", $"{{{IngressCluster.Nginx("default-backend=pages")}}}");

        Assert.Equal("Up", (await ListSitesAsync(api))["narrow.example"]);
        var run = await RecordedCli.RunAsync(api, "explain narrow.example -o json");
        Assert.Contains("Service shop/pages not found", run.Output);
    }

    [Fact]
    public async Task Invalid_edit_of_a_TLS_Secret_is_reported_for_a_site_that_keeps_its_certificate()
    {
        await using var api = await StartAsync();
        var now = new ManualTime().GetUtcNow();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=narrow.example", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddDays(90));
        var chain = Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate.ExportCertificatePem()));
        var encodedKey = Convert.ToBase64String(Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem()));
        const string Secret = "kind: Secret, type: kubernetes.io/tls, metadata: {name: edited, namespace: shop}";
        api.Set("Ingress/narrow/spec/tls", "[{hosts: [narrow.example], secretName: edited}]").Add($$"""
            { {{Secret}}, data: {tls.crt: '{{chain}}', tls.key: ''},
              previous: { {{Secret}}, data: {tls.crt: '{{chain}}', tls.key: '{{encodedKey}}'} } }
            """);

        Assert.Equal("Up", (await ListSitesAsync(api))["narrow.example"]);
        var run = await RecordedCli.RunAsync(api, "explain narrow.example -o json");
        Assert.Contains("In Secret shop/edited, tls.key is empty", run.Output);
        Assert.Contains("earlier certificate of Secret shop/edited, valid until", run.Output);
    }

    [Theory]
    [InlineData("!", "has a locked user in line 2", 0)]
    [InlineData("dvL1LEtfLNzOk", "has an unsupported or damaged hash in line 2", 1)]
    public async Task User_who_cannot_log_in_is_a_problem_unless_the_line_is_locked(string hash, string text, int code)
    {
        await using var api = await StartAsync();
        var annotations = IngressCluster.Nginx("auth-type=basic", "auth-secret=staff");
        var file = Convert.ToBase64String(Encoding.ASCII.GetBytes($"ann:{{PLAIN}}secret\nbob:{hash}"));
        api.Set("Ingress/narrow/metadata/annotations", $"{{{annotations}}}")
            .Add($$"""{kind: Secret, metadata: {name: staff, namespace: shop}, data: {auth: '{{file}}'} }""");

        var run = await RecordedCli.RunAsync(api, "explain narrow.example -o json");

        Assert.Contains(text, run.Output);
        Assert.Equal(code, run.ExitCode);
    }

    private static async Task<RecordedApiServer> StartWithLoginByDnsAsync()
    {
        var api = (await RecordedApiServer.StartAsync("ingresses")).RemoveCrds("gateway.networking.k8s.io")
            .Remove("Ingress").Remove("TrafficPolicy").Add("""
                {kind: Service, metadata: {name: id, namespace: shop}, spec: {type: ExternalName, externalName: id.lan}}
                """);
        AddIngress(api, "wild", "shop", "*.wild.example", "Prefix /auth id");
        AddIngress(api, "sso", "shop", "sso.example", "Prefix / web");
        return api.Set(
            "Ingress/sso/metadata/annotations", $"{{{IngressCluster.Nginx("auth-url=https://id.wild.example/auth")}}}");
    }

    private static async Task<Dictionary<string, string>> ListSitesAsync(RecordedApiServer api) =>
        JsonNode.Parse((await RecordedCli.RunAsync(api, "status -o json")).Output)!["sites"]!.AsArray()
            .ToDictionary(site => (string)site!["host"]!, site => (string)site!["state"]!);

    private static async Task<RecordedApiServer> StartAsync()
    {
        var api = (await RecordedApiServer.StartAsync("ingresses")).RemoveCrds("gateway.networking.k8s.io");
        AddIngress(api, "wild", "shop", "*.wild.example", "Prefix / web");
        AddIngress(api, "mixed", "shop", "mixed.example", "Prefix / web", "Prefix /cart cart");
        AddIngress(api, "narrow", "shop", "narrow.example", "Prefix /only web");
        AddIngress(api, "typo", "shop", "typo.example", "Prefix / web");
        AddIngress(api, "login", "shop", "login.example", "Prefix / web");
        AddIngress(api, "claim", "bank", "claimed.wild.example", "Prefix / web");
        api.Modify("Ingress", "claim", item => item["spec"]!["ingressClassName"] = "none");
        api.Modify("Ingress", "typo", item => item["spec"]!["ingressClassName"] = "clarino");
        api.Modify("Ingress", "login", item => item["metadata"]!["annotations"] = new JsonObject
        {
            ["nginx.ingress.kubernetes.io/auth-url"] = "http://cart.shop.svc.cluster.local/auth",
        });

        // One host of this Ingress has neither endpoints nor its certificate, which must not affect the other.
        return api.Add($$"""
            kind: Ingress
            metadata: {name: two, namespace: shop}
            spec:
              ingressClassName: clarion
              tls: [{hosts: [empty.example], secretName: site}]
              rules:
              - {{IngressCluster.Rule("good.example", "Prefix / web")}}
              - {{IngressCluster.Rule("empty.example", "Prefix / cart")}}
            """);
    }

    private static void AddIngress(RecordedApiServer api, string name, string ns, string host, params string[] paths) =>
        api.Add($$"""
            kind: Ingress
            metadata: {name: {{name}}, namespace: {{ns}} }
            spec: {ingressClassName: clarion, rules: [{{IngressCluster.Rule(host, paths)}}]}
            """);
}
