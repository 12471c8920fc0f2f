using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Api.Core;

namespace Clarion.Controller.Webhook;

/// <summary>Represents the webhook's self-signed certificate as stored in its Secret.</summary>
/// <param name="ServingCertificate">The serving certificate, including its private key.</param>
/// <param name="CaBundle">
/// The CA bundle for the API server: the current and the previous certificate as base64-encoded PEM.
/// </param>
internal sealed record WebhookCertificate(X509Certificate2 ServingCertificate, string CaBundle)
{
    private const string CertificateEntry = "tls.crt";
    private const string PrivateKeyEntry = "tls.key";
    private const string CaBundleEntry = "ca.crt";

    /// <summary>The extended key usage id-kp-serverAuth (RFC 5280, section 4.2.1.12).</summary>
    private const string ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(365);
    private static readonly TimeSpan RenewBefore = Lifetime / 3;

    /// <summary>How far <c>NotBefore</c> is set in the past, to tolerate an API server whose clock is behind.</summary>
    private static readonly TimeSpan Backdating = TimeSpan.FromDays(1);

    /// <summary>
    /// Reads the certificate from a Secret. Returns null if the Secret has no usable certificate for the host name.
    /// </summary>
    public static WebhookCertificate? Read(Secret? secret, string host)
    {
        string Decode(string key) =>
            Encoding.UTF8.GetString(Convert.FromBase64String(secret?.Data?.GetValueOrDefault(key) ?? ""));
        try
        {
            var serving = X509Certificate2.CreateFromPem(Decode(CertificateEntry), Decode(PrivateKeyEntry));
            var isTrusted = Decode(CaBundleEntry).Contains(Decode(CertificateEntry), StringComparison.Ordinal);
            return isTrusted && serving.MatchesHostname(host)
                ? new WebhookCertificate(serving, secret!.Data![CaBundleEntry])
                : null;
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Issues a new certificate and returns the data for its Secret.</summary>
    /// <param name="previous">
    /// The previous certificate, if any. It stays in the CA bundle because controllers serve it until they receive the
    /// new one.
    /// </param>
    public static Dictionary<string, string> Issue(string host, WebhookCertificate? previous, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=clarion-webhook", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ServerAuthenticationOid)], critical: false));
        using var certificate = request.CreateSelfSigned(now - Backdating, now + Lifetime);
        var pem = certificate.ExportCertificatePem();
        return new Dictionary<string, string>()
        {
            [CertificateEntry] = Encode(pem),
            [PrivateKeyEntry] = Encode(key.ExportPkcs8PrivateKeyPem()),
            [CaBundleEntry] = Encode($"{pem}\n{previous?.ServingCertificate.ExportCertificatePem()}"),
        };
    }

    /// <summary>
    /// Returns whether the certificate expires soon or is not valid yet. The latter happens if the issuer's clock was
    /// far ahead.
    /// </summary>
    public bool NeedsRenewal(DateTimeOffset now) =>
        now + RenewBefore > ServingCertificate.NotAfter || now < ServingCertificate.NotBefore;

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
