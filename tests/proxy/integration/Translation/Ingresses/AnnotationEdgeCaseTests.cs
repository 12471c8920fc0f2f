namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests details that ingress-nginx's end-to-end tests and its template specify.</summary>
public sealed class AnnotationEdgeCaseTests : AnnotationTest
{
    [Theory]
    [InlineData("https://app-1.shop.example", true)]
    [InlineData("https://user.pages.shop.example", false)]
    [InlineData("https://app.shop.example:8443", false)]
    public async Task Wildcard_in_a_CORS_origin_matches_one_label(string origin, bool isAllowed)
    {
        PutSite("enable-cors=true", "cors-allow-origin=https://*.shop.example");

        using var response = await SendAsync("http://shop.example/", Header("Origin", origin));

        Assert.Equal(isAllowed ? origin : "", GetHeader(response, "Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task Client_CA_with_a_revocation_list_fails_closed()
    {
        Cluster.PutNamedSecret("a/ca", ("ca.crt", Authority.CertificatePem), ("ca.crl", "revoked"));
        PutTlsSite("auth-tls-secret=ca", "auth-tls-verify-client=optional");

        await AssertOutcomesAsync("https://shop.example/ -> 500");
        AssertProblem("a/site", "ca.crl");
    }

    [Fact]
    public void Empty_forwarded_prefix_is_valid()
    {
        PutSite("rewrite-target=/app", "x-forwarded-prefix=");

        Assert.Empty(Cluster.GetProblems("a/site"));
    }
}
