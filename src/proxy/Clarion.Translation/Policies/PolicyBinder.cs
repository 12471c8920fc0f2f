using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Foreign;

namespace Clarion.Translation.Policies;

/// <summary>Binds the TrafficPolicies and the policies of other products to the objects that they target.</summary>
/// <param name="findAttachments">Returns the TrafficPolicies that target an object or one of its sections.</param>
/// <param name="getPolicy">Returns an existing TrafficPolicy. Only this call reads its Secrets and ConfigMaps.</param>
internal sealed class PolicyBinder(
    Func<ResourceId, IReadOnlyCollection<PolicyAttachment>> findAttachments,
    Func<ObjectKey, TrafficPolicyState> getPolicy,
    ForeignPolicyBinder foreign)
{
    /// <summary>Adds the effects of other products' policies to the results of this class.</summary>
    public ForeignPolicyBinder Foreign => foreign;

    /// <summary>Binds the TrafficPolicies that target an object.</summary>
    /// <param name="features">The features of the whole object.</param>
    /// <param name="findSection">Returns the features of a section, or null if it does not exist.</param>
    public TargetPolicies Bind(
        string kind, ObjectKey key, TargetFeatures features, Func<string, TargetFeatures?> findSection)
    {
        var attachments = findAttachments(new ResourceId(kind, key));
        if (attachments.Count == 0)
            return TargetPolicies.None;
        var bindings = new List<PolicyBinding>();
        var bySection = attachments.OrderBy(entry => entry.Target.Section, StringComparer.Ordinal)
            .GroupBy(entry => entry.Target, entry => getPolicy(entry.Policy));
        foreach (var policies in bySection)
        {
            var target = policies.Key;
            var targetFeatures = target.Section is null ? features : findSection(target.Section);
            var older = new List<PolicyBinding>();
            foreach (var state in policies.OrderBy(state => state.Age))
                older.Add(new PolicyBinding(state, target, targetFeatures, older));
            bindings.AddRange(older);
        }

        return new TargetPolicies(bindings);
    }

    /// <summary>Binds the policies of all products that target a route.</summary>
    /// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
    /// <param name="otherParents">The route's parentRefs that are not Clarion's.</param>
    public TargetPolicies BindRoute(string kind, IRoute route, IEnumerable<ParentReference> otherParents)
    {
        var features = kind switch
        {
            "UDPRoute" => TargetFeatures.Streams,
            "TLSRoute" or "TCPRoute" => TargetFeatures.Streams | TargetFeatures.Tcp,
            _ => TargetFeatures.HttpRoute,
        };
        var ruleNames = route is StreamRoute stream
            ? stream.Spec.Rules.Take(1).Select(rule => rule.Name)
            : route.GetHttpRules().Select(rule => rule.Name);
        var policies = Bind(kind, route.Metadata.Key, features, name => ruleNames.Contains(name) ? features : null);
        return foreign.BindRoute(kind, route, ruleNames, otherParents, policies);
    }
}
