using Clarion.Api.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Gateways;

/// <summary>The effect of one of Clarion's GatewayClasses on its Gateways.</summary>
/// <param name="Policies">The default policy, which <c>spec.parametersRef</c> names.</param>
/// <param name="Error">The error that disables all Gateways of the class, or null.</param>
internal sealed record GatewayClassState(TargetPolicies Policies, Diagnostic? Error)
{
    public static GatewayClassState Create(GatewayClass gatewayClass, PolicyBinder binder, TrackedObjects objects) =>
        new(
            binder.Bind(
                "GatewayClass", gatewayClass.Metadata.Key, TargetFeatures.All | TargetFeatures.Class, _ => null),
            GatewaySettings.ValidateClass(gatewayClass, key => objects.TrafficPolicies.Find(key) is not null));
}
