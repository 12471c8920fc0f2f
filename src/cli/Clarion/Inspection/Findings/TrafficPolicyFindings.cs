using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Finds TrafficPolicies that are invalid, have no target or apply only in part.</summary>
internal static class TrafficPolicyFindings
{
    public static IEnumerable<Diagnostic> Find(GatewayView view) =>
        view.Objects.TrafficPolicies.OrderBy(policy => policy.Metadata.Key)
            .SelectMany(policy => FindForPolicy(view, policy));

    public static IEnumerable<Diagnostic> FindForPolicy(GatewayView view, TrafficPolicy policy) =>
        CreateFindings(policy, GetTargets(view, policy));

    /// <summary>Returns the findings that the policies of an object have for that object.</summary>
    public static IEnumerable<Diagnostic> FindForTarget(GatewayView view, string kind, ObjectKey key) =>
        view.Objects.TrafficPolicies.OrderBy(policy => policy.Metadata.Key).SelectMany(policy => CreateFindings(
            policy,
            GetTargets(view, policy).Where(target => target.AncestorRef.Kind == kind
                && new ObjectKey(target.AncestorRef.Namespace ?? "", target.AncestorRef.Name) == key)));

    /// <summary>Returns the findings of the policies because of which one of the targets fails closed.</summary>
    public static IEnumerable<Diagnostic> FindDenials(GatewayView view, IReadOnlyList<PolicyTarget> targets) =>
        from policy in view.Objects.TrafficPolicies.OrderBy(policy => policy.Metadata.Key)
        from status in GetTargets(view, policy)
        let reference = status.AncestorRef
        let target = new PolicyTarget(
            reference.Kind ?? "", new ObjectKey(reference.Namespace ?? "", reference.Name), reference.SectionName)
        where view.Translation.TrafficPolicies[policy.Metadata.Key].FindProtectedScope(target) is { } scope
            && targets.Contains(scope)
        from condition in status.Conditions
        where condition is { Type: "Accepted", Status: "False" }
        select GatewayFindings.FromCondition(policy.Metadata.Key.ToObjectId("TrafficPolicy"), condition);

    /// <summary>
    /// Returns the result for each target. A current status takes precedence over the CLI's translation, because the
    /// gateway controller knows the budgets and can read all Secrets. A result that depends on a resource which could
    /// not be listed has no conditions.
    /// </summary>
    public static IReadOnlyList<PolicyAncestorStatus> GetTargets(GatewayView view, TrafficPolicy policy)
    {
        var recorded = (policy.Status.Ancestors ?? [])
            .Where(target => target.ControllerName == ControllerNames.Gateway).ToList();
        var isCurrent = recorded.SelectMany(target => target.Conditions)
            .All(condition => condition.ObservedGeneration == policy.Metadata.Generation);
        if (recorded.Count > 0 && isCurrent)
            return recorded;
        return
        [
            .. from target in view.Translation.TrafficPolicies[policy.Metadata.Key].Status.Ancestors ?? []
               select CanConfirm(view, target) ? target : target with { Conditions = [] },
        ];
    }

    private static bool CanConfirm(GatewayView view, PolicyAncestorStatus target)
    {
        string[] kinds = target.AncestorRef.Kind switch
        {
            "Ingress" or "IngressClass" => ["IngressClass"],
            "TrafficPolicy" => ["IngressClass", "GatewayClass"],
            _ => ["GatewayClass", "Gateway"],
        };
        var isTargetKnown = kinds.Append(target.AncestorRef.Kind ?? "").All(view.IsListed);
        return target.Conditions.All(condition => condition.Reason == nameof(RoutingReason.TargetNotFound)
            ? isTargetKnown
            : view.CanConfirm(condition.Reason));
    }

    /// <summary>Accepted repeats the message of ResolvedRefs and adds the effect, so only it is reported.</summary>
    private static IEnumerable<Diagnostic> CreateFindings(
        TrafficPolicy policy, IEnumerable<PolicyAncestorStatus> targets) => targets
        .SelectMany(target => GatewayFindings.GetProblemConditions(target.Conditions))
        .Where(condition => condition.Type != "ResolvedRefs")
        .Select(condition => GatewayFindings.FromCondition(policy.Metadata.Key.ToObjectId("TrafficPolicy"), condition))
        .Distinct();
}
