using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the locations, rewrites and source ranges of snippets, and their reach on a shared host.</summary>
public sealed class SnippetLocationTests : AnnotationTest
{
    private const string Url = "http://shop.example";
    private const string Challenge = "/.well-known/acme-challenge/token";
    private const string Solver = "cm-acme-http-solver-1";

    private const string Nextcloud = """
        server_tokens off;
        proxy_hide_header X-Powered-By;
        rewrite ^/.well-known/webfinger /index.php/.well-known/webfinger last;
        rewrite ^/.well-known/nodeinfo /index.php/.well-known/nodeinfo last;
        rewrite ^/.well-known/host-meta /public.php?service=host-meta last;
        rewrite ^/.well-known/host-meta.json /public.php?service=host-meta-json;
        location = /.well-known/carddav { return 301 $scheme://$host/remote.php/dav; }
        location = /.well-known/caldav { return 301 $scheme://$host/remote.php/dav; }
        location = /robots.txt { allow all; log_not_found off; access_log off; }
        location ~ ^/(?:build|tests|config|lib|3rdparty|templates|data)/ { deny all; }
        location ~ ^/(?:autotest|occ|issue|indie|db_|console) { deny all; }
        """;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.ConfigureClass("nginx-compatible=true");
    }

    [Fact]
    public async Task Snippet_of_Nextcloud_works_unchanged()
    {
        PutSite($"server-snippet={Nextcloud}");

        await AssertOutcomesAsync(
            $"{Url}/index.php/apps/files/ -> a/web", $"{Url}/remote.php/dav/files/ann/data/a%20b -> a/web",
            $"{Url}/.well-known/caldav?a=b -> 301 {Url}/remote.php/dav", $"{Url}/config/config.php -> 403",
            $"{Url}/occ -> 403", $"{Url}/robots.txt -> 404");
        Assert.Equal(
            "GET /index.php/.well-known/webfinger?resource=a HTTP/1.1",
            (await GetLinesAsync($"{Url}/.well-known/webfinger?resource=a"))[0]);
        Assert.Equal(
            "GET /public.php?service=host-meta HTTP/1.1", (await GetLinesAsync($"{Url}/.well-known/host-meta"))[0]);
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Theory]
    [InlineData("location ~* ^/admin { deny all; return 403; }", "/Admin/users", "403")]
    [InlineData("location /cool/getMetrics { deny all; return 403; }", "/cool/getMetrics", "403")]
    [InlineData("location /browser/dist/admin/admin.html { deny all; }", "/browser/dist/admin/admin.html", "403")]
    [InlineData("location /trap { return 444; }", "/trap", "403")]
    public async Task Location_denies_only_its_paths(string snippet, string path, string outcome)
    {
        PutSite($"server-snippet={snippet}");

        await AssertOutcomesAsync($"{Url}{path} -> {outcome}", $"{Url}/cool/ws -> a/web");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Location_gets_the_path_that_a_prefix_with_a_slash_would_redirect()
    {
        PutSite("server-snippet=location /api { return 403; }");
        Put("a/api", "Prefix /api/ api");

        await AssertOutcomesAsync($"{Url}/api -> 403", $"{Url}/api/users -> a/api");
    }

    [Theory]
    [InlineData("location /admin/ { deny all; return 403; }")]
    [InlineData("location ~ ^/admin/ { deny all; }")]
    [InlineData("location = /admin/users { internal; }")]
    [InlineData("location /admin { allow 127.0.0.1; deny all; }", "configuration-snippet")]
    public async Task No_spelling_of_a_denied_path_reaches_the_backend(string snippet, string name = "server-snippet")
    {
        string[] paths =
        [
            "/admin/users", "/ADMIN/users", "//admin/users", "/admin%2Fusers", "/admin;a/users", "/a/..;/admin/users",
            "/a/..%5Cadmin/users", "/admin/users/", "/admin//users",
        ];
        PutSite($"{name}={snippet}");

        foreach (var path in paths)
            Assert.StartsWith("40", await GetOutcomeAsync(Url + path), StringComparison.Ordinal);
        await AssertOutcomesAsync($"{Url}/shop/admin/users -> a/web");
    }

    [Theory]
    [InlineData("^/admin$", "/admin%0a", "/admin%0ab")]
    [InlineData(@"\.php$", "/a/b.php%0A", "/a/%C3%BC.txt")]
    [InlineData(@"^/w\s", "/w%09", "/wx%09")]
    [InlineData(@"[\x80-\xff]y", "/%ffy", "/%ffz")]
    [InlineData("^/v/../x", "/v/%C3%BC/x", "/v/%C3%BC/y")]
    public async Task Denied_expression_also_covers_the_bytes_of_a_path(string pattern, string denied, string served)
    {
        PutSite($"server-snippet=location ~ {pattern} {{ deny all; }}");

        await AssertOutcomesAsync($"{Url}{denied} -> 400", $"{Url}{served} -> a/web");
    }

    [Fact]
    public async Task Rewrite_out_of_the_challenge_directory_does_not_avoid_HTTPS()
    {
        PutSite("force-ssl-redirect=true", "server-snippet=rewrite ^/.*/(.*)$ /$1 last;");

        Assert.StartsWith("308", await GetOutcomeAsync(Url + Challenge), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rewritten_path_gets_its_own_protections()
    {
        PutSite("server-snippet=rewrite ^/go(/.*)$ $1; rewrite ^/up/a(.*) /$1/api; location /secret { deny all; }");
        Put("a/api", "Prefix /api api", "auth-type=basic", "auth-secret=users");

        await AssertOutcomesAsync(
            $"{Url}/go/cart -> a/web", $"{Url}/go/api -> 401", $"{Url}/go/API -> 400", $"{Url}/go/secret -> 403",
            $"{Url}/up/a.. -> 404");
        Assert.Equal("a/api", await GetOutcomeAsync($"{Url}/go/api", LogIn));
    }

    [Fact]
    public async Task Oldest_server_snippet_applies_to_its_host_and_a_later_one_to_its_Ingress()
    {
        Put("a/a", "Prefix / web", "server-snippet=more_set_headers X-A:1; location ~ /env$ { deny all; }");
        Put("a/b", "Prefix /api api", "server-snippet=location ~ /debug { return 404; } rewrite /old$ /new redirect;");

        await AssertOutcomesAsync(
            $"{Url}/api/env -> 403", $"{Url}/api/debug -> 404", $"{Url}/debug -> a/web",
            $"{Url}/api/old -> 302 {Url}/new", $"{Url}/old -> a/web");
        using var response = await SendAsync($"{Url}/api");
        Assert.Equal("1", GetHeader(response, "X-A"));
        Assert.Empty(Cluster.GetProblems("a/a").Concat(Cluster.GetProblems("a/b")));
    }

    [Theory]
    [InlineData("use-regex=false", "403", null)]
    [InlineData("configuration-snippet=allow all;", "403", "they stay denied")]
    [InlineData("denylist-source-range=192.0.2.1", "403", "they stay denied")]
    [InlineData("allowlist-source-range=127.0.0.1", "a/api", "admits clients that a server-snippet denies")]
    public async Task Only_an_annotation_replaces_the_allow_list_of_the_host(
        string annotation, string outcome, string? problem)
    {
        PutSite("server-snippet=allow 192.0.2.0/24; deny all;");
        Put("a/api", "Prefix /api api", annotation);

        await AssertOutcomesAsync($"{Url}/ -> 403", $"{Url}/api/users -> {outcome}");
        if (problem is null)
            Assert.Empty(Cluster.GetProblems("a/api"));
        else
            AssertProblem("a/api", problem);
    }

    [Theory]
    [InlineData("allowlist-source-range=192.0.2.1", "403")]
    [InlineData("denylist-source-range=127.0.0.1", "403")]
    [InlineData("auth-type=basic", "401")]
    public async Task Allow_does_not_widen_another_control(string annotation, string outcome)
    {
        string[] secret = outcome == "401" ? ["auth-secret=users"] : [];
        PutSite(
            [annotation, .. secret, "server-snippet=allow all;", "configuration-snippet=allow 127.0.0.1; deny all;"]);

        await AssertOutcomesAsync($"{Url}/ -> {outcome}");
    }

    [Fact]
    public async Task Unsupported_server_snippet_closes_its_host_except_for_the_solver()
    {
        await StartServiceAsync($"a/{Solver}");
        Cluster.PutIngress(
            "a/site", $"rules: [{Rule("shop.example", "Prefix / web", $"Exact {Challenge}1 {Solver}")}]",
            Nginx("server-snippet=if ($cookie_a) { return 403; }"));
        Put("a/api", "Prefix /api api");
        Put("a/solver", $"Exact {Challenge}2 {Solver}");
        Put("a/impostor", $"Exact {Challenge}3 api");

        await AssertOutcomesAsync(
            $"{Url}{Challenge}3 -> 500", $"{Url}/ -> 500", $"{Url}/api -> 500", $"{Url}{Challenge}1 -> a/{Solver}",
            $"{Url}{Challenge}2 -> a/{Solver}");
        AssertProblem("a/api", "server-snippet of Ingress a/site");
        Assert.Empty(Cluster.GetProblems("a/solver"));
    }

    [Fact]
    public async Task Missing_Secret_of_the_Ingress_with_the_snippet_does_not_close_the_host()
    {
        PutSite("auth-type=basic", "auth-secret=missing", "server-snippet=deny 192.0.2.1;");
        Put("a/api", "Prefix /api api");

        await AssertOutcomesAsync($"{Url}/ -> 500", $"{Url}/api -> a/api");
    }

    [Fact]
    public async Task Prefix_that_loses_to_the_expressions_still_denies_and_is_otherwise_reported()
    {
        PutSite("use-regex=true", "server-snippet=location /admin { deny all; } location /old { return 301 /new; }");

        await AssertOutcomesAsync($"{Url}/admin -> 403", $"{Url}/ADMIN -> 400", $"{Url}/old -> a/web");
        Assert.Single(Cluster.GetProblems("a/site"));
        AssertProblem("a/site", "take precedence over location \"/old\"");
    }

    [Fact]
    public async Task Prefix_that_loses_to_the_expressions_denies_for_any_number_of_Services()
    {
        string[] paths = [.. Enumerable.Range(0, 40).Select(i => $"Prefix /p{i} s{i}"), "Prefix /(.*) web"];
        Cluster.PutIngress(
            "a/site", $"rules: [{Rule("shop.example", paths)}]",
            Nginx("use-regex=true", "server-snippet=location /admin { deny all; }"));

        await AssertOutcomesAsync($"{Url}/admin/users -> 403", $"{Url}/cart -> a/web");
    }

    [Fact]
    public async Task Rewritten_path_is_not_an_authorization_server()
    {
        Put("a/login", "Prefix /check api", "server-snippet=rewrite ^/check$ /check/real;");
        PutSite("auth-url=http://$host/check");

        await AssertOutcomesAsync($"{Url}/ -> 500");
    }

    [Fact]
    public async Task Location_responds_with_its_text_and_headers()
    {
        PutSite("server-snippet=add_header X-A 1; location = /robots.txt { return 200 \"Disallow: /\"; }");

        using var response = await SendAsync($"{Url}/robots.txt");

        Assert.Equal("Disallow: /", await response.Content.ReadAsStringAsync(Cancellation));
        Assert.Equal("text/plain", response.Content.Headers.ContentType?.MediaType);
        Assert.Equal("1", GetHeader(response, "X-A"));
    }

    [Fact]
    public async Task Annotations_accept_the_forms_that_nginx_accepts()
    {
        PutSite("server-alias=one.example two.example", "permanent-redirect=https://new.example$uri");

        await AssertOutcomesAsync("http://two.example/a/b?c=d -> 301 https://new.example/a/b");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }
}
