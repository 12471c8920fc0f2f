using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests that the requests of a protected path do not reach an unprotected rule instead.</summary>
public sealed class AccessBypassTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Private = "allowlist-source-range=192.0.2.1";

    public AccessBypassTests() => Cluster.ShareHosts();

    [Fact]
    public async Task Older_namespace_cannot_remove_a_protected_regex_with_a_literal_path()
    {
        Put("b/evil", "ImplementationSpecific /admin(/|$)(.*) web");
        PutSite();
        Put("a/admin", "ImplementationSpecific /admin(/|$)(.*) web", "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}admin/users -> 500");
        AssertProblem("a/site", "could receive the requests");

        Delete(Cluster.Informers.Ingress.Ingresses, "b/evil");

        await AssertOutcomesAsync($"{Shop}admin/users -> 403", $"{Shop} -> a/web");
    }

    [Fact]
    public async Task Older_namespace_cannot_remove_a_protected_path_with_a_regex_of_low_precedence()
    {
        Put("c/owner", "Prefix /c web");
        Cluster.PutIngress(
            "b/evil", $"rules: [{Rule("shop.example", "Prefix /admin web", "Prefix /(long|padding) web")}]",
            Nginx("use-regex=true"));
        PutSite();
        Put("a/admin", "Prefix /admin web", Private);

        await AssertOutcomesAsync($"{Shop}admin/users -> 500");
    }

    [Fact]
    public async Task Newer_namespace_cannot_turn_a_protected_regex_into_an_exact_path()
    {
        PutSite("use-regex=true");
        Put("a/admin", "Exact /admin web", Private);
        Put("b/evil", "Prefix /admin web");

        await AssertOutcomesAsync($"{Shop}admin -> 403", $"{Shop}ADMIN -> 403", $"{Shop}admin.php -> 403");
    }

    [Theory]
    [InlineData("ca")]
    [InlineData("missing")]
    public async Task Older_namespace_cannot_publish_the_Ingresses_that_rely_on_client_validation(string secret)
    {
        const string Challenge = ".well-known/acme-challenge/token";
        Cluster.PutNamedSecret("a/ca", ("ca.crt", Authority.CertificatePem));
        Put("b/evil", "Prefix /evil web");
        PutSite($"auth-tls-secret={secret}");
        Put("a/api", "Prefix /api api");
        Put("a/solver", $"Exact /{Challenge} api");

        await AssertOutcomesAsync($"{Shop}api -> 500", $"{Shop}evil -> b/web", $"{Shop}{Challenge} -> a/api");
        AssertProblem("a/api", "auth-tls annotations");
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
        Put("b/other", "Prefix /other web", Private);
        await AssertOutcomesAsync("http://unknown/admin -> a/web");

        Put("a/admin", "Prefix /admin web", Private);

        await AssertOutcomesAsync($"{Shop}admin -> 403", "http://unknown/admin -> 404", $"{Shop} -> a/web");
    }

    [Fact]
    public async Task Default_backend_for_unknown_hosts_does_not_outrank_a_regex_of_its_namespace()
    {
        Cluster.PutIngress("b/older", $"rules: [{Rule("", "Prefix /other web")}]");
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("web")}");
        Cluster.PutIngress(
            "a/admin", $"rules: [{Rule("", "Prefix /(admin|staff) web")}]", Nginx("use-regex=true", Private));

        await AssertOutcomesAsync("http://any/admin -> 403", "http://any/ -> a/web", "http://any/other -> b/web");
    }

    [Fact]
    public async Task Auth_url_does_not_use_the_root_path_of_a_wildcard_host()
    {
        Cluster.PutIngress("a/previews", $"rules: [{Rule("*.corp.example", "Prefix / api")}]");
        PutSite("auth-url=https://login.corp.example/check");

        await AssertOutcomesAsync($"{Shop} -> 500");
    }

    [Fact]
    public async Task Auth_url_does_not_use_the_protected_backend_in_place_of_an_untrusted_path()
    {
        Put("a/site", "Prefix /app web");
        Put("b/login", "Prefix /app/oauth2 web");
        Put("a/admin", "Prefix /app/admin web", "auth-url=https://$host/app/oauth2/auth");

        await AssertOutcomesAsync($"{Shop}app/admin -> 500");
        AssertProblem("a/admin", "add b/web to the Helm value ingress.authServices");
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
        AssertProblem("a/admin", "the path has no main Ingress");

        Put("a/main", path, "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}admin/users -> 403");
    }

    [Theory]
    [InlineData("Exact /cart web", "false")]
    [InlineData("Prefix /cart web", "true")]
    [InlineData("ImplementationSpecific /(cart|padding) web", "true")]
    public async Task Protected_canary_does_not_block_the_same_path_of_another_namespace(string path, string regex)
    {
        PutSite();
        Put("a/cart", "ImplementationSpecific /cart api");
        Put("b/evil", path, "canary=true", $"use-regex={regex}", Private);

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

    [Theory]
    [InlineData("/b/(admin|staff)", "false")]
    [InlineData("/b/(admin|staff)", "true")]
    [InlineData("/(b|c)/admin", "false")]
    public async Task Protected_regex_canary_does_not_fall_through_to_its_namespace_on_the_host_of_another(
        string pattern, string isRegex)
    {
        Put("a/site", "Prefix /shop web");
        Put("b/app", "Prefix /b web", $"use-regex={isRegex}");
        Put("b/canary", $"ImplementationSpecific {pattern} web", "canary=true", "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}b/admin -> 500", $"{Shop}shop -> a/web");
        AssertProblem("b/app", "canary b/canary");

        Put("b/main", $"ImplementationSpecific {pattern} web", "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}b/admin -> 403", $"{Shop}b/other -> b/web");
    }

    [Fact]
    public async Task Protected_regex_canary_without_operators_blocks_only_its_own_path()
    {
        PutSite();
        Put("b/app", "Prefix /b web");
        Put("b/canary", "ImplementationSpecific /b/admin web", "canary=true", "use-regex=true", Private);

        await AssertOutcomesAsync($"{Shop}b/admin -> 500", $"{Shop}b/other -> b/web");
    }

    [Fact]
    public async Task Paths_that_rank_below_the_root_path_of_the_owner_are_reported()
    {
        PutSite();
        Put("b/app", "Prefix /app web");
        Put("b/regex", "ImplementationSpecific /b/(one|two) web", "use-regex=true");
        await AssertOutcomesAsync($"{Shop}app -> b/web", $"{Shop}b/one -> b/web");
        Assert.Empty(Cluster.GetProblems("b/app").Concat(Cluster.GetProblems("b/regex")));

        Put("b/regex", "ImplementationSpecific /(one|two) web", "use-regex=true");

        await AssertOutcomesAsync($"{Shop}app -> a/web", $"{Shop}one -> a/web");
        AssertProblem("b/app", "the expression \"/(one|two)\" is too short");
        AssertProblem("b/regex", "ranks below the prefix \"/\" of namespace a");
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

    [Fact]
    public async Task Older_Ingress_does_not_take_over_a_shared_host_when_it_is_edited()
    {
        Cluster.PutIngress("b/old", $"rules: [{Rule("blog.example", "Prefix / web")}]");
        PutSite();
        await AssertOutcomesAsync($"{Shop} -> a/web");

        Put("b/old", "Prefix / web");

        await AssertOutcomesAsync($"{Shop} -> a/web");
        AssertProblem("b/old", "Ingress a/site uses it");
    }
}
