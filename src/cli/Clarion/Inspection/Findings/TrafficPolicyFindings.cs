using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Translation.Reasons;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Findings;

/// <summary>Finds TrafficPolicies that are invalid, have no target or apply only in part.</summary>
internal static class TrafficPolicyFindings
{
    public static IEnumerable<Diagnostic> Find(GatewayView view) =>
        view.TrafficPolicies.SelectMany(policy => FindForPolicy(view, policy));

    public static IEnumerable<Diagnostic> FindForPolicy(GatewayView view, TrafficPolicy policy) =>
        CreateFindings(policy, view.GetTargets(policy))
            .Concat(SignInFindings.FindForPolicy(view, policy.Metadata.Key.ToObjectId("TrafficPolicy")));

    /// <summary>Returns the findings that the policies of an object have for that object.</summary>
    public static IEnumerable<Diagnostic> FindForTarget(GatewayView view, string kind, ObjectKey key) =>
        from policy in view.TrafficPolicies
        where key.Namespace.Length == 0 || policy.Metadata.Namespace == key.Namespace
        let targets = view.GetTargets(policy).Where(target => target.AncestorRef.Kind == kind
            && new ObjectKey(target.AncestorRef.Namespace ?? "", target.AncestorRef.Name) == key)
        from finding in CreateFindings(policy, targets)
        select finding;

    /// <summary>Returns the findings of the policies because of which some rules fail closed.</summary>
    public static IEnumerable<Diagnostic> FindDenials(GatewayView view, IEnumerable<ServedRule> rules)
    {
        var ids = rules.Where(rule => rule.Action == RuleAction.FailClosed).SelectMany(rule => rule.Policies ?? [])
            .ToHashSet();
        return ids.Count == 0
            ? []
            : from policy in view.TrafficPolicies
              where ids.Contains(policy.Metadata.Key.ToObjectId("TrafficPolicy"))
              from finding in CreateFindings(policy, view.GetTargets(policy).Where(IsRejected))
              select finding;

        static bool IsRejected(PolicyAncestorStatus target) =>
            target.Conditions.Any(condition => condition is { Type: "Accepted", Status: "False" });
    }

    /// <summary>
    /// Returns the findings of the policies whose target does not exist and resembles one of some objects. Such a
    /// finding is an error only if the policy has an access control and the objects have no login.
    /// </summary>
    public static IEnumerable<Diagnostic> FindMisdirected(
        GatewayView view, IReadOnlyList<ObjectId> objects, bool hasLogin) =>
        from policy in view.TrafficPolicies
        from problem in view.Served.Find(policy.Metadata.Key.ToObjectId("TrafficPolicy"))?.Problems ?? []
        where problem is { Code: nameof(RoutingReason.TargetNotFound), Related.IsEmpty: false }
        let intended = objects.FirstOrDefault(id => Resembles(view, problem.Related, id))
        where !intended.IsEmpty
        let protects = !hasLogin && (policy.Spec.SourceRanges is not null || policy.Spec.CountLogins() > 0)
        select new Diagnostic(
            RoutingReasons.Catalog[RoutingReason.TargetNotFound],
            $"{problem.Message} The policy therefore does not apply to {intended}.")
        {
            Subject = policy.Metadata.Key.ToObjectId("TrafficPolicy"),
            Severity = protects ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning,
            Effect = protects ? DiagnosticEffect.Degraded : DiagnosticEffect.Ignored,
            Field = problem.Field,
            Fix = problem.Fix,
        };

    /// <summary>Returns whether a reference differs from an object only in its kind, namespace or spelling.</summary>
    public static bool Resembles(GatewayView view, ObjectId missing, ObjectId existing)
    {
        // With multi-tenancy, an object in another namespace must not change the state of a tenant's site.
        if (missing.Namespace != existing.Namespace)
        {
            return view.Served.View?.DomainCount is null
                && missing.Kind == existing.Kind && missing.Name == existing.Name;
        }

        // A suggestion can also be a much longer name with the same prefix, which is another object.
        return missing.Kind == existing.Kind
            ? existing.Name.Length <= missing.Name.Length + 2
                && SpellingSuggestions.FindClosestMatch(missing.Name, [existing.Name]) is not null
            : missing.Name == existing.Name;
    }

    /// <summary>ResolvedRefs is skipped, because Accepted or SettingsIgnored repeats it with the effect.</summary>
    private static IEnumerable<Diagnostic> CreateFindings(
        TrafficPolicy policy, IEnumerable<PolicyAncestorStatus> targets) => targets
        .SelectMany(target => GatewayFindings.GetProblemConditions(target.Conditions))
        .Where(condition => condition.Type != "ResolvedRefs")
        .Select(condition => GatewayFindings.FromCondition(policy.Metadata.Key.ToObjectId("TrafficPolicy"), condition))
        .Distinct();
}
