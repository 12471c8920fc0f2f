using System.Net;
using Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests the limits and the rules that use the user whom a login has verified.</summary>
public sealed class VerifiedUserTests : SignInTest
{
    private const string Api = "https://api.corp.example/";
    private const string ByUser = "rateLimit: {requests: 1, per: 1h, key: User}";
    private const string ByHeader = "rateLimit: {requests: 1, per: 1h, key: Header, header: X-Auth-Request-User}";
    private const string JwtFields = $"issuer: '{TestIssuer.Name}', jwks: {{configMapRef: {{name: keys, key: jwks}}}}";

    private static readonly Dictionary<string, string> Logins = new()
    {
        ["basicAuth"] = "basicAuth: {secretRef: {name: users}}",
        ["jwt"] = $"jwt: {{{JwtFields}, claimsToHeaders: [{{claim: sub, header: X-Auth-Request-User}}]}}",
        ["signIn"] = "signIn: {allow: [{anyUser: true}]}",
        ["externalAuth"] = "externalAuth: {backendRef: {name: auth, port: 80}, responseHeaders: [X-Auth-Request-User]}",
        ["unlisted headers"] = "externalAuth: {backendRef: {name: auth, port: 80}}",
    };

    private readonly List<string> authRequests = [];

    public static TheoryData<string> LoginNames => [.. Logins.Keys];

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        var hash = AnnotationTest.PasswordHash;
        foreach (var ns in new[] { "a", "b" })
            Cluster.PutNamedSecret($"{ns}/users", ("auth", $"ann:{hash}\nbob:{hash}"));
        Cluster.PutNamedConfigMap("a/keys", "jwks", TestIssuer.CreateJwks(TestIssuer.Ecdsa));
        await StartServiceAsync("a/auth", handler: context =>
        {
            var user = context.Request.Headers.Authorization;
            authRequests.Add($"{context.Request.Path}{context.Request.QueryString}");
            context.Response.StatusCode = user.Count == 0 ? 401 : 200;
            context.Response.Headers["X-Auth-Request-User"] = user;
            return Task.CompletedTask;
        });
        PutSite("a/api", null);
    }

    [Theory]
    [InlineData("basicAuth", ByUser)]
    [InlineData("jwt", ByUser)]
    [InlineData("jwt", ByHeader)]
    [InlineData("signIn", ByUser)]
    [InlineData("signIn", ByHeader)]
    [InlineData("externalAuth", ByUser)]
    [InlineData("externalAuth", ByHeader)]
    [InlineData("unlisted headers", ByHeader)]
    public async Task Each_user_has_one_counter_whatever_the_headers_and_the_address_are(
        string login, string limit)
    {
        var (ann, bob) = (await GetCredentialsAsync(login, "ann"), await GetCredentialsAsync(login, "bob"));
        Cluster.PutPolicy("a/limit", "api", limit);

        Assert.Equal(200, await GetAsync(ann, "X-Auth-Request-User: bob"));
        Assert.Equal(429, await GetAsync(ann, "X-Auth-Request-User: other"));
        Assert.Equal(200, await GetAsync(bob));
        ClientAddress = "127.0.0.2";
        Assert.Equal(429, await GetAsync(ann));
    }

    [Theory]
    [MemberData(nameof(LoginNames))]
    public async Task Refused_requests_count_by_address_and_do_not_affect_the_users_there(string login)
    {
        var ann = await GetCredentialsAsync(login, "ann");
        Cluster.PutPolicy("a/limit", "api", ByUser);

        Assert.Equal(401, await GetAsync("X-Auth-Request-User: ann"));
        Assert.Equal(429, await GetAsync("X-Auth-Request-User: other"));
        Assert.Equal(200, await GetAsync(ann));
        ClientAddress = "127.0.0.2";
        Assert.Equal(401, await GetAsync());
    }

    [Fact]
    public async Task Limit_by_user_counts_by_address_without_a_login()
    {
        Cluster.PutPolicy("a/limit", "api", ByUser);

        Assert.Equal(200, await GetAsync("X-Auth-Request-User: ann"));
        Assert.Equal(429, await GetAsync("X-Auth-Request-User: bob"));
    }

    [Fact]
    public async Task Limit_by_address_runs_before_the_login()
    {
        var ann = await GetCredentialsAsync("externalAuth", "ann");
        Cluster.PutPolicy("a/limit", "api", "rateLimit: {requests: 1, per: 1h}");

        Assert.Equal((200, 429), (await GetAsync(ann), await GetAsync(ann)));
        Assert.Single(authRequests);
    }

    [Fact]
    public async Task Users_of_two_tenants_with_the_same_name_do_not_share_the_limit_of_the_class()
    {
        var ann = await GetCredentialsAsync("basicAuth", "ann");
        PutSite("b/blog", null);
        Cluster.PutPolicy("b/login", "blog", Logins["basicAuth"]);
        PutDefaults(others: ByUser);

        Assert.Equal(200, (await Browser.SendAsync(HttpMethod.Get, "https://blog.corp.example/", ann)).Status);
        Assert.Equal((200, 429), (await GetAsync(ann), await GetAsync(ann)));
    }

    [Fact]
    public async Task Connection_limit_counts_by_user()
    {
        var other = CreateBrowser();
        await VisitAsync(Wiki, Ann);
        await VisitAsync(Wiki, Bob, other);
        Cluster.PutPolicy("a/limit", "wiki", "connectionLimit: {max: 1, key: User}");

        using var first = await OpenWebSocketAsync(Wiki);
        using var bob = await OpenWebSocketAsync(Wiki, browser: other);
        ClientAddress = "127.0.0.2";
        using var second = await OpenWebSocketAsync(Wiki);

        Assert.True(await TestBackend.EchoesAsync(first) && await TestBackend.EchoesAsync(bob));
        Assert.Equal(HttpStatusCode.TooManyRequests, second.HttpStatusCode);
    }

    [Theory]
    [InlineData("""{"scope": "read write"}""", 200)]
    [InlineData("""{"scope": ["write"]}""", 200)]
    [InlineData("""{"groups": ["a", "admins"]}""", 200)]
    [InlineData("""{"realm_access": {"roles": ["editor"]}}""", 200)]
    [InlineData("""{"email": "ann@corp.example", "email_verified": true}""", 200)]
    [InlineData("""{"email": "ann@corp.example"}""", 403)]
    [InlineData("""{"scope": "read writer"}""", 403)]
    [InlineData("""{"groups": "a admins"}""", 403)]
    [InlineData("{}", 403)]
    [InlineData("""{"scope": "write", "exp": 1}""", 401)]
    public async Task Token_must_match_the_allow_list(string claims, int status)
    {
        Cluster.PutPolicy(
            "a/login", "api",
            $"jwt: {{{JwtFields}, allow: [{{claim: scope, value: write}}, {{group: admins}}, "
                + "{claim: realm_access.roles, value: editor}, {emailDomain: corp.example}]}");

        var page = await Browser.SendAsync(HttpMethod.Get, Api, TestIssuer.Ecdsa.Bearer(claims));

        Assert.Equal(status, page.Status);
        if (status == 403)
            AssertContains("insufficient_scope", page.Headers["WWW-Authenticate"].Single());
    }

    [Fact]
    public async Task Authorization_server_receives_the_query_of_the_policy_and_none_of_the_client()
    {
        Cluster.PutPolicy(
            "a/login", "api", "externalAuth: {backendRef: {name: auth, port: 80}, path: '/auth?allowed_groups=a,b'}");

        await Browser.SendAsync(HttpMethod.Get, $"{Api}page?allowed_groups=mine");

        Assert.Equal(["/auth?allowed_groups=a,b"], authRequests);
    }

    /// <summary>Protects the API with a login, and returns the header line with which a user passes it.</summary>
    private async Task<string> GetCredentialsAsync(string login, string user)
    {
        Cluster.PutPolicy("a/login", "api", Logins[login]);
        var claims = $$"""{"sub": "{{user}}"}""";
        if (login != "signIn")
            return login == "jwt" ? TestIssuer.Ecdsa.Bearer(claims) : AccessFilterTest.Basic(user, "secret");
        var browser = CreateBrowser();
        await VisitAsync(Api, claims, browser);
        return $"Cookie: {browser.GetCookies("api.corp.example")}";
    }

    private async Task<int> GetAsync(params string[] headers) =>
        (await Browser.SendAsync(HttpMethod.Get, Api, headers)).Status;
}
