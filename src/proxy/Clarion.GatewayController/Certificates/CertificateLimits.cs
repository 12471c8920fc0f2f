using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController.Certificates;

/// <summary>
/// Limits the certificates and keys that tenants supply. The text is checked before it is parsed, because parsing runs
/// in the translation loop. The key size is limited because each TLS handshake signs with the key. Each method returns
/// null if its input is allowed.
/// </summary>
internal static class CertificateLimits
{
    public const string KeyFix =
        "Use an RSA key of 2048 to 4096 bits, an ECDSA key on P-256, P-384 or P-521, or Ed25519.";

    /// <summary>The maximum number of PEM blocks in a CA bundle. A system trust store has about 150.</summary>
    private const int MaxBundleBlocks = 500;

    /// <summary>The maximum number of certificates in a chain. A typical chain has one or two intermediates.</summary>
    private const int MaxChainCertificates = 10;

    /// <summary>The maximum number of PEM blocks in <c>tls.crt</c>, which can also contain a key.</summary>
    private const int MaxChainBlocks = 16;

    /// <summary>The maximum length of <c>tls.crt</c> in characters.</summary>
    private const int MaxChainLength = 128 * 1024;

    /// <summary>The maximum length of <c>tls.key</c> in characters, including any certificates in it.</summary>
    private const int MaxKeyTextLength = 16 * 1024;

    /// <summary>The maximum size of a private key in bytes. A 4,096-bit RSA key has about 2,380.</summary>
    private const int MaxPrivateKeyBytes = 2_600;

    /// <summary>The size of a 4,096-bit RSA public key with an exponent of up to 32 bits, in bytes.</summary>
    private const int MaxPublicKeyBytes = 528;

    /// <summary>
    /// The size below which OpenSSL's security level 2 refuses an RSA public key, in bytes. It is less than the 270 of
    /// a 2,048-bit key, because OpenSSL rounds the strength of a key.
    /// </summary>
    private const int MinRsaPublicKeyBytes = 256;

    private const string BlockStart = "-----BEGIN";

    /// <summary>The curves that have a signature scheme in TLS 1.3: three of NIST and three of Brainpool.</summary>
    private static readonly string[] CurveOids =
    [
        "1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35",
        "1.3.36.3.3.2.8.1.1.7", "1.3.36.3.3.2.8.1.1.11", "1.3.36.3.3.2.8.1.1.13",
    ];

    private static readonly PemProblem LongChain = new(
        $"tls.crt has more than {MaxChainCertificates} certificates",
        "Store only the certificate and its intermediate certificates.");

    public static PemProblem? CheckBundleText(string name, string pem) =>
        pem.AsSpan().Count(BlockStart) > MaxBundleBlocks
            ? new PemProblem($"{name} has more than {MaxBundleBlocks} certificates", "Remove the unused CAs.")
            : null;

    public static PemProblem? CheckChainText(string pem)
    {
        if (pem.AsSpan().Count(BlockStart) > MaxChainBlocks)
            return LongChain;
        return pem.Length > MaxChainLength
            ? LongChain with { Cause = $"tls.crt is larger than {MaxChainLength / 1024} KiB" }
            : null;
    }

    public static PemProblem? CheckKeyText(string pem) => pem.Length > MaxKeyTextLength
        ? new PemProblem($"tls.key is larger than {MaxKeyTextLength / 1024} KiB", "Store only the private key.")
        : null;

    public static PemProblem? CheckPrivateKeys(PemFile file) =>
        file.Blocks.Exists(block => block is { IsPrivateKey: true, Data.Length: > MaxPrivateKeyBytes })
            ? new PemProblem("tls.key has a key of more than 4096 bits", KeyFix)
            : null;

    /// <param name="chain">At least one certificate.</param>
    public static PemProblem? CheckChain(List<X509Certificate2> chain)
    {
        if (chain.Count > MaxChainCertificates)
            return LongChain;
        var weak = chain.FindIndex(certificate => certificate.GetKeyAlgorithm() == KeyAlgorithms.Rsa
            && certificate.GetPublicKey().Length < MinRsaPublicKeyBytes);
        if (weak >= 0)
        {
            using var key = chain[weak].GetRSAPublicKey()!;
            return new PemProblem(
                $"certificate {weak + 1} in tls.crt has an RSA key of only {key.KeySize} bits, which OpenSSL refuses",
                "Replace that certificate with one whose key has at least 2048 bits.");
        }

        return FindUnusableKey(chain[0]) is { } description
            ? new PemProblem($"the first certificate in tls.crt has {description}", KeyFix)
            : null;
    }

    /// <returns>A noun phrase for the key, or null if it can sign handshakes.</returns>
    private static string? FindUnusableKey(X509Certificate2 leaf)
    {
        switch (leaf.GetKeyAlgorithm())
        {
            case KeyAlgorithms.Rsa:
                return leaf.GetPublicKey().Length > MaxPublicKeyBytes ? "a key of more than 4096 bits" : null;
            case KeyAlgorithms.Ed25519:
                return null;
            case KeyAlgorithms.EllipticCurve:
                var curve = new AsnReader(leaf.GetKeyAlgorithmParameters(), AsnEncodingRules.BER);
                if (curve.PeekTag() != Asn1Tag.ObjectIdentifier || !CurveOids.Contains(curve.ReadObjectIdentifier()))
                    return "an unsupported elliptic curve";
                using (var key = leaf.GetECDsaPublicKey())
                    return key is null ? "a key usage that does not allow signatures" : null;
            default:
                return "an unsupported key type";
        }
    }
}
