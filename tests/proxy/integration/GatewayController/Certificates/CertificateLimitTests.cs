using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Api.Core;
using Clarion.GatewayController.Certificates;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.GatewayController.Certificates;

public sealed class CertificateLimitTests
{
    [Theory]
    [InlineData(500, true)]
    [InlineData(501, false)]
    public void CA_bundle_is_limited_to_500_certificates(int count, bool isUsable)
    {
        using var authority = new TestCertificateAuthority();
        var bundle = string.Join('\n', Enumerable.Repeat(authority.CertificatePem, count));

        Assert.Equal(isUsable, CertificateReader.ReadCaCertificates("ca.crt", bundle).Pem is not null);
    }

    [Theory]
    [InlineData(4096, true)]
    [InlineData(4160, false)]
    [InlineData(16384, false)]
    public void RSA_key_of_a_certificate_is_limited_to_4096_bits(int bits, bool isAllowed)
    {
        // Generating a real key of this size would take too long, and the check needs only the public key.
        var modulus = Enumerable.Repeat((byte)0xff, bits / 8).ToArray();
        using var publicKey = RSA.Create(new RSAParameters { Modulus = modulus, Exponent = [1, 0, 1] });
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", publicKey, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var certificate = request.Create(
            request.SubjectName, X509SignatureGenerator.CreateForECDsa(issuerKey), DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(99), [1]);

        Assert.Equal(isAllowed, CertificateLimits.CheckChain([certificate]) is null);
    }

    [Fact]
    public void Secret_with_an_oversized_private_key_is_rejected()
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.Issue("a.example");
        var oversizedKey = PemEncoding.WriteString("RSA PRIVATE KEY", new byte[9_000]);

        Assert.NotNull(Parse(certificate.Chain, certificate.Key).Certificate);
        Assert.Null(Parse(certificate.Chain, $"{certificate.Key}\n{oversizedKey}").Certificate);
    }

    [Fact]
    public void Text_around_the_private_key_is_not_sent_to_the_proxies()
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.Issue("a.example");
        var padded = $"{new string('\u0001', 10_000)}\n{certificate.Key}";

        Assert.Equal(certificate.Key, Parse(certificate.Chain, padded).Certificate!.Key);
    }

    private static TlsSecret Parse(string chain, string key) => CertificateReader.Parser.Parse(new Secret
    {
        Data = new Dictionary<string, string>
        {
            ["tls.crt"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(chain)),
            ["tls.key"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(key)),
        },
    });
}
