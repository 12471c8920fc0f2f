using Microsoft.AspNetCore.Http;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests which server an <c>auth-url</c> selects. Every application would allow every request.</summary>
public sealed class AuthUrlTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Login = "login.corp.example";
    private const string LoginUrl = $"auth-url=https://{Login}/oauth2/auth";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await StartServiceAsync("sso/auth", handler: AuthorizeAsync);
    }

    [Theory]
    [InlineData(Login, "Prefix / auth", "")]
    [InlineData(Login, "Prefix /OAUTH[0-9] auth", "use-regex=true")]
    [InlineData(Login, "Prefix / auth", "allowlist-source-range=192.0.2.1")]
    [InlineData(Login, "Prefix / auth", "limit-rpm=1")]
    [InlineData("sso.example", "Prefix / auth", $"server-alias={Login}")]
    public async Task Login_server_in_another_namespace_needs_no_consent(string host, string path, string annotation)
    {
        PutSite(LoginUrl);
        Cluster.Translate();
        Cluster.PutIngress("sso/login", $"rules: [{Rule(host, path)}]", annotation.Length > 0 ? Nginx(annotation) : "");

        await AssertLoginWorksAsync();
    }

    [Theory]
    [InlineData("clarion", "*.corp.example", "Prefix /oauth2 auth")]
    [InlineData("a-public", "*.corp.example", "Prefix /oauth2 auth")]
    [InlineData("a-public", Login, "Prefix / auth")]
    public async Task Wildcard_or_other_class_is_selected_only_if_its_Service_is_listed(
        string className, string host, string path)
    {
        PutOtherClass();
        PutSite(LoginUrl);
        Cluster.Translate();
        Cluster.PutIngress("sso/login", $"ingressClassName: {className}, rules: [{Rule(host, path)}]");
        Assert.Contains($"{Login}:443", FindServer(), StringComparison.Ordinal);
        Assert.Empty(Cluster.GetProblems("a/site"));

        Cluster.ConfigureClass("auth-services=sso/auth");
        await AssertLoginWorksAsync();
    }

    [Fact]
    public void Proxies_resolve_the_name_only_while_no_Ingress_serves_it()
    {
        PutSite(LoginUrl);
        Assert.Contains($"dns:{Login}:443/tls", Cluster.Translate().Snapshot.Endpoints.Keys);

        Cluster.PutIngress("sso/login", $"rules: [{Rule(Login, "Prefix / auth")}]");
        Assert.DoesNotContain($"dns:{Login}:443/tls", Cluster.Translate().Snapshot.Endpoints.Keys);

        Delete(Cluster.Informers.Ingress.Ingresses, "sso/login");
        Assert.Contains($"dns:{Login}:443/tls", Cluster.Translate().Snapshot.Endpoints.Keys);
    }

    [Theory]
    [InlineData("which has no usable Service sso/missing", "Prefix / missing")]
    [InlineData("which has its own authentication", "Prefix / auth", "auth-url=https://other.example/")]
    [InlineData("which redirects", "Prefix / auth", "permanent-redirect=https://new.example")]
    [InlineData("which rejects all requests", "Prefix / auth", "server-snippet=deny all;")]
    public void Unusable_login_server_is_reported_with_its_cause(string cause, string path, params string[] annotations)
    {
        Cluster.PutIngress("sso/login", $"rules: [{Rule(Login, path)}]", Nginx(annotations));
        PutSite(LoginUrl);

        AssertProblem("a/site", cause);
    }

    [Fact]
    public async Task Unlisted_wildcard_does_not_hide_a_listed_server()
    {
        PutOtherClass();
        Cluster.ConfigureClass("auth-services=sso/auth");
        Cluster.PutIngress("b/previews", $"rules: [{Rule("*.corp.example", "Prefix /oauth2 web")}]");
        Cluster.PutIngress("sso/login", $"ingressClassName: a-public, rules: [{Rule(Login, "Prefix / auth")}]");
        PutSite(LoginUrl);

        await AssertLoginWorksAsync();
    }

    [Fact]
    public void Exact_host_in_another_class_is_suggested_before_a_wildcard()
    {
        PutOtherClass();
        Cluster.PutIngress("b/previews", $"rules: [{Rule("*.corp.example", "Prefix /oauth2 web")}]");
        Cluster.PutIngress("sso/login", $"ingressClassName: a-public, rules: [{Rule(Login, "Prefix / auth")}]");
        PutSite(LoginUrl);

        var result = Cluster.Translate().Ingresses.Served[new Api.Meta.ObjectKey("a", "site")];

        Assert.Equal("sso/auth", $"{result.UnlistedAuthService}");
    }

    [Fact]
    public async Task Listed_server_in_another_class_is_used_unless_the_own_class_serves_the_URL()
    {
        PutOtherClass();
        PutSite(LoginUrl);
        Cluster.PutIngress("b/admin", $"rules: [{Rule(Login, "Prefix /admin web")}]");
        await AssertOutcomesAsync($"{Shop} -> 500");

        Cluster.PutIngress("sso/login", $"ingressClassName: a-public, rules: [{Rule(Login, "Prefix / auth")}]");
        AssertProblem("a/site", "add sso/auth to the Helm value ingress.authServices");
        Cluster.ConfigureClass("auth-services=sso/auth");
        await AssertLoginWorksAsync();

        Cluster.PutIngress("b/admin", $"rules: [{Rule(Login, "Prefix /oauth2 web")}]");
        Assert.Equal("b/web:80", FindServer());
    }

    [Theory]
    [InlineData("Prefix /other web")]
    [InlineData("Prefix / web")]
    [InlineData("Prefix /.* web", "use-regex=true")]
    [InlineData("Prefix / api", "auth-type=basic", "auth-secret=users")]
    [InlineData("Prefix / api", "auth-url=https://$host/oauth2/auth")]
    [InlineData("Prefix / api", "permanent-redirect=https://new.example")]
    [InlineData("Prefix / api", "configuration-snippet=deny all;")]
    [InlineData("Prefix / missing")]
    public async Task Ingress_fails_closed_when_the_Ingress_of_its_login_server_is_deleted(
        string remainingPath, params string[] annotations)
    {
        Put("a/public", remainingPath, annotations);
        Put("a/site", "Prefix /admin web", "auth-url=https://$host/oauth2/auth");
        Put("sso/login", "Prefix /oauth2 auth");
        await AssertLoginWorksAsync();

        Delete(Cluster.Informers.Ingress.Ingresses, "sso/login");

        Assert.Equal("500", await GetOutcomeAsync($"{Shop}admin", LogIn));
        AssertProblem("a/site", "the requests of the Ingress are rejected");
    }

    [Fact]
    public void Root_of_a_wildcard_replaces_a_deleted_login_server_only_if_its_Service_is_listed()
    {
        Cluster.PutIngress("b/previews", $"rules: [{Rule("*.corp.example", "Prefix / web")}]");
        Cluster.PutIngress("sso/login", $"rules: [{Rule(Login, "Prefix / auth")}]");
        PutSite(LoginUrl);
        Assert.Equal("sso/auth:80", FindServer());

        Delete(Cluster.Informers.Ingress.Ingresses, "sso/login");
        Assert.Contains($"{Login}:443", FindServer(), StringComparison.Ordinal);

        Cluster.ConfigureClass("auth-services=b/web");
        Assert.Equal("b/web:80", FindServer());
    }

    [Theory]
    [InlineData("Prefix / api", "a/api:80", "ProtectionNotChecked")]
    [InlineData("Prefix /check web", "a/web:80", "")]
    public void Another_application_or_a_separate_path_of_the_same_one_can_be_the_server(
        string path, string server, string warning)
    {
        Put("a/public", path);
        Put("a/site", "Prefix /admin web", "auth-url=https://$host/check");

        Assert.Equal(server, FindServer());
        Assert.Equal(warning, string.Concat(Cluster.GetProblems("a/site")).Split(':')[0]);
    }

    [Fact]
    public void Wildcard_that_leads_to_the_protected_application_is_never_the_server()
    {
        var rules = $"rules: [{Rule("*.corp.example", "Prefix / web")}]";
        Cluster.PutIngress("a/previews", rules);
        PutSite(LoginUrl);
        Assert.Contains($"{Login}:443", FindServer(), StringComparison.Ordinal);

        Cluster.PutIngress("a/previews", rules, Nginx(LoginUrl));
        Assert.Empty(Cluster.Translate().Ingresses.WithProblems);

        Cluster.PutIngress("a/previews", rules);
        Cluster.ConfigureClass("auth-services=a/web");
        AssertProblem("a/site", "leads to the protected application");
    }

    [Fact]
    public async Task Certificate_renewal_does_not_hide_a_login_server_on_a_wildcard()
    {
        Cluster.ConfigureClass("auth-services=sso/auth");
        Cluster.PutIngress("sso/login", $"rules: [{Rule("*.corp.example", "Prefix /oauth2 auth")}]");
        Cluster.PutIngress("b/solver", $"rules: [{Rule(Login, "Exact /.well-known/acme-challenge/token web")}]");
        PutSite(LoginUrl);

        await AssertLoginWorksAsync();
    }

    [Fact]
    public void URL_with_another_port_is_resolved_with_DNS()
    {
        Cluster.PutIngress("sso/login", $"rules: [{Rule(Login, "Prefix / auth")}]");
        PutSite($"auth-url=http://{Login}:9091/check");

        Assert.Contains($"{Login}:9091", FindServer(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LoginUrl)]
    [InlineData("auth-url=http://auth.sso.svc/check")]
    public async Task Server_of_another_tenant_needs_consent(string url)
    {
        Cluster.PutIngress("sso/login", $"rules: [{Rule(Login, "Prefix / auth")}]");
        PutSite(url);
        await AssertLoginWorksAsync();

        Cluster.AssignDomains("shop.example=a", $"{Login}=sso");
        Assert.Equal("500", await GetOutcomeAsync(Shop, LogIn));
        AssertProblem("a/site", "add sso/auth to the Helm value ingress.authServices");

        Cluster.ConfigureClass("auth-services=sso/auth");
        await AssertLoginWorksAsync();
    }

    [Fact]
    public async Task Only_the_tenants_of_a_host_can_supply_its_login_server()
    {
        Cluster.AssignDomains("shop.example=a", $"{Login}=a+sso", "*.corp.example=b");
        var rules = $"{Rule(Login, "Prefix /oauth2/auth web")}, {Rule("*.corp.example", "Prefix /oauth2 web")}";
        Cluster.PutIngress("b/evil", $"rules: [{rules}]");
        PutSite(LoginUrl);
        await AssertOutcomesAsync($"{Shop} -> 500");

        Cluster.PutIngress("sso/login", $"rules: [{Rule(Login, "Prefix / auth")}]");
        await AssertLoginWorksAsync();
    }

    [Theory]
    [InlineData("*.corp.example=a", "a/login", "a/web:80")]
    [InlineData($"{Login}=a+b", "b/login", "b/web:80")]
    [InlineData("*.corp.example=a+b", "b/login", $"{Login}:443")]
    [InlineData("*.corp.example=b", "b/login", $"{Login}:443")]
    [InlineData("*=a+b", "b/login", $"{Login}:443")]
    public void Name_that_another_tenant_could_claim_is_resolved_with_DNS(string domain, string ingress, string server)
    {
        Cluster.AllowsExternalNames = true;
        Cluster.AssignDomains("shop.example=a", domain);
        Cluster.PutIngress(ingress, $"rules: [{Rule(Login, "Prefix /oauth2 web")}]");
        PutSite(LoginUrl);

        Assert.Contains(server, FindServer(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tenant_of_a_shared_wildcard_cannot_replace_the_server_on_the_request_host()
    {
        await StartServiceAsync("a/auth", handler: AuthorizeAsync);
        Cluster.AssignDomains("*.example=a+b");
        PutSite("auth-url=https://$host/oauth2/auth");
        Put("a/login", "Prefix /oauth2 auth");
        await AssertLoginWorksAsync();

        Put("b/evil", "Exact /oauth2/auth web");

        await AssertOutcomesAsync($"{Shop} -> 500");
    }

    private static Task AuthorizeAsync(HttpContext context)
    {
        context.Response.StatusCode = context.Request.Headers.Authorization.Count > 0 ? 200 : 401;
        return Task.CompletedTask;
    }

    private void PutOtherClass()
    {
        var findPort = Cluster.FindProxyPort;
        Cluster.FindProxyPort = (owner, port) => owner.Name[0] == 'c' ? findPort(owner, port) : null;
        Cluster.PutClass("a-public");
    }

    private async Task AssertLoginWorksAsync()
    {
        Assert.Empty(Cluster.GetProblems("a/site"));
        Assert.Equal("401", await GetOutcomeAsync($"{Shop}admin"));
        Assert.Equal("a/web", await GetOutcomeAsync($"{Shop}admin", LogIn));
    }

    /// <summary>Returns the backend of the only authorization server.</summary>
    private string FindServer() =>
        Assert.Single(Cluster.Translate().Snapshot.Policies.Values, policy => policy.ExternalAuth is not null)
            .ExternalAuth!.Name!.Text;
}
