using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the protected paths that would lose requests to an older or longer path.</summary>
public sealed class ProtectedPathTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string UseRegex = "use-regex=true";
    private const string Private = "allowlist-source-range=192.0.2.1";
    private const string Hidden = "ProtectedPathHidden";
    private const string NotServed = "PathNotServed";

    private static readonly string[] Login = ["auth-type=basic", "auth-secret=users"];

    [Theory]
    [InlineData("false", "Prefix /", "Prefix /", "cart")]
    [InlineData("true", "Prefix /", "ImplementationSpecific /", "cart")]
    [InlineData("false", "Exact /admin", "Exact /admin", "admin")]
    [InlineData("false", "Prefix /admin/", "Prefix /admin", "admin/users")]
    [InlineData("false", "Prefix /admin", "ImplementationSpecific /admin", "admin/users")]
    [InlineData("false", "ImplementationSpecific /admin/", "Prefix /admin", "admin/users")]
    public async Task Login_precedes_an_identical_open_path_of_any_age(
        string isNginx, string open, string guarded, string target)
    {
        Cluster.ConfigureClass($"nginx-compatible={isNginx}");
        Put("a/older", $"{open} web");
        Put("a/login", $"{guarded} web", Login);
        Put("a/newer", $"{open} web");

        await AssertOutcomesAsync($"{Shop}{target} -> 401");
        Assert.Equal("a/web", await GetOutcomeAsync(Shop + target, LogIn));
        Assert.Empty(GetCodes("a/login"));
        Assert.Equal([NotServed], GetCodes("a/newer"));
        AssertProblem("a/older", "of Ingress a/login protects the same Service");

        Delete(Cluster.Informers.Ingress.Ingresses, "a/login");
        await AssertOutcomesAsync($"{Shop}{target} -> a/web");
    }

    [Theory]
    [InlineData("/(.*)", "/api", "api/users", "cart")]
    [InlineData("/.*", "/a", "a/users", "cart")]
    [InlineData("/?(.*)", "/api", "api", "cart")]
    [InlineData("/(.+)", "/a", "a", "cart")]
    [InlineData("/(.*)$", "/api", "api/", "")]
    [InlineData("/()(.*)", "/api", "api", "cart")]
    [InlineData("/app(/|$)(.*)", "/app/admin", "app/admin/users", "app/cart")]
    [InlineData("/app(?:/|$)(.*)", "/app/admin", "app/admin", "app")]
    [InlineData("/app($|/)(.*)", "/app/", "app/cart", null)]
    [InlineData("/APP(/|$)(.*)", "/app/admin", "app/admin", "app/cart")]
    [InlineData("/app/?(.*)", "/app/a", "app/a", "app/cart")]
    [InlineData("/app(/.*)?$", "/app/a", "app/a", "app/cart")]
    [InlineData("/(app/.*)", "/app/a", "app/a", "app/cart")]
    [InlineData(@"/v1\.0(/|$)(.*)", "/v1.0/a", "v1.0/a", "v1.0/cart")]
    [InlineData("/api(/|$)(.*)", "/api/v[0-9]+", "api/v1", "api/vx")]
    [InlineData("/api(/|$)(.*)", "/api$", "api", "api/users")]
    public async Task Login_precedes_an_open_catch_all_only_for_its_own_requests(
        string open, string guarded, string target, string? openTarget)
    {
        foreach (var isNginx in (string[])["true", "false"])
        {
            Cluster.ConfigureClass($"nginx-compatible={isNginx}");
            Put("a/open", $"ImplementationSpecific {open} web", UseRegex);
            Put("a/login", $"Prefix {guarded} web", Login);

            await AssertOutcomesAsync($"{Shop}{target} -> 401");
            Assert.Equal("a/web", await GetOutcomeAsync(Shop + target, LogIn));
            Assert.Empty(GetCodes("a/login"));
            if (openTarget is null)
                continue;
            await AssertOutcomesAsync($"{Shop}{openTarget} -> a/web");
            Assert.Empty(GetCodes("a/open"));
        }
    }

    [Theory]
    [InlineData("/(.*)", "/", "cart")]
    [InlineData("/*", "/", "")]
    [InlineData("/app(/|$)(.*)", "/app", "app")]
    [InlineData("/app/(.*)", "/app/", "app/cart")]
    public async Task Open_path_that_loses_all_requests_is_reported(string open, string guarded, string target)
    {
        foreach (var isNginx in (string[])["true", "false"])
        {
            Cluster.ConfigureClass($"nginx-compatible={isNginx}");
            Put("a/login", $"Prefix {guarded} web", Private);
            Put("a/open", $"ImplementationSpecific {open} web", UseRegex);

            await AssertOutcomesAsync($"{Shop}{target} -> 403");
            Assert.Empty(GetCodes("a/login"));
            Assert.Equal([NotServed], GetCodes("a/open"));
        }
    }

    [Fact]
    public async Task Expressions_that_differ_only_in_case_are_identical()
    {
        Put("a/login", "Prefix /Admin web", [.. Login, UseRegex]);
        Put("a/open", "Prefix /admin web", UseRegex);

        await AssertOutcomesAsync($"{Shop}admin -> 401", $"{Shop}Admin -> 401");
        Assert.Empty(GetCodes("a/login"));
        Assert.Equal([NotServed], GetCodes("a/open"));
    }

    [Theory]
    [InlineData("true", "401", "401")]
    [InlineData("false", "400", "a/web")]
    public async Task Protected_path_keeps_the_meaning_of_its_type(string isNginx, string otherCase, string longerName)
    {
        Cluster.ConfigureClass($"nginx-compatible={isNginx}");
        Put("a/open", "ImplementationSpecific /(.*) web", "rewrite-target=/$1");
        Put("a/login", "Prefix /api web", Login);

        await AssertOutcomesAsync(
            $"{Shop}API/users -> {otherCase}", $"{Shop}apis -> {longerName}", $"{Shop}%61pi/users -> 401");
        Assert.NotEqual("a/web", await GetOutcomeAsync($"{Shop}api;x/users"));
        Assert.NotEqual("a/web", await GetOutcomeAsync($"{Shop}x/..%2Fapi/users"));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task Longer_paths_keep_their_precedence_over_the_protected_path(string isNginx)
    {
        Cluster.ConfigureClass($"nginx-compatible={isNginx}");
        Put("a/open", "ImplementationSpecific /app(/|$)(.*) web", UseRegex);
        Put("a/login", "Prefix /app/a web", Login);
        Put("a/docs", "Prefix /app/a/documents web");
        Put("a/assets", "ImplementationSpecific /app/a/assets/(.*) web");
        Put("a/ping", "Prefix /app/a/ping api");
        Put("a/office", "Prefix /app/a/lan web", Private);
        Put("a/hidden", "Prefix /app/b api");
        Put("b/hidden", "Prefix /app/a/b web");

        await AssertOutcomesAsync(
            $"{Shop}app/a/x -> 401", $"{Shop}app/a/documents -> a/web", $"{Shop}app/a/ping -> a/api",
            $"{Shop}app/a/lan -> 403", $"{Shop}app/b -> a/web", $"{Shop}app/a/b -> 401",
            $"{Shop}app/a/assets/x -> a/web");
        Assert.Empty(GetCodes("a/login"));
        Assert.Equal([NotServed], GetCodes("a/hidden"));
    }

    [Fact]
    public async Task Requests_outside_of_the_catch_all_keep_their_order()
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/open", "Prefix /app(/|$)(.*) web", UseRegex);
        Put("a/login", "Prefix /app web", Login);
        Put("b/fruit", "Prefix /apple web");

        await AssertOutcomesAsync($"{Shop}app/x -> 401", $"{Shop}apple -> b/web", $"{Shop}apps -> 401");
    }

    [Fact]
    public async Task Login_precedes_nested_catch_alls()
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/outer", "Prefix /app(/|$)(.*) web", UseRegex);
        Put("a/login", "Prefix /app/a web", Login);
        Put("a/inner", "Prefix /app/a/b/.* web");
        Put("a/office", "Prefix /app/a/b/c web", Private);

        await AssertOutcomesAsync($"{Shop}app/a -> 401", $"{Shop}app/a/b/x -> a/web", $"{Shop}app/a/b/c -> 403");
    }

    [Theory]
    [InlineData("b/open", "Prefix /api web", "b/web")]
    [InlineData("b/open", "Prefix /(.*) web", "b/web")]
    [InlineData("a/open", "Prefix /api api", "a/api")]
    [InlineData("a/open", "Prefix /(.*) api", "a/api")]
    [InlineData("a/open", @"Prefix /.*\.json web", "a/web")]
    [InlineData("a/open", "Prefix /(api|v1)/(.*) web", "a/web")]
    public async Task Other_overlap_keeps_its_order_and_is_reported(string name, string open, string outcome)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put(name, open, UseRegex);
        Put("a/login", "Prefix /api web", Login);

        await AssertOutcomesAsync($"{Shop}api/users.json -> {outcome}");
        Assert.Equal([Hidden], GetCodes("a/login"));
    }

    [Theory]
    [InlineData("/api/")]
    [InlineData("/api/(.*)")]
    public async Task Login_applies_behind_a_catch_all_that_only_adds_a_slash(string open)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/open", $"Prefix {open} web", UseRegex);
        Put("a/login", "Prefix /api web", Login);

        await AssertOutcomesAsync($"{Shop}api/users -> 401");
        Assert.Empty(GetCodes("a/login"));
    }

    [Theory]
    [InlineData("/api", "false")]
    [InlineData("/api", "true")]
    [InlineData("/(.*)", "false")]
    [InlineData("/(.*)", "true")]
    public async Task Request_must_pass_the_controls_of_both_paths(string other, string isNginx)
    {
        Cluster.ConfigureClass($"nginx-compatible={isNginx}");
        string[] settings = ["denylist-source-range=127.0.0.2", "x-forwarded-prefix=/other", UseRegex];
        Put("a/other", $"ImplementationSpecific {other} web", [.. settings, "rewrite-target=/new"]);
        Put("a/login", "ImplementationSpecific /api web", [.. Login, UseRegex]);
        Put("a/public", "ImplementationSpecific /api/ping web", UseRegex);

        await AssertOutcomesAsync($"{Shop}api/users -> 401", $"{Shop}api/ping -> a/web");
        var lines = await GetLinesAsync($"{Shop}api/users", LogIn);
        Assert.StartsWith("GET /new", lines[0], StringComparison.Ordinal);
        Assert.DoesNotContain(lines, line => line.StartsWith("Authorization", StringComparison.OrdinalIgnoreCase));
        Assert.Equal([NotServed], GetCodes("a/login"));
        AssertProblem("a/login", "must pass the access controls of both");

        ClientAddress = "127.0.0.2";
        Assert.Equal("403", await GetOutcomeAsync($"{Shop}api/users", LogIn));

        ClientAddress = "127.0.0.1";
        Put("a/login", "ImplementationSpecific /api web", "auth-type=basic", "auth-secret=deleted", UseRegex);
        await AssertOutcomesAsync($"{Shop}api/users -> 500", $"{Shop}api/ping -> a/web");
    }

    [Theory]
    [InlineData("/api")]
    [InlineData("/(.*)")]
    public async Task Canary_of_a_weaker_path_does_not_avoid_the_login(string other)
    {
        Put("a/other", $"Prefix {other} web", "denylist-source-range=192.0.2.1", UseRegex);
        Put("a/canary", $"Prefix {other} api", "canary=true", "canary-by-header=Beta", UseRegex);
        Put("a/login", "Prefix /api web", [.. Login, UseRegex]);

        Assert.Equal("401", await GetOutcomeAsync($"{Shop}api/users", Header("Beta", "always")));
    }

    [Theory]
    [InlineData("b/open", "Prefix /api web", "b/web")]
    [InlineData("b/open", "Prefix /(.*) web", "b/web")]
    [InlineData("a/open", "Prefix /(.*) api", "a/api")]
    public async Task Broken_login_denies_no_requests_of_another_Service(string name, string open, string outcome)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put(name, open, UseRegex);
        Put("a/login", "Prefix /api web", "auth-type=basic", "auth-secret=deleted");

        await AssertOutcomesAsync($"{Shop}api/users -> {outcome}");
        Assert.Contains(Hidden, GetCodes("a/login"));
    }

    [Theory]
    [InlineData("a/docs", "Prefix /docs web", "403")]
    [InlineData("b/docs", "Prefix /docs web", "403")]
    [InlineData("a/docs", "Prefix /(.*) web", "403")]
    [InlineData("a/docs", "Prefix /api/users web", "a/web")]
    [InlineData("b/docs", "Prefix /(.*) web", "b/web")]
    public async Task Denied_location_stays_denied_when_the_paths_become_expressions(
        string name, string path, string outcome)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        PutSite("server-snippet=location /api { deny all; }");
        await AssertOutcomesAsync($"{Shop}api/users -> 403");

        Put(name, path, "rewrite-target=/");

        await AssertOutcomesAsync($"{Shop}api/users -> {outcome}");
        Assert.EndsWith("/web", await GetOutcomeAsync($"{Shop}news"), StringComparison.Ordinal);
        Assert.Equal(outcome == "b/web", GetCodes("a/site").Contains("SettingIgnored"));

        // The migration report lists this difference from ingress-nginx.
        var site = Cluster.Translate().Ingresses.Served[new Api.Meta.ObjectKey("a", "site")];
        Assert.Equal(outcome != "b/web", site.PathOverrides.Any(entry => !entry.Precedes));
    }

    [Fact]
    public async Task Open_exact_path_remains_an_exception_from_a_protected_prefix()
    {
        Put("a/open", "Exact / web");
        PutSite(Login);

        await AssertOutcomesAsync($"{Shop} -> a/web", $"{Shop}cart -> 401");
        Assert.Empty(Cluster.Translate().Ingresses.WithProblems);
    }

    [Fact]
    public async Task Open_root_path_precedes_the_default_backend_of_a_protected_Ingress()
    {
        Cluster.PutIngress(
            "a/login", $"defaultBackend: {Backend("web")}, rules: [{Rule("shop.example", "Prefix /admin web")}]",
            Nginx(Login));
        PutSite();

        await AssertOutcomesAsync($"{Shop} -> a/web", $"{Shop}admin -> 401");
    }

    [Theory]
    [InlineData("allowlist-source-range=127.0.0.0/8")]
    [InlineData("configuration-snippet=location /private { deny all; }")]
    public async Task Path_with_another_access_control_keeps_its_precedence_and_gains_the_login(string annotation)
    {
        PutSite(annotation);
        Put("a/login", "Prefix / web", Login);

        await AssertOutcomesAsync($"{Shop} -> 401");
        Assert.Equal([NotServed], GetCodes("a/login"));
    }

    [Theory]
    [InlineData("auth-type=basic", "auth-secret=missing")]
    [InlineData("auth-type=digest", "auth-secret=users")]
    [InlineData("allowlist-source-range=10.0.0/8")]
    [InlineData("auth-url=http://missing.a.svc.cluster.local/verify")]
    [InlineData("auth-url=http://$host/verify")]
    [InlineData("auth-url=http://shop.example/verify")]
    public async Task Broken_access_control_denies(params string[] annotations)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        foreach (var open in (string[])["/", "/(.*)"])
        {
            Put("a/open", $"Prefix {open} web", UseRegex);
            Put("a/login", "Prefix / web", annotations);

            await AssertOutcomesAsync($"{Shop}cart -> 500");
            Assert.DoesNotContain(Hidden, GetCodes("a/login"));
        }
    }

    [Fact]
    public async Task Login_in_front_of_a_redirect_takes_no_requests_from_a_site()
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/open", "Prefix /(.*) web", UseRegex);
        Put("a/login", "Prefix / web", [.. Login, "permanent-redirect=https://new.example/"]);

        await AssertOutcomesAsync($"{Shop}cart -> a/web");
        Assert.Contains(Hidden, GetCodes("a/login"));
    }

    [Fact]
    public async Task Path_stays_closed_while_the_controller_loads_another_Secret()
    {
        Cluster.PutPendingSecret("a/staff");
        PutSite();

        Put("a/login", "Prefix / web", "auth-type=basic", "auth-secret=staff");
        await AssertOutcomesAsync($"{Shop} -> 500");

        Put("a/login", "Prefix / web");
        Cluster.PutPolicy("a/policy", "login", "basicAuth: {secretRef: {name: staff}}");
        await AssertOutcomesAsync($"{Shop} -> 500");

        Cluster.PutNamedSecret("a/staff", ("auth", $"ann:{PasswordHash}"));
        await AssertOutcomesAsync($"{Shop} -> 401");
    }

    [Fact]
    public async Task Login_server_on_the_same_host_denies_until_it_is_served()
    {
        await StartServiceAsync("a/auth", handler: context =>
        {
            context.Response.StatusCode = 401;
            return Task.CompletedTask;
        });
        PutSite();
        Put("a/login", "Prefix / web", "auth-url=http://$host/oauth2/auth");
        await AssertOutcomesAsync($"{Shop} -> 500");

        Put("a/auth", "Prefix /oauth2 auth");

        await AssertOutcomesAsync($"{Shop} -> 401");
    }

    [Theory]
    [InlineData("sourceRanges: {allow: [192.0.2.1/32]}", "403")]
    [InlineData("directResponse: {statusCode: 404}", "404")]
    [InlineData("directResponse: {statusCode: 204}", "a/web")]
    [InlineData("compression: {}", "a/web")]
    public async Task TrafficPolicy_counts_if_it_refuses_clients(string policy, string outcome)
    {
        Put("a/open", "Prefix /(.*) web", UseRegex);
        Put("a/api", "Prefix /api web");
        await AssertOutcomesAsync($"{Shop}api -> a/web");

        Cluster.PutPolicy("a/policy", "api", policy);

        await AssertOutcomesAsync($"{Shop}api -> {outcome}", $"{Shop}cart -> a/web");
    }

    [Theory]
    [InlineData("auth-type=basic auth-secret=users", "401")]
    [InlineData("allowlist-source-range=192.0.2.0/24", "403")]
    public async Task Protection_of_the_class_does_not_hide_that_of_a_path(string annotations, string outcome)
    {
        Cluster.PutPolicy(
            "edge/all", null, "sourceRanges: {allow: [127.0.0.0/8]}, ingressOverrides: {allowList: true}");
        Cluster.PutClass(
            "clarion", "ingressclass.kubernetes.io/is-default-class: 'true'",
            "controller: clarion-lb.dev/ingress, parameters: {apiGroup: clarion-lb.dev, kind: TrafficPolicy, "
                + "name: all, namespace: edge, scope: Namespace}");
        PutSite();

        // The allow list replaces that of the class, so it would admit clients that the older path rejects.
        Put("a/login", "Prefix / web", annotations.Split(' '));

        await AssertOutcomesAsync($"{Shop} -> {outcome}");
    }

    [Theory]
    [InlineData("/app", "/app")]
    [InlineData("/(.*)", "/app")]
    [InlineData("/app(/|$)(.*)", "/app")]
    public async Task Canary_and_alias_are_behind_the_login(string open, string guarded)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Put("a/open", $"Prefix {open} web", UseRegex, "server-alias=alias.example");
        Put("a/login", $"Prefix {guarded} web", Login);
        Put("a/canary", $"Prefix {guarded} api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync($"{Shop}app/x -> 401", "http://alias.example/app/x -> 401");
        Assert.Equal("a/api", await GetOutcomeAsync($"{Shop}app/x", LogIn));
        Assert.Equal("a/api", await GetOutcomeAsync($"{Shop}apps", LogIn));
        Assert.Empty(GetCodes("a/canary"));
    }

    [Fact]
    public async Task Canary_of_the_catch_all_gets_no_protected_requests_and_a_protected_canary_takes_none()
    {
        Put("a/open", "Prefix /(.*) web", UseRegex);
        Put("a/canary", "Prefix /(.*) api", "canary=true", "canary-weight=100");
        Put("a/login", "Prefix /api web", Login);
        Put("a/test", "Prefix /(.*) web", [.. Login, "canary=true", "canary-weight=100"]);

        await AssertOutcomesAsync($"{Shop}api -> 401", $"{Shop}cart -> a/api");
        Assert.Equal("a/web", await GetOutcomeAsync($"{Shop}api", LogIn));
    }

    [Fact]
    public async Task Other_tenant_of_a_host_neither_gains_nor_loses_requests()
    {
        Cluster.AssignDomains("shop.example=a+b");
        Put("a/open", "Prefix /app(/|$)(.*) web", UseRegex);
        Put("b/hidden", "Prefix /app(.*) web", UseRegex);
        Put("b/blog", "Prefix /blog web");
        Put("a/login", "ImplementationSpecific /app web", Login);
        Put("a/blog", "Prefix /blog web", Login);

        await AssertOutcomesAsync($"{Shop}app/x -> 401", $"{Shop}apps -> b/web", $"{Shop}blog -> b/web");
    }

    private List<string> GetCodes(string ingress) =>
        Cluster.GetProblems(ingress).ConvertAll(problem => problem.Split(':')[0]);
}
