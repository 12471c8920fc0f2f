using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tests.Integration;

/// <summary>A loopback port that notices whether a client downloads the issuer that a certificate points to.</summary>
internal sealed class IssuerDownloadTrap : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);

    public IssuerDownloadTrap() => listener.Start();

    public bool WasContacted => listener.Pending();

    /// <summary>Creates a certificate from an unknown CA, with this port as the place to download the CA.</summary>
    public X509Certificate2 CreateCertificate()
    {
        using var issuer = new TestCertificate("unknown") { IsCa = true }.Create();
        var access = new X509AuthorityInformationAccessExtension(null, [$"http://{listener.LocalEndpoint}/ca.crt"]);
        return new TestCertificate("server") { Extensions = [access] }.Create(issuer);
    }

    public void Dispose() => listener.Dispose();
}
