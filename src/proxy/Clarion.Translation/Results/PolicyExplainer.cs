using Clarion.Api.Meta;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Results;

/// <summary>A field of the effective policy, and its origin.</summary>
/// <param name="Name">The path of the field below <c>spec</c>, or <see cref="DenyAll"/>.</param>
/// <param name="Target">The target through which the policy applies.</param>
/// <param name="IsOverridden">Whether a policy with a higher precedence replaces the value.</param>
public sealed record EffectiveField(string Name, ObjectKey Policy, PolicyTarget Target, bool IsOverridden)
{
    /// <summary>The name that stands for a policy which cannot be enforced, and which rejects all traffic.</summary>
    public const string DenyAll = "denyAll";
}

/// <summary>Determines which TrafficPolicy provides each setting of a listener or rule.</summary>
public sealed class PolicyExplainer(TranslationResult translation)
{
    private readonly ILookup<PolicyTarget, PolicyBinding> bindings = translation.TrafficPolicies.Values
        .SelectMany(report => report.Bindings).OrderBy(binding => binding.Policy.Age)
        .ToLookup(binding => binding.Scope);

    /// <summary>Returns the fields that apply along a path, from the highest precedence to the lowest.</summary>
    /// <param name="path">
    /// The objects that the traffic passes, the least specific first: the GatewayClass, the Gateway, a ListenerSet and
    /// a route. A target with a section includes the policies for the whole object.
    /// </param>
    public IReadOnlyList<EffectiveField> Explain(params IEnumerable<PolicyTarget> path)
    {
        var targets = path.SelectMany(target => new[] { target with { Section = null }, target }).Distinct().Reverse();
        var fields = new List<EffectiveField>();
        var seenFields = new HashSet<PolicyField>();
        var seenValues = new HashSet<(ObjectKey Policy, PolicyField Field)>();
        foreach (var binding in targets.SelectMany(target => bindings[target]))
        {
            var policy = binding.Policy.Key;
            if (binding.DeniesAll)
                fields.Add(new EffectiveField(EffectiveField.DenyAll, policy, binding.Scope, IsOverridden: false));
            foreach (var field in binding.Fields.Where(entry => seenValues.Add((policy, entry))))
            {
                var isOverridden = !seenFields.Add(field) && !field.IsCumulative;
                fields.Add(new EffectiveField(field.Name, policy, binding.Scope, isOverridden));
            }
        }

        return fields;
    }
}
