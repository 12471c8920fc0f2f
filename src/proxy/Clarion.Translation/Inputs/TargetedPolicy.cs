using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;

namespace Clarion.Translation.Inputs;

/// <summary>A TrafficPolicy with its targets, before any of them is validated.</summary>
/// <param name="Targets">The classes that have the policy as their default, followed by its own targets.</param>
internal sealed record TargetedPolicy(TrafficPolicy Policy, ValueArray<PolicyTarget> Targets)
{
    /// <param name="classes">Clarion's classes that have the policy as their default, in any order.</param>
    public static TargetedPolicy Create(TrafficPolicy policy, IEnumerable<PolicyTarget> classes)
    {
        var ns = policy.Metadata.Key.Namespace;
        var ownTargets = (policy.Spec.TargetRefs ?? []).Select(
            target => new PolicyTarget(target.Kind, new ObjectKey(ns, target.Name), target.SectionName));
        var sortedClasses = classes.OrderBy(target => target.Kind, StringComparer.Ordinal).ThenBy(target => target.Key);
        return new TargetedPolicy(policy, [.. sortedClasses.Union(ownTargets)]);
    }

    /// <summary>Returns the policy in a class's <c>parametersRef</c>, or null if it names no TrafficPolicy.</summary>
    public static ObjectKey? FindClassDefault(GatewayClass gatewayClass)
    {
        if (gatewayClass.Spec.ParametersRef is not { Name: { } name, Namespace: { } ns } reference)
            return null;
        var isPolicy = reference.Group == Kinds.TrafficPolicy.Group && reference.Kind == Kinds.TrafficPolicy.Kind;
        return isPolicy ? new ObjectKey(ns, name) : null;
    }

    /// <summary>Returns the policy in a class's <c>parameters</c>, or null if it names no TrafficPolicy.</summary>
    public static ObjectKey? FindClassDefault(IngressClass ingressClass)
    {
        if (ingressClass.Spec.Parameters is not { Scope: "Namespace", Name: { } name, Namespace: { } ns } reference)
            return null;
        var isPolicy = reference.ApiGroup == Kinds.TrafficPolicy.Group && reference.Kind == Kinds.TrafficPolicy.Kind;
        return isPolicy ? new ObjectKey(ns, name) : null;
    }
}

/// <summary>One target of a TrafficPolicy.</summary>
internal readonly record struct PolicyAttachment(ObjectKey Policy, PolicyTarget Target);
