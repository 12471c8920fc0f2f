using Clarion.Translation.Inputs;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the annotations for redirects, regular expressions, aliases, canaries and CORS.</summary>
public sealed class RoutingAnnotationTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";

    [Fact]
    [Covers("ssl-redirect force-ssl-redirect")]
    public async Task Redirect_to_HTTPS_is_decided_for_each_Ingress()
    {
        PutTlsSite("ssl-redirect=false");
        Put("a/api", "Prefix /api api");
        Cluster.PutIngress("a/blog", $"rules: [{Rule("blog", "Prefix / web")}]", Nginx("force-ssl-redirect=true"));

        await AssertOutcomesAsync(
            $"{Shop} -> a/web", $"{Shop}api -> 308 https://shop.example/api", "http://blog/a -> 308 https://blog/a");
    }

    [Theory]
    [Covers("permanent-redirect permanent-redirect-code temporal-redirect temporal-redirect-code")]
    [InlineData("301 https://new.example/x", "permanent-redirect=https://new.example/x")]
    [InlineData("308 http://new/a?b", "permanent-redirect=http://new$request_uri", "permanent-redirect-code=308")]
    [InlineData("302 https://new.example/", "temporal-redirect=https://new.example/")]
    [InlineData("307 https://new.example/", "temporal-redirect=https://new.example/", "temporal-redirect-code=307")]
    public async Task Fixed_redirect_replaces_the_backend(string expected, params string[] annotations)
    {
        PutSite(annotations);

        await AssertOutcomesAsync($"{Shop}a?b -> {expected}");
    }

    [Fact]
    [Covers("app-root")]
    public async Task App_root_of_the_oldest_Ingress_redirects_only_the_root_path()
    {
        PutSite();
        Put("a/app", "Prefix /app api", "app-root=/app");
        Put("b/other", "Prefix /other web", "app-root=/other");

        await AssertOutcomesAsync($"{Shop}?q -> 302 {Shop}app", $"{Shop}x -> a/web", $"{Shop}app -> a/api");
        AssertProblem("b/other", "app-root is not used");
        Assert.Empty(Cluster.GetProblems("a/app"));
    }

    [Fact]
    [Covers("from-to-www-redirect")]
    public async Task Www_redirect_works_in_both_directions_and_uses_the_certificate_of_its_host()
    {
        Cluster.PutSecret("a/www", Authority.Issue("www.shop.example"));
        Cluster.PutIngress(
            "a/site",
            "tls: [{hosts: [www.shop.example], secretName: www}], "
                + $"rules: [{Rule("shop.example", "Prefix / web")}, {Rule("www.blog", "Prefix / web")}]",
            Nginx("from-to-www-redirect=true"));

        await AssertOutcomesAsync(
            "https://www.shop.example/a?b -> 308 https://shop.example/a?b", "http://blog/ -> 308 http://www.blog/");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    [Covers("server-alias")]
    public async Task Alias_serves_the_whole_host_with_the_access_controls_of_other_Ingresses()
    {
        PutSite("server-alias=store.example,*.store.example");
        await AssertOutcomesAsync("http://store.example/admin -> a/web", "http://x.store.example/ -> a/web");

        Put("a/admin", "Prefix /admin api", "allowlist-source-range=192.0.2.0/24");

        await AssertOutcomesAsync("http://store.example/admin -> 403");
    }

    [Theory]
    [Covers("rewrite-target x-forwarded-prefix")]
    [InlineData("/app(/|$)(.*)", "/$2", "APP/x/y?q=1", "/x/y?q=1")]
    [InlineData("/app", "/", "app/x", "/")]
    [InlineData("/app", "/new/$1", "app/x", "/new/")]
    public async Task Rewrite_replaces_the_path(string path, string target, string request, string expected)
    {
        Put("a/site", $"ImplementationSpecific {path} web", $"rewrite-target={target}", "x-forwarded-prefix=/app");

        var lines = await GetLinesAsync(Shop + request);

        Assert.Equal($"GET {expected} HTTP/1.1", lines[0]);
        Assert.Contains("X-Forwarded-Prefix: /app", lines);
    }

    [Fact]
    [Covers("use-regex")]
    public async Task Regex_applies_to_the_host_and_the_longest_expression_wins()
    {
        Put("a/site", "ImplementationSpecific /shop web");
        Put("a/items", "ImplementationSpecific /shop/[0-9]+ api");
        Put("b/other", "Prefix /other web");
        AssertProblem("a/items", "matched literally");

        Put("a/regex", "ImplementationSpecific /o.* web", "use-regex=true");

        await AssertOutcomesAsync(
            $"{Shop}SHOPPING -> a/web", $"{Shop}Shop/12/x -> a/api", $"{Shop}x/shop -> 404", $"{Shop}other -> b/web",
            $"{Shop}OTHER -> a/web");
        Assert.Empty(Cluster.GetProblems("a/items"));
    }

    [Fact]
    public async Task Regexes_of_a_newer_namespace_keep_their_order()
    {
        PutSite();
        Put("b/app", "Prefix /b/app web");
        Put("b/canary", "Prefix /b/app web", "canary=true", "canary-by-header=X");
        Put("b/admin", "ImplementationSpecific /b/[a-z]+/admin web", "use-regex=true", "allowlist-source-range=::2");

        await AssertOutcomesAsync($"{Shop}b/app/admin -> 403", $"{Shop}b/app/x -> b/web");
        Assert.Equal("403", await GetOutcomeAsync($"{Shop}b/app/admin", Header("X", "always")));
    }

    [Theory]
    [InlineData("/admin/(?!x)", "RE2")]
    [InlineData("/admin/[a-z]{500}", "LimitExceeded")]
    public async Task Protected_regex_that_cannot_be_served_blocks_its_prefix(string path, string cause)
    {
        Cluster.Limits = new NamespaceLimits(10_000);
        PutSite();
        Put("a/admin", $"ImplementationSpecific {path} api", "use-regex=true", "allowlist-source-range=127.0.0.1");

        await AssertOutcomesAsync($"{Shop}Admin/a -> 500", $"{Shop}a -> a/web");
        AssertProblem("a/admin", cause);
    }

    [Theory]
    [Covers("canary canary-by-header canary-by-header-value canary-by-header-pattern canary-by-cookie")]
    [InlineData("X", "always", "a/api", "canary-by-header=X")]
    [InlineData("X", "never", "a/web", "canary-by-header=X", "canary-weight=100")]
    [InlineData("X", "other", "a/api", "canary-by-header=X", "canary-weight=100")]
    [InlineData("X", "beta", "a/api", "canary-by-header=X", "canary-by-header-value=beta")]
    [InlineData("X", "always", "a/web", "canary-by-header=X", "canary-by-header-value=beta")]
    [InlineData("X", "a-v2-b", "a/api", "canary-by-header=X", "canary-by-header-pattern=v[0-9]")]
    [InlineData("Cookie", "a=b; c=always; d=e", "a/api", "canary-by-cookie=c")]
    [InlineData("Cookie", "abc=always", "a/web", "canary-by-cookie=c")]
    [InlineData("Cookie", "c=never", "a/web", "canary-by-cookie=c", "canary-weight=100")]
    public async Task Canary_is_selected_by_header_then_cookie_then_weight(
        string name, string value, string expected, params string[] annotations)
    {
        Put("a/canary", "Prefix / api", ["canary=true", .. annotations]);
        PutSite();

        Assert.Equal(expected, await GetOutcomeAsync(Shop, Header(name, value)));
        Assert.Empty(Cluster.GetProblems("a/canary"));
    }

    [Fact]
    [Covers("canary-weight canary-weight-total")]
    public async Task Canary_receives_its_share_of_the_total_weight()
    {
        PutSite();
        Put("a/canary", "Prefix / api", "canary=true", "canary-weight=500", "canary-weight-total=1000");
        var outcomes = new HashSet<string>();

        for (var i = 0; i < 64 && outcomes.Count < 2; i++)
            outcomes.Add(await GetOutcomeAsync(Shop));

        Assert.Equal(["a/api", "a/web"], outcomes.Order());
    }

    [Fact]
    public async Task Canary_inherits_access_controls_and_is_not_served_alone()
    {
        Put("a/canary", "Prefix / api", "canary=true", "canary-weight=100");
        Put("a/typo", "Prefix /typo api", "canary=yes");
        await AssertOutcomesAsync($"{Shop} -> 404", $"{Shop}typo -> 404");

        PutSite("auth-type=basic", "auth-secret=users");

        await AssertOutcomesAsync($"{Shop} -> 401");
        Assert.Equal("a/api", await GetOutcomeAsync(Shop, LogIn));

        Put("a/canary", "Prefix / api", "canary=true", "canary-weight=100", "allowlist-source-range=192.0.2.1");

        Assert.Equal("a/web", await GetOutcomeAsync(Shop, LogIn));
        AssertProblem("a/canary", "receives no requests");
    }

    [Theory]
    [InlineData("Prefix /api", "Prefix /api", "false")]
    [InlineData("Prefix /api/", "Prefix /api", "false")]
    [InlineData("Prefix /api", "Prefix /api/", "false")]
    [InlineData("Prefix /%61pi", "Prefix /api", "false")]
    [InlineData("ImplementationSpecific /api/", "Prefix /api/", "false")]
    [InlineData("Prefix /api", "Prefix /api", "true")]
    public async Task Canary_of_a_protected_path_that_has_lost_a_conflict_does_not_join_the_open_path(
        string openPath, string protectedPath, string usesRegex)
    {
        Put("a/older", $"{openPath} web", $"use-regex={usesRegex}");
        Put("a/staff", $"{protectedPath} api", "auth-type=basic", "auth-secret=users");
        Put("a/canary", $"{protectedPath} api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync($"{Shop}api/users -> a/web");
        AssertProblem("a/canary", "the protected Ingress a/staff");
    }

    [Fact]
    public async Task Canary_joins_a_protected_path_that_has_won_a_conflict()
    {
        Put("a/older", "Prefix /api web", "auth-type=basic", "auth-secret=users");
        Put("a/open", "Prefix /api/ web");
        Put("a/canary", "Prefix /api api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync($"{Shop}api/users -> 401");
        Assert.Equal("a/api", await GetOutcomeAsync($"{Shop}api/users", LogIn));
    }

    [Fact]
    [Covers("enable-cors cors-allow-origin cors-allow-methods cors-allow-headers cors-allow-credentials "
        + "cors-expose-headers cors-max-age")]
    public async Task Cors_preflight_is_answered_before_the_login()
    {
        string[] annotations =
        [
            "enable-cors=true", "cors-allow-origin=https://app.example", "cors-allow-methods=PUT", "cors-max-age=7",
            "cors-allow-headers=X-A", "cors-expose-headers=X-B", "auth-type=basic", "auth-secret=users",
        ];
        PutSite(annotations);
        Assert.Equal("204|https://app.example|PUT|X-A|true|X-B|7", await SendPreflightAsync("https://app.example"));
        Assert.Equal("204||||||", await SendPreflightAsync("https://evil.example"));

        PutSite([.. annotations, "cors-allow-credentials=false"]);

        Assert.Equal("204|https://app.example|PUT|X-A||X-B|7", await SendPreflightAsync("https://app.example"));
    }

    private async Task<string> SendPreflightAsync(string origin)
    {
        using var response = await SendAsync(Shop, request =>
        {
            request.Method = HttpMethod.Options;
            request.Headers.Add("Origin", origin);
            request.Headers.Add("Access-Control-Request-Method", "PUT");
        });
        string[] names =
            ["Allow-Origin", "Allow-Methods", "Allow-Headers", "Allow-Credentials", "Expose-Headers", "Max-Age"];
        var values = names.Select(name => GetHeader(response, $"Access-Control-{name}"));
        return $"{(int)response.StatusCode}|{string.Join('|', values)}";
    }
}
