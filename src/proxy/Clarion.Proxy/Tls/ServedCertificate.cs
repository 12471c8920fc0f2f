using System.Collections.ObjectModel;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;
using Clarion.Tls;

namespace Clarion.Proxy.Tls;

/// <summary>A parsed certificate, with the properties by which a listener selects it for a client.</summary>
internal sealed class ServedCertificate
{
    private readonly HashSet<string> dnsNames;
    private readonly DateTimeOffset notBefore;
    private readonly DateTimeOffset notAfter;

    /// <exception cref="CryptographicException">The certificate is invalid, or OpenSSL refuses it.</exception>
    public ServedCertificate(TlsCertificate certificate)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate.Chain);
        var isEd25519 = chain.FirstOrDefault()?.GetKeyAlgorithm() == KeyAlgorithms.Ed25519;
        var leaf = isEd25519 ? chain[0] : X509Certificate2.CreateFromPem(certificate.Chain, certificate.Key);
        Chain = [leaf, .. chain.Skip(1)];
        dnsNames = leaf.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(extension => extension.EnumerateDnsNames())
            .DefaultIfEmpty(leaf.GetNameInfo(X509NameType.SimpleName, forIssuer: false))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        notBefore = new DateTimeOffset(leaf.NotBefore.ToUniversalTime());
        notAfter = new DateTimeOffset(leaf.NotAfter.ToUniversalTime());
        if (isEd25519)
        {
            Key = OpenSslKeyPairs.ImportKey(certificate.Key);
            KeyType = KeyTypes.Ed25519;
        }
        else
        {
            (Key, KeyType) = GetKey(leaf);
            ClientContext = CreateContext(leaf, [.. chain.Skip(1)], trust: null);
        }

        if (OpenSslKeyPairs.FindRejection(Chain, Key) is var (index, reason))
            throw new CryptographicException($"OpenSSL refuses certificate {index + 1} of the chain: {reason}.");
    }

    /// <summary>The certificate and its intermediates. Like the key, they are left to the garbage collector.</summary>
    public IReadOnlyList<X509Certificate2> Chain { get; }

    /// <summary>The form for connections to backends, or null for an Ed25519 key, which .NET cannot use.</summary>
    public SslStreamCertificateContext? ClientContext { get; }

    /// <summary>The private key. It is left to the garbage collector, because handshakes may still use it.</summary>
    public SafeEvpPKeyHandle Key { get; }

    public KeyTypes KeyType { get; }

    /// <summary>Returns the best certificate for a client, or null if there are none. The first wins a tie.</summary>
    public static ServedCertificate? Select(
        IEnumerable<ServedCertificate> certificates, ClientHello hello, DateTimeOffset now)
    {
        // A wildcard in a certificate stands for exactly one label (RFC 9525, section 6.3).
        var firstDot = hello.ServerName.IndexOf('.', StringComparison.Ordinal);
        var wildcard = firstDot > 0 ? $"*{hello.ServerName[firstDot..]}" : hello.ServerName;

        // The criteria are in order of precedence. ECDSA is preferred because its signatures need less CPU time.
        return certificates.MaxBy(certificate => (
            IsUsable: (hello.KeyTypes & certificate.KeyType) != KeyTypes.None,
            CoversName: CoversName(certificate),
            IsCurrent: certificate.notBefore <= now && now <= certificate.notAfter,
            HasExactName: certificate.dnsNames.Contains(hello.ServerName),
            IsMatchingEcdsa: certificate.KeyType != KeyTypes.Rsa && CoversName(certificate)));

        bool CoversName(ServedCertificate certificate) =>
            certificate.dnsNames.Contains(hello.ServerName) || certificate.dnsNames.Contains(wildcard);
    }

    private static (SafeEvpPKeyHandle Key, KeyTypes Type) GetKey(X509Certificate2 leaf)
    {
        using var ecdsaKey = (ECDsaOpenSsl?)leaf.GetECDsaPrivateKey();
        using var rsaKey = (RSAOpenSsl?)leaf.GetRSAPrivateKey();
        var key = ecdsaKey?.DuplicateKeyHandle() ?? rsaKey?.DuplicateKeyHandle()
            ?? throw new CryptographicException("The key is not an RSA, ECDSA or Ed25519 key.");
        var type = ecdsaKey?.KeySize switch
        {
            null => KeyTypes.Rsa,
            256 => KeyTypes.EcdsaP256,
            384 => KeyTypes.EcdsaP384,
            521 => KeyTypes.EcdsaP521,
            _ => KeyTypes.None,
        };
        return (key, type);
    }

    /// <summary>
    /// Calls a constructor that .NET does not expose. The public factory builds its own chain, which omits a
    /// cross-signed root if the proxy's CA bundle has that root. Older peers need the omitted certificate.
    /// </summary>
    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern SslStreamCertificateContext CreateContext(
        X509Certificate2 target, ReadOnlyCollection<X509Certificate2> intermediates, SslCertificateTrust? trust);
}
