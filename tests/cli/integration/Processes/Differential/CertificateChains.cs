using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// The certificates of the differential test, by common name. The CA <c>root</c> issues all of them, except that
/// <c>stranger</c> has an unknown CA, and <c>deep</c> has two intermediate CAs.
/// </summary>
internal sealed class CertificateChains : IDisposable
{
    private readonly Dictionary<string, X509Certificate2> certificates = [];

    public CertificateChains()
    {
        Issue("root", issuer: null, isCa: true);
        Issue("unknown", issuer: null, isCa: true);
        Issue("first", "root", isCa: true);
        Issue("second", "first", isCa: true);
        Issue("deep", "second");
        Issue("stranger", "unknown");
        foreach (var name in new[] { "site", "backend", "proxy", "ann", "bob" })
            Issue(name, "root");
    }

    public string GetPem(string name) => certificates[name].ExportCertificatePem();

    public string GetKeyPem(string name)
    {
        using var key = certificates[name].GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    public SslStreamCertificateContext CreateContext(string name) => SslStreamCertificateContext.Create(
        certificates[name], [certificates["second"], certificates["first"], certificates["root"]], offline: true);

    public void Dispose()
    {
        foreach (var certificate in certificates.Values)
            certificate.Dispose();
    }

    private void Issue(string name, string? issuer, bool isCa = false)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCa, false, 0, true));
        if (!isCa)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(name == "site" ? "*.tls.example" : $"{name}.internal");
            request.CertificateExtensions.Add(names.Build());
        }

        var start = DateTimeOffset.UnixEpoch;
        if (issuer is null)
        {
            certificates[name] = request.CreateSelfSigned(start, start.AddYears(99));
            return;
        }

        using var issued = request.Create(certificates[issuer], start, start.AddYears(99), [(byte)certificates.Count]);
        certificates[name] = issued.CopyWithPrivateKey(key);
    }
}
