using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Testing.Kubernetes;

/// <summary>The certificate authority that issues client certificates for a test API server.</summary>
/// <param name="folder">The directory that contains the CA's certificate and key.</param>
public sealed class ClientCertificateAuthority(string folder)
{
    /// <summary>The path of the CA certificate in PEM format.</summary>
    public string CertificateFile => Path.Combine(folder, "clients.crt");

    private string KeyFile => Path.Combine(folder, "clients.key");

    /// <summary>Creates the CA, which is valid for one day.</summary>
    public void Create()
    {
        using var key = RSA.Create(2048);
        var now = TimeProvider.System.GetUtcNow();
        using var caCertificate = CreateRequest("clients", key, isCa: true).CreateSelfSigned(
            now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(CertificateFile, caCertificate.ExportCertificatePem());
        File.WriteAllText(KeyFile, key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Issues a client certificate for a user.</summary>
    public X509Certificate2 IssueCertificate(string user)
    {
        using var caCertificate = X509Certificate2.CreateFromPemFile(CertificateFile, KeyFile);
        return Sign(user, caCertificate, isCa: false);
    }

    /// <summary>
    /// Issues a client certificate through a new intermediate CA. The API server does not have the intermediate
    /// certificate.
    /// </summary>
    public (X509Certificate2 Certificate, X509Certificate2 Issuer) IssueWithIntermediate(string user)
    {
        using var caCertificate = X509Certificate2.CreateFromPemFile(CertificateFile, KeyFile);
        var issuer = Sign("issuer", caCertificate, isCa: true);
        return (Sign(user, issuer, isCa: false), issuer);
    }

    private static X509Certificate2 Sign(string name, X509Certificate2 issuer, bool isCa)
    {
        using var key = RSA.Create(2048);
        using var signed = CreateRequest(name, key, isCa)
            .Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]);
        return signed.CopyWithPrivateKey(key);
    }

    private static CertificateRequest CreateRequest(string name, RSA key, bool isCa)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCa, false, 0, true));
        return request;
    }
}
