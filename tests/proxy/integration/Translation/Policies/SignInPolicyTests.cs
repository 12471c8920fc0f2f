using Clarion.Api.Meta;
using Clarion.Primitives;
using Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>Tests how providers and sign-ins combine, and that a mistake in either opens no site.</summary>
public sealed class SignInPolicyTests : SignInTest
{
    private const string Blog = "https://blog.corp.example/";

    [Fact]
    public async Task Provider_alone_protects_nothing()
    {
        PutSite("a/blog", null);

        await AssertOutcomesAsync($"{Blog} -> a/web", $"{Wiki} -> 401");
    }

    [Fact]
    public async Task Sign_ins_of_the_class_a_policy_and_an_annotation_are_cumulative()
    {
        PutDefaults(others: "signIn: {allow: [{emailDomain: corp.example}]}");
        Cluster.PutPolicy("a/sales", "shop", "signIn: {allow: [{claim: department, value: sales}]}");

        Assert.Equal(200, await GetStatusAsync(Shop, Ann));
        foreach (var required in new[] { "corp.example", "sales", "admins" })
            Assert.Equal(403, await GetStatusAsync(Shop, Ann.Replace(required, "x", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Provider_of_a_tenant_serves_its_own_sign_in_but_never_that_of_the_class()
    {
        var tenant = await StartProviderAsync("tenant.test", "b");
        PutSite("b/blog", "anyUser");
        Cluster.PutPolicy("b/provider", "blog", Declare(tenant));
        Assert.Equal(200, (await VisitAsync(Blog)).Status);
        Assert.Empty(Provider.PresentedCodes);

        PutDefaults(others: "signIn: {allow: [{group: admins}]}");

        Assert.StartsWith(Provider.Issuer, (await Browser.OpenAsync(Blog)).Location, StringComparison.Ordinal);
        Assert.Equal(403, (await VisitAsync(Blog, Bob)).Status);
        Assert.Equal(200, await GetStatusAsync(Blog, Ann));
    }

    [Fact]
    public async Task Session_of_another_policy_with_the_same_issuer_and_client_is_not_accepted()
    {
        await VisitAsync(Wiki);
        var session = Browser.Cookies.First(cookie => cookie.Host == "wiki.corp.example");
        PutClient("a", ScriptedProvider.ClientSecret);
        Cluster.PutNamedConfigMap("a/ca", "ca.crt", Authority.CertificatePem);
        Cluster.PutPolicy("a/provider", "wiki", Declare(Provider));
        Browser.Cookies.Clear();
        await VisitAsync(Wiki);

        Browser.Cookies[0] = Browser.Cookies[0] with { Value = session.Value };

        Assert.False(await IsSignedInAsync(Wiki));
    }

    [Fact]
    public async Task Sign_in_without_a_provider_fails_closed()
    {
        Cluster.PutPolicy("edge/defaults", null, "compression: {}");

        await AssertOutcomesAsync($"{Wiki} -> 500");
        AssertContains("has no identity provider", Assert.Single(Cluster.GetProblems("a/wiki")));
    }

    [Theory]
    [InlineData("issuer: 'https://id.test", "issuer: 'http://id.test", "Use an https:// URL")]
    [InlineData("', clientRef", "/.well-known/openid-configuration', clientRef", "without a query or /.well-known/")]
    [InlineData("id.test", "169.254.169.254", "metadata address")]
    [InlineData("{name: client}", "{name: missing}", "edge/missing")]
    [InlineData("{name: client}", "{name: client, namespace: a}", "ReferenceGrant")]
    [InlineData("ca.crt", "missing", "missing")]
    [InlineData("scopes: []", "scopes: ['email groups']", "separate entry")]
    [InlineData("scopes: []", "sessionDuration: 1s", "sessionDuration")]
    [InlineData("scopes: []", "sessionDomain: .corp.example", "without a leading dot")]
    [InlineData("scopes: []", "sessionDomain: example", "such as example.com")]
    [InlineData("scopes: []", "sessionDomain: 192.0.2.1", "such as example.com")]
    [InlineData("scopes: []", "sessionDomain: 'corp.example; SameSite=None'", "such as example.com")]
    [InlineData("scopes: []", "redirectURL: 'https://login.corp.example/?a=b'", "without a query")]
    [InlineData("scopes: []", "redirectURL: 'http://login.corp.example/'", "https://login.example.com/callback")]
    public async Task Invalid_provider_closes_only_the_sites_with_a_sign_in(string from, string to, string message)
    {
        PutSite("a/blog", null);
        var provider = Declare(Provider, "scopes: []").Replace(from, to, StringComparison.Ordinal);

        Cluster.PutPolicy("edge/defaults", null, $"{provider}, headers: {{hsts: {{}}}}");

        await AssertOutcomesAsync($"{Wiki} -> 500", $"{Blog} -> a/web");
        Assert.Contains("Strict-Transport-Security", (await Browser.OpenAsync(Blog)).Headers);
        AssertContains(message, GetProblems("edge", "defaults"));
        AssertContains("TrafficPolicy edge/defaults", Assert.Single(Cluster.GetProblems("a/wiki")));
        Assert.Empty(Provider.Requests);
    }

    [Fact]
    public async Task Invalid_provider_of_a_site_is_not_replaced_by_that_of_the_class()
    {
        Cluster.PutPolicy("a/provider", "wiki", Declare(Provider));

        await AssertOutcomesAsync($"{Wiki} -> 500", $"{Shop} -> 401");
    }

    [Fact]
    public async Task Redirect_URL_belongs_to_the_oldest_policy()
    {
        var tenant = await StartProviderAsync("tenant.test", "b");
        PutSite("b/blog", "anyUser");

        Cluster.PutPolicy("b/provider", "blog", Declare(tenant, "redirectURL: 'https://LOGIN.corp.example/callback'"));

        await AssertOutcomesAsync($"{Blog} -> 500");
        AssertContains("older TrafficPolicy edge/defaults", GetProblems("b", "provider"));
        Assert.Equal(200, await GetStatusAsync(Wiki));
    }

    [Fact]
    public async Task Redirect_URL_needs_a_host_of_its_namespace_with_multi_tenancy()
    {
        Cluster.AssignDomains("wiki.corp.example=a");

        await AssertOutcomesAsync($"{Wiki} -> 500");
        AssertContains("not assigned to namespace edge", GetProblems("edge", "defaults"));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("{allow: []}")]
    [InlineData("{allow: [{}]}")]
    [InlineData("{allow: [{anyUser: false}]}")]
    [InlineData("{allow: [{group: a, email: ann@corp.example}]}")]
    [InlineData("{allow: [{claim: a}]}")]
    [InlineData("{allow: [{anyUser: true}], claimsToHeaders: [{claim: sub, header: Host}]}")]
    [InlineData("{allow: [{anyUser: true}], claimsToHeaders: [{claim: sub, header: cookie}]}")]
    [InlineData("{allow: [{emailDomain: '*.corp.example'}]}")]
    [InlineData("{allow: [{anyUser: true}], skipSourceRanges: [lan]}")]
    public async Task Invalid_sign_in_fails_closed(string signIn)
    {
        PutSite("a/blog", null);

        Cluster.PutPolicy("a/login", "blog", $"signIn: {signIn}");

        await AssertOutcomesAsync($"{Blog} -> 500", $"{Wiki} -> 401");
        AssertContains("spec.signIn", GetProblems("a", "login"));
    }

    [Theory]
    [InlineData("clarion-lb.dev/signin: ''")]
    [InlineData("clarion-lb.dev/signin: 'true'")]
    [InlineData("clarion-lb.dev/signin: admins")]
    [InlineData("clarion-lb.dev/signin: 'groups:admins'")]
    [InlineData("clarion-lb.dev/signin: 'group:admins, email:ann'")]
    [InlineData("clarion-lb.dev/sign-in: 'group:admins'")]
    [InlineData("clarion-lb.dev/signIn: 'group:admins'")]
    [InlineData("clarion-lb.dev/singin: admins")]
    [InlineData("clarion-lb.dev/login: 'group:admins'")]
    [InlineData("clarion.dev/signin: 'group:admins'")]
    [InlineData("calrion-lb.dev/signin: 'group:admins'")]
    [InlineData("ingress.clarion-lb.dev/signin: 'group:admins'")]
    [InlineData("nginx.ingress.kubernetes.io/signin: 'group:admins'")]
    [InlineData("signin: 'group:admins'")]
    public async Task Invalid_or_misspelled_annotation_fails_closed(string annotation)
    {
        PutSite("a/blog", null, annotations: annotation);

        await AssertOutcomesAsync($"{Blog} -> 500", $"{Wiki} -> 401");
        AssertContains(annotation.Split(": ")[0].Split('/')[^1], string.Join('\n', Cluster.GetProblems("a/blog")));
    }

    [Fact]
    public async Task Annotation_on_the_class_fails_closed()
    {
        PutSite("a/blog", null);

        Cluster.PutClassWithPolicy("clarion-lb.dev/signin: anyUser");

        await AssertOutcomesAsync($"{Blog} -> 500");
    }

    [Fact]
    public async Task Route_uses_the_provider_of_its_Gateway_and_fails_closed_with_the_annotation_of_an_Ingress()
    {
        PutGateway();
        PutGatewayPolicy(Declare(Provider, $"redirectURL: '{RedirectUrl}'"));
        PutRoute("");
        await AssertOutcomesAsync($"{Blog} -> a/web");

        PutRoute("clarion-lb.dev/signin: 'group:admins'");
        await AssertOutcomesAsync($"{Blog} -> 500");
        var report = Assert.Single(Cluster.Translate().ForeignPolicies).Value;
        AssertContains("TrafficPolicy for the HTTPRoute", DiagnosticText.Format(Assert.Single(report.Diagnostics)));

        PutRoute("");
        PutRoutingPolicy("a", "login", "kind: HTTPRoute, name: blog", "signIn: {allow: [{group: admins}]}");
        Assert.Equal((200, 403), (await GetStatusAsync(Blog, Ann), await GetStatusAsync(Blog, Bob)));
    }

    [Fact]
    public async Task Redirect_URL_with_only_a_cleartext_listener_is_reported()
    {
        AllowsProxyErrors = true;
        PutGateway();

        PutGatewayPolicy(Declare(Provider, "redirectURL: 'https://login.other.example/'"));
        await UpdateProxyAsync();

        AssertContains("which no HTTPS listener serves", ProxyErrors);
    }

    [Fact]
    public void Sign_in_on_a_whole_Gateway_closes_its_other_listeners()
    {
        PutGateway(", {name: tcp, port: 25, protocol: TCP}");
        Cluster.FindProxyPort = (_, port) => port;
        Assert.Equal([25, 80, 443], GetPorts());

        PutGatewayPolicy($"{Declare(Provider)}, signIn: {{allow: [{{anyUser: true}}]}}");

        Assert.Equal([80, 443], GetPorts());

        IEnumerable<int> GetPorts() => Cluster.Translate().Snapshot.Ports.Select(port => port.Port).Order();
    }

    [Fact]
    public async Task Only_a_solver_of_ACME_challenges_skips_the_sign_in_unless_the_class_forbids_it()
    {
        const string Path = "/.well-known/acme-challenge";
        const string Url = $"http://blog.corp.example{Path}";
        const string SignIn = "signIn: {allow: [{anyUser: true}]}";
        await StartServiceAsync("a/cm-acme-http-solver-x");
        var rule = Rule("blog.corp.example", $"Exact {Path}/a cm-acme-http-solver-x", $"Exact {Path}/b web");
        Cluster.PutIngress("a/blog", $"rules: [{rule}]", "clarion-lb.dev/signin: anyUser");
        await AssertOutcomesAsync($"{Url}/a -> a/cm-acme-http-solver-x", $"{Url}/b -> 401");

        PutDefaults(others: $"{SignIn}, ingressOverrides: {{acmeChallenges: false}}");
        await AssertOutcomesAsync($"{Url}/a -> 401");

        PutDefaults(others: SignIn);
        await AssertOutcomesAsync($"{Url}/a -> a/cm-acme-http-solver-x", $"{Url}/b -> 401");
    }

    [Fact]
    public async Task Canary_has_the_sign_in_of_its_main_Ingress()
    {
        await StartServiceAsync("a/next");
        Cluster.PutIngress(
            "a/canary", $"rules: [{Rule("shop.corp.example", "Prefix / next")}]",
            Nginx("canary=true", "canary-weight=100"));

        Assert.Equal(403, await GetStatusAsync(Shop, Bob));
        Assert.Equal(["a/next"], (await VisitAsync(Shop, Ann)).Headers["X-Service"]);
    }

    [Fact]
    public async Task Passthrough_with_a_sign_in_fails_closed()
    {
        PutSite("a/blog", "anyUser", annotations: Nginx("ssl-passthrough=true"));

        Assert.NotEqual("a/web", await GetOutcomeAsync(Blog));
        AssertContains("ssl-passthrough", string.Join('\n', Cluster.GetProblems("a/blog")));
    }

    private void PutRoute(string annotations) => Cluster.Put(Cluster.Informers.HttpRoutes, $$"""
        metadata: {namespace: a, name: blog, annotations: { {{annotations}} } }
        spec:
          parentRefs: [{name: front, namespace: edge}]
          hostnames: [blog.corp.example]
          rules: [{backendRefs: [{name: web, port: 80}]}]
        """);

    private string GetProblems(string ns, string name) => string.Join(
        '\n',
        Cluster.Translate().TrafficPolicies[new ObjectKey(ns, name)].Diagnostics
            .Select(problem => DiagnosticText.Format(problem)));
}
