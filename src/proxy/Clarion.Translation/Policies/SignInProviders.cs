using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>Reports the sign-ins that fail closed because they have no usable identity provider.</summary>
internal static class SignInProviders
{
    /// <summary>Returns the error for a rule, or null. It omits the cause, which can be in another namespace.</summary>
    /// <param name="policies">The policies of the rule, from the lowest precedence to the highest.</param>
    public static Diagnostic? FindError(IEnumerable<PolicyPart> policies)
    {
        var signIns = BoundSignIn.FindAll(policies.Select(part => (part.Name, part.Policy)));
        if (signIns.FirstOrDefault(entry => !entry.HasUsableProvider) is not { } signIn)
            return null;
        const string Effect = "Requests are rejected because the sign-in";
        if (signIn.ProviderName is null)
        {
            return RoutingReason.PolicyNotEnforceable.ToDiagnostic(
                $"{Effect} has no identity provider.",
                "Set identityProvider in the sign-in's policy, or in the default policy of its IngressClass (Helm "
                    + "value ingress.defaultPolicy) or GatewayClass (gateway.defaultPolicy).");
        }

        var name = new QualifiedName(signIn.ProviderName);
        var key = new ObjectKey(name.Namespace.ToString(), name.Name.ToString());
        return RoutingReason.PolicyNotEnforceable
            .ToDiagnostic($"{Effect} cannot use the identity provider of TrafficPolicy {key}.")
            .WithRelated(Kinds.TrafficPolicy.Kind, key);
    }
}
