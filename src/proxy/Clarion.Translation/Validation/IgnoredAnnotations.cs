using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>Finds the annotations of Clarion, MetalLB, Cilium and kube-vip that have no effect on an object.</summary>
internal static class IgnoredAnnotations
{
    /// <summary>The only value of <see cref="Annotations.Acknowledge"/> for an Ingress or a route.</summary>
    public const string OpenLogin = "OpenLogin";

    /// <param name="kind">The object's kind, such as <c>HTTPRoute</c>.</param>
    public static IEnumerable<Diagnostic> Find(string kind, ObjectMeta metadata) =>
        from name in (metadata.Annotations?.Keys ?? []).Order(StringComparer.Ordinal)
        where Annotations.HasClarionOrMetalLbPrefix(name) || ForeignAnnotations.IsSupported(name)
        where !IsRead(kind, name, metadata.Annotations![name])
        select RoutingReason.SettingIgnored.ToDiagnostic(
            $"Annotation {name} has no effect on a {kind}.",
            GetRemedy(kind, name)).AtAnnotation(name);

    private static bool IsRead(string kind, string name, string value) => name switch
    {
        Annotations.AddressRecord => kind == "Gateway",
        Annotations.Acknowledge => kind is "HTTPRoute" or "GRPCRoute" && value == OpenLogin,
        Annotations.AcknowledgeUnsupported or Annotations.SignIn =>
            kind is not ("GatewayClass" or "BackendTLSPolicy" or "TrafficPolicy"),
        _ => false,
    };

    private static string GetRemedy(string kind, string name)
    {
        if (kind == "Gateway" && (Annotations.IsKnownServiceAnnotation(name) || ForeignAnnotations.IsSupported(name)))
            return "Move it to spec.infrastructure.annotations, which Clarion copies to the Gateway's Service.";
        return name == Annotations.Acknowledge && IsRead(kind, name, OpenLogin)
            ? $"Set it to {OpenLogin}, or remove it."
            : "Correct the name or remove the annotation.";
    }
}
