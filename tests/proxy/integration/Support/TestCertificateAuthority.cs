using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>A certificate authority that issues certificates for tests.</summary>
internal sealed class TestCertificateAuthority : IDisposable
{
    private readonly X509Certificate2 root;
    private byte lastSerial = 1;

    public TestCertificateAuthority(string name = "authority")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        root = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
    }

    private TestCertificateAuthority(X509Certificate2 root) => this.root = root;

    /// <summary>The CA certificate in PEM format.</summary>
    public string CertificatePem => root.ExportCertificatePem();

    public TlsCertificate Issue(string host, string? uri = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={host}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        if (uri is not null)
            names.AddUri(new Uri(uri));
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.Create(root, root.NotBefore, root.NotAfter, [++lastSerial]);
        return new TlsCertificate(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Issues a certificate through a chain of intermediate CAs, which the result includes.</summary>
    public TlsCertificate IssueWithIntermediates(string host, int count)
    {
        if (count == 0)
            return Issue(host);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=intermediate {count}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var certificate = request.Create(root, root.NotBefore, root.NotAfter, [++lastSerial]);
        using var intermediate = new TestCertificateAuthority(certificate.CopyWithPrivateKey(key));
        var issued = intermediate.IssueWithIntermediates(host, count - 1);
        return issued with { Chain = $"{issued.Chain}\n{intermediate.CertificatePem}" };
    }

    public static X509Certificate2Collection LoadChain(TlsCertificate certificate)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate.Chain);
        return chain;
    }

    /// <summary>Creates a self-signed certificate for a key, with a name that differs from its host.</summary>
    public static TlsCertificate SelfSign(string name, string host, AsymmetricAlgorithm key, int validYears = 99)
    {
        var request = key is RSA rsa
            ? new CertificateRequest($"CN={name}", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest($"CN={name}", (ECDsa)key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(validYears));
        return new TlsCertificate(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    public static X509Certificate2 LoadWithKey(TlsCertificate certificate)
    {
        using var ephemeral = X509Certificate2.CreateFromPem(certificate.Chain, certificate.Key);
        // Round-trip through PKCS #12, because some platforms cannot use an ephemeral key in a TLS handshake.
        return X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), null);
    }

    public void Dispose() => root.Dispose();
}
