using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The hostname and the certificate that both proxies and all backends use.</summary>
internal sealed class Site : IDisposable
{
    public const string Host = "comparison.example";

    public Site()
    {
        using var authority = new TestCertificateAuthority();
        CaPem = authority.CertificatePem;
        Pem = authority.Issue(Host);
        Certificate = TestCertificateAuthority.LoadWithKey(Pem);
        ServerContext = SslStreamCertificateContext.Create(Certificate, null, offline: true);
    }

    public string CaPem { get; }

    public TlsCertificate Pem { get; }

    public X509Certificate2 Certificate { get; }

    public SslStreamCertificateContext ServerContext { get; }

    public void Dispose() => Certificate.Dispose();
}
