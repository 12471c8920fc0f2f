using System.Net;
using Clarion.Testing.Network;
using Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>
/// Tests providers and key sets with a private CA. The Ingress auth/id serves the provider on a host that has no DNS
/// record.
/// </summary>
public sealed class ServedUrlTests : SignInTest
{
    private const string Host = "id.corp.example";
    private const string Api = "https://api.corp.example/";
    private const string PrivateCa = "caCertificateRef: {name: ca, key: ca.crt}";

    private string dnsIssuer = "";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        AllowsProxyErrors = true;
        dnsIssuer = Provider.Issuer;
        Provider.Issuer = $"https://{Host}";
        await StartServiceAsync("auth/web", handler: Provider.Handler);
        Cluster.PutSecret("auth/cert", Authority.Issue(Host));
        Cluster.PutNamedConfigMap("a/ca", "ca.crt", Authority.CertificatePem);
        PutSite("auth/id", signIn: null);
        PutSite("a/api", signIn: null);
        PutDefaults();
        RequireTokens($"https://{Host}/keys");
    }

    [Fact]
    public async Task Provider_and_key_set_work_without_DNS_and_despite_source_ranges()
    {
        Cluster.PutPolicy("auth/lan", "id", "sourceRanges: {allow: [192.168.0.0/16]}");

        Assert.Equal((200, 200), (await GetStatusAsync(Shop), await CallAsync()));
        Assert.Empty(ProxyErrors);
    }

    [Fact]
    public async Task Backend_receives_the_public_origin_and_the_changes_of_its_rule()
    {
        var received = "";
        Provider.Overrides["/internal/keys"] = context =>
        {
            var headers = context.Request.Headers;
            received = $"{headers["X-Forwarded-Proto"]}://{headers.Host} {headers["X-Site"]}";
            context.Request.Path = "/keys";
            return Provider.Handler(context);
        };
        Cluster.PutPolicy(
            "auth/changes", "id",
            "regexRewrite: {pattern: '^/(.*)', replacement: '/internal/$1'}, "
                + "headers: {request: {set: [{name: X-Site, value: id}]}}");

        Assert.Equal((200, $"https://{Host} id"), (await CallAsync(), received));
    }

    [Fact]
    public async Task Endpoint_that_refuses_connections_is_passed_over()
    {
        await using var backend = await TestBackend.StartAsync(Provider.Handler);
        Cluster.PutService("auth/web", [.. FreePorts.Take(2), IPEndPoint.Parse(backend.Endpoint).Port]);

        Assert.Equal(200, await GetStatusAsync(Shop));
    }

    [Theory]
    [InlineData("signIn: {allow: [{anyUser: true}]}", "its rule has a login")]
    [InlineData("directResponse: {statusCode: 503}", "its rule rejects all requests")]
    [InlineData("regexRedirect: {pattern: '^/keys', location: /other}", "its rule has a redirect")]
    public async Task Rule_that_decides_the_response_is_not_bypassed(string spec, string obstacle)
    {
        Cluster.PutPolicy("auth/policy", "id", spec);

        await AssertUnreachableAsync($"cannot reach it without DNS, because {obstacle}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Ingress_without_a_trusted_certificate_for_the_host_cannot_supply_keys(bool hasOtherCa)
    {
        using var other = new TestCertificateAuthority("other");
        Cluster.PutSecret("auth/cert", hasOtherCa ? other.Issue(Host) : Authority.Issue("other.example"));
        Cluster.PutSecret("edge/cert", Authority.Issue("login.corp.example"));

        await AssertUnreachableAsync("does not trust its certificate");
    }

    [Fact]
    public async Task Wildcard_does_not_take_the_requests_of_another_server()
    {
        Cluster.PutSecret("auth/cert", Authority.Issue("*.corp.example"));
        PutSite("auth/id", signIn: null, host: "*.corp.example");

        await AssertUnreachableAsync(Host);
        Assert.DoesNotContain("The proxy serves", ProxyErrors, StringComparison.Ordinal);
    }

    /// <param name="assignment">The namespaces of the provider's host. The policy is in namespace a.</param>
    [Theory]
    [InlineData($"{Host}=auth+a", "", true)]
    [InlineData($"{Host}=auth", "", false)]
    [InlineData($"{Host}=auth", "auth-services", true)]
    [InlineData($"{Host}=auth", "allowExternalNames", true)]
    [InlineData("*.corp.example=auth+a", "", false)]
    [InlineData("*.corp.example=auth+a", "allowExternalNames", false)]
    [InlineData("*.corp.example=auth+a", "auth-services", true)]
    public async Task Tenant_needs_a_host_that_no_other_can_claim_or_the_consent_of_the_operator(
        string assignment, string consent, bool isReached)
    {
        Cluster.AssignDomains(assignment, "api.corp.example=a", "login.corp.example=edge");
        Cluster.AllowsExternalNames = consent == "allowExternalNames";
        if (consent == "auth-services")
            Cluster.PutClassWithPolicy("ingress.clarion-lb.dev/auth-services: auth/web");

        if (isReached)
            Assert.Equal(200, await CallAsync());
        else
            await AssertUnreachableAsync("the host is not reserved for namespace a");
    }

    [Fact]
    public async Task Key_set_from_DNS_needs_its_private_CA()
    {
        RequireTokens($"{dnsIssuer}/keys", ca: "");
        await AssertUnreachableAsync("set caCertificateRef");

        RequireTokens($"{dnsIssuer}/keys");
        Assert.Equal(200, await CallAsync());

        using var other = new TestCertificateAuthority("other");
        Cluster.PutNamedConfigMap("a/ca", "ca.crt", other.CertificatePem);
        Assert.Equal(503, await CallAsync());
        Cluster.PutNamedConfigMap("a/ca", "ca.crt", "no certificate");
        Assert.Equal(500, await CallAsync());
    }

    private void RequireTokens(string url, string ca = PrivateCa) =>
        Cluster.PutPolicy("a/tokens", "api", $"jwt: {{issuer: '{TestIssuer.Name}', jwks: {{url: '{url}'}}, {ca}}}");

    private async Task<int> CallAsync() =>
        (await Browser.SendAsync(HttpMethod.Get, Api, TestIssuer.Rsa.Bearer())).Status;

    private async Task AssertUnreachableAsync(string cause)
    {
        Assert.Equal(503, await CallAsync());
        AssertContains(cause, ProxyErrors);
        Assert.DoesNotContain("/keys", Provider.Requests);
    }
}
