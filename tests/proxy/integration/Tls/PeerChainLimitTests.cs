using System.Formats.Asn1;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.GatewayController.Certificates;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>
/// Tests the limits on the certificates of clients and backends. The proxy accepts untrusted certificates in these
/// tests, so only a limit can fail a handshake.
/// </summary>
public sealed class PeerChainLimitTests : TlsProxyTest
{
#pragma warning disable CA5398 // The two versions send certificates at different stages of the handshake.
    private static readonly SslProtocols[] Versions = [SslProtocols.Tls12, SslProtocols.Tls13];
#pragma warning restore CA5398

    [Theory]
    [Slow]
    [InlineData("10 certificates", "200")]
    [InlineData("11 certificates", Closed)]
    [InlineData("30 KB", "200")]
    [InlineData("33 KB", Closed)]
    [InlineData("short exponent", "200")]
    [InlineData("long exponent", Closed)]
    public async Task Chain_of_a_client_is_limited(string chain, string expected)
    {
        var validation = new ClientValidation(Authority.CertificatePem, AllowsInsecureFallback: true);
        await ServeTlsAsync(null, CreateListener("own") with { ClientValidation = validation });

        foreach (var version in Versions)
            Assert.Equal(expected, await GetStatusAsync(await ConnectAsync("own", version, CreateChain(chain)), "own"));
        // OpenSSL rejects an oversized message before the proxy receives its certificates.
        Assert.Equal(expected == Closed && chain != "33 KB", Statistics.Errors.ContainsKey("chain_too_expensive"));
    }

    [Theory]
    [Slow]
    [InlineData("10 certificates", null)]
    [InlineData("11 certificates", "has 11 certificates")]
    [InlineData("33 KB", "excessive message size")]
    [InlineData("few names", null)]
    [InlineData("many names", "name constraints")]
    [InlineData("short exponent", null)]
    [InlineData("long exponent", "key of certificate 2")]
    public async Task Chain_of_a_backend_is_limited(string chain, string? error)
    {
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = CreateChain(chain) };
        using var server = new LoopbackListener(async socket =>
        {
            await using var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsServerAsync(options, Cancellation);
        });
        // A new client certificate gets a new OpenSSL context. A cached one can be older than the first proxy.
        var upstream = new Upstream(new BackendTlsSettings("a", null, IsVerified: false), IssueClientCertificate("b"));
        var endpoint = new BackendEndpoint(server.Endpoint, EndpointPool.Empty, TimeProvider.System);

        var connecting = upstream.ConnectAsync(endpoint, null, isLastResort: true, Cancellation);

        if (error is null)
        {
            await (await connecting).Stream.DisposeAsync();
            return;
        }

        var exception = await Assert.ThrowsAsync<UpstreamException>(() => connecting);
        Assert.Contains(error, exception.Failure.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(16384, 3, true)]
    [InlineData(3072, 383, false)]
    public void CA_bundle_must_not_contain_an_expensive_key(int bits, int exponentBytes, bool isUsable)
    {
        using var key = CreatePublicKey(bits, exponentBytes);
        var bundle = $"{Authority.CertificatePem}\n{Forge("issuer", "root", key)}";

        Assert.Equal(isUsable, CertificateReader.ReadCaCertificates("ca.crt", bundle).Pem is not null);
    }

    private static RSA CreatePublicKey(int bits, int exponentBytes) => RSA.Create(new RSAParameters
    {
        Modulus = [.. Enumerable.Repeat((byte)0xff, bits / 8)],
        Exponent = [.. Enumerable.Repeat((byte)0xff, exponentBytes)],
    });

    /// <summary>Creates a certificate with an invalid signature, in PEM format.</summary>
    private static string Forge(string subject, string issuer, AsymmetricAlgorithm key, X509Extension? extension = null)
    {
        using var signer = RSA.Create(2048);
        var request = new CertificateRequest(
            new X500DistinguishedName($"CN={subject}"), new PublicKey(key), HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        if (extension is not null)
            request.CertificateExtensions.Add(extension);
        using var certificate = request.Create(
            new X500DistinguishedName($"CN={issuer}"),
            X509SignatureGenerator.CreateForRSA(signer, RSASignaturePadding.Pkcs1),
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99), [1]);
        return certificate.ExportCertificatePem();
    }

    private static TlsCertificate ForgeChain(int exponentBytes)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = CreatePublicKey(3072, exponentBytes);
        return new TlsCertificate(
            $"{Forge("a", "issuer", key)}\n{Forge("issuer", "root", issuerKey)}", key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Creates a chain whose issuer permits 500 domains (RFC 5280, section 4.2.1.10).</summary>
    private static TlsCertificate ForgeConstrainedChain(int nameCount)
    {
        var names = new SubjectAlternativeNameBuilder();
        for (var i = 0; i < nameCount; i++)
            names.AddDnsName($"{i}.a.example");
        var constraints = new AsnWriter(AsnEncodingRules.DER);
        using (constraints.PushSequence())
        using (constraints.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 0)))
        {
            for (var i = 0; i < 500; i++)
            {
                using (constraints.PushSequence())
                    constraints.WriteOctetString("a.example"u8, new Asn1Tag(TagClass.ContextSpecific, 2));
            }
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = CreatePublicKey(2048, 3);
        var issuer = Forge("issuer", "root", issuerKey, new X509Extension("2.5.29.30", constraints.Encode(), true));
        var leaf = Forge("a", "issuer", key, names.Build());
        return new TlsCertificate($"{leaf}\n{issuer}", key.ExportPkcs8PrivateKeyPem());
    }

    private SslStreamCertificateContext CreateChain(string kind)
    {
        var issued = kind switch
        {
            "10 certificates" => Authority.IssueWithIntermediates("a", 9),
            "11 certificates" => Authority.IssueWithIntermediates("a", 10),
            "30 KB" => Authority.Issue("a", $"spiffe://a/{new string('x', 30_000)}"),
            "33 KB" => Authority.Issue("a", $"spiffe://a/{new string('x', 33_000)}"),
            "few names" => ForgeConstrainedChain(nameCount: 50),
            "many names" => ForgeConstrainedChain(nameCount: 500),
            "short exponent" => ForgeChain(exponentBytes: 4),
            _ => ForgeChain(exponentBytes: 5),
        };
        return SslStreamCertificateContext.Create(
            TestCertificateAuthority.LoadWithKey(issued), TestCertificateAuthority.LoadChain(issued), offline: true);
    }
}
