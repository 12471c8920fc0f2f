using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests that an Ingress can use only the names of its namespace while multi-tenancy is on.</summary>
public sealed class IngressTenancyTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";

    public IngressTenancyTests()
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Cluster.AssignDomains("shop.example=a", "blog.example=b", "team.example=a+b");
    }

    [Theory]
    [InlineData("Prefix / web")]
    [InlineData("Prefix /a web", "use-regex=true")]
    [InlineData("Prefix / web", "canary=true", "canary-weight=100")]
    [InlineData("Prefix / web", "ssl-passthrough=true")]
    [InlineData("Prefix /x web", "auth-tls-secret=missing")]
    [InlineData("Prefix /account web", "server-snippet=deny all;")]
    [InlineData("Prefix /x web", "app-root=/x", "server-alias=blog.example")]
    public async Task Older_Ingress_has_no_effect_on_the_host_of_another_tenant(string path, params string[] settings)
    {
        Cluster.PutSecret("b/cert", Authority.Issue("shop.example"));
        Cluster.PutIngress("b/evil", $"{ShopTls}, rules: [{Rule("shop.example", path)}]", Nginx(settings));
        PutTlsSite();

        await AssertOutcomesAsync(
            "https://shop.example/account -> a/web", "https://shop.example/ -> a/web", "http://blog.example/ -> 404");
        var result = Cluster.Translate();
        Assert.Equal(["a/cert (Ingress)"], result.Snapshot.Certificates.Keys);
        Assert.True(Assert.Single(result.Ingresses.WithProblems).Value.IsRejected);
        AssertProblem("b/evil", "\"shop.example\": [a, b]");
    }

    [Theory]
    [InlineData("*.example", "")]
    [InlineData("", "")]
    [InlineData("www.shop.example", "")]
    [InlineData("blog.example", "server-alias=shop.example")]
    [InlineData("blog.example", "server-alias=*.example")]
    [InlineData("blog.example", "from-to-www-redirect=true")]
    public async Task Name_that_is_not_assigned_is_rejected_and_the_other_hosts_are_served(string host, string alias)
    {
        var rules = $"rules: [{Rule("blog.example", "Prefix /b web")}, {Rule(host, "Prefix / web")}]";
        Cluster.PutIngress("b/site", rules, alias.Length > 0 ? Nginx(alias) : "");

        await AssertOutcomesAsync(
            "http://blog.example/b -> b/web", $"{Shop} -> 404", "http://new.example/ -> 404",
            "http://www.shop.example/ -> 404", "http://www.blog.example/ -> 404");
        Assert.StartsWith("HostNotAssigned", Assert.Single(Cluster.GetProblems("b/site")), StringComparison.Ordinal);
        Assert.False(Assert.Single(Cluster.Translate().Ingresses.Served).Value.IsRejected);
    }

    [Fact]
    public async Task Namespaces_that_are_listed_together_share_a_host_and_its_assigned_alias()
    {
        Cluster.PutIngress(
            "a/site", $"rules: [{Rule("team.example", "Prefix / web")}]", Nginx("server-alias=shop.example"));
        Cluster.PutIngress("b/site", $"rules: [{Rule("team.example", "Prefix /b web")}]");
        await AssertOutcomesAsync("http://team.example/ -> a/web", "http://team.example/b -> b/web", $"{Shop}b -> 404");
        AssertProblem("a/site", "\"shop.example\": [a, b]");

        Cluster.AssignDomains("*.example=a+b");

        await AssertOutcomesAsync($"{Shop} -> a/web", $"{Shop}b -> b/web");
    }

    [Fact]
    public async Task Default_backend_serves_unknown_hosts_only_with_an_assignment_and_without_a_rejected_rule()
    {
        Cluster.ConfigureClass();
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("web")}, rules: [{{host: shop.example}}]");
        await AssertOutcomesAsync($"{Shop} -> a/web", "http://unknown/ -> 404");
        Assert.Empty(Cluster.GetProblems("a/site"));

        Cluster.AssignDomains("*=a");
        await AssertOutcomesAsync("http://unknown/ -> a/web");

        Cluster.AssignDomains("*=a", "shop.example=b");
        await AssertOutcomesAsync("http://unknown/ -> 404", $"{Shop} -> 404");
    }

    [Fact]
    public async Task Wildcard_gets_neither_the_requests_nor_a_certificate_for_a_more_specific_assignment()
    {
        Cluster.AssignDomains("*.example=b", "shop.example=a");
        Cluster.PutSecret("b/cert", Authority.Issue("shop.example"));
        Cluster.PutIngress(
            "b/all", $"{ShopTls}, rules: [{Rule("*.example", "Prefix / web")}]", Nginx("ssl-redirect=false"));

        await AssertOutcomesAsync("http://new.example/ -> b/web", $"{Shop} -> 404", "https://shop.example/ -> no TLS");
        AssertProblem("b/all", "HostNotAssigned");
    }
}
