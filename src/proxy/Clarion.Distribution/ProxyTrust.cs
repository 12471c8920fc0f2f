using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Tls;

namespace Clarion.Distribution;

/// <summary>The side of a connection on which a certificate may be used.</summary>
public enum CertificateUsage
{
    /// <summary>The certificate authenticates a gateway controller.</summary>
    Server,

    /// <summary>The certificate authenticates a proxy.</summary>
    Client,
}

/// <summary>
/// Creates and verifies the certificates for mutual TLS between controllers and proxies. Dedicated CAs sign them.
/// </summary>
public static class ProxyTrust
{
    public const string CaFile = "ca.crt";

    public const string CertificateFile = "tls.crt";

    public const string KeyFile = "tls.key";

    /// <summary>The file that contains the hash of the token with which the CLI queries a proxy.</summary>
    public const string TokenHashFile = "viewer-token.sha256";

    private const string ServerName = "gateway-controller";

    private const string ClientName = "gateway-proxy";

    /// <summary>The extended key usage id-kp-serverAuth (RFC 5280, section 4.2.1.12).</summary>
    private const string ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";

    /// <summary>The extended key usage id-kp-clientAuth (RFC 5280, section 4.2.1.12).</summary>
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    public static readonly TimeSpan CaLifetime = TimeSpan.FromDays(30);

    public static readonly TimeSpan CertificateLifetime = TimeSpan.FromHours(24);

    /// <summary>The remaining lifetime at which a server or client certificate is replaced.</summary>
    private static readonly TimeSpan RenewBefore = TimeSpan.FromHours(16);

    /// <summary>How far <c>NotBefore</c> is set in the past, to tolerate a node whose clock is behind.</summary>
    private static readonly TimeSpan Backdating = TimeSpan.FromDays(1);

    /// <summary>Returns the SHA-256 hash of a token, for <see cref="TokenHashFile"/>.</summary>
    public static byte[] HashToken(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    /// <summary>Creates a self-signed CA certificate with its private key.</summary>
    public static X509Certificate2 CreateCa(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        // The name is unique, because a certificate identifies its issuer by name and two CAs overlap.
        var name = $"CN=clarion-gateway-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        return request.CreateSelfSigned(now - Backdating, now + CaLifetime);
    }

    /// <summary>Issues a certificate with a new private key, valid for <see cref="CertificateLifetime"/>.</summary>
    public static X509Certificate2 IssueCertificate(X509Certificate2 ca, CertificateUsage usage, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var name = usage == CertificateUsage.Server ? ServerName : ClientName;
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(GetOid(usage))], true));
        using var caKey = ca.GetECDsaPrivateKey()!;
        using var signed = request.Create(
            ca.SubjectName, X509SignatureGenerator.CreateForECDsa(caKey), now - Backdating, now + CertificateLifetime,
            RandomNumberGenerator.GetBytes(16));
        return signed.CopyWithPrivateKey(key);
    }

    /// <summary>
    /// Returns whether one of the CAs issued a certificate for a usage, and whether the certificate is valid now.
    /// </summary>
    public static bool IsTrusted(
        X509Certificate? certificate, CertificateUsage usage, X509Certificate2Collection cas, DateTimeOffset now)
    {
        if (certificate is null)
            return false;
        using var peerCertificate = X509CertificateLoader.LoadCertificate(certificate.GetRawCertData());
        // A chain policy would accept a certificate without this extension for every usage.
        var hasUsage = peerCertificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .Any(extension => extension.EnhancedKeyUsages[GetOid(usage)] is not null);
        using var chain = new X509Chain();
        chain.ChainPolicy = ChainPolicies.Create(cas);
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        chain.ChainPolicy.VerificationTimeIgnored = false;
        return hasUsage && chain.Build(peerCertificate);
    }

    /// <summary>Returns whether a certificate is trusted and not yet due for renewal.</summary>
    public static bool IsCurrent(
        X509Certificate2 certificate, CertificateUsage usage, X509Certificate2Collection cas, DateTimeOffset now) =>
        now + RenewBefore < certificate.NotAfter && IsTrusted(certificate, usage, cas, now);

    /// <summary>
    /// Creates the TLS client options for a proxy's connection to a controller. The files are read for every
    /// connection, because the kubelet replaces them when the certificates are rotated.
    /// </summary>
    /// <param name="directory">The directory that contains <c>ca.crt</c>, <c>tls.crt</c> and <c>tls.key</c>.</param>
    /// <exception cref="IOException">A file is missing.</exception>
    /// <exception cref="CryptographicException">A file is invalid, or the key does not match.</exception>
    public static SslClientAuthenticationOptions CreateClientOptions(string directory, TimeProvider time)
    {
        var cas = new X509Certificate2Collection();
        cas.ImportFromPemFile(Path.Combine(directory, CaFile));
        var clientCertificate = ReadCertificate(
            File.ReadAllText(Path.Combine(directory, CertificateFile)),
            File.ReadAllText(Path.Combine(directory, KeyFile)));
        return new SslClientAuthenticationOptions()
        {
            TargetHost = ServerName,
            ClientCertificateContext = SslStreamCertificateContext.Create(clientCertificate, null, offline: true),
            CertificateChainPolicy = ChainPolicies.Create(cas),
            EnabledSslProtocols = SslProtocols.Tls13,
            AllowTlsResume = false,
            ApplicationProtocols = [SnapshotMessages.AlpnProtocol],
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                IsTrusted(certificate, CertificateUsage.Server, cas, time.GetUtcNow()),
        };
    }

    /// <summary>Parses a PEM certificate and its PEM private key.</summary>
    /// <exception cref="CryptographicException">The text is invalid, or the key does not match.</exception>
    public static X509Certificate2 ReadCertificate(string certificatePem, string keyPem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificatePem, keyPem);
        }
        catch (ArgumentException exception)
        {
            throw new CryptographicException(exception.Message, exception);
        }
    }

    private static string GetOid(CertificateUsage usage) =>
        usage == CertificateUsage.Server ? ServerAuthenticationOid : ClientAuthenticationOid;
}
