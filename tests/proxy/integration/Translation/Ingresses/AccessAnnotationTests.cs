using System.Net;
using Microsoft.AspNetCore.Http;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the annotations for source ranges, limits, Basic authentication and external authorization.</summary>
public sealed class AccessAnnotationTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";

    private static readonly Action<HttpRequestMessage> Session = Header("Cookie", "user=ann");

    [Theory]
    [Covers("allowlist-source-range whitelist-source-range denylist-source-range")]
    [InlineData("allowlist-source-range=127.0.0.0/8", "a/web")]
    [InlineData("allowlist-source-range=192.0.2.0/24", "403")]
    [InlineData("whitelist-source-range=192.0.2.0/24", "403")]
    [InlineData("denylist-source-range=127.0.0.1", "403")]
    [InlineData("allowlist-source-range=127.0.0/8", "500")]
    [InlineData("configuration-snippet=deny all;", "403")]
    [InlineData("configuration-snippet=auth_request /a;", "500")]
    public async Task Source_ranges_apply_and_unusable_access_controls_fail_closed(string annotation, string expected)
    {
        PutSite(annotation);
        Put("a/api", "Prefix /api api");

        await AssertOutcomesAsync($"{Shop} -> {expected}", $"{Shop}api -> a/api");
        Assert.Equal(expected == "500" ? 1 : 0, Cluster.GetProblems("a/site").Count);
    }

    [Theory]
    [Covers("limit-rpm limit-burst-multiplier limit-allowlist limit-whitelist")]
    [InlineData("limit-burst-multiplier=1", "503")]
    [InlineData("limit-burst-multiplier=9", "a/web")]
    [InlineData("limit-allowlist=127.0.0.1", "a/web")]
    [InlineData("limit-whitelist=127.0.0.1", "a/web")]
    public async Task Rate_limit_rejects_requests_beyond_the_burst(string annotation, string expected)
    {
        PutSite("limit-rpm=1", annotation);
        var outcomes = new List<string>();

        for (var i = 0; i < 9; i++)
            outcomes.Add(await GetOutcomeAsync(Shop));

        Assert.Equal(new[] { "a/web", expected }.Distinct(), outcomes.Distinct());
    }

    [Fact]
    [Covers("limit-rps")]
    public async Task Limit_per_second_rejects_a_burst()
    {
        PutSite("limit-rps=1", "limit-burst-multiplier=1");
        await AssertOutcomesAsync($"{Shop} -> a/web");

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => GetOutcomeAsync(Shop)));

        Assert.Contains("503", outcomes);
    }

    [Fact]
    [Covers("limit-connections")]
    public async Task Connection_limit_rejects_a_concurrent_request()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await StartServiceAsync("a/slow", handler: _ => arrived.TrySetResult() ? release.Task : Task.CompletedTask);
        Put("a/site", "Prefix / slow", "limit-connections=1");
        var first = GetOutcomeAsync(Shop);
        await arrived.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);

        var second = await GetOutcomeAsync(Shop);
        release.SetResult();

        Assert.Equal("a/slow 503", $"{await first} {second}");
    }

    [Theory]
    [Covers("proxy-body-size")]
    [InlineData(1024, "a/web")]
    [InlineData(1025, "413")]
    public async Task Body_size_is_limited(int size, string expected)
    {
        PutSite("proxy-body-size=1k");

        Assert.Equal(
            expected, await GetOutcomeAsync(Shop, request => request.Content = new ByteArrayContent(new byte[size])));
    }

    [Theory]
    [Covers("auth-type auth-secret auth-secret-type auth-realm")]
    [InlineData("users", "auth-file")]
    [InlineData("a/map", "auth-map")]
    public async Task Basic_authentication_requires_a_user_of_the_Secret(string secret, string type)
    {
        Cluster.PutNamedSecret("a/map", ("ann", PasswordHash));
        PutSite("auth-type=basic", $"auth-secret={secret}", $"auth-secret-type={type}", "auth-realm=Staff");

        using var anonymous = await SendAsync(Shop);

        Assert.Equal(HttpStatusCode.Unauthorized, anonymous.StatusCode);
        Assert.Contains("\"Staff\"", GetHeader(anonymous, "WWW-Authenticate"), StringComparison.Ordinal);
        Assert.Equal("a/web", await GetOutcomeAsync(Shop, LogIn));
    }

    [Fact]
    public async Task Secret_in_another_namespace_is_read_only_with_a_grant_and_while_it_is_used()
    {
        Put("b/site", "Prefix / web", "auth-type=basic", "auth-secret=a/users");
        Assert.Equal("500", await GetOutcomeAsync(Shop, LogIn));
        AssertProblem("b/site", "Copy the Secret to namespace b");
        Assert.Empty(Cluster.TrackedSecrets);

        Cluster.Put(
            Cluster.Informers.ReferenceGrants,
            "metadata: {namespace: a, name: users}\nspec: {to: [{group: '', kind: Secret}], "
                + "from: [{group: networking.k8s.io, kind: Ingress, namespace: b}]}");
        Assert.Equal("b/web", await GetOutcomeAsync(Shop, LogIn));

        Delete(Cluster.Informers.Ingress.Ingresses, "b/site");
        Cluster.Translate();
        Assert.Empty(Cluster.TrackedSecrets);
    }

    [Fact]
    public async Task Secret_of_an_Ingress_that_is_over_the_limit_is_not_read()
    {
        Cluster.Limits = IngressCluster.RoomForOneIngress;
        PutSite("auth-type=basic", "auth-secret=users");

        Assert.Equal("500", await GetOutcomeAsync(Shop, LogIn));
        Assert.Empty(Cluster.TrackedSecrets);
    }

    [Fact]
    [Covers("auth-url auth-signin auth-response-headers")]
    public async Task Auth_service_in_another_namespace_decides_and_supplies_headers()
    {
        await StartServiceAsync("sso/auth", handler: AuthorizeAsync);
        PutSite(
            "auth-url=http://auth.sso.svc.cluster.local/check?a=b", "auth-signin=https://login.example/start",
            "auth-response-headers=X-Seen");

        await AssertOutcomesAsync($"{Shop} -> 302 https://login.example/start?rd=http://shop.example%2F");
        Assert.Contains("X-Seen: auth.sso.svc.cluster.local/check?a=b", await GetLinesAsync(Shop, Session));
    }

    [Theory]
    [InlineData("https://login?rm=$request_method", "https://login?rm=GET&rd=http://shop.example%2Fa")]
    [InlineData("https://$host/oauth2/start?rd=$request_uri", "/oauth2/start?rd=%2Fa")]
    public async Task Sign_in_URLs_of_Authelia_and_oauth2_proxy_keep_their_parameters(string url, string expected)
    {
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        PutSite("auth-url=http://auth.a.svc/check", "auth-method=GET", $"auth-signin={url}");

        await AssertOutcomesAsync($"{Shop}a -> 302 {expected}");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    [Covers("auth-method")]
    public async Task Auth_request_has_the_configured_method_and_the_values_of_the_variables()
    {
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        PutSite(
            "auth-url=http://auth.a.svc/check$uri?allowed_groups=dev&from=$request_method,$scheme://${host}",
            "auth-method=POST", "auth-response-headers=X-Seen,X-Method");

        var lines = await GetLinesAsync($"{Shop}cart?a=b", Session);

        Assert.Contains("X-Method: POST", lines);
        Assert.Contains("X-Seen: auth.a.svc/check/cart?allowed_groups=dev&from=GET,http://shop.example", lines);
    }

    [Fact]
    public async Task Variable_in_the_query_of_auth_url_survives_the_rewrite_of_the_serving_Ingress()
    {
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        Put("a/oauth2", "ImplementationSpecific /oauth2/(.*) auth", "rewrite-target=/v1/$1");
        PutSite("auth-url=https://$host/oauth2/auth?rd=${escaped_request_uri}", "auth-response-headers=X-Seen");

        Assert.Contains("X-Seen: shop.example/v1/auth?rd=%2Fa%3Fb%26c", await GetLinesAsync($"{Shop}a?b&c", Session));
    }

    [Theory]
    [Covers("auth-signin-redirect-param")]
    [InlineData("", "next=http://shop.example%2F")]
    [InlineData("?next=$escaped_request_uri", "next=%2F")]
    [InlineData("?next=$scheme://$host$request_uri", "next=http://shop.example%2F")]
    public async Task Sign_in_URL_has_the_configured_return_parameter(string query, string expected)
    {
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        PutSite(
            "auth-url=http://auth.a.svc/check", $"auth-signin=https://login.example/{query}",
            "auth-signin-redirect-param=next");

        await AssertOutcomesAsync($"{Shop} -> 302 https://login.example/?{expected}");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Auth_url_with_the_request_host_uses_the_path_of_another_Ingress_but_never_the_application()
    {
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        PutSite();
        Put("a/admin", "Prefix /admin web", "auth-url=https://$host/oauth2/auth", "auth-response-headers=X-Seen");
        await AssertOutcomesAsync($"{Shop}admin -> 500");

        Put("a/oauth2", "ImplementationSpecific /oauth2/(.*) auth", "rewrite-target=/v1/$1");

        await AssertOutcomesAsync($"{Shop}admin -> 401");
        Assert.Contains("X-Seen: shop.example/v1/auth", await GetLinesAsync($"{Shop}admin", Session));
    }

    [Fact]
    public async Task Auth_url_does_not_skip_the_login_of_the_Ingress_that_serves_it()
    {
        Put("a/check", "Prefix /check api", "auth-type=basic", "auth-secret=users");
        PutSite("auth-url=http://$host/check");

        await AssertOutcomesAsync($"{Shop} -> 500");
        AssertProblem("a/site", "its own authentication");
    }

    [Fact]
    public void Auth_url_with_another_hostname_is_a_backend_by_DNS_name()
    {
        PutSite("auth-url=https://login.example/check");

        var snapshot = Cluster.Translate().Snapshot;

        var server = Assert.Single(snapshot.Policies.Values, policy => policy.ExternalAuth is not null).ExternalAuth!;
        Assert.Equal("login.example", snapshot.BackendTls[server.Name!.Text].Hostname);
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    private static Task AuthorizeAsync(HttpContext context)
    {
        var request = context.Request;
        context.Response.StatusCode = request.Headers.Cookie == "user=ann" ? 200 : 401;
        context.Response.Headers["X-Seen"] = $"{request.Host}{request.Path}{request.QueryString}";
        context.Response.Headers["X-Method"] = request.Method;
        return Task.CompletedTask;
    }
}
