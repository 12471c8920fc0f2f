using Clarion.Translation.Inputs;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests when a server alias is served, what it copies and what it costs.</summary>
public sealed class AliasTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Store = "http://store.example/";
    private const string Alias = "server-alias=store.example";
    private const string Private = "allowlist-source-range=192.0.2.1";

    [Fact]
    public async Task Rule_of_any_namespace_takes_precedence_over_an_older_alias()
    {
        PutSite(Alias);
        Cluster.PutIngress("b/admin", $"rules: [{Rule("store.example", "Prefix /admin web")}]", Nginx(Private));

        await AssertOutcomesAsync($"{Store}admin -> 403");
        AssertProblem("a/site", "HostNotServed");
    }

    [Fact]
    public async Task Only_a_protected_canary_takes_precedence_over_an_alias()
    {
        var rules = $"rules: [{Rule("store.example", "Prefix /admin web")}]";
        PutSite(Alias);
        Cluster.PutIngress("a/canary", rules, Nginx("canary=true"));
        await AssertOutcomesAsync($"{Store}admin -> a/web");
        AssertProblem("a/canary", "is an alias of Ingress a/site");

        Cluster.PutIngress("a/canary", rules, Nginx("canary=true", Private));

        await AssertOutcomesAsync($"{Store}admin -> 500", $"{Shop}admin -> a/web");
        AssertProblem("a/site", "Ingress a/canary has a rule for it");
    }

    [Fact]
    public async Task Alias_is_not_served_if_the_rules_of_its_host_are_too_large()
    {
        PutSite(Alias);

        PutPaths("a/paths", 700);

        await AssertOutcomesAsync($"{Store} -> 404", $"{Shop} -> a/web");
        AssertProblem("a/site", "the rules for host shop.example exceed");
    }

    [Fact]
    public async Task Alias_of_a_protected_Ingress_that_is_over_the_limit_does_not_reach_a_wildcard()
    {
        Cluster.Limits = IngressCluster.RoomForOneIngress;
        Cluster.PutIngress("a/all", $"rules: [{Rule("*.example", "Prefix / web")}]");
        PutSite(Alias, Private);

        await AssertOutcomesAsync($"{Store} -> 404", $"{Shop} -> 500", "http://other.example/ -> a/web");
    }

    [Fact]
    public void Each_alias_counts_once()
    {
        Cluster.Limits = new NamespaceLimits(300_000);
        PutSite("server-alias=one,two");
        Put("a/api", "Prefix /api api", "server-alias=one,two");
        Assert.Empty(Cluster.GetProblems("a/site").Concat(Cluster.GetProblems("a/api")));

        Put("a/api", "Prefix /api api", "server-alias=three");

        AssertProblem("a/api", "LimitExceeded");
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
        PutPaths("a/paths", 350);
        Assert.Empty(Cluster.GetProblems("a/site"));

        Cluster.PutNamedSecret("a/ca", ("ca.crt", string.Concat(Enumerable.Repeat(pem, 60_000 / pem.Length))));

        AssertProblem("a/site", "for host shop.example exceed");
    }

    private void PutPaths(string name, int count)
    {
        var paths = Enumerable.Range(0, count).Select(index => $"Prefix /p{index} web");
        Cluster.PutIngress(name, $"rules: [{Rule("shop.example", [.. paths])}]");
    }
}
