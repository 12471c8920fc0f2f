using System.Net.Security;
using System.Security.Authentication;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the annotations for client certificates, passthrough and TLS connections to backends.</summary>
public sealed class TlsAnnotationTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string SecureShop = "https://shop.example/";
    private const string Rejected = "rejected";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.PutNamedSecret("a/ca", ("ca.crt", Authority.CertificatePem));
    }

    [Theory]
    [Covers("auth-tls-secret auth-tls-verify-client auth-tls-match-cn auth-tls-error-page "
        + "auth-tls-pass-certificate-to-upstream")]
    [InlineData("auth-tls-verify-client=on", "ann", "ssl-client-verify: SUCCESS")]
    [InlineData("auth-tls-verify-client=on", null, Rejected)]
    [InlineData("auth-tls-verify-client=optional", null, "ssl-client-verify: NONE")]
    [InlineData("auth-tls-match-cn=CN=ann", "ann", "200")]
    [InlineData("auth-tls-match-cn=CN=ann", "bob", "403")]
    [InlineData("auth-tls-error-page=https://help.example/", null, "302 https://help.example/")]
    [InlineData("auth-tls-pass-certificate-to-upstream=true", "ann", "ssl-client-cert: -----BEGIN")]
    public async Task Client_certificate_is_validated(string annotation, string? client, string expected)
    {
        PutTlsSite("auth-tls-secret=a/ca", annotation);

        var response = await DescribeAsync(SecureShop, client is null ? null : Authority.Issue(client));

        Assert.Contains(expected, response, StringComparison.Ordinal);
    }

    [Theory]
    [Covers("auth-tls-verify-depth")]
    [InlineData(1, Rejected)]
    [InlineData(2, "200")]
    public async Task Client_certificate_has_limited_intermediates(int depth, string expected)
    {
        PutTlsSite("auth-tls-secret=ca", $"auth-tls-verify-depth={depth}");

        var response = await DescribeAsync(SecureShop, Authority.IssueWithIntermediates("ann", 2));

        Assert.StartsWith(expected, response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_validation_cannot_be_bypassed_in_cleartext_or_through_another_host()
    {
        const string Challenge = "/.well-known/acme-challenge/";
        Cluster.PutSecret("a/blog", Authority.Issue("blog"));
        Cluster.PutIngress("a/blog", $"tls: [{{secretName: blog}}], rules: [{Rule("blog", "Prefix / api")}]");
        Cluster.PutIngress(
            "a/open", $"defaultBackend: {Backend("api")}, rules: [{Rule("shop.example", "Prefix /open api")}]",
            Nginx("ssl-redirect=false"));
        Put("a/solver", $"Exact {Challenge}token api");
        await AssertOutcomesAsync("http://unknown/ -> a/api");

        PutTlsSite("auth-tls-secret=ca", "ssl-redirect=false");

        await AssertOutcomesAsync(
            $"{Shop}open -> 308 {SecureShop}open", $"http://shop.example{Challenge}token -> a/api",
            $"http://shop.example{Challenge}other -> 404", "http://unknown/ -> 404");
        Assert.Equal(Rejected, await DescribeAsync($"{SecureShop}open", null));
        Assert.Contains("421", (await SendWithServerNameAsync("blog", "shop.example"))[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("auth-tls-secret=ca")]
    [InlineData("custom-http-errors=500")]
    public async Task Challenge_without_a_client_certificate_reaches_only_its_solver(string annotation)
    {
        const string Solver = "cm-acme-http-solver-x7k2p";
        const string Challenge = ".well-known/acme-challenge/token";
        await StartServiceAsync($"a/{Solver}");
        PutTlsSite("auth-tls-secret=ca");
        var rule = Rule("shop.example", $"Exact /{Challenge} {Solver}", "Prefix /app web");
        Cluster.PutIngress("a/app", $"rules: [{rule}]", Nginx(annotation, "default-backend=web"));
        Put("a/canary", $"Exact /{Challenge} api", "canary=true", "canary-weight=100");
        await AssertOutcomesAsync($"{Shop}{Challenge} -> a/{Solver}");

        Delete(Cluster.Informers.Services, $"a/{Solver}");
        await AssertOutcomesAsync($"{Shop}{Challenge} -> 500");
    }

    [Fact]
    public async Task Oldest_client_validation_applies_to_the_host_and_an_Ingress_with_another_one_is_closed()
    {
        Cluster.PutNamedSecret("b/ca", ("ca.crt", Authority.CertificatePem));
        PutTlsSite();
        Put("b/other", "Prefix /other web", "auth-tls-secret=ca");
        Put("a/api", "Prefix /api api", "auth-tls-secret=ca", "auth-tls-match-cn=CN=bob");

        var client = Authority.Issue("ann");
        Assert.Equal(Rejected, await DescribeAsync(SecureShop, null));
        Assert.StartsWith("200", await DescribeAsync($"{SecureShop}other", client), StringComparison.Ordinal);
        Assert.StartsWith("500", await DescribeAsync($"{SecureShop}api", client), StringComparison.Ordinal);
        AssertProblem("a/api", "RequestsDenied: The auth-tls annotations cannot apply");
    }

    [Theory]
    [InlineData("auth-tls-secret=missing")]
    [InlineData("auth-tls-secret=broken")]
    [InlineData("auth-tls-secret=a/b/c")]
    [InlineData("auth-tls-secret=ca", "auth-tls-match-cn=ann")]
    public async Task Unusable_client_validation_closes_the_whole_host(params string[] annotations)
    {
        Cluster.PutNamedSecret("a/broken", ("ca.crt", "none"));
        PutTlsSite(annotations);
        Put("a/api", "Prefix /api api");

        await AssertOutcomesAsync($"{SecureShop} -> 500", $"{SecureShop}api -> 500");
        AssertProblem("a/api", "cannot be enforced");
    }

    [Theory]
    [Covers("ssl-passthrough")]
    [InlineData("allowlist-source-range=127.0.0.1", "200")]
    [InlineData("allowlist-source-range=192.0.2.1", Rejected)]
    [InlineData("auth-url=http://api.a.svc/", Rejected)]
    [InlineData("limit-rps=5", "200")]
    public async Task Passthrough_enforces_source_ranges_and_otherwise_fails_closed(string annotation, string expected)
    {
        await StartTlsServiceAsync(Authority.Issue("shop.example"));
        Put("a/site", "Prefix / secure", "ssl-passthrough=true", annotation);

        Assert.StartsWith(expected, await DescribeAsync(SecureShop, null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Passthrough_keeps_cleartext_rules_and_does_not_bypass_policies_or_other_Ingresses()
    {
        await StartTlsServiceAsync(Authority.Issue("shop.example"));
        Put("a/site", "Prefix / secure", "ssl-passthrough=true", "backend-protocol=HTTPS");
        await AssertOutcomesAsync($"{SecureShop} -> a/secure", $"{Shop} -> a/secure");

        Cluster.PutPolicy("a/login", "site", "rateLimit: {requests: 5}");
        await AssertOutcomesAsync($"{SecureShop} -> a/secure");
        AssertProblem("a/site", "spec.rateLimit of TrafficPolicy a/login does not apply");

        Cluster.PutPolicy("a/login", "site", "basicAuth: {secretRef: {name: users}}");
        await AssertOutcomesAsync($"{SecureShop} -> no TLS", $"{Shop} -> 401");

        Delete(Cluster.Informers.TrafficPolicies, "a/login");
        Put("a/admin", "Prefix /admin secure", "allowlist-source-range=192.0.2.1");
        await AssertOutcomesAsync($"{SecureShop} -> no TLS");
        AssertProblem("a/site", "an access control of Ingress a/admin");
    }

    [Fact]
    public async Task Passthrough_continues_while_cert_manager_solves_a_challenge()
    {
        const string Challenge = ".well-known/acme-challenge/token";
        await StartTlsServiceAsync(Authority.Issue("shop.example"));
        Put("a/site", "Prefix / secure", "ssl-passthrough=true", "force-ssl-redirect=true");

        Put("a/solver", $"Exact /{Challenge} api", "whitelist-source-range=0.0.0.0/0,::/0");

        await AssertOutcomesAsync($"{SecureShop} -> a/secure", $"{Shop}{Challenge} -> a/api");
        Assert.Empty(Cluster.GetProblems("a/site").Concat(Cluster.GetProblems("a/solver")));
    }

    [Fact]
    [Covers("backend-protocol")]
    public async Task Backend_protocol_affects_only_its_own_Ingress()
    {
        await StartTlsServiceAsync(Authority.Issue("any"));
        await StartServiceAsync("a/grpc", configure: endpoint => endpoint.Protocols = HttpProtocols.Http2);
        Put("a/https", "Prefix /https secure", "backend-protocol=HTTPS");
        Put("a/plain", "Prefix /plain secure");
        Put("a/grpcs", "Prefix /grpcs secure", "backend-protocol=GRPCS");
        Put("a/grpc", "Prefix /grpc grpc", "backend-protocol=GRPC");

        await AssertOutcomesAsync($"{Shop}plain -> 502", $"{Shop}grpc -> a/grpc");
        Assert.Equal("HTTP/1.1 ", (await GetLinesAsync($"{Shop}https"))[0]);
        Assert.Equal("HTTP/2 ", (await GetLinesAsync($"{Shop}grpcs"))[0]);
    }

    [Theory]
    [Covers("proxy-ssl-secret proxy-ssl-verify proxy-ssl-name proxy-ssl-verify-depth proxy-ssl-protocols")]
    [InlineData("HTTP/1.1 CN=proxy")]
    [InlineData("HTTP/1.1 CN=proxy", "proxy-ssl-verify=on", "proxy-ssl-name=db", "proxy-ssl-verify-depth=2")]
    [InlineData("502", "proxy-ssl-verify=on", "proxy-ssl-name=other", "proxy-ssl-verify-depth=2")]
    [InlineData("502", "proxy-ssl-verify=on", "proxy-ssl-name=db")]
    [InlineData("502", "proxy-ssl-protocols=TLSv1.3")]
    public async Task Backend_TLS_settings_apply(string expected, params string[] annotations)
    {
        var client = Authority.Issue("proxy");
        Cluster.PutNamedSecret(
            "a/backend", ("ca.crt", Authority.CertificatePem), ("tls.crt", client.Chain), ("tls.key", client.Key));
        await StartTlsServiceAsync(Authority.IssueWithIntermediates("db", 2));
        Put("a/site", "Prefix / secure", ["backend-protocol=HTTPS", "proxy-ssl-secret=a/backend", .. annotations]);

        Assert.Contains(expected, await DescribeAsync(Shop, null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("proxy-ssl-verify=off", "a/secure")]
    [InlineData("proxy-ssl-verify=on", "500")]
    [InlineData("proxy-ssl-verify=true", "500")]
    [InlineData("proxy-ssl-protocols=TLSv1.3", "502")]
    public async Task Missing_backend_Secret_fails_closed_only_with_verification(string annotation, string outcome)
    {
        await StartTlsServiceAsync(Authority.Issue("db"));
        Put("a/site", "Prefix / secure", "backend-protocol=HTTPS", "proxy-ssl-secret=missing", annotation);

        await AssertOutcomesAsync($"{Shop} -> {outcome}");
        AssertProblem("a/site", "Secret a/missing not found");
    }

    [Theory]
    [Covers("proxy-ssl-ciphers")]
    [InlineData("DEFAULT", "200", false)]
    [InlineData("ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES128-GCM-SHA256", "_WITH_AES_128_GCM_SHA256", false)]
    [InlineData("ECDHE-RSA-AES128-SHA256, ECDHE-ECDSA-AES128-SHA256", "_WITH_AES_128_CBC_SHA256", false)]
    [InlineData("HIGH:!aNULL", "200", true)]
    public async Task Backend_connection_uses_a_listed_cipher_suite(string ciphers, string expected, bool isReported)
    {
        await StartTlsServiceAsync(Authority.Issue("db"));
        Put(
            "a/site", "Prefix / secure", "backend-protocol=HTTPS", "proxy-ssl-secret=ca",
            $"proxy-ssl-ciphers={ciphers}");

        using var response = await SendAsync(Shop);

        var outcome = $"{(int)response.StatusCode} {GetHeader(response, "X-Cipher-Suite")}";
        Assert.Contains(expected, outcome, StringComparison.Ordinal);
        Assert.Equal(isReported ? 1 : 0, Cluster.GetProblems("a/site").Count);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(10, true)]
    public void Backend_CA_counts_for_each_backend_that_can_have_a_copy(int count, bool isRejected)
    {
        Cluster.Limits = new NamespaceLimits(300_000);
        var paths = Enumerable.Range(0, count).Select(index => $"Prefix /p{index} web");

        Cluster.PutIngress(
            "a/site", $"rules: [{Rule("shop", [.. paths])}]",
            Nginx(["backend-protocol=HTTPS", "proxy-ssl-secret=ca", "proxy-ssl-verify=on"]));

        var problems = Cluster.GetProblems("a/site");
        Assert.Equal(isRejected, problems.Any(text => text.StartsWith("LimitExceeded", StringComparison.Ordinal)));
    }

    /// <summary>Starts a/secure, which uses TLS 1.2 and responds with the protocol and the client's subject.</summary>
    private Task StartTlsServiceAsync(TlsCertificate certificate) => StartServiceAsync(
        "a/secure",
        handler: context =>
        {
            var handshake = context.Features.Get<ITlsHandshakeFeature>();
            context.Response.Headers["X-Cipher-Suite"] = $"{handshake?.NegotiatedCipherSuite}";
            return context.Response.WriteAsync(
                $"{context.Request.Protocol} {context.Connection.ClientCertificate?.Subject}", context.RequestAborted);
        },
        configure: endpoint => endpoint.UseHttps(new HttpsConnectionAdapterOptions
        {
            ServerCertificate = TestCertificateAuthority.LoadWithKey(certificate),
            ServerCertificateChain = TestCertificateAuthority.LoadChain(certificate),
#pragma warning disable CA5398 // A test needs a backend without TLS 1.3.
            SslProtocols = SslProtocols.Tls12,
#pragma warning restore CA5398
            ClientCertificateMode = ClientCertificateMode.AllowCertificate,
            ClientCertificateValidation = (_, _, _) => true,
        }));

    /// <summary>Returns the status, the location and the body, or <see cref="Rejected"/>.</summary>
    private async Task<string> DescribeAsync(string url, TlsCertificate? client)
    {
        using var leaf = client is null ? null : TestCertificateAuthority.LoadWithKey(client);
        try
        {
            using var response = await SendAsync(url, configureTls: tls => tls.ClientCertificateContext = leaf is null
                ? null
                : SslStreamCertificateContext.Create(leaf, TestCertificateAuthority.LoadChain(client!), offline: true));
            var body = await response.Content.ReadAsStringAsync(Cancellation);
            return $"{(int)response.StatusCode} {response.Headers.Location} {body}";
        }
        catch (HttpRequestException)
        {
            return Rejected;
        }
    }
}
