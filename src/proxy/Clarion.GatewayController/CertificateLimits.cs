using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.GatewayController;

/// <summary>
/// Limits the certificates and keys that tenants supply. The text is checked before it is parsed, because parsing runs
/// in the translation loop. The key size is limited because each TLS handshake signs with the key.
/// </summary>
internal static class CertificateLimits
{
    /// <summary>The maximum number of PEM blocks in a CA bundle. A system trust store has about 150.</summary>
    private const int MaxBundleBlocks = 500;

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

    /// <summary>The maximum size of a key's parameters in bytes. It excludes DSA and custom elliptic curves.</summary>
    private const int MaxParameterBytes = 100;

    private const string BlockStart = "-----BEGIN";

    public static bool AllowsBundle(string pem) => pem.AsSpan().Count(BlockStart) <= MaxBundleBlocks;

    public static bool AllowsChain(string pem) =>
        pem.Length <= MaxChainLength && pem.AsSpan().Count(BlockStart) <= MaxChainBlocks;

    public static bool AllowsPrivateKey(string pem)
    {
        if (pem.Length > MaxKeyTextLength)
            return false;
        for (var rest = pem.AsSpan(); PemEncoding.TryFind(rest, out var block); rest = rest[block.Location.End..])
        {
            if (rest[block.Label].EndsWith("PRIVATE KEY", StringComparison.Ordinal)
                && block.DecodedDataLength > MaxPrivateKeyBytes)
                return false;
        }

        return true;
    }

    public static bool AllowsPublicKey(X509Certificate2 leaf) => leaf.GetPublicKey().Length <= MaxPublicKeyBytes
        && (leaf.GetKeyAlgorithmParameters()?.Length ?? 0) <= MaxParameterBytes;
}
