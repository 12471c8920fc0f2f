using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests <c>ingressOverrides</c>. The client is outside the allow list of the class.</summary>
public sealed class ClassOverrideTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Challenge = ".well-known/acme-challenge/token";
    private const string Solver = "cm-acme-http-solver-x";
    private const string Public = "whitelist-source-range=0.0.0.0/0,::/0";
    private const string FixedList = "sourceRanges: {allow: [192.0.2.0/24]}";
    private const string DefaultList = $"{FixedList}, ingressOverrides: {{allowList: true}}";

    [Theory]
    [InlineData(DefaultList, Public, "a/web")]
    [InlineData(DefaultList, "allowlist-source-range=10.0.0.0/8", "403")]
    [InlineData(DefaultList, "denylist-source-range=10.0.0.0/8", "403")]
    [InlineData(DefaultList, "allowlist-source-range=0.0.0.0/0,10.0.0/8", "500")]
    [InlineData(DefaultList, "allowlist-source-range=", "500")]
    [InlineData(FixedList + ", ingressOverrides: {bodySize: true}", Public, "403")]
    [InlineData("sourceRanges: {allow: [192.0.2.0/24], deny: [127.0.0.0/8]}, ingressOverrides: {allowList: true}",
        Public, "403")]
    public async Task Only_a_valid_allow_list_replaces_the_default(string policy, string annotation, string outcome)
    {
        PutClassPolicy(policy);
        PutSite(annotation);

        await AssertOutcomesAsync($"{Shop} -> {outcome}", "http://unknown/ -> 403");
    }

    [Theory]
    [InlineData("ssl-redirect=false", "a/api")]
    [InlineData("allowlist-source-range=0.0.0.0/0", "a/web")]
    public async Task Canary_of_conflicting_paths_is_served_unless_the_winner_overrides_the_default_list(
        string annotation, string outcome)
    {
        PutClassPolicy("sourceRanges: {allow: [127.0.0.0/8]}, ingressOverrides: {allowList: true}");
        Put("a/first", "Prefix /api web", annotation);
        Put("a/second", "Prefix /api web");
        Put("a/canary", "Prefix /api api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync($"{Shop}api -> {outcome}");
    }

    [Fact]
    public async Task Annotation_does_not_override_a_policy_of_the_Ingress()
    {
        PutClassPolicy(DefaultList);
        PutSite(Public);
        Cluster.PutPolicy("a/ranges", "site", DefaultList);

        await AssertOutcomesAsync($"{Shop} -> 403");
    }

    [Fact]
    public async Task Override_covers_the_redirects_of_its_Ingress_and_no_path_of_another_Ingress()
    {
        PutClassPolicy(DefaultList);
        PutSite(Public, "app-root=/app", "from-to-www-redirect=true", "server-alias=alias.example");
        Put("a/admin", "Prefix /admin web");
        Put("a/canary", "Prefix /admin api", "canary=true", "canary-weight=100", Public);

        await AssertOutcomesAsync(
            $"{Shop}app -> a/web", $"{Shop} -> 302 {Shop}app", $"http://www.shop.example/ -> 308 {Shop}",
            $"{Shop}admin -> 403", $"{Shop}ADMIN -> 400", $"{Shop}/admin -> 400", "http://alias.example/admin -> 403");
    }

    [Fact]
    public async Task Rejected_Ingress_does_not_lose_its_path_to_an_override()
    {
        Cluster.Limits = IngressCluster.RoomForOneIngress;
        PutClassPolicy(DefaultList);
        PutSite(Public);
        Put("a/admin", "Prefix /admin api");

        await AssertOutcomesAsync($"{Shop} -> a/web", $"{Shop}admin -> 500");
    }

    [Fact]
    public async Task Default_backend_with_an_override_does_not_serve_the_path_of_a_sibling_under_another_host()
    {
        PutClassPolicy(DefaultList);
        Cluster.PutIngress(
            "a/site", $"defaultBackend: {Backend("web")}, rules: [{Rule("shop.example", "Prefix /app web")}]",
            Nginx(Public));
        Put("a/admin", "Prefix /admin web");

        await AssertOutcomesAsync($"{Shop}other -> a/web", $"{Shop}admin -> 403", "http://unknown/admin -> 403");
    }

    [Fact]
    public void Passthrough_is_closed_only_if_its_override_would_open_the_path_of_a_sibling()
    {
        PutClassPolicy(DefaultList);
        PutSite("ssl-passthrough=true");
        Put("a/admin", "Prefix /admin web");
        Assert.Empty(Cluster.GetProblems("a/site"));

        PutSite("ssl-passthrough=true", Public);

        AssertProblem("a/site", "are closed");
    }

    [Theory]
    [InlineData("allowList: true, acmeChallenges: true", Solver, "a/" + Solver, null)]
    [InlineData("allowList: true, acmeChallenges: true", "web", "401", null)]
    [InlineData("allowList: true", Solver, "a/" + Solver, null)]
    [InlineData("allowList: true, acmeChallenges: false", Solver, "401", "ingressOverrides.acmeChallenges")]
    [InlineData("acmeChallenges: true", Solver, "403", "ingressOverrides.allowList")]
    public async Task Challenge_reaches_only_a_solver_or_has_a_warning(
        string overrides, string service, string outcome, string? warning)
    {
        await StartServiceAsync($"a/{Solver}");
        await StartServiceAsync("edge/login", handler: context =>
        {
            context.Response.StatusCode = 401;
            return Task.CompletedTask;
        });
        PutClassPolicy(
            $"{FixedList}, externalAuth: {{backendRef: {{name: login, port: 80}}}}, ingressOverrides: {{{overrides}}}");
        PutTlsSite("force-ssl-redirect=true");
        Put("a/solver", $"Exact /{Challenge} {service}", Public);
        Put("a/canary", $"Exact /{Challenge} api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync($"{Shop}{Challenge} -> {outcome}", $"{Shop}{Challenge}2 -> 403", $"{Shop} -> 403");
        if (warning is null)
            Assert.Empty(Cluster.GetProblems("a/solver"));
        else
            AssertProblem("a/solver", warning);
    }

    [Theory]
    [InlineData("true", "0", "a/web", null)]
    [InlineData("true", "4k", "a/web", null)]
    [InlineData("true", "2k", "413", null)]
    [InlineData("true", "4Ki", "413", "Invalid value")]
    [InlineData("false", "0", "413", "ingressOverrides.bodySize")]
    public async Task Body_limit_is_replaced_or_has_a_warning(
        string isDefault, string size, string outcome, string? warning)
    {
        static void Upload(HttpRequestMessage request)
        {
            request.Method = HttpMethod.Post;
            request.Content = new ByteArrayContent(new byte[3_000]);
        }

        PutClassPolicy($"limits: {{bodySize: 1Ki}}, ingressOverrides: {{bodySize: {isDefault}}}");
        PutSite($"proxy-body-size={size}");
        Put("a/api", "Prefix /api api");

        Assert.Equal(outcome, await GetOutcomeAsync(Shop, Upload));
        Assert.Equal("413", await GetOutcomeAsync($"{Shop}api", Upload));
        if (warning is null)
            Assert.Empty(Cluster.GetProblems("a/site"));
        else
            AssertProblem("a/site", warning);
    }

    private void PutClassPolicy(string spec)
    {
        Cluster.PutPolicy("edge/defaults", null, spec);
        Cluster.PutClass(
            "clarion", "ingressclass.kubernetes.io/is-default-class: 'true'",
            "controller: clarion-lb.dev/ingress, parameters: "
                + "{apiGroup: clarion-lb.dev, kind: TrafficPolicy, scope: Namespace, namespace: edge, name: defaults}");
    }
}
