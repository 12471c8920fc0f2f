using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>
/// Validates the <c>parametersRef</c> of Gateways and their classes. An invalid reference disables the Gateway, because
/// ignoring it could admit unauthorized clients.
/// </summary>
internal static class GatewaySettings
{
    /// <summary>Returns the error that disables a Gateway regardless of its class, or null.</summary>
    public static Diagnostic? Validate(Gateway gateway)
    {
        if (gateway.Spec.Infrastructure?.ParametersRef is null)
            return null;
        return RoutingReason.InvalidParameters.ToDiagnostic(
            $"Gateway {gateway.Metadata.Key} sets infrastructure.parametersRef, which Clarion does not support.",
            "Remove the field.").AtField("spec.infrastructure.parametersRef");
    }

    /// <summary>Returns the error that disables all Gateways of a class, or null.</summary>
    public static Diagnostic? ValidateClass(GatewayClass gatewayClass, Func<ObjectKey, bool> policyExists)
    {
        var name = gatewayClass.Metadata.Name;
        var policy = TargetedPolicy.FindClassDefault(gatewayClass);
        if (policy is null && gatewayClass.Spec.ParametersRef is not null)
        {
            return RoutingReason.InvalidParameters.ToDiagnostic(
                $"The parametersRef of GatewayClass {name} does not refer to a TrafficPolicy.",
                "Use group clarion-lb.dev and kind TrafficPolicy, with a name and a namespace.");
        }

        if (policy is { } key && !policyExists(key))
        {
            return RoutingReason.InvalidParameters.ToDiagnostic(
                $"TrafficPolicy {key}, the default of GatewayClass {name}, was not found.",
                "Create the policy or correct parametersRef.");
        }

        return null;
    }
}
