using System.Net;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.EmbeddedApiServer.Access;

/// <summary>
/// The certificate authority (CA) of the embedded API server. It is created on the first start and stored in the state
/// directory.
/// </summary>
internal sealed class ServerCertificateAuthority : IDisposable
{
    private const string CertificateFile = "ca.crt";
    private const string KeyFile = "ca.key";

    // The CA is never renewed, so it must outlast any state directory.
    private const int ValidityYears = 10;

    private readonly X509Certificate2 certificate;

    /// <summary>Loads the CA from the directory, or creates and stores a CA if there is none.</summary>
    public ServerCertificateAuthority(ServerStateDirectory directory, TimeProvider time) => certificate =
        directory.Read(CertificateFile) is { } certificatePem && directory.Read(KeyFile) is { } key
            ? Load(directory, certificatePem, key)
            : Create(directory, time);

    public string Pem => certificate.ExportCertificatePem();

    /// <summary>
    /// Issues a serving certificate for <c>localhost</c>, <c>kubernetes</c>, the loopback addresses and the listen
    /// address. If the listen address is a wildcard, the certificate covers all addresses of this host.
    /// </summary>
    public X509Certificate2 IssueServingCertificate(IPAddress listenAddress)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=clarion-api-server", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var address in GetServingAddresses(listenAddress))
            names.AddIpAddress(address);
        names.AddDnsName("localhost");
        names.AddDnsName("kubernetes");
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false));
        var serial = RandomNumberGenerator.GetBytes(16);
        serial[0] &= 0x7f;
        using var signedCertificate = request.Create(certificate, certificate.NotBefore, certificate.NotAfter, serial);
        return signedCertificate.CopyWithPrivateKey(key);
    }

    public void Dispose() => certificate.Dispose();

    private static X509Certificate2 Load(ServerStateDirectory directory, string certificate, string key)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new EmbeddedApiServerStartException(
                $"{directory.GetPath(CertificateFile)} and {directory.GetPath(KeyFile)} are not a valid certificate "
                + "and key pair. Delete both files to generate a new CA and new kubeconfig files.");
        }
    }

    private static X509Certificate2 Create(ServerStateDirectory directory, TimeProvider time)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=clarion-lab", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        var now = time.GetUtcNow();
        var caCertificate = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(ValidityYears));
        directory.Write(KeyFile, key.ExportPkcs8PrivateKeyPem());
        directory.Write(CertificateFile, caCertificate.ExportCertificatePem());
        return caCertificate;
    }

    private static IEnumerable<IPAddress> GetServingAddresses(IPAddress listenAddress)
    {
        var isWildcard = listenAddress.Equals(IPAddress.Any) || listenAddress.Equals(IPAddress.IPv6Any);
        var addresses = isWildcard
            ? NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(link => link.GetIPProperties().UnicastAddresses)
                .Select(unicast => new IPAddress(unicast.Address.GetAddressBytes()))
            : [listenAddress];
        return addresses.Append(IPAddress.Loopback).Append(IPAddress.IPv6Loopback).Distinct();
    }
}
