using Clarion.Api;
using Clarion.Api.Gateways;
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
        TrackedObjects objects, (string Kind, string Namespace) from, string targetKind, ObjectKey target)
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
        TrackedObjects objects, (string Kind, string Namespace) from, string targetKind, ObjectKey target)
    {
        var group = from.Kind switch
        {
            "TrafficPolicy" => Kinds.TrafficPolicy.Group,
            "Ingress" => Kinds.Ingress.Group,
            _ => Kinds.GatewayGroup,
        };
        var grant = new Grant(group, from.Kind, from.Namespace, targetKind, target);
        return objects.HasGrant(grant) || objects.HasGrant(grant with { Target = new ObjectKey(target.Namespace, "") });
    }
}

/// <summary>One kind of reference that a ReferenceGrant allows, to an object in the core API group.</summary>
/// <param name="Target">The referenced object. An empty name stands for every object in the namespace.</param>
internal readonly record struct Grant(
    string? Group, string Kind, string? Namespace, string TargetKind, ObjectKey Target)
{
    public static IEnumerable<Grant> GetAll(ReferenceGrant grant) =>
        from source in grant.Spec.From
        from target in grant.Spec.To
        where target.Group.Length == 0
        let key = new ObjectKey(grant.Metadata.Key.Namespace, target.Name ?? "")
        select new Grant(source.Group, source.Kind, source.Namespace, target.Kind, key);
}
