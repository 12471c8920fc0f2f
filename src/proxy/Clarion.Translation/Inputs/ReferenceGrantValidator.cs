using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Enforces ReferenceGrants. A Gateway API object may reference a Service, Secret or ConfigMap in another namespace
/// only if a ReferenceGrant in the target's namespace allows it.
/// </summary>
internal static class ReferenceGrantValidator
{
    /// <summary>Checks a reference from a Gateway API object to an object in the core API group.</summary>
    /// <param name="from">The kind and namespace of the object that contains the reference.</param>
    /// <returns>A RefNotPermitted error, or null if the reference is allowed.</returns>
    public static Diagnostic? Validate(
        GatewayObjects objects, (string Kind, string Namespace) from, string targetKind, ObjectKey target)
    {
        if (target.Namespace == from.Namespace || Allows(objects, from, targetKind, target))
            return null;

        var fix = from.Kind == Kinds.Ingress.Kind
            ? $"Copy the {targetKind} to namespace {from.Namespace}, or install Gateway API's ReferenceGrant CRD and "
                + $"create a ReferenceGrant in namespace {target.Namespace}."
            : $"Create a ReferenceGrant in the {targetKind}'s namespace.";
        var sources = from.Kind == Kinds.Ingress.Kind ? "Ingresses" : $"{from.Kind}s";
        var detail = $"No ReferenceGrant allows {sources} in namespace {from.Namespace} to reference {targetKind} "
            + $"{target}.";
        return RoutingReason.RefNotPermitted.ToDiagnostic(detail, fix)
            .WithRelated(Kinds.ReferenceGrant.Kind, new ObjectKey(target.Namespace, ""));
    }

    private static bool Allows(
        GatewayObjects objects, (string Kind, string Namespace) from, string targetKind, ObjectKey target)
    {
        var group = from.Kind switch
        {
            "TrafficPolicy" => Kinds.TrafficPolicy.Group,
            "Ingress" => Kinds.Ingress.Group,
            _ => Kinds.GatewayGroup,
        };
        return (objects.Grants ?? new GrantIndex(objects.ReferenceGrants)).Allows(group, from, targetKind, target);
    }
}
