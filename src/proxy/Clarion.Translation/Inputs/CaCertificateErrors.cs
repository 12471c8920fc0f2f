using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>Creates the errors for the <c>caCertificateRefs</c> of Gateways and BackendTLSPolicies.</summary>
internal static class CaCertificateErrors
{
    /// <param name="reason">The reason code, which Gateway API defines differently for the two resources.</param>
    public static Diagnostic CreateUnsupportedKind(RoutingReason reason, CaCertificateReference reference) =>
        reason.ToDiagnostic(
            $"CA certificate reference \"{reference.Name}\" has unsupported kind \"{reference.Kind}\" in group "
                + $"\"{reference.Group}\".",
            "Reference a ConfigMap or a ClusterTrustBundle in caCertificateRefs.");

    /// <param name="key">The key of a ConfigMap or, with an empty namespace, of a ClusterTrustBundle.</param>
    /// <param name="problem">The reason why its bundle is unusable, or null if there is no bundle.</param>
    public static Diagnostic CreateUnusable(ObjectKey key, PemProblem? problem)
    {
        var (kind, field) = key.Namespace.Length == 0
            ? ("ClusterTrustBundle", "spec.trustBundle")
            : ("ConfigMap", "ca.crt key");
        if (problem is not null)
            return RoutingReason.InvalidCACertificateRef.ToDiagnostic(problem.Describe(kind, key), problem.Fix);
        return RoutingReason.InvalidCACertificateRef.ToDiagnostic(
            $"{kind} {key} does not exist or has no {field}.",
            $"Store the CA certificates in PEM format in its {field}, or correct caCertificateRefs.");
    }
}
