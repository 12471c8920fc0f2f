using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands.Check.Sites;

/// <summary>Runs <c>clarion check</c> for a Gateway whose address is a server on loopback.</summary>
public sealed class SiteCheckTests
{
    private const string ToProvider = "302|Location: https://id.invalid/authorize";
    private const string Forwarded = "request: {endpoint: '10.0.0.1:80'}";
    private const string Silent = "request: {cause: ConnectTimeout, endpoint: '10.0.0.1:8080'}, backend: 'shop/web:80'";

    private const string DenyAll =
        "{kind: NetworkPolicy, metadata: {name: deny-all, namespace: shop}, spec: {podSelector: {}}}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("app.example", 200, "GET / app.example", ExitCode.Success, "")]
    [InlineData("http://app.example/cart?a=b", 200, "GET /cart?a=b app.example", ExitCode.Success, "")]
    [InlineData("httproute/shop/app", 200, "GET / app.example", ExitCode.Success, "")]
    [InlineData("app.example", 503, "GET / app.example", ExitCode.ProblemFound, "app")]
    [InlineData("https://app.example", 200, "", ExitCode.ProblemFound, "app")]
    [InlineData("app.example --no-connect", 200, "", ExitCode.Inconclusive, "")]
    public async Task Named_site_gets_one_request(
        string arguments, int statusCode, string expectedRequest, int exitCode, string culprit)
    {
        var (run, requests) = await CheckAsync($"{arguments} -o json", $"{statusCode}");

        Assert.True(exitCode == run.ExitCode, run.ToString());
        Assert.Equal(expectedRequest, string.Join(", ", requests));
        var problems = JsonNode.Parse(run.Output)!["warnings"]!.AsArray()
            .Where(finding => (string)finding!["severity"]! == "error");
        Assert.Equal(culprit, string.Join(", ", problems.Select(finding => finding!["object"]!["name"])));
    }

    /// <param name="response">The status and the headers, separated by vertical bars. See <see cref="Pick"/>.</param>
    /// <param name="record">The YAML fields of the proxy's record, apart from its ID.</param>
    [Theory]
    [InlineData("401", "request: {}", ExitCode.Success, "^Result: +passed")]
    [InlineData("404", "request: {}", ExitCode.Success, "^Result: +passed")]
    [InlineData("302|Location: https://login.invalid/?token=1", "request: {reason: Denied}", ExitCode.Success,
        "for https://login.invalid/, which was not opened")]
    [InlineData("400", "request: {}", ExitCode.Inconclusive, "allowed hosts")]
    [InlineData("415", "request: {}", ExitCode.Inconclusive, "gRPC")]
    [InlineData("302|Location: javascript:void(0)", "request: {}", ExitCode.Inconclusive, "not lead to a web page")]
    [InlineData("403", "request: {reason: SourceNotAllowed}", ExitCode.Inconclusive,
        "address at the proxy is 192.0.2.9")]
    [InlineData("403|Proxy-Status: clarion; details=\"SourceNotAllowed\"", "request: {}", ExitCode.Inconclusive,
        "The application rejects")]
    [InlineData("200|Content-Length: 5000", "request: {}", ExitCode.ProblemFound, "ended prematurely")]
    [InlineData("302|Location: https://a.invalid/|Content-Length: 9", "request: {}", ExitCode.Success, "not opened")]
    [InlineData("302|Location: http://[bad", "request: {}", ExitCode.ProblemFound, "is not a URL")]
    [InlineData("200", "request: {}, isAuthorized: true", ExitCode.ProblemFound,
        "(?s)does not protect.*192.0.2.9.*Protection +degraded")]
    [InlineData("307|Location: /", "request: {endpoint: '10.0.0.1:80'}, backend: 'shop/web:80'", ExitCode.ProblemFound,
        "(?s)Service/shop/web +The application redirects.*Pods +down")]
    [InlineData("301|Location: /", "request: {}", ExitCode.ProblemFound, "(?s)A rule redirects.*Rule +down")]
    [InlineData("302|Location: /start", "request: {reason: Denied}", ExitCode.ProblemFound,
        "(?s)The login redirects.*Protection +down.*Pods +ok")]
    [InlineData("302|Location: https://login.invalid/|Set-Cookie: a=b; Secure", "request: {reason: Denied}",
        ExitCode.ProblemFound, "cannot sign in")]
    [InlineData("302|Location: http://web.shop.svc/", "request: {}", ExitCode.ProblemFound, "visitors cannot reach")]
    [InlineData("302|Location: http://web.shop/a;id=1", "request: {}", ExitCode.ProblemFound, "/a, which visitors")]
    [InlineData("302|Location: /start then 503", "request: {reason: Denied} then request: {}, detail: Late.",
        ExitCode.ProblemFound, "(?s)Late.*Protection +down.*Pods +ok")]
    [InlineData("302|Location: /home then 503", "request: {reason: Denied} then request: {}, isAuthorized: true",
        ExitCode.ProblemFound, "(?s)Protection +ok.*Pods +down")]
    [InlineData("500", "request: {reason: AuthFailed}", ExitCode.ProblemFound,
        "(?s)auth-url.*Protection +down.*Pods +ok")]
    [InlineData("502", "request: {cause: ConnectionRefused, endpoint: '10.0.0.1:8080'}, backend: 'shop/web:80'",
        ExitCode.ProblemFound, @"Service/shop/web .*targetPort.*10\.0\.0\.1:8080")]
    public async Task Response_and_the_record_of_the_proxy_decide_the_result(
        string response, string record, int exitCode, string pattern)
    {
        var (run, _) = await CheckAsync("app.example", response, record);

        Assert.True(exitCode == run.ExitCode, run.ToString());
        Assert.Matches(pattern, run.Output);
    }

