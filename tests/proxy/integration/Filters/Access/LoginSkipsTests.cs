using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests the source ranges that skip a login. The LAN is 127.1.0.0/16.</summary>
public sealed class LoginSkipsTests : SignInTest
{
    private const string Blog = "https://blog.corp.example/";
    private const string Lan = "127.1.0.5";
    private const string Outside = "127.2.0.5";
    private const string Skip = "skipSourceRanges: [127.1.0.0/16]";
    private const string BasicAuth = $"basicAuth: {{secretRef: {{name: users}}, {Skip}}}";
    private const string SignIn = $"signIn: {{allow: [{{group: admins}}], {Skip}}}";

    private const string ExternalAuth =
        $"externalAuth: {{backendRef: {{name: auth, port: 80}}, responseHeaders: [X-Tenant], {Skip}}}";

    public static TheoryData<string> Logins => [BasicAuth, SignIn, ExternalAuth];

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.PutNamedSecret("a/users", ("auth", $"ann:{AnnotationTest.PasswordHash}"));
        await StartServiceAsync("a/auth", handler: context =>
        {
            context.Response.StatusCode = 401;
            return Task.CompletedTask;
        });
        PutSite("a/blog", null);
        Cluster.PutPolicy("a/login", "blog", BasicAuth);
    }

    [Theory]
    [MemberData(nameof(Logins))]
    public async Task Only_a_direct_client_in_the_ranges_skips_the_login(string login)
    {
        Cluster.PutPolicy("a/login", "blog", login);

        Assert.Equal(200, (await GetAsync(Lan)).Status);
        Assert.Equal(401, (await GetAsync(Outside)).Status);
        Assert.Equal(401, (await GetAsync(Outside, $"X-Forwarded-For: {Lan}")).Status);
        foreach (var header in new[] { "X-Forwarded-For", "Forwarded", "X-Real-IP", "CF-Connecting-IP", "Via" })
            Assert.Equal(401, (await GetAsync(Lan, $"{header}: 192.0.2.1")).Status);
    }

    [Theory]
    [InlineData(BasicAuth, "Authorization: Basic forged")]
    [InlineData(SignIn, "X-Auth-Request-User: forged")]
    [InlineData(SignIn, "Remote-User: forged")]
    [InlineData(ExternalAuth, "X-Tenant: forged")]
    [InlineData(ExternalAuth, "Remote-User: forged")]
    public async Task Client_that_skips_the_login_cannot_claim_an_identity(string login, string header)
    {
        Cluster.PutPolicy("a/login", "blog", login);

        var page = await GetAsync(Lan, header);

        Assert.Equal(200, page.Status);
        Assert.DoesNotContain("forged", page.Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("protocol: GRPC")]
    [InlineData("protocol: HTTP")]
    public async Task Server_whose_headers_are_unknown_cannot_be_skipped(string field)
    {
        Cluster.PutPolicy(
            "a/login", "blog", $"externalAuth: {{backendRef: {{name: auth, port: 80}}, {field}, {Skip}}}");

        Assert.Equal(500, (await GetAsync(Lan)).Status);
    }

    [Theory]
    [InlineData("signIn: {allow: [{anyUser: true}]}", 401)]
    [InlineData("basicAuth: {secretRef: {name: users}}", 401)]
    [InlineData("externalAuth: {backendRef: {name: auth, port: 80}}", 401)]
    [InlineData("sourceRanges: {deny: [127.1.0.5/32]}", 403)]
    public async Task Ranges_skip_no_other_access_control(string other, int status)
    {
        Cluster.PutPolicy("a/other", "blog", other);

        foreach (var login in new[] { BasicAuth, SignIn, ExternalAuth })
        {
            Cluster.PutPolicy("a/login", "blog", login);
            Assert.Equal(status, (await GetAsync(Lan)).Status);
        }
    }

    [Theory]
    [InlineData("127.1.0.5/32", "127.1.0.9", 200)]
    [InlineData("127.1.0.5/32", "192.0.2.1", 401)]
    [InlineData("127.1.0.5/32", "192.0.2.1, 127.1.0.9", 401)]
    [InlineData("127.1.0.5/32", "unknown", 401)]
    [InlineData("127.1.0.5/32", null, 401)]
    [InlineData("0.0.0.0/0", "127.1.0.9", 401)]
    public async Task Trusted_proxy_must_report_a_client_in_the_ranges(string trusted, string? clients, int status)
    {
        PutDefaults(others: $"clientIP: {{trustedProxies: [{trusted}]}}");

        Assert.Equal(status, (await GetAsync(Lan, clients is null ? [] : [$"X-Forwarded-For: {clients}"])).Status);
    }

    [Fact]
    public async Task No_client_skips_the_login_with_the_traffic_policy_Cluster_and_the_proxy_records_why()
    {
        Cluster.PutClassWithPolicy("ingress.clarion-lb.dev/external-traffic-policy: Cluster");

        Assert.Equal(401, (await GetAsync(Lan)).Status);

        var records = await Eventually.WaitUntilAsync(
            "the reason is recorded", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Statistics.UnskippedLogins.GetRecent(["Ingress/a/blog (Ingress)"]).Failures!),
            recent => recent.Count > 0, Cancellation);
        AssertContains("externalTrafficPolicy Cluster", Assert.Single(records).Detail);
    }

    [Fact]
    public async Task No_client_skips_the_login_while_the_nodes_are_unknown()
    {
        Delete(Cluster.Informers.Nodes, "/node-0");

        Assert.Equal(401, (await GetAsync(Lan)).Status);
    }

    [Theory]
    [InlineData("127.1.0.7", 401)]
    [InlineData("127.1.9.1", 401)]
    [InlineData(Lan, 200)]
    public async Task Node_that_joins_later_never_skips_the_login(string client, int status)
    {
        Assert.Equal(200, (await GetAsync(client)).Status);

        Cluster.Put(Cluster.Informers.Nodes, """
            metadata: {name: node-1}
            spec: {podCIDRs: [127.1.9.0/24]}
            status: {addresses: [{type: InternalIP, address: 127.1.0.7}]}
            """);

        Assert.Equal(status, (await GetAsync(client)).Status);
    }

    [Theory]
    [MemberData(nameof(Logins))]
    public async Task Smaller_range_closes_only_the_WebSockets_that_no_longer_skip_the_login(string login)
    {
        Cluster.PutPolicy("a/login", "blog", login);
        ClientAddress = Lan;
        using var kept = await OpenWebSocketAsync(Blog);
        ClientAddress = "127.1.1.5";
        using var closed = await OpenWebSocketAsync(Blog);
        Assert.True(await TestBackend.EchoesAsync(closed));

        Cluster.PutPolicy("a/login", "blog", login.Replace("/16", "/24", StringComparison.Ordinal));
        await UpdateProxyAsync();

        Assert.True(await TestBackend.EchoesAsync(kept));
        Assert.False(await TestBackend.EchoesAsync(closed));
    }

    [Fact]
    public async Task Satisfy_any_skips_the_sign_in_of_the_annotation_but_not_that_of_the_class()
    {
        PutSite("a/wiki", "anyUser", annotations: Nginx("satisfy=any", "allowlist-source-range=127.1.0.0/16"));
        ClientAddress = Outside;
        Assert.Equal(200, await GetStatusAsync(Wiki));
        ClientAddress = Lan;
        Assert.True(await IsSignedInAsync(Wiki));

        PutDefaults(others: "signIn: {allow: [{anyUser: true}]}");

        Assert.False(await IsSignedInAsync(Wiki));
    }

    private Task<TestPage> GetAsync(string client, params string[] headers)
    {
        ClientAddress = client;
        return Browser.SendAsync(HttpMethod.Get, Blog, headers);
    }
}
