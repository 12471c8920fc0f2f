using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>Finds the targets of a BackendTLSPolicy that name a Service which does not exist.</summary>
public static class MissingPolicyTargets
{
    /// <summary>
    /// Returns a condition for the missing targets, or nothing. The CLI shows it for a policy that no Gateway uses,
    /// because Gateway API allows a policy status only for an ancestor that the controller is responsible for.
    /// </summary>
    public static IEnumerable<Condition> CreateConditions(BackendTlsPolicy policy, GatewayObjects objects)
    {
        ArgumentNullException.ThrowIfNull(policy);
        return StatusConditions.CreateSettingsIgnored(policy.Metadata.Generation, Find(policy, objects));
    }

    internal static IEnumerable<RoutingError> Find(BackendTlsPolicy policy, GatewayObjects objects) =>
        from target in policy.Spec.TargetRefs
        where target is { Group: null or "", Kind: "Service" }
        let service = new ObjectKey(policy.Metadata.Key.Namespace, target.Name)
        where objects.FindService(service) is null
        select new RoutingError(
            RoutingReason.TargetNotFound, $"Target Service {service} not found.",
            "Create the Service or correct targetRefs.");
}
