using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>Finds the targets of a BackendTLSPolicy that name a Service which does not exist.</summary>
internal static class MissingPolicyTargets
{
    /// <summary>Returns a warning for each missing target.</summary>
    public static IEnumerable<Diagnostic> Find(BackendTlsPolicy policy, TrackedObjects objects) =>
        from target in policy.Spec.TargetRefs
        where target is { Group: null or "", Kind: "Service" }
        let service = new ObjectKey(policy.Metadata.Key.Namespace, target.Name)
        where objects.FindService(service) is null
        let error = RoutingReason.TargetNotFound.ToDiagnostic(
            $"Target Service {service} not found.", "Create the Service or correct targetRefs.")
        select error with
        {
            Subject = policy.Metadata.Key.ToObjectId("BackendTLSPolicy"),
            Related = service.ToObjectId("Service"),
            Field = "spec.targetRefs",
            Severity = DiagnosticSeverity.Warning,
            Effect = DiagnosticEffect.Ignored,
        };
}
