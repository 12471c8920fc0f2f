using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests that the requests of a protected path do not reach an unprotected rule instead.</summary>
public sealed class AccessBypassTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Private = "allowlist-source-range=192.0.2.1";

    [Theory]
    [InlineData("/", "app-root=/ui", "public/..;/")]
    [InlineData("/admin/", "ssl-redirect=false", "public/..;/admin")]
    public async Task Redirect_does_not_open_the_protected_path_behind_it(string path, string setting, string target)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/public", "Prefix /public web");
        Put("a/site", $"Prefix {path} web", setting);
        await AssertOutcomesAsync($"{Shop}{target} -> a/web");

        Put("a/site", $"Prefix {path} web", setting, "auth-type=basic", "auth-secret=users");

        await AssertOutcomesAsync($"{Shop}{target} -> 400");
    }

    [Theory]
    [InlineData("auth-secret=a/users", "allowlist-source-range=::1,127.0.0.0/8", "b/web")]
    [InlineData("auth-secret=users", "allowlist-source-range=127.0.0.1,::1", "a/web")]
    [InlineData("auth-secret=a/users", "allowlist-source-range=127.0.0.1", "a/web")]
    [InlineData("auth-secret=a/users", "auth-url=http://api.a.svc/", "a/web")]
    [InlineData("auth-secret=a/users", "auth-tls-secret=ca", "a/web")]
    public async Task Canary_gets_requests_only_if_its_main_Ingress_has_its_protection(
        string secret, string setting, string receiver)
    {
        PutSite("auth-type=basic", "auth-secret=users", "allowlist-source-range=127.0.0.1,::1");
        Put("b/canary", "Prefix / web", "canary=true", "canary-weight=100", "auth-type=basic", secret, setting);

        Assert.Equal(receiver, await GetOutcomeAsync(Shop, LogIn));
    }

    [Fact]
    public async Task Path_stays_a_regex_if_its_rewrite_target_is_unsupported()
    {
        PutSite();
        Put("a/admin", "ImplementationSpecific /admin(/|$)(.*) web", "rewrite-target=/admin/$2?$args", Private);

        await AssertOutcomesAsync($"{Shop}admin/users -> 403");
    }

    [Fact]
    public async Task Default_backend_does_not_serve_the_protected_paths_of_its_host_under_an_unknown_host()
    {
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("web")}, rules: [{{host: shop.example}}]");
        Put("b/other", "Prefix /other web", "limit-rps=5");
        await AssertOutcomesAsync("http://unknown/admin -> a/web");

        Put("a/admin", "Prefix /admin web", Private);

        await AssertOutcomesAsync($"{Shop}admin -> 403", "http://unknown/admin -> 404", $"{Shop} -> a/web");
    }

    [Fact]
    public async Task Default_backend_for_unknown_hosts_does_not_outrank_a_regex()
    {
        Cluster.PutIngress("b/older", $"rules: [{Rule("", "Prefix /other web")}]");
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("web")}");
        Cluster.PutIngress(
            "a/admin", $"rules: [{Rule("", "Prefix /(admin|staff) web")}]", Nginx("use-regex=true", Private));

        await AssertOutcomesAsync("http://any/admin -> 403", "http://any/ -> a/web", "http://any/other -> b/web");
    }

    [Theory]
    [InlineData("Prefix /admin api", "canary=yes", Private)]
    [InlineData("Prefix /admin api", "canary=true", Private)]
    [InlineData("Prefix /admin api", "canary=true", "allowlist-source-range=invalid")]
    [InlineData("ImplementationSpecific /admin(/|$)(.*) api", "canary=yes", "use-regex=true", Private)]
    public async Task Protected_canary_without_a_main_Ingress_blocks_its_path(string path, params string[] annotations)
    {
        Cluster.PutIngress("a/previews", $"rules: [{Rule("*.example", "Prefix / web")}]");
        Put("a/admin", path, annotations);
        await AssertOutcomesAsync($"{Shop}admin/users -> 500", "http://other.example/admin -> a/web");

        PutSite();

        await AssertOutcomesAsync($"{Shop}admin/users -> 500", $"{Shop} -> a/web");
        AssertProblem("a/admin", "Its requests are rejected");

        Put("a/main", path, "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}admin/users -> 403");
    }

    [Theory]
    [InlineData("Exact /cart web", "false")]
    [InlineData("Prefix /cart web", "true")]
    public async Task Protected_canary_does_not_block_the_same_path_with_another_type(string path, string regex)
    {
        PutSite();
        Put("a/cart", "ImplementationSpecific /cart api");
        Put("a/canary", path, "canary=true", $"use-regex={regex}", Private);

        await AssertOutcomesAsync($"{Shop}cart -> a/api", $"{Shop} -> a/web");
    }

    [Fact]
    public async Task Protected_path_stays_a_regex_if_use_regex_is_invalid()
    {
        PutSite();
        Put("a/admin", "ImplementationSpecific /admin(/|$)(.*) web", "use-regex=yes", Private);

        await AssertOutcomesAsync($"{Shop}admin/users -> 403", $"{Shop} -> a/web");
    }

    [Fact]
    public async Task Default_backend_of_a_protected_canary_does_not_fall_through_to_a_wildcard_host()
    {
        Cluster.PutIngress("a/previews", $"rules: [{Rule("*.example", "Prefix / web")}]");
        Cluster.PutIngress(
            "a/canary", $"defaultBackend: {Backend("web")}, rules: [{{host: shop.example}}]",
            Nginx("canary=true", Private));
        await AssertOutcomesAsync($"{Shop}admin -> 500", "http://other.example/ -> a/web", "http://unknown/ -> 404");

        Put("a/api", "Prefix /api api");

        await AssertOutcomesAsync($"{Shop}admin -> 404", $"{Shop}api -> a/api");
    }

    [Fact]
    public async Task Protected_regex_canary_without_operators_blocks_only_its_own_path()
    {
        PutSite();
        Put("b/app", "Prefix /b web");
        Put("b/canary", "ImplementationSpecific /b/admin web", "canary=true", "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}b/admin -> 500", $"{Shop}b/other -> b/web");
    }

    [Theory]
    [InlineData("auth-type=basic", "auth-secret=users")]
    [InlineData("auth-url=http://login.a.svc/check")]
    [InlineData("auth-url=http://$host/login")]
    public async Task Only_a_challenge_path_that_leads_to_a_solver_skips_the_login(params string[] login)
    {
        const string Solver = "cm-acme-http-solver-x7k2p";
        const string Challenge = ".well-known/acme-challenge/";
        await StartServiceAsync($"a/{Solver}");
        await StartServiceAsync("a/login", handler: context =>
        {
            context.Response.StatusCode = 401;
            return Task.CompletedTask;
        });
        var rule = Rule(
            "shop.example", $"ImplementationSpecific /{Challenge}token {Solver}", $"Exact /{Challenge}app web",
            $"Prefix /solver {Solver}", "Prefix / web");
        Put("a/login", "Prefix /login login");
        Put("a/canary", $"ImplementationSpecific /{Challenge}token api", "canary=true", "canary-weight=100");
        Cluster.PutIngress("a/site", $"rules: [{rule}]", Nginx([.. login, "default-backend=web"]));
        await AssertOutcomesAsync(
            $"{Shop}{Challenge}token -> a/{Solver}", $"{Shop}{Challenge}app -> 401", $"{Shop}{Challenge}other -> 401",
            $"{Shop}solver -> 401");

        Delete(Cluster.Informers.Services, $"a/{Solver}");
        await AssertOutcomesAsync($"{Shop}{Challenge}token -> 500");

        Cluster.PutIngress("a/site", $"rules: [{rule}]", Nginx([.. login, Private]));
        await AssertOutcomesAsync($"{Shop}{Challenge}token -> 403");
    }
}
