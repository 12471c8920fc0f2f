using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>Finds cumulative logins whose credentials no client sends together.</summary>
internal static class LoginConflicts
{
    /// <summary>Returns the warning for a rule, or null.</summary>
    /// <param name="policies">The policies of the rule, from the lowest precedence to the highest.</param>
    public static Diagnostic? Find(IEnumerable<PolicyPart> policies)
    {
        // Every conflict involves a token. A policy with several targets occurs more than once.
        if (policies.All(part => part.Policy.Jwt is null))
            return null;
        var logins = BoundLogin.FindAll([.. policies.Distinct().Select(part => (part.Name, part.Policy))]);
        var requirements = BoundLogin.GetRequirements(logins)
            .Where(choice => choice.All(login => login.Rule.Skip is null))
            .DistinctBy(choice => string.Join('\n', choice.Select(GetCredential))).ToList();
        var conflicts =
            from first in requirements.Index()
            from second in requirements.Skip(first.Index + 1)
            where first.Item.All(left => second.All(right => FindCause(left.Rule, right.Rule) is not null))
            select CreateWarning(first.Item[0], second[0]);
        return conflicts.FirstOrDefault();
    }

    private static string GetCredential(BoundLogin login) =>
        $"{login.Rule.Kind.Field} {(login.Rule as JwtRule)?.Issuer}";

    /// <returns>A clause with the reason why no client passes both logins, or null if a client can.</returns>
    private static string? FindCause(ILoginRule first, ILoginRule second) => (first, second) switch
    {
        (BasicAuthRule, JwtRule) or (JwtRule, BasicAuthRule) => "both use the Authorization header",
        (SignInRule, JwtRule) or (JwtRule, SignInRule) =>
            "a browser sends no token when it opens a page, and a script with a token has no session",
        (JwtRule left, JwtRule right) when left.Issuer != right.Issuer => "a token has only one issuer",
        _ => null,
    };

    private static Diagnostic CreateWarning(BoundLogin first, BoundLogin second)
    {
        var fix = first.Rule.Kind == second.Rule.Kind
            ? "Remove one of the fields, or give the policies separate targets."
            : "To accept either login, put both into one TrafficPolicy with satisfy: Any.";
        var error = RoutingReason.PolicyNotEnforceable.ToDiagnostic(
            $"Requests need both {Describe(first)} and {Describe(second)}, but {FindCause(first.Rule, second.Rule)}.",
            fix);

        // A page's script can send both a session and a token.
        var isImpossible = first.Rule is not SignInRule && second.Rule is not SignInRule;
        return error with
        {
            Severity = DiagnosticSeverity.Warning,
            Effect = isImpossible ? error.Effect : DiagnosticEffect.Degraded,
        };
    }

    private static string Describe(BoundLogin login) =>
        login.Name.Contains($"({IngressNames.Kind})", StringComparison.Ordinal)
            ? $"the annotated {login.Rule.Kind.Term}"
            : $"spec.{login.Rule.Kind.Field} of TrafficPolicy {login.Name}";
}
