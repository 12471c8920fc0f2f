using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Kubernetes.Credentials;

/// <summary>The trusted CA certificates, either inline or in a file that is reloaded for each connection.</summary>
public sealed class CertificateAuthority
{
    private readonly string? pem;
    private readonly string? path;

    private CertificateAuthority(string? pem, string? path)
    {
        this.pem = pem;
        this.path = path;
    }

    public static CertificateAuthority FromPem(string pem) => new(pem, null);

    /// <summary>Creates an instance that reads a PEM file. The file may be replaced at any time.</summary>
    public static CertificateAuthority FromFile(string path) => new(null, path);

    /// <exception cref="CryptographicException">The PEM text contains no certificate, or a malformed one.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public X509Certificate2Collection Load()
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem ?? File.ReadAllText(path!));
        return certificates.Count > 0
            ? certificates
            : throw new CryptographicException($"{this} has no PEM block \"BEGIN CERTIFICATE\"");
    }

    public override string ToString() => path ?? "the kubeconfig";
}