    [Theory]
    [InlineData(503, "request: {reason: DirectResponse}", ExitCode.Inconclusive)]
    [InlineData(503, null, ExitCode.Inconclusive)]
    [InlineData(403, "request: {reason: DirectResponse}", ExitCode.Inconclusive)]
    [InlineData(200, "request: {reason: DirectResponse}", ExitCode.Success)]
    public async Task Fixed_response_is_attributed_to_its_policy_and_not_to_the_pods(
        int status, string? record, int exitCode)
    {
        var (run, _) = await CheckAsync("app.example", $"{status}", record, api => api.Remove("EndpointSlice").Add($$"""
            {kind: TrafficPolicy, metadata: {name: maintenance, namespace: shop},
             spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}],
                    directResponse: {statusCode: {{status}} } } }
            """));

        Assert.True(exitCode == run.ExitCode, run.ToString());
        Assert.Matches($"Rule +ok +/ to a fixed {status} response", run.Output);
        Assert.Equal(status != 200, run.Output.Contains("directResponse from TrafficPolicy/shop/maintenance"));
        Assert.DoesNotMatch("targetPort|no ready endpoints", run.Output);
    }

    /// <param name="kind">The kind of the policy, which has the name guard.</param>
    [Theory]
    [InlineData("NetworkPolicy", "podSelector: {matchLabels: {app: web}}, policyTypes: [Ingress]", true)]
    [InlineData("NetworkPolicy", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]", true)]
    [InlineData("NetworkPolicy", "podSelector: {}, ingress: [{ports: [{port: 80}]}]", true)]
    [InlineData("NetworkPolicy", "podSelector: {}, ingress: [{ports: [{port: 8080, protocol: UDP}]}]", true)]
    [InlineData("NetworkPolicy", "podSelector: {matchLabels: {app: db}}, policyTypes: [Ingress]", false)]
    [InlineData("NetworkPolicy", "podSelector: {}, policyTypes: [Egress]", false)]
    [InlineData("NetworkPolicy", "podSelector: {}, ingress: [{ports: [{port: http}]}]", false)]
    [InlineData("NetworkPolicy", "podSelector: {}, ingress: [{ports: [{port: 8000, endPort: 9000}]}]", false)]
    [InlineData("NetworkPolicy",
        "podSelector: {}, ingress: [{from: [{namespaceSelector: {matchLabels: {role: edge}}}]}]", false)]
    [InlineData("NetworkPolicy",
        "podSelector: {}, ingress: [{from: [{namespaceSelector: {matchLabels: {role: db}}}]}]", true)]
    [InlineData("CiliumNetworkPolicy", "endpointSelector: {matchLabels: {'k8s:app': web}}, ingress: [{}]", true)]
    [InlineData("CiliumNetworkPolicy", "endpointSelector: {}, ingress: [{fromEndpoints: [{}]}]", true)]
    [InlineData("CiliumNetworkPolicy", "endpointSelector: {}, egress: [{}]", false)]
    [InlineData("CiliumNetworkPolicy",
        "endpointSelector: {}, ingress: [{}], enableDefaultDeny: {ingress: false}", false)]
    [InlineData("CiliumNetworkPolicy", "endpointSelector: {}, ingress: [{fromEntities: [cluster]}]", false)]
    [InlineData("CiliumNetworkPolicy",
        "endpointSelector: {}, ingress: [{fromEntities: [all], toPorts: [{ports: [{port: '80'}]}]}]", true)]
    [InlineData("CiliumNetworkPolicy", "endpointSelector: {}, "
        + "ingress: [{fromEndpoints: [{matchLabels: {'k8s:io.kubernetes.pod.namespace': metallb-system}}]}]", false)]
    [InlineData("CiliumNetworkPolicy",
        "endpointSelector: {}, ingress: [{fromEntities: [all]}], ingressDeny: [{fromEntities: [cluster]}]", true)]
    [InlineData("CiliumClusterwideNetworkPolicy", "endpointSelector: {}, ingress: [{fromEntities: [host]}]", true)]
    [InlineData("CiliumClusterwideNetworkPolicy", "endpointSelector: {}, ingress: [{fromEndpoints: [{}]}]", false)]
    [InlineData("CiliumClusterwideNetworkPolicy", "nodeSelector: {}, ingress: [{}]", false)]
    public async Task Policy_is_named_for_a_silent_pod_if_it_keeps_the_proxies_out(
        string kind, string spec, bool isNamed)
    {
        var ns = kind == "CiliumClusterwideNetworkPolicy" ? "" : ", namespace: shop";
        var (run, _) = await CheckAsync("app.example", "502", Silent, api =>
            AddPod(api).Add($"{{kind: {kind}, metadata: {{name: guard{ns}}}, spec: {{{spec}}}}}"));

        Assert.True(run.ExitCode == ExitCode.ProblemFound, run.ToString());
        Assert.Matches(
            isNamed
                ? $"likely cause is {kind}/(shop/)?guard, .*shop/web-1.*TCP port 8080 .*namespace metallb-system"
                : "no network policy or firewall",
            run.Output);
        Assert.DoesNotContain("targetPort", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Default_denial_is_not_named_if_another_policy_admits_the_proxies()
    {
        var (run, _) = await CheckAsync("app.example", "502", Silent, api => AddPod(api).Add(DenyAll).Add("""
            {kind: NetworkPolicy, metadata: {name: edge, namespace: shop},
             spec: {podSelector: {}, ingress: [{ports: [{port: 8080}], from: [{
               namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: metallb-system}},
               podSelector: {matchLabels: {app: metallb, component: gateway-proxy}}}]}]}}
            """));

        Assert.Contains("no network policy or firewall", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Policies_that_cannot_be_listed_are_reported_as_not_checked()
    {
        var (run, _) = await CheckAsync(
            "app.example", "502", Silent, api => AddPod(api).Add(DenyAll).Forbid("networkpolicies"));

        Assert.Matches("(?s)Not checked.*Not all network policies of pod shop/web-1", run.Output);
    }

    [Theory]
    [InlineData("ConnectTimeout", true)]
    [InlineData("ConnectionReset", false)]
    public async Task Explain_names_the_policy_if_the_latest_requests_met_silence(string cause, bool isNamed)
    {
        await using var api = await StartAsync(port: 80);
        api.ServesAllProxyQueries = true;
        AddPod(api).Add(DenyAll)
            .Set("ProxyFailuresView/n1/failures", $"[{{cause: {cause}, endpoint: '10.0.0.1:8080', detail: Failed.}}]")
            .Set("ProxyFailuresView/n1/failingRoutes",
                $"[{{route: HTTPRoute/shop/app, failures: 9, total: 9, cause: {cause}, detail: Failed.}}]");

        var run = await RecordedCli.RunAsync(api, "explain app.example");

        Assert.True(run.ExitCode == ExitCode.ProblemFound, run.ToString());
        Assert.Equal(isNamed, Regex.IsMatch(run.Output, "NetworkPolicy/shop/deny-all.*TCP port 8080"));
    }

    [Fact]
    public async Task Pod_whose_port_cannot_be_probed_is_listed_as_not_checked()
    {
        var (run, _) = await CheckAsync(
            "app.example", "400", "request: {status: 400, endpoint: '10.0.0.1:80'}, backend: 'shop/web:80'",
            api => api.Add("""
                {kind: EndpointSlice, addressType: IPv4, ports: [{port: 80}],
                 metadata: {name: probed, namespace: shop, labels: {kubernetes.io/service-name: web}},
                 endpoints: [{addresses: [10.0.0.1], targetRef: {kind: Pod, namespace: shop, name: web-1}}]}
                """));

        Assert.Matches("(?s)Not checked.*Port 80 of shop/web-1 is unverified", run.Output);
    }

    [Theory]
    [InlineData("200")]
    [InlineData("302|Location: https://elsewhere.invalid/")]
    public async Task Site_with_a_login_is_inconclusive_without_a_record(string response)
    {
        var (run, _) = await CheckAsync("app.example", response, record: null, api => api.Add("""
            {kind: TrafficPolicy, metadata: {name: login, namespace: shop},
             spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}],
                    externalAuth: {backendRef: {name: web, port: 80}}}}
            """));

        Assert.True(run.ExitCode == ExitCode.Inconclusive, run.ToString());
        Assert.Contains("whether the login admitted", run.Output, StringComparison.Ordinal);
    }

    /// <param name="skip">The range that skips the sign-in. This machine has the address 192.0.2.9.</param>
    [Theory]
    [InlineData(ToProvider, "request: {reason: SignIn}", "10.0.0.0/8", ExitCode.Success, "which was not opened")]
    [InlineData("302|Location: /authorize then 200", $"request: {{reason: SignIn}} then {Forwarded}", "10.0.0.0/8",
        ExitCode.Success, "authorize returned 200")]
    [InlineData("302|Location: /authorize then 400", $"request: {{reason: SignIn}} then {Forwarded}", "10.0.0.0/8",
        ExitCode.ProblemFound, "(?s)provider rejects the request.*Protection +down.*Pods +ok")]
    [InlineData("302|Location: /authorize then 502", $"request: {{reason: SignIn}} then {Forwarded}", "10.0.0.0/8",
        ExitCode.ProblemFound, "(?s)Protection +down.*Pods +ok")]
    [InlineData("302|Location: /back then 400",
        "request: {reason: SignIn} then request: {reason: SignInRejected}, detail: Correct the scopes.", "10.0.0.0/8",
        ExitCode.ProblemFound, "(?s)Correct the scopes.*Protection +down")]
    [InlineData("503", "request: {reason: SignInFailed}, detail: Register that URI.", "10.0.0.0/8",
        ExitCode.ProblemFound, "(?s)Register that URI.*Protection +down.*Pods +ok")]
    [InlineData("200", Forwarded, "10.0.0.0/8", ExitCode.ProblemFound, "sign-in does not protect.*192.0.2.9")]
    [InlineData("302|Location: / then 200", $"request: {{reason: SignIn}} then {Forwarded}", "10.0.0.0/8",
        ExitCode.ProblemFound, "sign-in does not protect")]
    [InlineData("200", Forwarded, "192.0.2.0/24", ExitCode.Success, "notice .*not tested.*in a skipped range")]
    [InlineData("200", null, "10.0.0.0/8", ExitCode.Inconclusive, "whether the login admitted")]
    public async Task Site_with_a_sign_in_passes_only_if_the_provider_works_and_no_anonymous_request_enters(
        string response, string? record, string skip, int exitCode, string pattern)
    {
        var (run, _) = await CheckAsync("app.example", response, record, api => AddSignIn(api, skip));

        Assert.True(exitCode == run.ExitCode && Regex.IsMatch(run.Output, pattern), run.ToString());
    }

    /// <param name="site">The site whose redirect URI was rejected earlier. The request tests that again.</param>
    [Theory]
    [InlineData("null", ExitCode.ProblemFound)]
    [InlineData("app.example", ExitCode.Success)]
    public async Task Reported_problem_of_the_provider_fails_the_check_unless_the_request_disproves_it(
        string site, int exitCode)
    {
        var (run, _) = await CheckAsync("app.example", ToProvider, "request: {reason: SignIn}", api => AddSignIn(api)
            .Set("ProxyFailuresView/n1/providerProblems", $"[{{policy: shop/id, detail: Wrong., site: {site}}}]"));

        Assert.True(exitCode == run.ExitCode, run.ToString());
    }

    [Theory]
    [InlineData("app.example", "(?s)sign-in needs login.invalid, which does not resolve.*was sent to the sign-in")]
    [InlineData("httproute/shop/app", @"sign-in\s+needs\s+login.invalid")]
    [InlineData("login.invalid", "serves only the redirectURL of TrafficPolicy/shop/id")]
    public async Task Host_of_the_redirect_URL_needs_a_DNS_record_but_no_route(string host, string pattern)
    {
        var (run, _) = await CheckAsync(host, ToProvider, "request: {reason: SignIn}", api => AddSignIn(api)
            .Set("TrafficPolicy/id/spec/identityProvider/redirectURL", "https://login.invalid/"));

        Assert.Matches(pattern, run.ToString());
    }

    [Fact]
    public async Task Route_whose_provider_lacks_its_Secret_fails_with_that_cause()
    {
        var (run, _) = await CheckAsync(
            "app.example --no-connect", "500", prepare: api => AddSignIn(api).Remove("Secret", "client"));

        Assert.Matches("(?s)TrafficPolicy/shop/id .*Secret shop/client not found.*Protection +down", run.Output);
    }

    [Fact]
    public async Task Path_with_a_sign_in_gets_a_request_and_its_public_neighbor_raises_no_alarm()
    {
        var (run, requests) = await CheckAsync("app.example", "401", "request: {}", api => AddSignIn(api)
            .Set("HTTPRoute/app/spec/rules", """
                [{backendRefs: [{name: web, port: 80}]},
                  {name: admin, matches: [{path: {value: /admin}}], backendRefs: [{name: web, port: 80}]}]
                """)
            .Modify("TrafficPolicy", "login", policy => policy["spec"]!["targetRefs"]![0]!["sectionName"] = "admin"));

        Assert.Equal(["GET / app.example", "GET /admin app.example"], requests.Order());
        Assert.True(run.ExitCode == ExitCode.Success, run.ToString());
    }

    [Fact]
    public async Task Missing_default_certificate_appears_in_the_check_of_a_site_that_needs_it()
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        const string Annotations = "{ingress.clarion-lb.dev/default-certificate: shop/wildcard}";
        api.Set("IngressClass/clarion/metadata/annotations", Annotations)
            .Add("""
                {kind: Ingress, metadata: {name: app, namespace: shop},
                 spec: {ingressClassName: clarion, tls: [{hosts: [app.example]}], rules: [{host: app.example, http:
                   {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}
                """);

        var run = await RecordedCli.RunAsync(api, "check app.example --no-connect");

        Assert.True(run.Output.Contains("shop/wildcard", StringComparison.Ordinal), run.ToString());
    }

    [Theory]
    [InlineData("/api/v[0-9]+/.*", "/api/v1/")]
    [InlineData("/(admin|metrics)/.+", "/admin/z")]
    [InlineData("/api($|/)(.+)", "/api/z")]
    [InlineData("/a$b", "/")]
    [InlineData("/a{1000}", "/")]
    [InlineData("/?admin", "/admin")]
    public async Task Rule_with_an_expression_gets_a_request_that_it_matches(string expression, string path)
    {
        var (_, requests) = await CheckAsync("app.example", "200", prepare: api => api.Set(
            "HTTPRoute/app/spec/rules", $$"""
                [{matches: [{path: {type: RegularExpression, value: "{{expression}}"} }],
                  backendRefs: [{name: web, port: 80}]}]
                """.ReplaceLineEndings(" ")));

        Assert.Equal([$"GET {path} app.example"], requests);
    }

    [Fact]
    public async Task Rules_without_a_request_are_listed_as_not_checked()
    {
        var (run, _) = await CheckAsync("app.example", "200", prepare: api => api.Set("HTTPRoute/app/spec/rules", """
            [{backendRefs: [{name: web, port: 80}]},
              {matches: [{path: {type: PathPrefix, value: /api}}], backendRefs: [{name: web, port: 80}]}]
            """));

        Assert.Matches(@"(?s)^Result: +passed.*Not checked.*these rules of app.example: /api\.", run.Output);
    }

    /// <param name="otherHost">A further host of the second Ingress, or nothing.</param>
    [Theory]
    [InlineData("app.example", "shop", true, "", "problem")]
    [InlineData("http://app.example/cart", "shop", true, "", "problem")]
    [InlineData("app.example", "bank", true, "", "problem")]
    [InlineData("app.example", "shop", true, "other.example", "problem")]
    [InlineData("app.example", "shop", false, "", "notice")]
    [InlineData("ingress/shop/second", "shop", false, "", "problem")]
    public async Task Duplicate_Ingress_appears_in_the_check_and_fails_it_only_if_its_protection_is_bypassed(
        string argument, string ns, bool isProtected, string otherHost, string level)
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        var annotations = isProtected ? "nginx.ingress.kubernetes.io/allowlist-source-range: 10.0.0.0/8" : "";
        AddIngress(api, "name: first, namespace: shop, creationTimestamp: 2025-01-01T00:00:00Z", "app.example");
        AddIngress(
            api,
            $"name: second, namespace: {ns}, creationTimestamp: 2025-02-01T00:00:00Z, annotations: {{{annotations}}}",
            $"app.example {otherHost}", service: "api");

        var run = await RecordedCli.RunAsync(api, $"check {argument} --no-connect");

        Assert.True(Regex.IsMatch(run.Output, $"{level} +Ingress/{ns}/second .*Ingress shop/first"), run.ToString());
    }

    [Theory]
    [InlineData("/", "/", true)]
    [InlineData("/(.*)", "/api", false)]
    public async Task Protected_path_that_precedes_an_open_path_is_no_problem(string open, string path, bool isUnused)
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        AddIngress(api, CreateMetadata("first", "use-regex: 'true'"), "app.example", open);
        AddIngress(api, CreateMetadata("second", "allowlist-source-range: 10.0.0.0/8"), "app.example", path);

        var check = await RecordedCli.RunAsync(api, "check app.example --no-connect");
        var explanation = await RecordedCli.RunAsync(api, $"explain http://app.example{path}");

        Assert.DoesNotMatch("problem +Ingress/shop/(first|second) ", check.Output);
        Assert.Equal(isUnused, Regex.IsMatch(check.Output, "notice +Ingress/shop/first .*protects the same Service"));
        Assert.Matches(@"(?s)\(Ingress/shop/second\).*source ranges", explanation.Output);

        static string CreateMetadata(string name, string annotation) =>
            $"name: {name}, namespace: shop, annotations: {{nginx.ingress.kubernetes.io/{annotation}}}";
    }

    [Fact]
    public async Task Repaired_site_passes_despite_its_earlier_failures()
    {
        var (run, _) = await CheckAsync("app.example", "200", prepare: api => api
            .Set("ProxyFailuresView/n1/consecutiveFailures", "{app.example: 9}")
            .Set("ProxyFailuresView/n1/failingRoutes", """
                [{route: HTTPRoute/shop/app, failures: 9, total: 9, ageSeconds: 0, cause: ReadTimeout, detail: Late.}]
                """));

        Assert.Matches("^Result: +passed", run.Output);
    }

    [Fact]
    public async Task Open_login_that_is_acknowledged_is_a_notice()
    {
        var (run, _) = await CheckAsync(
            "app.example", "200", "request: {}, isAuthorized: true",
            api => api.Set("HTTPRoute/app/metadata/annotations", "{clarion-lb.dev/acknowledge: OpenLogin}"));

        Assert.Matches("(?s)^Result: +passed.*notice .*does not protect", run.Output);
    }

    [Theory]
    [InlineData("HTTPRoute", "apps", "sourceRanges: {allow: [10.0.0.0/8]}", ExitCode.ProblemFound, true)]
    [InlineData("HTTPRoute", "apps", "signIn: {allow: [{anyUser: true}]}", ExitCode.ProblemFound, true)]
    [InlineData("GRPCRoute", "app", "sourceRanges: {allow: [10.0.0.0/8]}", ExitCode.ProblemFound, true)]
    [InlineData("HTTPRoute", "apq", "compression: {}", ExitCode.Success, true)]
    [InlineData("HTTPRoute", "blog", "sourceRanges: {allow: [10.0.0.0/8]}", ExitCode.Success, false)]
    public async Task Policy_whose_target_resembles_the_route_appears_in_the_check_of_its_site(
        string kind, string name, string setting, int exitCode, bool isShown)
    {
        var (run, _) = await CheckAsync("app.example", "200", prepare: api => api.Add($$"""
            {kind: TrafficPolicy, metadata: {name: guard, namespace: shop},
             spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: {{kind}}, name: {{name}} }], {{setting}} } }
            """));

        Assert.True(exitCode == run.ExitCode, run.ToString());
        Assert.Equal(isShown, run.Output.Contains("TrafficPolicy/shop/guard", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Step_Rule_shows_the_first_of_two_rules_for_the_same_requests()
    {
        var (run, _) = await CheckAsync("app.example", "200", prepare: api => api.Set("HTTPRoute/app/spec/rules", """
            [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]},
              {backendRefs: [{name: web, port: 80}]}]
            """));

        Assert.Matches(@"Rule +ok +/ to a redirect \(HTTPRoute/shop/app\)\n", run.Output);
    }

    [Fact]
    public async Task Output_for_a_site_has_the_result_and_one_line_for_each_step()
    {
        var (run, _) = await CheckAsync("app.example", "200");

        Assert.Matches("(?s)^Result: +passed.*\n +DNS .*\n +Pods .*\n +Request +ok +GET .* returned 200", run.Output);
    }

    [Fact]
    public async Task Named_Service_that_is_scaled_to_zero_is_inconclusive()
    {
        await using var api = await EverydayCluster.StartAsync(
            api => api.Set("StatefulSet/mail/spec/replicas", "0").Set("EndpointSlice/mail/endpoints", "[]"));

        var run = await RecordedCli.RunAsync(api, "check shop/mail --no-connect");

        Assert.Contains("The workload was scaled to zero", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }

    [Theory]
    [InlineData("", "Service ingress/mail")]
    [InlineData(" -n shop", "Ingress shop/mail")]
    public async Task Service_in_the_namespace_ingress_precedes_an_Ingress_unless_a_namespace_is_selected(
        string option, string expected)
    {
        await using var api = await EverydayCluster.StartAsync(
            api => api.Set("Service/mail/metadata/namespace", "ingress"));

        var run = await RecordedCli.RunAsync(api, $"check ingress/mail --no-connect{option}");

        Assert.Contains(expected, run.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plain_check_lists_the_sites_and_sends_no_request()
    {
        var (run, requests) = await CheckAsync("", "200");

        Assert.Matches("SITE +STATE +CERTIFICATE.*\n +app.example", run.Output);
        Assert.Empty(requests);
    }

    private static RecordedApiServer AddPod(RecordedApiServer api) => api
        .Add("{kind: Namespace, metadata: {name: metallb-system, labels: {role: edge}}}")
        .Add("""
            {kind: Pod, metadata: {name: web-1, namespace: shop, labels: {app: web}},
             spec: {containers: [{name: web, ports: [{name: http, containerPort: 8080}]}]}}
            """)
        .Add("""
            {kind: EndpointSlice, addressType: IPv4, ports: [{port: 8080}],
             metadata: {name: silent, namespace: shop, labels: {kubernetes.io/service-name: web}},
             endpoints: [{addresses: [10.0.0.1], targetRef: {kind: Pod, namespace: shop, name: web-1}}]}
            """);

    private static RecordedApiServer AddSignIn(RecordedApiServer api, string skip = "10.0.0.0/8") => api
        .Add(SignInCluster.ClientSecret)
        .Add("""
            {kind: TrafficPolicy, metadata: {name: id, namespace: shop},
             spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: front}],
                    identityProvider: {issuer: "https://id.invalid", clientRef: {name: client}}}}
            """)
        .Add($$"""
            {kind: TrafficPolicy, metadata: {name: login, namespace: shop},
             spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}],
                    signIn: {allow: [{group: admins}], skipSourceRanges: [{{skip}}]} } }
            """);

    /// <param name="hosts">The hosts, separated by spaces.</param>
    private static void AddIngress(
        RecordedApiServer api, string metadata, string hosts, string path = "/", string service = "web")
    {
        var backend = $"{{service: {{name: {service}, port: {{number: 80}}}}}}";
        var paths = $"[{{path: '{path}', pathType: Prefix, backend: {backend}}}]";
        var rules = hosts.Trim().Split(' ').Select(host => $"{{host: {host}, http: {{paths: {paths}}}}}");
        api.Add($$"""
            {kind: Ingress, metadata: { {{metadata}} },
             spec: {ingressClassName: clarion, rules: [{{string.Join(", ", rules)}}]} }
            """);
    }

    private static async Task<(CliRun Run, string[] Requests)> CheckAsync(
        string arguments, string response, string? record = "request: {}", Action<RecordedApiServer>? prepare = null)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var api = await StartAsync(((IPEndPoint)listener.LocalEndpoint).Port);
        prepare?.Invoke(api);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var requests = new ConcurrentQueue<string>();
        var records = new List<string>();
        var server = ServeAsync(listener, OnRequest, stop.Token);

        var run = await RecordedCli.RunAsync(api, $"check {arguments}".TrimEnd());

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => server);
        return (run, [.. requests]);

        string OnRequest(string request, string id)
        {
            requests.Enqueue(request);
            records.Add($"{{id: '{id}', client: 192.0.2.9, {Pick(record ?? "", requests.Count)}}}");
            if (record is null)
                api.Remove("ProxyFailuresView");
            else
                api.Set("ProxyFailuresView/n1/checkRequests", $"[{string.Join(", ", records)}]");
            return Pick(response, requests.Count);
        }
    }

    /// <summary>Returns A of "A then B" for the first request, and B for the others.</summary>
    private static string Pick(string script, int requestNumber) => script.Split(" then ")[requestNumber == 1 ? 0 : ^1];

    private static async Task ServeAsync(
        TcpListener listener, Func<string, string, string> onRequest, CancellationToken cancellation)
    {
        while (true)
        {
            using var connection = await listener.AcceptTcpClientAsync(cancellation);
            var stream = connection.GetStream();
            using var reader = new StreamReader(stream);
            var lines = new List<string[]>();
            while (await reader.ReadLineAsync(cancellation) is { Length: > 0 } line)
                lines.Add(line.Split(' ', ':'));
            var response = onRequest(
                $"{lines[0][0]} {lines[0][1]} {lines.Single(line => line[0] == "Host")[2]}",
                lines.Single(line => line[0] == "Clarion-Check")[2]);
            var parts = response.Split('|');
            string[] headers = [$"HTTP/1.1 {parts[0]} X", .. parts[1..], "Connection: close", "", ""];
            await stream.WriteAsync(Encoding.ASCII.GetBytes(string.Join("\r\n", headers)), CancellationToken.None);
        }
    }

    /// <summary>Another load balancer handles the Gateway's Service, so that the check probes no IP.</summary>
    private static async Task<RecordedApiServer> StartAsync(int port)
    {
        var api = await RecordedApiServer.StartAsync("gateways");
        return api.Remove("HTTPRoute").Remove("GRPCRoute").Remove("Gateway", "back").Remove("Service", "back")
            .Modify("Gateway", "front", gateway =>
            {
                var listeners = gateway["spec"]!["listeners"]!.AsArray();
                listeners.RemoveAt(1);
                listeners[0]!["port"] = port;
                gateway["status"]!["addresses"]![0]!["value"] = "127.0.0.1";
            })
            .Modify("Service", "front", service =>
            {
                service["spec"]!["loadBalancerClass"] = "example.com/other";
                service["metadata"]!.AsObject().Remove("annotations");
                service["status"]!["loadBalancer"]!["ingress"]![0]!["ip"] = "127.0.0.1";
            })
            .Add("""
                {kind: HTTPRoute, metadata: {name: app, namespace: shop},
                 spec: {parentRefs: [{name: front}], hostnames: [app.example],
                        rules: [{backendRefs: [{name: web, port: 80}]}]}}
                """);
    }
}
