using Clarion.GatewayController;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests which certificate a host of the class nginx gets. The client verifies each one.</summary>
public sealed class NginxCertificateTests : AnnotationTest
{
    private const string WildcardTls = "{hosts: ['*.apps.example'], secretName: wildcard}";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.ConfigureClass("serve-nginx-class=true");
        Cluster.PutSecret("a/wildcard", Authority.Issue("*.apps.example"));
    }

    [Fact]
    public async Task Unlisted_host_uses_the_Secret_of_its_Ingress_that_covers_it()
    {
        PutHosts(
            "a/site", "shop.example x.apps.example y.apps.example",
            "{hosts: [shop.example], secretName: cert}, {hosts: [x.apps.example], secretName: wildcard}");

        await AssertOutcomesAsync(
            "https://y.apps.example/ -> a/web", "http://y.apps.example/ -> 308 https://y.apps.example/");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public void Unlisted_host_is_reported_unless_the_default_certificate_covers_it()
    {
        PutHosts("a/site", "shop.example x.apps.example", "{hosts: [shop.example], secretName: cert}");
        AssertProblem("a/site", "covers host x.apps.example");

        Cluster.ConfigureClass("serve-nginx-class=true", "default-certificate=a/wildcard");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Certificate_for_another_host_is_reported_and_yields_to_the_default_certificate()
    {
        Cluster.ConfigureClass("serve-nginx-class=true", "default-certificate=a/wildcard");
        PutHosts("a/site", "x.apps.example", "{hosts: [x.apps.example], secretName: cert}");

        await AssertOutcomesAsync("https://x.apps.example/ -> a/web");
        AssertProblem("a/site", "Secret a/cert does not cover host x.apps.example");
    }

    [Theory]
    [InlineData("clarion", "{hosts: [x.apps.example], secretName: cert}", "Secret a/cert does not cover host")]
    [InlineData("clarion", "{hosts: [x.apps.example]}", "Secret a/cert does not cover host")]
    [InlineData("nginx", "{hosts: [x.apps.example]}", "Secret a/cert does not cover host")]
    [InlineData("clarion", "{secretName: cert}, {secretName: wildcard}", null)]
    [InlineData("clarion", "", null)]
    public void Host_with_TLS_and_without_a_covering_certificate_is_reported_in_any_class(
        string className, string tls, string? expected)
    {
        Cluster.ConfigureClass("serve-nginx-class=true", "default-certificate=a/cert");
        var rule = Rule("x.apps.example", "Prefix / web");
        Cluster.PutIngress("a/site", $"ingressClassName: {className}, tls: [{tls}], rules: [{rule}]");

        if (expected is null)
            Assert.Empty(Cluster.GetProblems("a/site"));
        else
            AssertProblem("a/site", expected);
    }

    [Fact]
    public async Task Alias_that_its_source_does_not_cover_uses_the_default_certificate()
    {
        Cluster.ConfigureClass("serve-nginx-class=true", "default-certificate=a/wildcard");
        PutHosts("a/site", "shop.example", "{secretName: cert}", Nginx("server-alias=x.apps.example"));

        await AssertOutcomesAsync("https://x.apps.example/ -> a/web", "https://shop.example/ -> a/web");
    }

    [Fact]
    public async Task Host_without_TLS_follows_the_wildcard_of_its_namespace()
    {
        PutHosts("a/site", "x.apps.example deep.x.apps.example");
        PutHosts("a/all", "*.apps.example", WildcardTls);
        await AssertOutcomesAsync(
            "https://x.apps.example/ -> a/web", "http://x.apps.example/ -> 308 https://x.apps.example/",
            "http://deep.x.apps.example/ -> a/web");
        Assert.Empty(Cluster.GetProblems("a/site"));

        Delete(Cluster.Informers.Ingress.Ingresses, "a/all");
        await AssertOutcomesAsync("https://x.apps.example/ -> no TLS", "http://x.apps.example/ -> a/web");
    }

    [Fact]
    public async Task Host_follows_the_wildcard_of_another_namespace_unless_multi_tenancy_separates_them()
    {
        PutHosts("b/site", "x.apps.example");
        PutHosts("a/all", "*.apps.example", WildcardTls);
        await AssertOutcomesAsync("https://x.apps.example/ -> b/web");

        Cluster.AssignDomains("*.apps.example=a", "x.apps.example=b");

        await AssertOutcomesAsync("https://x.apps.example/ -> no TLS", "http://x.apps.example/ -> b/web");
        AssertProblem("b/site", "*.apps.example");
    }

    [Theory]
    [InlineData("y.apps.example", "x.apps.example")]
    [InlineData("x.apps.example", "y.apps.example")]
    public async Task Shared_certificate_does_not_bypass_client_validation(string open, string restricted)
    {
        Cluster.PutNamedSecret("a/ca", ("ca.crt", Authority.CertificatePem));
        var validation = Nginx("auth-tls-secret=a/ca");
        PutHosts("a/all", "*.apps.example", WildcardTls, restricted == "y.apps.example" ? validation : "");
        PutHosts("a/site", "x.apps.example", annotations: restricted == "x.apps.example" ? validation : "");

        Assert.Equal("HTTP/1.1 200 OK", (await SendWithServerNameAsync(open, open))[0]);
        Assert.Equal("HTTP/1.1 421 Misdirected Request", (await SendWithServerNameAsync(open, restricted))[0]);
    }

    [Theory]
    [InlineData("{secretName: opaque}", "a/cert")]
    [InlineData("{hosts: [x.apps.example]}", "a/opaque")]
    public async Task Opaque_Secret_is_served(string tls, string defaultCertificate)
    {
        var certificate = Authority.Issue("x.apps.example");
        Cluster.PutNamedSecret("a/opaque", ("tls.crt", certificate.Chain), ("tls.key", certificate.Key));
        Cluster.ConfigureClass("serve-nginx-class=true", $"default-certificate={defaultCertificate}");
        PutHosts("a/site", "x.apps.example", tls);

        await AssertOutcomesAsync("https://x.apps.example/ -> a/web");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Renewed_default_certificate_is_served()
    {
        Cluster.ConfigureClass("serve-nginx-class=true", "default-certificate=a/cert");
        PutHosts("a/site", "x.apps.example");
        await AssertOutcomesAsync("https://x.apps.example/ -> no TLS");

        Cluster.PutSecret("a/cert", Authority.Issue("x.apps.example"));
        await AssertOutcomesAsync("https://x.apps.example/ -> a/web");
    }

    [Fact]
    public async Task Missing_Secrets_of_one_namespace_are_limited_and_do_not_affect_another()
    {
        const int Limit = GatewayInformers.MaxOpaqueTlsSecrets;
        var certificate = Authority.Issue("x.apps.example");
        Cluster.PutNamedSecret("a/opaque", ("tls.crt", certificate.Chain), ("tls.key", certificate.Key));
        for (var i = 0; i <= Limit; i++)
            PutHosts($"b/s{i}", $"s{i}.example", $"{{secretName: s{i}}}");
        PutHosts("a/site", "x.apps.example", "{secretName: opaque}");

        await AssertOutcomesAsync("https://x.apps.example/ -> a/web");
        AssertProblem($"b/s{Limit}", $"more than {Limit} TLS Secrets");

        Delete(Cluster.Informers.Ingress.Ingresses, "b/s0");
        AssertProblem($"b/s{Limit}", "not found");
    }

    private void PutHosts(string name, string hosts, string tls = "", string annotations = "")
    {
        var rules = string.Join(", ", hosts.Split(' ').Select(host => Rule(host, "Prefix / web")));
        Cluster.PutIngress(name, $"ingressClassName: nginx, tls: [{tls}], rules: [{rules}]", annotations);
    }
}
