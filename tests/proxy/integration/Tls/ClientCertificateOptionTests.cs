using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests the certificate and cookie settings that the annotations of ingress-nginx need.</summary>
public sealed class ClientCertificateOptionTests : TlsProxyTest
{
    private const string Host = "a.example";

    [Theory]
    [InlineData(false, false, null, Closed)]
    [InlineData(true, false, null, "ssl-client-verify: NONE\n")]
    [InlineData(true, false, false, Closed)]
    [InlineData(true, false, true, "ssl-client-verify: SUCCESS\n")]
    [InlineData(false, true, false, "ssl-client-verify: FAILED:")]
    public async Task Mode_determines_whether_missing_and_invalid_certificates_are_accepted(
        bool allowsMissing, bool allowsInvalid, bool? isTrusted, string expected)
    {
        await ServeAsync(
            new ClientCertificateOptions { AllowsMissingCertificate = allowsMissing, Headers = SslClientHeaders.Names },
            allowsInvalid);
        var stream = isTrusted is { } trusted ? await ConnectAsAsync("alice", trusted) : await ConnectAsync(Host);
        var response = await GetAsync(stream, Host, "ssl-client-subject-dn: forged\r\nssl_client_cert: forged\r\n");
        Assert.Contains(expected, response, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
        Assert.DoesNotContain("ssl-client-cert", response, StringComparison.Ordinal);
        Assert.Equal(isTrusted == true, response.Contains("Client-Cert: :", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Backend_receives_the_names_and_the_escaped_certificate()
    {
        await ServeAsync(new ClientCertificateOptions { Headers = SslClientHeaders.NamesAndCertificate });
        var response = await GetAsync(await ConnectAsAsync("alice"), Host);
        Assert.Contains("ssl-client-subject-dn: CN=alice\n", response, StringComparison.Ordinal);
        Assert.Contains("ssl-client-issuer-dn: CN=authority\n", response, StringComparison.Ordinal);
        Assert.Contains("ssl-client-cert: -----BEGIN%20CERTIFICATE-----%0AMII", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_Cert_header_can_be_disabled()
    {
        await ServeTlsAsync(null, CreateListener(Host) with
        {
            ClientValidation = new ClientValidation(Authority.CertificatePem, false),
            Tls = new ListenerTlsSettings(ForwardsClientCertificate: false),
        });
        var response = await GetAsync(await ConnectAsAsync("alice"), Host);
        Assert.StartsWith("HTTP/1.1 200 ", response, StringComparison.Ordinal);
        Assert.DoesNotContain("Client-Cert", response, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Subject_pattern_allows_only_verified_matching_certificates()
    {
        await ServeAsync(new ClientCertificateOptions { SubjectPattern = "CN=alice" }, allowsInvalid: true);
        Assert.Equal("200", await GetStatusAsync(await ConnectAsAsync("alice"), Host));
        Assert.Equal("403", await GetStatusAsync(await ConnectAsAsync("bob"), Host));
        Assert.Equal("403", await GetStatusAsync(await ConnectAsAsync("alice", isTrusted: false), Host));
        Assert.Equal("403", await GetStatusAsync(await ConnectAsync(Host), Host));
    }

    [Fact]
    public async Task Stricter_subject_pattern_closes_the_connections_of_other_subjects()
    {
        await ServeAsync(new ClientCertificateOptions());
        var alice = await ConnectAsAsync("alice");
        var bob = await ConnectAsAsync("bob");
        await WaitForHandshakeAsync(alice!);
        await WaitForHandshakeAsync(bob!);
        await ServeAsync(new ClientCertificateOptions { SubjectPattern = "CN=alice" });
        Assert.Equal("200", await GetStatusAsync(alice, Host));
        Assert.Equal(Closed, await GetStatusAsync(bob, Host));
    }

    [Fact]
    public async Task Error_page_receives_the_clients_without_a_valid_certificate()
    {
        await ServeAsync(new ClientCertificateOptions { ErrorPageUrl = "https://help.example/" });
        Assert.Equal("200", await GetStatusAsync(await ConnectAsAsync("alice"), Host));
        Assert.Equal("302", await GetStatusAsync(await ConnectAsAsync("alice", isTrusted: false), Host));
        var response = await GetAsync(await ConnectAsync(Host), Host);
        Assert.Contains("Location: https://help.example/\r\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, Closed)]
    [InlineData(1, "200")]
    public async Task Depth_limits_the_intermediate_CAs(int maxIntermediates, string status)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = CreateRequest("root", key).CreateSelfSigned(
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        using var intermediate = Issue("intermediate", root);
        using var leaf = Issue("leaf", intermediate);
        await ServeTlsAsync(null, CreateListener(Host) with
        {
            ClientValidation = new ClientValidation(root.ExportCertificatePem(), false)
            {
                Options = new ClientCertificateOptions { MaxIntermediates = maxIntermediates },
            },
        });
        var context = SslStreamCertificateContext.Create(leaf, [intermediate], offline: true);
        Assert.Equal(status, await GetStatusAsync(await ConnectAsync(Host, certificate: context), Host));
    }

    [Fact]
    public void Distinguished_name_is_formatted_and_escaped_as_in_nginx()
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName("#\u00e9\r\nX: y ");
        builder.AddOrganizationName("A, \"B\"");
        builder.AddStateOrProvinceName("Utah");
        builder.Add("1.2.3", "x");
        Assert.Equal(
            @"CN=\#\C3\A9\0D\0AX: y\ ,O=A\, \""B\"",ST=Utah,1.2.3=#0C0178", DistinguishedNames.Format(builder.Build()));
    }

    [Theory]
    [InlineData("default", "ssl-client-subject-dn: CN=default\n")]
    [InlineData(null, "ssl-client-subject-dn: CN=own\n")]
    public async Task Backend_certificate_overrides_that_of_the_Gateway(string? certificate, string expected)
    {
        // The proxy's own TLS listener is the backend.
        var tlsPort = FreePorts.Take(1)[0];
        var validation = new ClientValidation(Authority.CertificatePem, false)
        {
            Options = new ClientCertificateOptions { Headers = SslClientHeaders.Names },
        };
        var rule = CreateRule() with { Backends = [new WeightedBackend("tls", 1, [])] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                CreatePort(rule) with { BackendClientCertificate = "own" },
                new GatewayPort(
                    "a/back", tlsPort, tlsPort, [CreateListener("") with { ClientValidation = validation }],
                    PortProtocol.Tls),
            ],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["tls"] = [$"127.0.0.1:{tlsPort}"],
            })
        {
            Certificates = Certificates,
            BackendTls = new Dictionary<string, BackendTlsSettings>
            {
                ["tls"] = new("own", Authority.CertificatePem)
                {
                    ClientCertificate = certificate, MinVersion = "1.3", MaxIntermediates = 0,
                },
            },
        });
        using var response = await GetAsync("/");
        Assert.Contains(expected, await response.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Session_cookie_has_the_configured_attributes()
    {
        var attributes = new CookieAttributes("None", true, "a.example", TimeSpan.FromHours(1));
        var session = new SessionRule("s", new byte[32], "/") { Cookie = attributes };
        await ServeAsync(CreateRule() with { Session = session });
        using var response = await GetAsync("/");
        Assert.EndsWith(
            "; Path=/; HttpOnly; SameSite=None; Secure; Domain=a.example; Max-Age=3600",
            Assert.Single(response.Headers.GetValues("Set-Cookie")),
            StringComparison.Ordinal);
    }

    /// <summary>Completes a request, which shows that the proxy has accepted the handshake.</summary>
    private static async Task WaitForHandshakeAsync(SslStream stream)
    {
        await stream.WriteAsync("HEAD / HTTP/1.1\r\nHost: a.example\r\n\r\n"u8.ToArray(), Cancellation);
        using var reader = new StreamReader(stream, leaveOpen: true);
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(Cancellation));
        while (await reader.ReadLineAsync(Cancellation) is { Length: > 0 })
            continue;
    }

    private static CertificateRequest CreateRequest(string name, ECDsa key)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(name != "leaf", false, 0, true));
        return request;
    }

    private static X509Certificate2 Issue(string name, X509Certificate2 issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = CreateRequest(name, key).Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        return certificate.CopyWithPrivateKey(key);
    }

    private Task<SslStream?> ConnectAsAsync(string name, bool isTrusted = true) =>
        ConnectAsync(Host, certificate: IssueClientCertificate(name, isTrusted));

    private Task ServeAsync(ClientCertificateOptions options, bool allowsInvalid = false) => ServeTlsAsync(
        null,
        CreateListener(Host) with
        {
            ClientValidation = new ClientValidation(Authority.CertificatePem, allowsInvalid) { Options = options },
        });
}
