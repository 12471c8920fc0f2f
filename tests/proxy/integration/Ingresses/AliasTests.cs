using Clarion.Translation.Inputs;
using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests when a server alias is served, what it copies and what it costs.</summary>
public sealed class AliasTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Store = "http://store.example/";
    private const string Alias = "server-alias=store.example";
    private const string Private = "allowlist-source-range=192.0.2.1";

    public AliasTests() => Cluster.ShareHosts();

    [Fact]
    public async Task Rule_of_another_namespace_does_not_let_an_alias_replace_a_protected_rule()
    {
        PutSite(Alias);
        Cluster.PutIngress("b/evil", $"rules: [{Rule("store.example", "Prefix /evil web")}]");
        Cluster.PutIngress("a/admin", $"rules: [{Rule("store.example", "Prefix /admin web")}]", Nginx(Private));

        await AssertOutcomesAsync($"{Store}admin -> 403");
    }

    [Fact]
    public async Task Protected_canary_takes_precedence_only_over_an_alias_in_the_same_namespace()
    {
        var rules = $"rules: [{Rule("store.example", "Prefix /admin web")}]";
        PutSite(Alias);
        Cluster.PutIngress("a/canary", rules, Nginx("canary=true"));
        Cluster.PutIngress("b/canary", rules, Nginx("canary=true", Private));
        await AssertOutcomesAsync($"{Store}admin -> a/web");
        AssertProblem("a/canary", "is an alias of Ingress a/site");
        AssertProblem("b/canary", "is an alias of Ingress a/site");

        Cluster.PutIngress("a/canary", rules, Nginx("canary=true", Private));

        await AssertOutcomesAsync($"{Store}admin -> 500", $"{Shop}admin -> a/web");
        AssertProblem("a/site", "Ingress a/canary has a rule for it");
    }

    [Fact]
    public async Task Paths_of_another_namespace_neither_disable_an_alias_nor_displace_a_namespace_that_fits()
    {
        await StartServiceAsync("c/web");
        PutSite(Alias);
        PutPaths("b/paths", 1);
        Put("c/app", "Prefix /c web");
        await AssertOutcomesAsync($"{Store}p0 -> b/web");

        PutPaths("b/paths", 400);

        await AssertOutcomesAsync(
            $"{Store} -> a/web", $"{Store}p399 -> a/web", $"{Store}c -> c/web", $"{Shop}p399 -> b/web");
        Assert.Empty(Cluster.GetProblems("a/site").Concat(Cluster.GetProblems("c/app")));
        AssertProblem("b/paths", "not served for the aliases of host shop.example");
    }

    [Fact]
    public async Task Alias_is_not_served_if_the_rules_of_the_owner_are_too_large()
    {
        PutSite(Alias);

        PutPaths("a/paths", 400);

        await AssertOutcomesAsync($"{Store} -> 404", $"{Shop} -> a/web");
        AssertProblem("a/site", "the rules of namespace a for host shop.example exceed");
    }

    [Fact]
    public async Task Alias_keeps_a_protected_path_that_an_omitted_namespace_has_taken_on_the_host()
    {
        PutSite(Alias);
        PutPaths("b/paths", 400);
        Put("c/admin", "Prefix /p0 web", Private);

        await AssertOutcomesAsync($"{Store}p0 -> 403", $"{Store} -> a/web", $"{Shop}p0 -> b/web");
    }

    [Fact]
    public async Task Alias_has_the_canary_and_the_authorization_server_of_a_path_that_only_it_serves()
    {
        Cluster.ShareHosts("auth-services=b/web");
        PutSite(Alias);
        PutPaths("b/paths", 400);
        await StartServicesAsync("c/web", "c/api");
        Put("c/app", "Prefix /p0 web", "auth-url=http://$host/p1");
        Put("c/canary", "Prefix /p0 api", "canary=true", "canary-weight=100");

        await AssertOutcomesAsync($"{Store}p0 -> c/api");
    }

    [Fact]
    public void Each_alias_is_charged_once()
    {
        Cluster.Budgets = NamespaceBudgets.Parse("aliases=2");
        PutSite("server-alias=one,two");
        Put("a/api", "Prefix /api api", "server-alias=one,two");
        Assert.Empty(Cluster.GetProblems("a/site").Concat(Cluster.GetProblems("a/api")));

        Put("a/api", "Prefix /api api", "server-alias=three");

        AssertProblem("a/api", "of the aliases budget");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public void Regular_expressions_count_toward_the_limit_of_an_alias()
    {
        PutSite(Alias, "use-regex=true");
        var paths = Enumerable.Range(0, 50).Select(index => $"Prefix /p{index}/[a-z]{{200}} web");

        Cluster.PutIngress("a/paths", $"rules: [{Rule("shop.example", [.. paths])}]");

        Assert.Empty(Cluster.GetProblems("a/paths"));
        AssertProblem("a/site", "for host shop.example exceed");
    }

    [Fact]
    public void Client_CAs_count_toward_the_limit_of_an_alias()
    {
        var pem = $"{Authority.CertificatePem}\n";
        Cluster.PutNamedSecret("a/ca", ("ca.crt", pem));
        PutSite(Alias, "auth-tls-secret=ca");
        PutPaths("a/paths", 120);
        Assert.Empty(Cluster.GetProblems("a/site"));

        Cluster.PutNamedSecret("a/ca", ("ca.crt", string.Concat(Enumerable.Repeat(pem, 45_000 / pem.Length))));

        AssertProblem("a/site", "for host shop.example exceed");
    }

    private void PutPaths(string name, int count)
    {
        var paths = Enumerable.Range(0, count).Select(index => $"Prefix /p{index} web");
        Cluster.PutIngress(name, $"rules: [{Rule("shop.example", [.. paths])}]");
    }
}
