using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Api.Core;
using Clarion.Api.Views;
using Clarion.Distribution;

namespace Clarion.GatewayController;

/// <summary>
/// Represents the CAs for mutual TLS with the proxies, and computes the contents of the credential Secrets.
/// </summary>
/// <remarks>
/// A CA is rotated in three steps. They depend only on the time, so the replicas need no coordination.
/// <list type="number">
/// <item>Ten days before the CA expires, a second CA is added. Controllers and proxies trust both.</item>
/// <item>One day before the CA expires, the second CA starts to issue the certificates.</item>
/// <item>When the CA expires, so have all of its certificates, and the CA is removed.</item>
/// </list>
/// </remarks>
internal sealed class ProxyAuthority
{
    private const string CaKeysEntry = "ca.key";
    private const string SigningKeyEntry = "signing.key";
    private const int SigningKeyBytes = 32;

    private static readonly TimeSpan CaOverlap = TimeSpan.FromDays(10);

    private readonly List<X509Certificate2> cas;
    private readonly DateTimeOffset now;

    private ProxyAuthority(List<X509Certificate2> cas, byte[] signingKey, DateTimeOffset now)
    {
        this.cas = cas;
        this.now = now;
        SigningKey = signingKey;
    }

    /// <summary>The HMAC key for EndpointSlices. Rotating it would invalidate every slice.</summary>
    public byte[] SigningKey { get; }

    public X509Certificate2Collection TrustedCas => [.. cas];

    /// <summary>The oldest CA that outlives a certificate issued now. Proxies have trusted it the longest.</summary>
    public X509Certificate2 Issuer => cas.First(ca => now + ProxyTrust.CertificateLifetime < ca.NotAfter);

    /// <summary>Reads the authority's Secret, drops unusable CAs, and generates what is missing.</summary>
    /// <param name="knownSigningKey">
    /// The signing key that this replica already uses, if any. It replaces a missing key, so that the running replicas
    /// and those that start later agree.
    /// </param>
    /// <param name="onUnreadable">Called with the cause for each stored CA that cannot be read.</param>
    public static ProxyAuthority Renew(
        Secret? secret, byte[]? knownSigningKey, DateTimeOffset now, Action<string> onUnreadable)
    {
        var certificates = SplitPem(ReadText(secret, ProxyTrust.CaFile)).ToList();
        var keys = SplitPem(ReadText(secret, CaKeysEntry)).ToList();
        var cas = Enumerable.Range(0, Math.Max(certificates.Count, keys.Count))
            .Select(i => TryReadCertificate(
                certificates.ElementAtOrDefault(i) ?? "", keys.ElementAtOrDefault(i) ?? "", onUnreadable))
            .OfType<X509Certificate2>()
            .Where(ca => IsUsableCa(ca, now))
            .ToList();
        if (!cas.Exists(ca => now + CaOverlap < ca.NotAfter))
            cas.Add(ProxyTrust.CreateCa(now));
        var signingKey = ReadBytes(secret, SigningKeyEntry);
        if (signingKey.Length != SigningKeyBytes)
            signingKey = knownSigningKey ?? RandomNumberGenerator.GetBytes(SigningKeyBytes);
        return new ProxyAuthority(cas, signingKey, now);
    }

    /// <summary>Returns the entries that the authority's Secret must have.</summary>
    /// <param name="secret">
    /// The authority's Secret. Its <c>tls.crt</c> is the self-signed default certificate of the IngressClasses, which
    /// is unrelated to the CAs. It is kept unless it is due for renewal.
    /// </param>
    /// <param name="onUnreadable">Called with the cause if the stored certificate cannot be read.</param>
    public Dictionary<string, string> GetAuthorityData(Secret? secret, Action<string> onUnreadable)
    {
        using var stored = TryReadCertificate(
            ReadText(secret, ProxyTrust.CertificateFile), ReadText(secret, ProxyTrust.KeyFile), onUnreadable);
        using var selfSigned = stored is not null && now.AddYears(1) < stored.NotAfter ? stored : CreateSelfSigned();
        return new Dictionary<string, string>
        {
            [ProxyTrust.CaFile] = Encode(cas.Select(ca => ca.ExportCertificatePem())),
            [CaKeysEntry] = Encode(cas.Select(ExportKey)),
            [SigningKeyEntry] = Convert.ToBase64String(SigningKey),
            [ProxyTrust.CertificateFile] = Encode([selfSigned.ExportCertificatePem()]),
            [ProxyTrust.KeyFile] = Encode([ExportKey(selfSigned)]),
        };
    }

