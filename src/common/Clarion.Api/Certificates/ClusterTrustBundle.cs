using Clarion.Api.Meta;

namespace Clarion.Api.Certificates;

/// <summary>certificates.k8s.io ClusterTrustBundle: a cluster-scoped bundle of CA certificates.</summary>
public sealed record ClusterTrustBundle : ApiObject
{
    public ClusterTrustBundleSpec? Spec { get; init; }
}

/// <summary>certificates.k8s.io ClusterTrustBundle <c>spec</c>.</summary>
/// <param name="TrustBundle">The CA certificates in PEM format.</param>
public sealed record ClusterTrustBundleSpec(string? TrustBundle = null);
