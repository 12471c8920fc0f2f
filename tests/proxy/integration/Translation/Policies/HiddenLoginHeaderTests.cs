using Clarion.Tests.Integration.Proxy.Filters.Access;
using Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>Tests a rule that loses requests to a rule with the same login, but has further identity headers.</summary>
public sealed class HiddenLoginHeaderTests : SignInTest
{
    private const string Host = "notes.corp.example";
    private const string Api = $"https://{Host}/api";
    private const string CatchAll = "/(.*)";
    private const string Forged = "X-Role: forged";

    private const string Jwt = $"jwt: {{issuer: '{TestIssuer.Name}', jwks: {{configMapRef: {{name: keys, key: jwks}}}}";
    private const string SignIn = "signIn: {allow: [{anyUser: true}]";
    private const string Server = "externalAuth: {backendRef: {name: auth, port: 80}";
    private const string Password = "basicAuth: {secretRef: {name: users}}";
    private const string Role = "claimsToHeaders: [{claim: department, header: X-Role}]";
    private const string AuthUrl = "auth-url=http://auth.a.svc.cluster.local/check";

    private static readonly string Token = TestIssuer.Ecdsa.Bearer("""{"sub": "ann", "department": "sales"}""");

    /// <summary>The policies of the winner and of the hidden rule.</summary>
    private static readonly Dictionary<string, (string Winner, string Hidden)> Policies = new()
    {
        ["jwt"] = ($"{Jwt}}}", $"{Jwt}, {Role}}}"),
        ["sign-in"] = ($"{SignIn}}}", $"{SignIn}, {Role}}}"),
        ["listed"] = ($"{Server}, responseHeaders: [X-Tenant]}}", $"{Server}, responseHeaders: [X-Tenant, X-Role]}}"),
        ["unlisted"] = ($"{Server}, responseHeaders: [X-Tenant]}}", $"{Server}}}"),
        ["choice"] = ($"satisfy: Any, {Password}, {Jwt}}}", $"satisfy: Any, {Password}, {Jwt}, {Role}}}"),
    };

    private int queries;

    public static MatrixTheoryData<string, string> Cases => new(Policies.Keys, ["/api", CatchAll]);

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await StartServiceAsync("a/auth", handler: context =>
        {
            Interlocked.Increment(ref queries);
            context.Response.Headers["X-Role"] = "sales";
            return Task.CompletedTask;
        });
        Cluster.PutNamedSecret("a/users", ("auth", $"ann:{AnnotationTest.PasswordHash}"));
        Cluster.PutNamedConfigMap("a/keys", "jwks", TestIssuer.CreateJwks(TestIssuer.Ecdsa));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Backend_of_an_Ingress_receives_the_verified_header(string login, string path)
    {
        PutIngresses(path, Policies[login]);

        await AssertRoleIsVerifiedAsync(signsIn: login == "sign-in");
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Backend_of_a_route_receives_the_verified_header(string login, string path)
    {
        PutGateway();
        PutGatewayPolicy(Declare(Provider));
        PutRoute("older", path);
        PutRoute("staff", "/api");
        PutRoutingPolicy("a", "older", "kind: HTTPRoute, name: older", Policies[login].Winner);
        PutRoutingPolicy("a", "staff", "kind: HTTPRoute, name: staff", Policies[login].Hidden);

        await AssertRoleIsVerifiedAsync(signsIn: login == "sign-in");
    }

    [Theory]
    [InlineData("/api")]
    [InlineData(CatchAll)]
    public async Task Backend_receives_the_verified_header_of_an_annotation(string path)
    {
        PutSite("a/older", null, path, Host, Nginx(AuthUrl, "use-regex=true"));
        PutSite("a/staff", null, "/api", Host, Nginx(AuthUrl, "use-regex=true", "auth-response-headers=X-Role"));

        await AssertRoleIsVerifiedAsync(signsIn: false);
    }

    [Theory]
    [InlineData("/api")]
    [InlineData(CatchAll)]
    public async Task Backend_receives_the_verified_header_of_an_ExternalAuth_filter(string path)
    {
        PutGateway();
        PutRoute("older", path, CreateFilter("X-Tenant"));
        PutRoute("staff", "/api", CreateFilter("X-Role"));

        await AssertRoleIsVerifiedAsync(signsIn: false);

        static string CreateFilter(string header) =>
            "{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, "
            + $"http: {{allowedResponseHeaders: [{header}]}}}}}}";
    }

    [Fact]
    public async Task Backend_receives_no_unverified_password_of_a_hidden_alternative()
    {
        PutIngresses("/api", ($"{SignIn}}}", $"satisfy: Any, {Password}, {SignIn}}}"));

        Assert.Equal(200, (await VisitAsync(Api)).Status);
        Assert.Equal(401, (await Browser.OpenAsync(Api, AccessFilterTest.Basic("root", "guess"))).Status);
    }

    [Fact]
    public async Task Server_is_queried_once_if_the_winner_has_all_headers()
    {
        PutIngresses(CatchAll, (Policies["listed"].Hidden, Policies["listed"].Winner));

        await AssertRoleIsVerifiedAsync(signsIn: false);
        Assert.Equal(1, queries);
    }

    [Theory]
    [InlineData("/")]
    [InlineData(CatchAll)]
    public async Task Other_spelling_of_the_path_does_not_avoid_the_header(string path)
    {
        PutIngresses(path, Policies["jwt"]);

        Assert.Equal(400, (await Browser.OpenAsync($"https://{Host}/API", Token, Forged)).Status);
        Assert.Equal(200, (await Browser.OpenAsync($"https://{Host}/NEWS", Token)).Status);
    }

    private void PutIngresses(string path, (string Winner, string Hidden) policies)
    {
        PutSite("a/older", null, path, Host, path == CatchAll ? Nginx("use-regex=true") : "");
        PutSite("a/staff", null, "/api", Host);
        Cluster.PutPolicy("a/older", "older", policies.Winner);
        Cluster.PutPolicy("a/staff", "staff", policies.Hidden);
    }

    private void PutRoute(string name, string path, string filter = "") => Cluster.Put(
        Cluster.Informers.HttpRoutes, $$"""
        metadata: {namespace: a, name: {{name}} }
        spec:
          parentRefs: [{name: front, namespace: edge}]
          hostnames: [{{Host}}]
          rules:
          - matches: [{path: {type: {{(path == CatchAll ? "RegularExpression" : "PathPrefix")}}, value: '{{path}}'} }]
            filters: [{{filter}}]
            backendRefs: [{name: web, port: 80}]
        """);

    private async Task AssertRoleIsVerifiedAsync(bool signsIn)
    {
        if (signsIn)
            await VisitAsync(Api);

        var page = await Browser.OpenAsync(Api, Token, Forged);

        Assert.Equal(200, page.Status);
        Assert.Equal(["X-Role: sales"], page.Lines.Where(line => line.StartsWith("X-Role", StringComparison.Ordinal)));
    }
}
