using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;
using Clarion.Tls;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController.Certificates;

/// <summary>
/// Parses TLS Secrets and CA bundles. A file is either used completely or rejected with its cause. Parsing is slow, so
/// the caller caches the results.
/// </summary>
public static class CertificateReader
{
    /// <summary>The parser for the CLI, which runs on any system and does not know the proxies' OpenSSL.</summary>
    public static CertificateParser Parser { get; } = new((chain, key) => Read(chain, key), ReadCaCertificates);

    /// <param name="name">The name of the file in messages.</param>
    public static CaBundle ReadCaCertificates(string name, string text)
    {
        var certificates = new List<X509Certificate2>();
        try
        {
            var problem = CertificateLimits.CheckBundleText(name, text)
                ?? new PemFile(name, text).LoadCertificates(certificates);
            if (problem is null && certificates.FindIndex(ChainPolicies.HasExpensiveKey) is >= 0 and var index)
            {
                problem = new PemProblem(
                    $"certificate {index + 1} in {name} has a key that is too expensive to verify",
                    "Remove that certificate, or replace it with one that has a standard key.");
            }

            return problem is null
                ? new CaBundle(Export(certificates)) { Intermediates = IssuerReader.FindIntermediates(certificates) }
                : new CaBundle(null, problem);
        }
        catch (CryptographicException exception)
        {
            return new CaBundle(null, DescribeUnreadable(name, exception));
        }
        finally
        {
            certificates.ForEach(certificate => certificate.Dispose());
        }
    }

    /// <summary>Reads the values of <c>tls.crt</c> and <c>tls.key</c>.</summary>
    /// <param name="check">A further check of the chain and the PEM key, or null.</param>
    internal static TlsSecret Read(
        string chainPem, string keyPem, Func<List<X509Certificate2>, string, PemProblem?>? check = null)
    {
        var chain = new List<X509Certificate2>();
        try
        {
            var chainProblem = CertificateLimits.CheckChainText(chainPem)
                ?? new PemFile("tls.crt", chainPem).LoadCertificates(chain)
                ?? CertificateLimits.CheckChain(chain);
            if (chainProblem is not null)
                return new TlsSecret(null, chainProblem);
            var (key, keyProblem) = TlsPrivateKey.Read(keyPem);
            if (key is null)
                return new TlsSecret(null, keyProblem);
            return (FindMismatch(chain, key) ?? check?.Invoke(chain, key.Pem)) is { } problem
                ? new TlsSecret(null, problem)
                : new TlsSecret(CreateCertificate(chain, key));
        }
        catch (Exception exception) when (exception is CryptographicException or AsnContentException or FormatException
            or ArgumentException or NotSupportedException)
        {
            return new TlsSecret(null, DescribeUnreadable("tls.crt", exception));
        }
        finally
        {
            chain.ForEach(certificate => certificate.Dispose());
        }
    }

    private static PemProblem? FindMismatch(List<X509Certificate2> chain, TlsPrivateKey key) =>
        chain.FindIndex(key.Matches) switch
        {
            0 => null,
            < 0 => new PemProblem(
                "tls.key does not match the certificate in tls.crt",
                "Store the key for which the certificate was issued."),
            var index => new PemProblem(
                $"the key matches certificate {index + 1} in tls.crt, which must be the first",
                "Change the order, so that each certificate is followed by its issuer."),
        };

    private static TlsCertificate CreateCertificate(List<X509Certificate2> chain, TlsPrivateKey key)
    {
        var leaf = chain[0];
        return new TlsCertificate(Export(chain), key.Pem)
        {
            IsEd25519 = leaf.GetKeyAlgorithm() == KeyAlgorithms.Ed25519,
            Validity = (leaf.NotBefore.ToUniversalTime(), leaf.NotAfter.ToUniversalTime()),
            Names = leaf.Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(extension => extension.EnumerateDnsNames())
                .DefaultIfEmpty(leaf.GetNameInfo(X509NameType.SimpleName, forIssuer: false))
                .Select(name => name.ToLowerInvariant())
                .Order(StringComparer.Ordinal).ToImmutableArray(),
            Issuers = IssuerReader.Read(chain),
        };
    }

    private static string Export(List<X509Certificate2> certificates) =>
        string.Join('\n', certificates.Select(certificate => certificate.ExportCertificatePem()));

    private static PemProblem DescribeUnreadable(string name, Exception exception) => new(
        $"a certificate in {name} cannot be read: {exception.Message.TrimEnd('.')}", "Have it issued again.");
}
