using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;

namespace Clarion.Translation.Inputs;

/// <summary>Finds the TrafficPolicies that target an object, without validating them.</summary>
internal sealed class PolicyIndex
{
    private readonly ILookup<(string Kind, ObjectKey Key), (TrafficPolicy Policy, PolicyTarget Target)> byObject;
    private readonly ILookup<ObjectKey?, GatewayClass> classesByPolicy;
    private readonly ILookup<ObjectKey?, IngressClass> ingressClassesByPolicy;

    public PolicyIndex(GatewayObjects objects)
    {
        classesByPolicy = objects.GetManagedClasses().OrderBy(entry => entry.Metadata.Key)
            .ToLookup(FindClassDefault);
        ingressClassesByPolicy = new IngressClassSelector(objects.Ingress.Classes).Managed
            .OrderBy(entry => entry.Metadata.Key).ToLookup(FindClassDefault);
        Policies =
        [
            .. objects.TrafficPolicies.OrderBy(policy => policy.Metadata.CreationTimestamp)
                .ThenBy(policy => policy.Metadata.Key),
        ];
        byObject = Policies.SelectMany(GetTargets, (policy, target) => (policy, target))
            .ToLookup(entry => (entry.target.Kind, entry.target.Key));
    }

    /// <summary>All policies, the oldest first.</summary>
    public IReadOnlyList<TrafficPolicy> Policies { get; }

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

    /// <summary>Returns the classes that have a policy as their default, followed by its own targets.</summary>
    public IEnumerable<PolicyTarget> GetTargets(TrafficPolicy policy)
    {
        var key = policy.Metadata.Key;
        var ownTargets = (policy.Spec.TargetRefs ?? []).Select(
            target => new PolicyTarget(target.Kind, new ObjectKey(key.Namespace, target.Name), target.SectionName));
        return classesByPolicy[key].Select(entry => new PolicyTarget("GatewayClass", entry.Metadata.Key))
            .Concat(ingressClassesByPolicy[key].Select(entry => new PolicyTarget("IngressClass", entry.Metadata.Key)))
            .Concat(ownTargets).Distinct();
    }

    /// <summary>Returns the policies that target an object or one of its sections, the oldest first.</summary>
    public IEnumerable<(TrafficPolicy Policy, PolicyTarget Target)> Find(string kind, ObjectKey key) =>
        byObject[(kind, key)];
}
