using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Tls;

namespace Clarion.Proxy.Tls;

/// <summary>Builds the TLS client options for connections to endpoints (BackendTLSPolicy).</summary>
internal static class BackendTlsOptions
{
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <param name="clientCertificate">The client certificate for mutual TLS, or null to present none.</param>
    /// <param name="protocol">The protocol to negotiate with ALPN, or null to negotiate none.</param>
    /// <param name="onRejected">Called with the cause if the endpoint's certificate is rejected.</param>
    /// <exception cref="CryptographicException">A CA certificate is invalid.</exception>
    public static SslClientAuthenticationOptions Create(
        BackendTlsSettings settings,
        SslStreamCertificateContext? clientCertificate,
        SslApplicationProtocol? protocol,
        Action<Failure> onRejected)
    {
        // SslStream always builds a chain. Without verification, it need not search the system's CAs.
        var policy = settings.IsVerified
            ? TrustedCas.CreateChainPolicy(settings.CaCertificates)
            : ChainPolicies.Create([]);
        return new SslClientAuthenticationOptions()
        {
            TargetHost = settings.Hostname,
            ClientCertificateContext = clientCertificate,
            ApplicationProtocols = protocol is { } alpn ? [alpn] : null,
            CertificateChainPolicy = policy,
            EnabledSslProtocols = TlsRequirements.GetProtocols(settings.MinVersion),
            CipherSuitesPolicy = TlsRequirements.GetBackendPolicy(settings),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                var failure = settings.IsVerified ? Validate(settings, certificate, chain, errors) : null;
                if (failure is not null)
                    onRejected(failure);
                return failure is null;
            },
        };
    }

    /// <summary>Validates a certificate. Configured subject alternative names replace the host name check.</summary>
    /// <returns>The reason for rejecting the certificate, or null if it is valid.</returns>
    private static Failure? Validate(
        BackendTlsSettings settings, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is not X509Certificate2 parsed)
            return new Failure(FailureCause.CertificateUntrusted, "The endpoint presented no certificate.");
        if ((errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) != SslPolicyErrors.None)
            return DescribeChainError(parsed, chain);
        if (TrustedCas.ExceedsDepth(chain, settings.MaxIntermediates))
        {
            return new Failure(
                FailureCause.CertificateUntrusted,
                $"The endpoint's certificate has more than {settings.MaxIntermediates} intermediate CAs.");
        }

        var allowedNames = settings.SubjectAltNames.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var hasAllowedName = allowedNames.Length == 0
            ? errors == SslPolicyErrors.None
            : GetSubjectAlternativeNames(parsed).Intersect(allowedNames, StringComparer.OrdinalIgnoreCase).Any();
        if (hasAllowedName)
            return null;
        var expected = string.Join(" or ", allowedNames.DefaultIfEmpty(settings.Hostname));
        var actual = string.Join(", ", GetSubjectAlternativeNames(parsed).DefaultIfEmpty(parsed.Subject));
        return new Failure(
            FailureCause.CertificateNameMismatch,
            $"The BackendTLSPolicy requires {expected}, but the endpoint's certificate is for {actual}.");
    }

    private static Failure DescribeChainError(X509Certificate2 certificate, X509Chain? chain)
    {
        var statuses = (chain?.ChainStatus ?? []).Select(entry => entry.Status).Distinct().ToList();
        if (statuses is not [X509ChainStatusFlags.NotTimeValid])
        {
            return new Failure(
                FailureCause.CertificateUntrusted,
                $"The endpoint's certificate from \"{certificate.Issuer}\" is not trusted: "
                    + $"{string.Join(", ", statuses)}. {ChainPolicies.DescribeMissingRoot(chain)}".TrimEnd());
        }

        var expired = chain!.ChainElements.FirstOrDefault(element => element.ChainElementStatus.Length > 0)?.Certificate
            ?? certificate;
        return new Failure(
            FailureCause.CertificateExpired,
            $"Certificate \"{expired.Subject}\" is valid only from {expired.NotBefore.ToUniversalTime():u} to "
                + $"{expired.NotAfter.ToUniversalTime():u}.");
    }

    /// <summary>
    /// Returns the subject alternative names in the format of <see cref="BackendTlsSettings.SubjectAltNames"/>.
    /// </summary>
    private static IEnumerable<string> GetSubjectAlternativeNames(X509Certificate2 certificate)
    {
        foreach (var extension in certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>())
        {
            foreach (var name in extension.EnumerateDnsNames())
                yield return $"DNS:{name}";
            // .NET does not expose URI names, so parse the extension (RFC 5280, section 4.2.1.6).
            var list = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (list.HasData)
            {
                if (list.PeekTag() == UriTag)
                    yield return $"URI:{list.ReadCharacterString(UniversalTagNumber.IA5String, UriTag)}";
                else
                    list.ReadEncodedValue();
            }
        }
    }
}
