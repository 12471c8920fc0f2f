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
    public static Diagnostic CreateNotFound(ObjectKey key)
    {
        if (key.Namespace.Length == 0)
        {
            return RoutingReason.InvalidCACertificateRef.ToDiagnostic(
                $"ClusterTrustBundle {key} does not exist or has no valid CA certificates.",
                "Store at most 500 PEM certificates with standard keys in its spec.trustBundle "
                    + "or correct caCertificateRefs.");
        }

        return RoutingReason.InvalidCACertificateRef.ToDiagnostic(
            $"ConfigMap {key} does not exist or has no valid CA certificates.",
            "Store at most 500 PEM certificates with standard keys in its ca.crt key or correct caCertificateRefs.");
    }
}
