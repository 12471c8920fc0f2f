using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Tls;

/// <summary>Creates the policies with which proxies and gateway controllers verify the certificate of a peer.</summary>
public static class ChainPolicies
{
    /// <summary>The size of the parameters of a 3,072-bit DSA key. Other standard keys have smaller ones.</summary>
    private const int MaxParameterBytes = 820;

    /// <summary>The key algorithms that OpenSSL reads as RSA: rsaEncryption, RSASSA-PSS and that of X.500.</summary>
    private static readonly string[] RsaOids = [KeyAlgorithms.Rsa, "1.2.840.113549.1.1.10", "2.5.8.1.1"];

    /// <summary>
    /// Returns whether a key makes signatures unusually slow to verify. OpenSSL itself limits the size of a curve and
    /// of an RSA modulus, but allows an exponent that costs as much as a private key.
    /// </summary>
    public static bool HasExpensiveKey(X509Certificate2 certificate)
    {
        if (!RsaOids.Contains(certificate.GetKeyAlgorithm()))
            return certificate.GetKeyAlgorithmParameters()?.Length > MaxParameterBytes;
        try
        {
            // The exponent follows the modulus (RFC 8017, appendix A.1.1).
            var key = new AsnReader(certificate.GetPublicKey(), AsnEncodingRules.BER).ReadSequence();
            key.ReadEncodedValue();
            return key.PeekContentBytes().Span.TrimStart((byte)0).Length > JwksLimits.MaxRsaExponentBytes;
        }
        catch (AsnContentException)
        {
            // OpenSSL may be able to read the key.
            return true;
        }
    }

    /// <summary>Returns a sentence that names the missing issuer of a chain, or null if the chain has a root.</summary>
    public static string? DescribeMissingRoot(X509Chain? chain) =>
        chain is { ChainElements: [.., var last] }
        && chain.ChainStatus.Any(entry => entry.Status == X509ChainStatusFlags.PartialChain)
            ? $"The CA bundle lacks the root certificate \"{last.Certificate.Issuer}\", or an intermediate "
                + "CA of that name."
            : null;

    /// <summary>Creates a policy that causes no network requests.</summary>
    /// <param name="certificates">The trusted CA certificates, or null to use the system trust store.</param>
    public static X509ChainPolicy Create(X509Certificate2Collection? certificates)
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            // An untrusted certificate must not make the proxy fetch URLs that it contains.
            DisableCertificateDownloads = true,
        };
        if (certificates is null)
            return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(certificates);
        return policy;
    }
}
