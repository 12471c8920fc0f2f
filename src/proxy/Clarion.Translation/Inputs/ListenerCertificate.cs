using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>A certificate that a listener presents to clients, or that a Gateway presents to backends.</summary>
/// <param name="Names">The value of <see cref="TlsCertificate.Names"/>.</param>
internal sealed record ListenerCertificate(CertificateSource Source, ValueArray<string>? Names)
{
    public ObjectKey Secret => Source.Secret;

    /// <summary>The problem if the certificate is outside its validity period or expires soon, or null.</summary>
    public Diagnostic? ValidityProblem { get; private init; }

    /// <summary>The NAMESPACE/NAME of the certificate's Secret.</summary>
    public string Name => Secret.ToString();

    /// <inheritdoc cref="TlsCertificate.IsEd25519"/>
    private bool IsEd25519 { get; init; }

    /// <param name="hasPassed">Returns whether a time is in the past.</param>
    public static ListenerCertificate Create(
        CertificateSource source, TlsCertificate value, Func<DateTimeOffset, bool> hasPassed)
    {
        var certificate = new ListenerCertificate(source, value.Names) { IsEd25519 = value.IsEd25519 };
        return certificate with { ValidityProblem = certificate.FindValidityProblem(value, hasPassed) };
    }

    /// <summary>Resolves all <c>tls.certificateRefs</c> of a listener that terminates TLS.</summary>
    /// <returns>The valid certificates in order, and an error for each invalid reference.</returns>
    public static (IReadOnlyList<ListenerCertificate> Certificates, IReadOnlyList<Diagnostic> Errors) ResolveAll(
        (string Kind, string Namespace) owner, Listener listener, TrackedObjects objects)
    {
        const string Field = "tls.certificateRefs";
        if (listener.Tls?.CertificateRefs is not { Count: > 0 } references)
        {
            return ([], [RoutingReason.InvalidCertificateRef.ToDiagnostic(
                $"TLS termination requires a certificate, but {Field} is empty.",
                $"Reference a kubernetes.io/tls Secret in {Field}.")]);
        }

        var results = references
            .Select(reference => Resolve(owner, reference, Field, RoutingReason.InvalidCertificateRef, objects))
            .ToList();
        return (
            [.. results.Select(result => result.Certificate).OfType<ListenerCertificate>().Distinct()],
            [.. results.Select(result => result.Error).OfType<Diagnostic>()]);
    }

    /// <summary>Resolves a reference to a TLS Secret.</summary>
    /// <param name="owner">The kind and namespace of the object that contains the reference.</param>
    /// <param name="field">The path of the field that contains the reference, for error messages.</param>
    /// <param name="invalidReason">The reason code for every error except a missing ReferenceGrant.</param>
    /// <returns>Both values if an invalid Secret's last valid certificate stays in use, and otherwise one.</returns>
    public static (ListenerCertificate? Certificate, Diagnostic? Error) Resolve(
        (string Kind, string Namespace) owner,
        SecretObjectReference reference,
        string field,
        RoutingReason invalidReason,
        TrackedObjects objects)
    {
        if (reference is not { Group: null or "", Kind: null or "Secret" })
        {
            var detail = $"Certificate reference \"{reference.Name}\" has unsupported kind "
                + $"\"{reference.Kind ?? "Secret"}\" in group \"{reference.Group}\".";
            return (null, invalidReason.ToDiagnostic(detail, $"Reference a kubernetes.io/tls Secret in {field}."));
        }

        var secretKey = new ObjectKey(reference.Namespace ?? owner.Namespace, reference.Name);
        if (ReferenceGrantValidator.Validate(objects, owner, "Secret", secretKey) is { } error)
            return (null, error);
        var acceptsAnyType = owner.Kind is "Ingress" or "IngressClass";
        var (certificate, unusable) = objects.FindCertificate(new CertificateSource(secretKey, acceptsAnyType));
        if (unusable?.Problem is { } problem)
        {
            const string Note =
                "Until then, the last valid certificate stays in use, unless the gateway controller restarts.";
            var invalid = CreateError(invalidReason, secretKey, problem);
            return certificate is null
                ? (null, invalid)
                : (certificate, invalid with { Fix = $"{problem.Fix} {Note}", Effect = DiagnosticEffect.None });
        }

        if (certificate is not null)
            return (certificate, null);
        if (unusable is { IsPending: true })
        {
            var detail = $"Secret {secretKey} has not been loaded yet.";
            return (null, invalidReason.ToDiagnostic(detail, "Wait a few seconds."));
        }

        if (unusable?.Error is { } cause)
        {
            return (null, invalidReason.ToDiagnostic(
                $"Cannot read Secret {secretKey}: {cause.TrimEnd('.')}.", "Use a Secret of type kubernetes.io/tls."));
        }

        return (null, invalidReason.ToDiagnostic(
            $"Secret {secretKey} not found.", $"Create a kubernetes.io/tls Secret or correct {field}.")
            .WithRelated("Secret", secretKey));
    }

