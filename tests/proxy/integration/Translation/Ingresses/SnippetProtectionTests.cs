using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Checks that conditions, rewrites and closed locations admit no client that nginx rejects.</summary>
public sealed class SnippetProtectionTests : AnnotationTest
{
    private const string Url = "http://shop.example";
    private const string Strip = "configuration-snippet=rewrite ^/old/(.*)$ /$1 break;";

    [Theory]
    [InlineData("$request_uri ~ ^/admin", "/admin", "/%61dmin", "//admin", "/x/../admin")]
    [InlineData("$uri ~ ^/admin$", "/admin", "/%61dmin", "//admin", "/admin%0a")]
    [InlineData("$request_uri !~ ^/public", "/admin", "/public/../admin", "/public/%2e%2e/admin")]
    public async Task Other_spelling_does_not_avoid_a_denial(string condition, params string[] targets)
    {
        PutSite($"configuration-snippet=if ({condition}) {{ return 403; }}");
        foreach (var isCompatible in (string[])["true", "false"])
        {
            Cluster.ConfigureClass($"nginx-compatible={isCompatible}");
            Assert.Equal("a/web", await GetOutcomeAsync($"{Url}/public/a%20b"));
            foreach (var target in targets)
                Assert.Equal($"{target} 403", $"{target} {await GetVerbatimOutcomeAsync(target)}");
        }
    }

    [Theory]
    [InlineData("/old/admin")]
    [InlineData("/ADMIN")]
    [InlineData("/x/..;/admin")]
    public async Task Other_Ingress_does_not_avoid_a_condition(string target)
    {
        PutSite(Strip);
        Put("a/admin", "Prefix /admin web", "configuration-snippet=if ($http_x_key != secret) { return 403; }");

        Assert.Equal("400", await GetVerbatimOutcomeAsync(target));
        Assert.Equal("a/web", await GetOutcomeAsync(Url + target, Header("X-Key", "secret")));
    }

    [Theory]
    [InlineData("$request_method = OPTIONS", "a/web")]
    [InlineData("$uri ~ ^/metrics", "a/web")]
    [InlineData("$uri ~ ^/login", "500")]
    [InlineData("$http_x_key != secret", "500")]
    public async Task Login_server_is_unusable_if_a_condition_could_replace_its_response(string test, string expected)
    {
        Put("a/login", "Prefix /login api", $"configuration-snippet=if ({test}) {{ return 403; }}");
        PutSite("auth-url=http://$host/login");

        Assert.Equal(expected, await GetOutcomeAsync(Url));
    }

    [Fact]
    public async Task Login_server_gets_the_cookie_that_its_response_replaces()
    {
        await StartServiceAsync("a/login", handler: context =>
        {
            context.Response.Headers["X-Cookie"] = $"{context.Request.Headers.Cookie}; user=ann";
            return Task.CompletedTask;
        });
        PutSite(
            "auth-url=http://login.a.svc/",
            "configuration-snippet=auth_request_set $c $upstream_http_x_cookie; proxy_set_header Cookie $c;");

        Assert.Contains("Cookie: id=1; user=ann", await GetLinesAsync(Url, Header("Cookie", "id=1")));
    }

