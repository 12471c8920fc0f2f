using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.GatewayController.Certificates;

/// <summary>Reads the issuers of a chain from its certificates. It verifies nothing, and downloads nothing.</summary>
public static class IssuerReader
{
    /// <summary>The extension with the proofs of Certificate Transparency (RFC 6962).</summary>
    private const string TransparencyOid = "1.3.6.1.4.1.11129.2.4.2";

    private const int MaxNameLength = 200;
    private const int MaxKeyIdBytes = 32;

    /// <summary>Returns whether a public CA has issued a leaf. The root of such a CA signs no leaves.</summary>
    public static bool IsFromPublicCa(X509Certificate2 leaf)
    {
        ArgumentNullException.ThrowIfNull(leaf);
        return leaf.Extensions[TransparencyOid] is not null;
    }

    /// <param name="chain">The certificates of <c>tls.crt</c>, starting with the leaf.</param>
    internal static ChainIssuers Read(List<X509Certificate2> chain)
    {
        var leaf = chain[0];
        var hasIssuer = chain.Exists(
            certificate => certificate.Subject.Equals(leaf.Issuer, StringComparison.OrdinalIgnoreCase));

        // Private CAs such as step-ca and Vault give their intermediates that name.
        var needsIntermediate = IsFromPublicCa(leaf)
            || leaf.GetNameInfo(X509NameType.SimpleName, forIssuer: true)
                .Contains("intermediate", StringComparison.OrdinalIgnoreCase);
        return new ChainIssuers(
            hasIssuer ? null : GetIssuer(leaf), needsIntermediate, FindIntermediates(chain.Skip(1)));
    }

    internal static ValueArray<IssuerName> FindIntermediates(IEnumerable<X509Certificate2> authorities) =>
        [.. authorities.Where(certificate => certificate.Subject != certificate.Issuer).Select(GetSubject)];

    private static IssuerName GetIssuer(X509Certificate2 certificate) => CreateName(
        certificate.Issuer,
        () => certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier);

    private static IssuerName GetSubject(X509Certificate2 certificate) => CreateName(
        certificate.Subject,
        () => certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()
            ?.SubjectKeyIdentifierBytes);

    private static IssuerName CreateName(string name, Func<ReadOnlyMemory<byte>?> readKeyId)
    {
        var shortName = name[..Math.Min(name.Length, MaxNameLength)];
        try
        {
            var keyId = readKeyId() is { Length: <= MaxKeyIdBytes } bytes ? Convert.ToHexString(bytes.Span) : null;
            return new IssuerName(shortName, keyId);
        }
        catch (CryptographicException)
        {
            // The identifier is only a hint, so a malformed one must not make the certificate unusable.
            return new IssuerName(shortName, null);
        }
    }
}
