using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// Generates substitutes for the CRDs of other projects, as JSON. They have no defaults, validation or printer columns,
/// so the API server stores their objects unchanged.
/// </summary>
public static class MinimalCrds
{
    /// <summary>The CRDs for the resources of Gateway API's standard channel.</summary>
    public static IReadOnlyList<string> GatewayApi =>
    [
        Create(Kinds.GatewayClass), Create(Kinds.Gateway), Create(Kinds.ListenerSet), Create(Kinds.HttpRoute),
        Create(Kinds.GrpcRoute), Create(Kinds.TlsRoute), Create(Kinds.TcpRoute), Create(Kinds.UdpRoute),
        Create(Kinds.BackendTlsPolicy), Create(Kinds.ReferenceGrant),
    ];

    public static string Create<T>(ObjectKind<T> kind)
        where T : class, IObject => Create(kind.Group, kind.Version, kind.Kind, kind.Plural, kind.IsNamespaced);

    public static string Create(string group, string version, string kind, string plural, bool isNamespaced) => $$"""
        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
         "metadata": {"name": "{{plural}}.{{group}}", "annotations": {"api-approved.kubernetes.io": "unapproved"} },
         "spec": {"group": "{{group}}", "names": {"kind": "{{kind}}", "plural": "{{plural}}"},
          "scope": "{{(isNamespaced ? "Namespaced" : "Cluster")}}",
          "versions": [{"name": "{{version}}", "served": true, "storage": true, "subresources": {"status": {} },
           "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true} } }]} }
        """;
}
