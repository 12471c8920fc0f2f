using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Commands.Validate;

/// <summary>
/// Lets the translator check TrafficPolicies whose targets are not in the files. The translator reports only on a
/// policy with a target, so each policy becomes the default of a stand-in GatewayClass, to which every field applies.
/// </summary>
internal static class PolicyManifests
{
    private const string StandInPrefix = "(policy) ";

    /// <summary>Reads the policies, and assumes an empty one for each class default that is not in the files.</summary>
    /// <param name="classes">The GatewayClasses. The stand-in classes are added.</param>
    public static List<TrafficPolicy> Read(
        GatewayManifests manifests, List<GatewayClass> classes, IngressObjects ingress, NotCheckedList notChecked)
    {
        var kind = Kinds.TrafficPolicy;
        var policies = manifests.Read(kind);
        var keys = policies.ConvertAll(policy => policy.Metadata.Key);
        var references = classes.Select(item => item.Spec.ParametersRef).Concat(
            from item in ingress.Classes
            let parameters = item.Spec.Parameters
            select new ParametersReference(null, parameters?.Kind, parameters?.Name, parameters?.Namespace));
        foreach (var reference in references)
        {
            if (reference is not { Name: { } name, Namespace: { } ns } || reference.Kind != kind.Kind
                || policies.Exists(policy => policy.Metadata.Key == new ObjectKey(ns, name)))
                continue;
            notChecked.Add(kind.Kind, $"{ns}/{name}");
            policies.Add(new TrafficPolicy { Metadata = new ObjectMeta { Name = name, Namespace = ns } });
        }

        classes.AddRange(keys.Select(key => new GatewayClass
        {
            Metadata = new ObjectMeta { Name = StandInPrefix + key },
            Spec = new GatewayClassSpec(
                ControllerNames.Gateway, new ParametersReference(kind.Group, kind.Kind, key.Name, key.Namespace)),
        }));
        return policies;
    }

    /// <summary>Returns the conditions of a policy, and lists the targets that are not served as not checked.</summary>
    public static IEnumerable<Condition> GetConditions(ObjectKey key, PolicyReport report, NotCheckedList notChecked)
    {
        var conditions = new List<Condition>();
        foreach (var (target, _, targetConditions) in report.Status.Ancestors ?? [])
        {
            if (targetConditions is [{ Reason: nameof(RoutingReason.TargetNotFound) }])
                notChecked.Add("Policy target", $"{target.Kind} {target.Namespace}/{target.Name}");
            else
                conditions.AddRange(targetConditions);
        }

        if (report.Status.Ancestors is [{ AncestorRef.Name: var name }]
            && name.StartsWith(StandInPrefix, StringComparison.Ordinal))
            notChecked.Add("Policy target", $"the class that names {key}, which has no targetRefs");

        // Accepted repeats ResolvedRefs. Without the effect on each target, the messages of all targets are the same.
        return conditions.Where(condition => condition.Type != "ResolvedRefs")
            .Select(condition => condition with { Message = condition.Message?.Split(" Until then, ")[0] });
    }
}