    [Fact]
    public async Task Condition_of_a_server_snippet_applies_to_its_host_and_that_of_a_location_to_its_Ingress()
    {
        PutSite(
            "server-snippet=if ($http_user_agent ~* crawler) { return 403; }",
            "configuration-snippet=if ($http_x_key != secret) { return 404; }");
        Put("b/other", "Prefix /other web");

        await AssertOutcomesAsync($"{Url}/ -> 404", $"{Url}/other -> b/web");
        Assert.Equal("a/web", await GetOutcomeAsync(Url, Header("X-Key", "secret")));
        Assert.Equal("403", await GetOutcomeAsync($"{Url}/other", Header("User-Agent", "Crawler")));
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Header_with_underscores_meets_a_condition_only_if_the_backend_gets_it()
    {
        const string Denial = "if ($http_x_debug) { return 403; }";
        PutSite($"server-snippet={Denial}");
        Assert.Equal("a/web", await GetOutcomeAsync(Url, Header("X_Debug", "1")));

        PutSite($"server-snippet=underscores_in_headers on; {Denial}");
        Assert.Equal("403", await GetOutcomeAsync(Url, Header("X_Debug", "1")));
    }

    [Theory]
    [InlineData("if ($remote_addr != 192.0.2.1) { return 403; }")]
    [InlineData("if ($host = $http_origin) { return 403; }")]
    [InlineData("if ($uri ~ ^/a) { set $deny 1; }")]
    [InlineData("if ($uri ~ ^/a) { deny all; }")]
    [InlineData("if ($uri ~ ^/a) { }")]
    [InlineData("if ($uri ~ ^/(?!a)) { return 403; }")]
    [InlineData("if ($host ~ ^www(.*)) { return 301 https://$1/; }")]
    [InlineData("if (-f /a) { return 403; }")]
    [InlineData("if () { return 403; }")]
    [InlineData("if ( { return 403; }")]
    [InlineData("rewrite ^/a /b last;")]
    [InlineData("sub_filter a $host;")]
    [InlineData("sub_filter_types text/css deny all;")]
    [InlineData("proxy_set_header X-Forwarded-User $http_x_forwarded_user;")]
    [InlineData("auth_request_set $id $upstream_http_x_id; proxy_set_header X-Id $id;")]
    [InlineData("proxy_ssl_name $host;")]
    [InlineData("location /a { location ~ b { deny all; } }")]
    [InlineData("location /a { proxy_pass http://b; } ssi on;")]
    public async Task Unsupported_variant_closes_the_Ingress(string snippet)
    {
        PutSite($"configuration-snippet={snippet}");

        Assert.Equal("500", await GetOutcomeAsync($"{Url}/other"));
    }

    [Theory]
    [InlineData("proxy_pass http://b;", "proxy_pass on line 2")]
    [InlineData("allow 192.0.2.1; deny all; if ($a) { return 403; }", "if on line 2")]
    public async Task Unsupported_directive_closes_only_its_location(string body, string name)
    {
        const string Key = "nginx.ingress.kubernetes.io/server-snippet";
        var rules = $"rules: [{IngressCluster.Rule("shop.example", "Prefix / web")}]";
        var snippet = $"{Key}: \"location /admin {{\\n{body} }}\"";
        Cluster.PutIngress("a/site", rules, snippet);
        Put("b/other", "Prefix /other web");

        await AssertOutcomesAsync(
            $"{Url}/ -> a/web", $"{Url}/other -> b/web", $"{Url}/admin/a -> 500", $"{Url}/ADMIN -> 400");
        AssertProblem("a/site", name);

        var entry = Cluster.GetProblems("a/site").Single().Split(' ').Single(word => word.Contains('@'));
        Cluster.PutIngress("a/site", rules, $"{snippet}, clarion-lb.dev/acknowledge-unsupported: {entry}");
        Assert.Equal("a/web", await GetOutcomeAsync($"{Url}/admin/a"));
    }

    [Fact]
    public async Task Nested_locations_close_only_a_prefix_that_precedes_the_expressions()
    {
        PutSite("server-snippet=location ^~ /.well-known { location = /.well-known/a { try_files $uri =404; } }");

        await AssertOutcomesAsync($"{Url}/ -> a/web", $"{Url}/.well-known/a -> 500", $"{Url}/.well-known/b -> 500");
    }

    [Theory]
    [InlineData("web", "400")]
    [InlineData("api", "a/web")]
    public async Task Rewritten_path_does_not_avoid_the_login_of_the_same_Service(string service, string expected)
    {
        Put("a/site", "Prefix /old web", Strip);
        Put("a/admin", $"Prefix /admin {service}", "auth-type=basic", "auth-secret=users");

        Assert.Equal("GET /a?q=1 HTTP/1.1", (await GetLinesAsync($"{Url}/old/a?q=1"))[0]);
        foreach (var target in (string[])["/old/admin", "/old/ADMIN/a", "/old/%61dmin", "/old/admin;a"])
            Assert.Equal($"{target} {expected}", $"{target} {await GetVerbatimOutcomeAsync(target)}");
    }

    [Theory]
    [InlineData("location /admin { deny all; }", "400")]
    [InlineData("if ($uri ~ ^/admin) { return 403; }", "400")]
    [InlineData("if ($request_uri ~ ^/admin) { return 403; }", "400")]
    [InlineData("if ($request_uri !~ ^/old) { return 403; }", "a/web")]
    public async Task Rewritten_path_does_not_avoid_a_denial(string snippet, string expected)
    {
        PutSite(Strip, $"server-snippet={snippet}");

        await AssertOutcomesAsync($"{Url}/old/a -> a/web", $"{Url}/old/admin -> {expected}");
    }

    [Fact]
    public async Task Rewritten_path_keeps_the_login_and_the_redirect_of_its_Ingress()
    {
        Put("a/site", "Prefix /old web", Strip, "auth-type=basic", "auth-secret=users");
        Put("a/open", "Prefix / web");
        Assert.Equal("401", await GetOutcomeAsync($"{Url}/old/a"));

        PutTlsSite("configuration-snippet=rewrite ^/.well-known/acme-challenge/(.*) /$1 break;");
        Assert.StartsWith("308", await GetOutcomeAsync($"{Url}/.well-known/acme-challenge/a"));
    }

    [Fact]
    public async Task Rewrite_with_break_is_unsupported_next_to_a_rewrite_target()
    {
        PutSite(Strip, "rewrite-target=/new");

        Assert.Equal("500", await GetOutcomeAsync(Url));
    }

    [Fact]
    public async Task Client_that_skips_the_login_cannot_set_a_header_of_the_login_server()
    {
        PutSite(
            "auth-url=http://api.a.svc/", "satisfy=any", "allowlist-source-range=127.0.0.1/32",
            "configuration-snippet=auth_request_set $id $upstream_http_x_service; proxy_set_header X-Id $id;");
        Assert.DoesNotContain(await GetLinesAsync(Url, Header("X-Id", "forged")), line => line.StartsWith("X-Id"));

        ClientAddress = "127.0.0.2";
        Assert.Contains("X-Id: a/api", await GetLinesAsync(Url, Header("X-Id", "forged")));
    }

    [Fact]
    public async Task Snippet_can_pass_the_password_to_the_backend()
    {
        PutSite(
            "auth-type=basic", "auth-secret=users",
            "configuration-snippet=proxy_set_header Authorization $http_authorization;");

        Assert.Equal("401", await GetOutcomeAsync(Url));
        Assert.Contains("Authorization: Basic YW5uOnNlY3JldA==", await GetLinesAsync(Url, LogIn));
    }

    [Fact]
    public async Task Backend_gets_the_server_name_of_a_snippet()
    {
        string? name = null;
        var (chain, key) = Authority.Issue("other.example");
        using var certificate = X509Certificate2.CreateFromPem(chain, key);
        await StartServiceAsync("a/secure", configure: endpoint => endpoint.UseHttps(new HttpsConnectionAdapterOptions
        {
            ServerCertificateSelector = (_, serverName) =>
            {
                name = serverName;
                return certificate;
            },
        }));
        Put("a/site", "Prefix / secure", "backend-protocol=HTTPS",
            "server-snippet=proxy_ssl_name pages.example; proxy_ssl_server_name on;");

        Assert.Equal("a/secure", await GetOutcomeAsync(Url));
        Assert.Equal("pages.example", name);
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    [Covers("proxy-redirect-from proxy-redirect-to")]
    public async Task Only_the_redirects_of_the_backend_are_rewritten()
    {
        await StartServiceAsync("a/mover", handler: context =>
        {
            context.Response.Redirect("http://inner/login");
            return Task.CompletedTask;
        });
        Put("a/site", "Prefix / mover", "proxy-redirect-from=http://", "proxy-redirect-to=https://", "app-root=/app");

        await AssertOutcomesAsync($"{Url}/a -> 302 https://inner/login", $"{Url}/ -> 302 {Url}/app");
    }

    private Task<string> GetVerbatimOutcomeAsync(string target) => GetOutcomeAsync(
        Url, request => request.RequestUri =
            new Uri(Url + target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
}
