using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>Finds routes that need both a password and a token, although a request can carry only one.</summary>
internal static class AuthenticationConflicts
{
    /// <summary>Returns the warning for an attached route, or null.</summary>
    public static Diagnostic? Find(RouteState route)
    {
        foreach (var rule in AttachedRule.FindWithPolicies(route))
        {
            if (rule.Policies.FirstOrDefault(part => part.Policy.BasicAuth is not null) is { } basicAuth
                && rule.Policies.FirstOrDefault(part => part.Policy.Jwt is not null) is { } jwt)
            {
                var error = RoutingReason.PolicyNotEnforceable.ToDiagnostic(
                    $"No request can pass both spec.basicAuth of TrafficPolicy {basicAuth.Name} and spec.jwt of "
                        + $"TrafficPolicy {jwt.Name}, because both use the Authorization header.",
                    "Remove one of the fields, or give the policies separate targets.");
                return error with { Severity = DiagnosticSeverity.Warning };
            }
        }

        return null;
    }
}
