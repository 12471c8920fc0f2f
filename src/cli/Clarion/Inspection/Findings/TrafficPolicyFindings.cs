using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Findings;

/// <summary>Finds TrafficPolicies that are invalid, have no target or apply only in part.</summary>
internal static class TrafficPolicyFindings
{
    public static IEnumerable<Diagnostic> Find(GatewayView view) =>
        view.TrafficPolicies.SelectMany(policy => FindForPolicy(view, policy));

    public static IEnumerable<Diagnostic> FindForPolicy(GatewayView view, TrafficPolicy policy) =>
        CreateFindings(policy, view.GetTargets(policy));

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

    /// <summary>ResolvedRefs is skipped, because Accepted or SettingsIgnored repeats it with the effect.</summary>
    private static IEnumerable<Diagnostic> CreateFindings(
        TrafficPolicy policy, IEnumerable<PolicyAncestorStatus> targets) => targets
        .SelectMany(target => GatewayFindings.GetProblemConditions(target.Conditions))
        .Where(condition => condition.Type != "ResolvedRefs")
        .Select(condition => GatewayFindings.FromCondition(policy.Metadata.Key.ToObjectId("TrafficPolicy"), condition))
        .Distinct();
}
