using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>The result of looking up a TLS Secret that exists or may exist.</summary>
/// <param name="Certificate">The current or else the last valid chain and key, or null if there are none.</param>
/// <param name="Problem">The reason why the current content is invalid, or null.</param>
public sealed record TlsSecret(TlsCertificate? Certificate, PemProblem? Problem = null)
{
    /// <summary>Whether the controller has not fetched the Secret yet.</summary>
    public bool IsPending { get; init; }

    /// <summary>The reason why the Secret cannot be read, or null.</summary>
    public string? Error { get; init; }
}

/// <summary>Identifies the Secret of a certificate.</summary>
/// <param name="AcceptsAnyType">Whether it may have another type than the TLS type, as for an Ingress.</param>
internal readonly record struct CertificateSource(ObjectKey Secret, bool AcceptsAnyType);

/// <summary>
/// The effect of a TLS Secret on its users. It omits the key and the dates, so a renewal does not change it.
/// </summary>
/// <param name="Unusable">The Secret without any certificate, if its content is invalid or not available.</param>
internal sealed record CertificateLookup(ListenerCertificate? Certificate, TlsSecret? Unusable)
{
    /// <param name="hasPassed">Returns whether a time is in the past.</param>
    public static CertificateLookup Create(
        CertificateSource source, TlsSecret? secret, Func<DateTimeOffset, bool> hasPassed) =>
        secret?.Certificate is { } value
            ? new CertificateLookup(
                ListenerCertificate.Create(source, value, hasPassed),
                secret.Problem is null ? null : secret with { Certificate = null })
            : new CertificateLookup(null, secret);
}
