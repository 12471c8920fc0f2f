using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController.Certificates;

/// <summary>
/// Extends <see cref="CertificateReader"/> with the verdict of OpenSSL, whose rules depend on its version. The gateway
/// controller has the same image as the proxies.
/// </summary>
internal static class OpenSslCertificateReader
{
    public static CertificateParser Parser { get; } =
        CertificateReader.Parser with { ParseKeyPair = (chain, key) => CertificateReader.Read(chain, key, Check) };

    private static PemProblem? Check(List<X509Certificate2> chain, string keyPem)
    {
        try
        {
            using var key = OpenSslKeyPairs.ImportKey(keyPem);
            return OpenSslKeyPairs.FindRejection(chain, key) is var (index, reason)
                ? new PemProblem(
                    $"OpenSSL refuses certificate {index + 1} in tls.crt: {reason}",
                    "Start the chain with the certificate for tls.key, and remove or replace each certificate with a "
                        + "small key or an MD5 or SHA-1 signature.")
                : null;
        }
        catch (CryptographicException exception)
        {
            return new PemProblem($"OpenSSL refuses tls.key: {exception.Message}", CertificateLimits.KeyFix);
        }
    }
}
