using System.Net;
using System.Net.Security;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests how the proxy validates backend and client certificates.</summary>
public sealed class CertificateValidationTests : ScriptedBackendTest
{
    [Theory]
    [InlineData("pod.example", "", 200)]
    [InlineData("other.example", "", 502)]
    [InlineData("other.example", "DNS:pod.example", 200)]
    [InlineData("other.example", "URI:spiffe://a/pod", 200)]
    [InlineData("pod.example", "URI:spiffe://a/other", 502)]
    public async Task Backend_certificate_must_match_the_names_in_the_TLS_policy(
        string hostname, string names, int expected)
    {
        using var authority = new TestCertificateAuthority();
        using var backendCertificate = TestCertificateAuthority.LoadWithKey(
            authority.Issue("pod.example", "spiffe://a/pod"));
        using var backend = new ScriptedBackend(["200", "200", "200"], backendCertificate);
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [new GatewayListener("http", "", [CreateRule()])])],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] })
        {
            BackendTls = new Dictionary<string, BackendTlsSettings>
            {
                ["pod"] = new BackendTlsSettings(hostname, authority.CertificatePem, names),
            },
        });
        using var response = await PostAsync("");
        Assert.Equal(expected, (int)response.StatusCode);
        // The CA certificates are parsed once and shared, so check that a second connection also works.
        if (expected == 200)
            Assert.Equal(expected, (int)(await PostAsync("")).StatusCode);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(null, false, false)]
    [InlineData(null, true, true)]
    public async Task Client_certificate_is_required_when_the_Gateway_validates_clients(
        bool? isTrusted, bool allowsInsecureFallback, bool isAccepted)
    {
        using var authority = new TestCertificateAuthority();
        using var otherAuthority = new TestCertificateAuthority();
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                new GatewayPort("a/front", Port, Port,
                    [new GatewayListener("https", "", [CreateRule()],
                        ["site"]) { ClientValidation = new ClientValidation(
                            authority.CertificatePem, allowsInsecureFallback) }],
                    PortProtocol.Tls),
            ],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
        });
        var options = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        if (isTrusted is { } trusted)
            options.ClientCertificates =
                [TestCertificateAuthority.LoadWithKey((trusted ? authority : otherAuthority).Issue("client"))];
        using var client = new HttpClient(new SocketsHttpHandler { SslOptions = options });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://127.0.0.1:{Port}/");
        request.Headers.Host = "a.example";
        if (isAccepted)
            Assert.Equal(HttpStatusCode.OK, (await client.SendAsync(request, Cancellation)).StatusCode);
        else
            await Assert.ThrowsAsync<HttpRequestException>(() => client.SendAsync(request, Cancellation));
    }
}
