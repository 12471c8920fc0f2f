using Clarion.Api.Views;

namespace Clarion.Inspection.Findings;

/// <summary>Finds the identity providers that do not work, and the skipped ranges that have no effect.</summary>
internal static class SignInFindings
{
    /// <summary>Returns the problems that the proxies report about the provider of a TrafficPolicy.</summary>
    public static IEnumerable<Diagnostic> FindForPolicy(GatewayView view, ObjectId policy) =>
        FindProblems(view, policy).Select(problem => CreateFinding(policy, problem));

    /// <summary>Returns the login problems of a route or Ingress, or of its rules for the view's site.</summary>
    public static IEnumerable<Diagnostic> FindForRoute(GatewayView view, ObjectId route)
    {
        var site = view.Failures.Site;
        var rules = view.Served.RulesByRoute[route]
            .Where(rule => rule.Logins is not null && (site is null || rule.Hosts.Contains(site))).ToList();
        var providerFindings =
            from rule in rules
            from login in view.Served.GetLogins(rule)
            from problem in FindProblems(view, login.Provider)
            where problem.Site is null || ((site ?? problem.Site) == problem.Site && rule.Hosts.Contains(problem.Site))
            select CreateFinding(route, problem) with { Related = login.Provider };
        var skipFindings =
            from obstacle in rules.Select(rule => rule.LoginSkipObstacle).OfType<string>()
            select Finding.Create(
                DiagnosticSeverity.Warning, FindingReason.LoginSkipOff, route,
                $"The clients in the skipped ranges must log in, because {obstacle}");
        return providerFindings.Concat(skipFindings).Distinct();
    }

    private static IEnumerable<ProviderProblemView> FindProblems(GatewayView view, ObjectId policy) =>
        view.Failures.ProviderProblems.Where(problem => problem.Policy == $"{policy.Namespace}/{policy.Name}");

    /// <summary>The proxy's text ends with the fix. Users who have a session still get the page.</summary>
    private static Diagnostic CreateFinding(ObjectId subject, ProviderProblemView problem) =>
        Diagnostic.FromReportedText(FindingReasons.Catalog[FindingReason.SignInFailing], problem.Detail) with
        {
            Subject = subject,
            Effect = DiagnosticEffect.Degraded,
        };
}
