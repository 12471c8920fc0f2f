using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Api.Core;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Controller;

/// <summary>Parses TLS Secrets and CA bundles. Results are cached per object, because parsing is slow.</summary>
internal sealed class CertificateReader
{
    /// <summary>The maximum number of certificates in a chain. A typical chain has one or two intermediates.</summary>
    private const int MaxChainLength = 10;

    private readonly ConditionalWeakTable<Secret, TlsCertificate?> certificateCache = [];

    private readonly ConditionalWeakTable<string, string?> caCache = [];

    /// <summary>
    /// Returns the CA certificates in a PEM bundle, or null if it contains none, too many or an invalid one.
    /// </summary>
    public string? ReadCaCertificates(string? text) =>
        text is null ? null : caCache.GetValue(text, ParseCaCertificates);

    /// <summary>
    /// Returns a Secret's certificate chain and key. Returns null if either is missing, invalid or too long, or if the
    /// key does not match the certificate.
    /// </summary>
    public TlsCertificate? Read(Secret secret) => certificateCache.GetValue(secret, Parse);

    /// <summary>Returns the approximate size of a Secret's chain and key in bytes, without decoding them.</summary>
    public static int GetSize(Secret secret) =>
        (GetEncodedLength(secret, "tls.crt") + GetEncodedLength(secret, "tls.key")) / 4 * 3;

    private static int GetEncodedLength(Secret secret, string key) => secret.Data?.GetValueOrDefault(key)?.Length ?? 0;

    private static string? ParseCaCertificates(string text)
    {
        if (!CertificateLimits.AllowsBundle(text))
            return null;
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(text);
            return certificates.Count == 0
                ? null
                : string.Join('\n', certificates.Select(entry => entry.ExportCertificatePem()));
        }
        catch (CryptographicException)
        {
            return null;
        }
        finally
        {
            foreach (var certificate in certificates)
                certificate.Dispose();
        }
    }

    private static TlsCertificate? Parse(Secret secret)
    {
        if (secret.Data?.GetValueOrDefault("tls.crt") is not { } encodedChain
            || secret.Data.GetValueOrDefault("tls.key") is not { } encodedKey)
            return null;
        var chain = new X509Certificate2Collection();
        try
        {
            var chainPem = DecodeBase64(encodedChain);
            var keyPem = DecodeBase64(encodedKey);
            if (!CertificateLimits.AllowsChain(chainPem) || !CertificateLimits.AllowsPrivateKey(keyPem))
                return null;

            // Validate the whole chain, because the proxies load all of it.
            chain.ImportFromPem(chainPem);
            if (chain.Count is 0 or > MaxChainLength || !CertificateLimits.AllowsPublicKey(chain[0]))
                return null;
            // Loading the leaf certificate verifies that the key matches it.
            using var leaf = X509Certificate2.CreateFromPem(chainPem, keyPem);
            return new TlsCertificate(string.Join('\n', chain.Select(entry => entry.ExportCertificatePem())), keyPem);
        }
        catch (Exception exception) when (exception is CryptographicException or FormatException or ArgumentException
            or NotSupportedException)
        {
            return null;
        }
        finally
        {
            foreach (var certificate in chain)
                certificate.Dispose();
        }
    }

    private static string DecodeBase64(string encoded) => Encoding.ASCII.GetString(Convert.FromBase64String(encoded));
}