    /// <summary>Resolves the certificate that a Gateway presents to backends. An earlier one is never kept.</summary>
    public static (ListenerCertificate? Certificate, Diagnostic? Error) ResolveForBackends(
        string ns, SecretObjectReference reference, TrackedObjects objects)
    {
        const RoutingReason Reason = RoutingReason.InvalidClientCertificateRef;
        var (certificate, error) =
            Resolve(("Gateway", ns), reference, "tls.backend.clientCertificateRef", Reason, objects);
        if (certificate is null)
            return (null, error);
        var problem = objects.FindCertificate(certificate.Source).Unusable?.Problem
            ?? (certificate.IsEd25519 ? PemProblem.Ed25519ForBackend : null);
        return problem is null ? (certificate, null) : (null, CreateError(Reason, certificate.Secret, problem));
    }

    /// <summary>Creates the error for a host that none of the certificates covers.</summary>
    /// <param name="certificates">At least one certificate.</param>
    public static Diagnostic CreateMismatchError(
        IReadOnlyList<ListenerCertificate> certificates, string host, string fix)
    {
        var first = certificates[0];
        var detail = certificates.Count == 1
            ? $"The certificate in Secret {first.Name} does not cover host {host}, so clients reject it."
            : $"Neither the certificate in Secret {first.Name} nor the other certificates cover host {host}.";
        return RoutingReason.InvalidCertificateRef.ToDiagnostic(detail, fix).WithRelated("Secret", first.Secret);
    }

    /// <summary>Returns whether the certificate names a host or its wildcard. Unknown names match any host.</summary>
    public bool Covers(string host) => Names is not { } names
        || names.AsSpan().BinarySearch(host, StringComparer.Ordinal) >= 0
        || names.AsSpan().BinarySearch(HostKey.GetWildcard(host), StringComparer.Ordinal) >= 0;

    /// <summary>Returns whether the certificate covers a host, or at least one of the names of a wildcard.</summary>
    public bool CoversAny(string host) => Covers(host)
        || (host is ['*', ..] && Names!.Value.Any(name => HostnameMatcher.Covers(host, name)));

    private static Diagnostic CreateError(RoutingReason reason, ObjectKey secret, PemProblem problem) =>
        reason.ToDiagnostic(problem.Describe("Secret", secret), problem.Fix).WithRelated("Secret", secret);

    /// <summary>Checks the validity period (RFC 5280, section 4.1.2.5) and the time for the renewal.</summary>
    private Diagnostic? FindValidityProblem(TlsCertificate value, Func<DateTimeOffset, bool> hasPassed)
    {
        if (value.Validity is not var (notBefore, notAfter))
            return null;
        if (hasPassed(notAfter))
            return Describe(RoutingReason.CertificateExpired, $"expired at {Format(notAfter)}");

        // The period includes its first instant.
        if (notBefore.UtcTicks > 0 && !hasPassed(notBefore.ToUniversalTime().AddTicks(-1)))
            return Describe(RoutingReason.CertificateNotYetValid, $"is not valid before {Format(notBefore)}");
        return hasPassed(value.RenewalDeadline!.Value)
            ? Describe(RoutingReason.CertificateExpiring, $"expires at {Format(notAfter)}")
            : null;
    }

    private Diagnostic Describe(RoutingReason reason, string predicate) =>
        reason.ToDiagnostic($"The certificate in Secret {Name} {predicate}.").WithRelated("Secret", Secret);

    private static string Format(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);
}
