using System.Net;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

public sealed class SnippetTests : AnnotationTest
{
    private const string Url = "http://shop.example/";
    private const string AuthUrl = "auth-url=http://login.a.svc/check";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await StartServiceAsync("a/login", handler: context =>
        {
            var headers = context.Request.Headers;
            context.Response.StatusCode = headers.Authorization.Count > 0 ? 200 : 401;
            context.Response.Headers["Remote-User"] = $"{headers["X-Forwarded-Method"]} {headers["X-Forwarded-Host"]}";
            return Task.CompletedTask;
        });
    }

    [Fact]
    [Covers("auth-snippet configuration-snippet server-snippet")]
    public async Task Snippets_for_Authelia_and_authentik_work_unchanged()
    {
        const string Method = "proxy_set_header X-Forwarded-Method $request_method;";
        PutSite(
            AuthUrl, "auth-response-headers=Remote-User", $"configuration-snippet={Method}",
            $"auth-snippet={Method} proxy_set_header X-Forwarded-Host $http_host;",
            "server-snippet=client_body_timeout 20m; more_clear_input_headers Remote-User X-Debug;");

        var lines = await GetLinesAsync(
            Url,
            Header("X-Forwarded-Method", "OPTIONS") + Header("X-Debug", "1") + LogIn
                + (request => request.Method = HttpMethod.Delete));

        Assert.Contains("Remote-User: DELETE shop.example", lines);
        Assert.Contains("X-Forwarded-Method: DELETE", lines);
        Assert.DoesNotContain("X-Debug: 1", lines);
        Assert.Equal("401", await GetOutcomeAsync(Url));
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Theory]
    [InlineData("configuration-snippet=return 200 a;", "text/html")]
    [InlineData("configuration-snippet=return 200 a; default_type application/json;", "application/json")]
    [InlineData("server-snippet=default_type text/plain; location / { return 200 a; }", "text/plain")]
    [InlineData("server-snippet=default_type text/plain;|configuration-snippet=return 200 a;", "text/plain")]
    public async Task Returned_text_has_the_default_type(string snippets, string expected)
    {
        PutSite(snippets.Split('|'));

        using var response = await SendAsync($"{Url}a");

        Assert.Equal(expected, response.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Added_header_is_in_a_fixed_redirect_but_not_in_the_redirect_to_a_sign_in_page()
    {
        const string Snippet = "configuration-snippet=add_header X-Key secret;";
        PutSite(AuthUrl, "auth-signin=https://login.example/", Snippet);
        Put("a/old", "Prefix /old web", "permanent-redirect=https://new.example/", Snippet);
        Cluster.ConfigureClass("nginx-compatible=true");

        using var anonymous = await SendAsync(Url);
        using var user = await SendAsync(Url, LogIn);
        using var moved = await SendAsync($"{Url}old");

        Assert.Equal(HttpStatusCode.Found, anonymous.StatusCode);
        Assert.Equal("", GetHeader(anonymous, "X-Key"));
        Assert.Equal("secret", GetHeader(user, "X-Key"));
        Assert.Equal("secret", GetHeader(moved, "X-Key"));
    }

    [Theory]
    [InlineData("proxy_set_header Authorization token;", "Authorization: token,X-Debug: 1")]
    [InlineData("proxy_set_header X-Debug \"\";", "")]
    public async Task Snippet_combines_with_the_removal_of_the_password(string snippet, string expected)
    {
        PutSite("auth-type=basic", "auth-secret=users", $"configuration-snippet={snippet}");

        var lines = await GetLinesAsync(Url, Header("X-Debug", "1") + LogIn);

        Assert.Contains("Host: shop.example", lines);
        var headers = lines.Where(line => line.Split(':')[0] is "Authorization" or "X-Debug");
        Assert.Equal(expected, string.Join(',', headers));
    }

    [Fact]
    public async Task Only_headers_more_drops_the_leading_colons_of_a_value()
    {
        PutTlsSite("configuration-snippet=more_set_headers X-A::a:b; add_header X-B :a:b;");

        using var response = await SendAsync("https://shop.example/");

        Assert.Equal("a:b", GetHeader(response, "X-A"));
        Assert.Equal(":a:b", GetHeader(response, "X-B"));
    }

    [Fact]
    public async Task Response_has_the_request_ID_and_a_separate_line_for_added_HSTS()
    {
        PutTlsSite("configuration-snippet=more_set_headers X-Id:$req_id Strict-Transport-Security:max-age=1; "
            + "add_header Strict-Transport-Security max-age=2; add_header X-Port $server_port;");

        using var response = await SendAsync("https://shop.example/");

        var request = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.Contains($"X-Request-ID: {GetHeader(response, "X-Id")}\n", request, StringComparison.Ordinal);
        Assert.Equal(2, response.Headers.NonValidated["Strict-Transport-Security"].Count);
        Assert.Equal("443", GetHeader(response, "X-Port"));
    }

    [Theory]
    [InlineData("configuration-snippet=proxy_set_header", "400")]
    [InlineData("configuration-snippet=add_header", "400")]
    [InlineData("auth-snippet=proxy_set_header", "500")]
    public async Task Variables_cannot_inflate_a_request(string start, string status)
    {
        PutSite(AuthUrl, $"{start} X-A {string.Concat(Enumerable.Repeat("$request_uri", 10))};");

        Assert.Equal("a/web", await GetOutcomeAsync(Url, LogIn));
        Assert.Equal(status, await GetOutcomeAsync(Url + new string('a', 4_000), LogIn));
    }

    [Fact]
    public async Task Other_Ingress_inherits_input_headers_unless_it_has_an_authorization_server()
    {
        const string Snippet = "server-snippet=more_clear_input_headers X-User;";
        PutSite(Snippet);
        Put("b/other", "Prefix /other web");
        Assert.DoesNotContain("X-User: ann", await GetLinesAsync($"{Url}other", Header("X-User", "ann")));

        Put("b/other", "Prefix /other web", AuthUrl);
        Assert.Equal("500", await GetOutcomeAsync($"{Url}other", LogIn));
        AssertProblem("b/other", "Set the same server-snippet");

        Put("b/other", "Prefix /other web", AuthUrl, Snippet);
        Assert.Equal("b/web", await GetOutcomeAsync($"{Url}other", LogIn));
    }

    [Fact]
    public async Task Acknowledgment_of_a_server_snippet_opens_its_whole_host()
    {
        Cluster.PutIngress(
            "a/site", $"rules: [{IngressCluster.Rule("shop.example", "Prefix / web")}]",
            "nginx.ingress.kubernetes.io/server-snippet: x, "
                + "clarion-lb.dev/acknowledge-unsupported: server-snippet@2d711642b726b044");
        Put("b/other", "Prefix /other web");

        AssertProblem("a/site", "SettingAcknowledged");
        await AssertOutcomesAsync($"{Url} -> a/web", $"{Url}other -> b/web");
    }

    [Theory]
    [InlineData("users", "a/api", "PathNotServed")]
    [InlineData("admins", "a/web", "ProtectedPathHidden")]
    public async Task Headers_for_the_login_server_are_part_of_the_protection(string group, string service, string code)
    {
        var snippet = $"auth-snippet=proxy_set_header X-Require {group};";
        PutSite(AuthUrl, "auth-snippet=proxy_set_header X-Require users;");

        Put("a/test", "Prefix / api", AuthUrl, snippet, "canary=true", "canary-weight=100");
        Assert.Equal(service, await GetOutcomeAsync(Url, LogIn));

        Put("a/test", "Prefix / api", AuthUrl, snippet);
        AssertProblem("a/test", code);
    }
}
