using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests hosts of several namespaces, which trust each other while multi-tenancy is off.</summary>
public sealed class MergedHostTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Private = "allowlist-source-range=192.0.2.1";
    private const string UseRegex = "use-regex=true";

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task Site_that_moves_to_another_namespace_is_served_at_once_with_its_certificate(string isNginx)
    {
        Cluster.ConfigureClass($"nginx-compatible={isNginx}");
        Cluster.PutSecret("b/cert", Authority.Issue("shop.example"));
        PutTlsSite();
        Cluster.PutIngress("b/site", $"{ShopTls}, rules: [{Rule("shop.example", "Prefix / web")}]");
        await AssertOutcomesAsync("https://shop.example/ -> a/web");
        AssertProblem("b/site", "PathNotServed: The path \"/\" is not served for host shop.example");

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");

        await AssertOutcomesAsync("https://shop.example/ -> b/web");
        Assert.Empty(Cluster.GetProblems("b/site"));
    }

    [Fact]
    public async Task Exact_host_is_served_although_another_namespace_has_a_wildcard_with_a_certificate()
    {
        Cluster.PutSecret("b/cert", Authority.Issue("*.example"));
        Cluster.PutIngress("b/all", $"tls: [{{secretName: cert}}], rules: [{Rule("*.example", "Prefix / web")}]");
        Cluster.Translate();
        PutTlsSite();

        await AssertOutcomesAsync("https://shop.example/ -> a/web");
        Assert.Equal("CN=shop.example", LastCertificate);
    }

    [Fact]
    public async Task Certificate_and_canary_of_a_newer_namespace_apply_to_the_host()
    {
        Put("b/site", "Prefix / web");
        Cluster.PutIngress("a/tls", ShopTls);
        await AssertOutcomesAsync("https://shop.example/ -> b/web", $"{Shop} -> 308 https://shop.example/");

        Put("a/canary", "Prefix / api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync("https://shop.example/ -> a/api");
        Assert.Empty(Cluster.Translate().Ingresses.WithProblems);
    }

    [Theory]
    [InlineData("limit-rps=100", "compression: {}", "PathNotServed")]
    [InlineData("proxy-body-size=8m", "limits: {bodySize: 8Mi}", "PathNotServed")]
    [InlineData(Private, "compression: {}", "ProtectedPathHidden")]
    [InlineData("ssl-redirect=false", "directResponse: {statusCode: 403}", "ProtectedPathHidden")]
    public async Task Ingress_that_repeats_a_path_loses_only_that_path(string annotation, string policy, string code)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/api", "Prefix /api api", UseRegex);
        Put("b/old", "Prefix /api web", annotation);
        Put("b/blog", "Prefix /blog web");
        Cluster.PutPolicy("b/policy", "old", policy);

        await AssertOutcomesAsync($"{Shop}api -> a/api", $"{Shop}blog -> b/web");
        Assert.StartsWith(code, Assert.Single(Cluster.GetProblems("b/old")), StringComparison.Ordinal);
        Assert.Empty(Cluster.GetProblems("b/blog"));
    }

    [Theory]
    [InlineData("true", "a/api")]
    [InlineData("false", "a/web")]
    public async Task Expressions_of_another_Ingress_change_path_types_only_in_the_class_nginx(
        string isNginx, string receiver)
    {
        Cluster.ConfigureClass($"nginx-compatible={isNginx}");
        PutSite();
        Put("a/prefix", "Prefix /api api");
        Put("a/exact", "Exact /health api");
        Put("a/staff", "Prefix /(staff|root) web", Private);
        Put("b/blog", "Prefix /blog web", UseRegex);

        await AssertOutcomesAsync(
            $"{Shop}api-keys -> {receiver}", $"{Shop}health/x -> {receiver}", $"{Shop}staff -> 403",
            $"{Shop}BLOGS -> b/web");
    }

    [Theory]
    [InlineData("/api(/|$)(.*)", "/api/admin", "api/admin", true)]
    [InlineData("/api(/|$)(.*)", "/api/v[0-9]+", "api/v1", true)]
    [InlineData("/api(/|$)(.*)", "/(x|api/b)", "api/b", true)]
    [InlineData("/api(/|$)(.*)", "/api$", "api", true)]
    [InlineData("/(.*)", "/api", "api/users", true)]
    [InlineData("/(.*)", "/", "cart", true)]
    [InlineData("/[a-z]+$", "/admin", "admin", true)]
    [InlineData(@"/.*\.(js|json)", "/admin", "admin/users.json", true)]
    [InlineData("/[^/]+/export", "/admin", "admin/export", true)]
    [InlineData(@"/.*\.(js|json)", "/", "cart", false)]
    [InlineData(@"/admin/.*\.js", "/admin", "admin/users", false)]
    [InlineData("/api/", "/api", "api/users", true)]
    [InlineData("/api(/|$)(.*)", "/api/admin(/|$)(.*)", "api/admin", false)]
    [InlineData("/api(/|$)(.*)", "/", "cart", false)]
    [InlineData("/api$", "/api", "api/users", false)]
    [InlineData("/z", "/", "cart", false)]
    public async Task Protected_path_that_an_open_expression_hides_is_reported(
        string openPath, string protectedPath, string target, bool isHidden)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/admin", $"Prefix {protectedPath} web", Private);
        Put("b/open", $"Prefix {openPath} web", UseRegex);

        Assert.Equal(isHidden ? "b/web" : "403", await GetOutcomeAsync(Shop + target));
        Assert.Equal(isHidden ? ["ProtectedPathHidden"] : [], GetCodes("a/admin"));
        Assert.Empty(GetCodes("b/open"));
    }

    [Theory]
    [InlineData("/a.i/", "a/api")]
    [InlineData("/ap./+", "400")]
    public async Task Near_miss_counts_only_for_an_earlier_expression(string protectedPath, string outcome)
    {
        Put("a/api", "Prefix /api+ api", UseRegex);
        Put("a/admin", $"Prefix {protectedPath} web", UseRegex, Private);

        await AssertOutcomesAsync($"{Shop}api -> {outcome}");
    }

    [Fact]
    public async Task Redirect_precedes_the_login_but_an_Ingress_without_rules_keeps_its_login_and_backend()
    {
        string[] annotations = ["rewrite-target=http://new.example/", "auth-type=basic", "auth-secret=users"];
        Cluster.ConfigureClass("nginx-compatible=true");
        PutSite(annotations);
        Cluster.PutIngress("a/all", $"defaultBackend: {Backend("web")}", Nginx(annotations));

        await AssertOutcomesAsync($"{Shop} -> 302 http://new.example/", "http://unknown/ -> 401");
        Assert.Equal("a/web", await GetOutcomeAsync("http://unknown/", LogIn));
    }

    [Fact]
    public void Path_that_the_guard_of_an_invalid_expression_hides_is_reported()
    {
        PutSite();
        Put("a/admin", "Prefix /admin web", Private);
        Put("b/invalid", "Prefix /a(unclosed web", UseRegex, Private);

        Assert.Equal(["PathNotServed"], GetCodes("a/admin"));
    }

    [Fact]
    public void Path_that_is_hidden_by_the_same_login_loses_no_protection()
    {
        Put("a/api", "Prefix /api api", "auth-type=basic", "auth-secret=users", "auth-realm=API");
        Put("a/site", "Prefix /(.*) web", UseRegex, "auth-type=basic", "auth-secret=a/users");

        Assert.Equal(["PathNotServed"], GetCodes("a/api"));
    }

    [Fact]
    public void Protected_string_prefix_that_an_open_prefix_hides_is_reported()
    {
        Put("a/admin", "ImplementationSpecific /admin web", Private);
        Put("b/open", "Prefix /admin web");

        Assert.Equal(["ProtectedPathHidden"], GetCodes("a/admin"));
    }

    [Fact]
    public async Task Host_that_is_too_expensive_to_check_is_served_and_reported_as_not_checked()
    {
        Put("a/admin", $"Prefix /{new string('a', 200)} web", Private);
        Put("b/slow", $"Prefix /(.*){{200}}{new string('b', 200)} web", UseRegex);

        Assert.Equal(["ProtectionNotChecked"], GetCodes("a/admin"));
        await AssertOutcomesAsync($"{Shop}{new string('a', 200)} -> 403");

        Put("b/slow", $"Prefix /(.*){{200}}{new string('b', 200)} web", UseRegex, Private);
        Assert.Empty(GetCodes("a/admin"));
    }

    [Fact]
    public void Denied_location_that_is_too_expensive_to_check_is_reported_as_not_checked()
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/site", "Prefix / web", $"server-snippet=location /{new string('a', 200)} {{ deny all; }}");
        Put("b/slow", $"Prefix /(.*){{200}}{new string('b', 200)} web", UseRegex);

        Assert.Equal(["ProtectionNotChecked"], GetCodes("a/site"));
    }

    private List<string> GetCodes(string ingress) =>
        Cluster.GetProblems(ingress).ConvertAll(problem => problem.Split(':')[0]);
}