    /// <summary>Returns the entries that the proxies' Secret must have. They contain no key of a CA.</summary>
    /// <param name="secret">The proxies' Secret. Its certificate is kept unless it is due for renewal.</param>
    /// <param name="onUnreadable">Called with the cause if the stored certificate cannot be read.</param>
    public Dictionary<string, string> GetProxyData(Secret? secret, Action<string> onUnreadable)
    {
        using var stored = TryReadCertificate(
            ReadText(secret, ProxyTrust.CertificateFile), ReadText(secret, ProxyTrust.KeyFile), onUnreadable);
        using var certificate =
            stored is not null && ProxyTrust.IsCurrent(stored, CertificateUsage.Client, TrustedCas, now)
                ? stored
                : ProxyTrust.IssueCertificate(Issuer, CertificateUsage.Client, now);
        return new Dictionary<string, string>
        {
            [ProxyTrust.CaFile] = Encode(cas.Select(ca => ca.ExportCertificatePem())),
            [ProxyTrust.CertificateFile] = Encode([certificate.ExportCertificatePem()]),
            [ProxyTrust.KeyFile] = Encode([ExportKey(certificate)]),
            [ProxyTrust.TokenHashFile] = Convert.ToBase64String(ProxyTrust.HashToken(GetViewerToken())),
        };
    }

    /// <summary>Returns the entries of the Secret with which the CLI authenticates to the proxies.</summary>
    public Dictionary<string, string> GetViewerData() => new()
    {
        [ProxyFailuresView.TokenEntry] = Convert.ToBase64String(Encoding.ASCII.GetBytes(GetViewerToken())),
    };

    /// <summary>Derives the token, so that all replicas agree on it. It reveals nothing about the key.</summary>
    public string GetViewerToken() => Convert.ToHexStringLower(Derive("viewer token"u8));

    /// <summary>Derives the secret for the keys of sign-ins in the same way.</summary>
    public byte[] GetSessionSecret() => Derive("sign-in sessions"u8);

    private byte[] Derive(ReadOnlySpan<byte> purpose) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, SigningKey, SigningKeyBytes, info: purpose.ToArray());

    /// <summary>Creates a certificate for the same name as the placeholder certificate of ingress-nginx.</summary>
    private X509Certificate2 CreateSelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Clarion self-signed certificate", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("ingress.local");
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(now.AddDays(-1), now.AddYears(10));
    }

    private static bool IsUsableCa(X509Certificate2 ca, DateTimeOffset now) =>
        ca.NotBefore <= now && now < ca.NotAfter
        && ca.Extensions.OfType<X509BasicConstraintsExtension>().Any(extension => extension.CertificateAuthority);

    /// <summary>Returns a certificate with its ECDSA key, or null if the text is anything else.</summary>
    /// <param name="onUnreadable">Called with the cause, unless the Secret has not been filled yet.</param>
    private static X509Certificate2? TryReadCertificate(
        string certificatePem, string keyPem, Action<string> onUnreadable)
    {
        if (certificatePem.Length == 0 && keyPem.Length == 0)
            return null;
        try
        {
            var certificate = ProxyTrust.ReadCertificate(certificatePem, keyPem);
            using var key = certificate.GetECDsaPrivateKey();
            if (key is not null)
                return certificate;
            certificate.Dispose();
            onUnreadable("The key is not an ECDSA key.");
        }
        catch (CryptographicException exception)
        {
            onUnreadable(exception.Message);
        }

        return null;
    }

    private static IEnumerable<string> SplitPem(string text)
    {
        while (PemEncoding.TryFind(text, out var fields))
        {
            yield return text[fields.Location];
            text = text[fields.Location.End..];
        }
    }

    private static string ExportKey(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    private static string Encode(IEnumerable<string> pemBlocks) =>
        Convert.ToBase64String(Encoding.ASCII.GetBytes(string.Join('\n', pemBlocks) + "\n"));

    private static string ReadText(Secret? secret, string entry) => Encoding.ASCII.GetString(ReadBytes(secret, entry));

    private static byte[] ReadBytes(Secret? secret, string entry) =>
        Convert.FromBase64String(secret?.Data?.GetValueOrDefault(entry) ?? "");
}
