using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Proxy.Protocols.Tls;

/// <summary>A parsed certificate, with the properties by which a listener selects it for a client.</summary>
internal sealed class ServedCertificate
{
    private readonly HashSet<string> dnsNames;
    private readonly DateTimeOffset notBefore;
    private readonly DateTimeOffset notAfter;

    public ServedCertificate(SslStreamCertificateContext context)
    {
        Context = context;
        var leaf = context.TargetCertificate;
        dnsNames = leaf.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(extension => extension.EnumerateDnsNames())
            .DefaultIfEmpty(leaf.GetNameInfo(X509NameType.SimpleName, forIssuer: false))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        notBefore = new DateTimeOffset(leaf.NotBefore.ToUniversalTime());
        notAfter = new DateTimeOffset(leaf.NotAfter.ToUniversalTime());
        using var ecdsaKey = (ECDsaOpenSsl?)leaf.GetECDsaPrivateKey();
        using var rsaKey = (RSAOpenSsl?)leaf.GetRSAPrivateKey();
        Key = ecdsaKey?.DuplicateKeyHandle() ?? rsaKey?.DuplicateKeyHandle()
            ?? throw new CryptographicException("The key is neither an RSA key nor an ECDSA key.");
        KeyType = ecdsaKey?.KeySize switch
        {
            null => KeyTypes.Rsa,
            256 => KeyTypes.EcdsaP256,
            384 => KeyTypes.EcdsaP384,
            521 => KeyTypes.EcdsaP521,
            _ => KeyTypes.None,
        };
    }

    public SslStreamCertificateContext Context { get; }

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
}
