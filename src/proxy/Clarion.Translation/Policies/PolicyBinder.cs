using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Foreign;

namespace Clarion.Translation.Policies;

/// <summary>
/// Validates the TrafficPolicies of one translation and binds them to their targets. The cost of binding an object
/// depends only on the policies that target it.
/// </summary>
internal sealed class PolicyBinder
{
    private readonly PolicyIndex index;
    private readonly Dictionary<ObjectKey, TrafficPolicyState> states = [];
    private readonly Dictionary<string, TargetPolicies> classDefaults = new(StringComparer.Ordinal);

    /// <summary>Clarion's classes, Gateways and ListenerSets, and the routes and Ingresses with a policy.</summary>
    private readonly HashSet<(string Kind, ObjectKey Key)> servedObjects = [];

    private HashSet<TrafficPolicyState> changedPolicies = [];

    public PolicyBinder(GatewayObjects objects, BackendResolver backends)
    {
        index = new PolicyIndex(objects);
        Foreign = new ForeignPolicyBinder(objects);
        FindServedObjects(objects);
        foreach (var (age, policy) in index.Policies.Index())
        {
            var targets = index.GetTargets(policy).ToList();
            var state = new TrafficPolicyState(policy, targets, age);
            states.Add(state.Key, state);
            changedPolicies.Add(state);

            // Secrets and ConfigMaps are read only for served objects. Other policies are read in advance, so that
            // adding their target needs no full translation.
            if (!state.NamesObjects || targets.Exists(target => servedObjects.Contains((target.Kind, target.Key))))
                state.Read(objects, backends);
        }

        foreach (var metadata in objects.GetManagedClasses().Select(entry => entry.Metadata))
            classDefaults[metadata.Name] = Bind("GatewayClass", metadata.Key, TargetFeatures.All, _ => null);
    }

    /// <summary>Adds the effects of other products' policies to the results of this class.</summary>
    public ForeignPolicyBinder Foreign { get; }

    public NodeIPWarnings NodeIPWarnings { get; } = new();

    public bool Exists(ObjectKey policy) => states.ContainsKey(policy);

    public TargetPolicies GetClassDefault(string className) =>
        classDefaults.GetValueOrDefault(className, TargetPolicies.None);

    /// <summary>Binds the policies that target an object, and records the results for their statuses.</summary>
    /// <param name="features">The features of the whole object.</param>
    /// <param name="findSection">Returns the features of a section, or null if it does not exist.</param>
    public TargetPolicies Bind(
        string kind, ObjectKey key, TargetFeatures features, Func<string, TargetFeatures?> findSection)
    {
        var entries = index.Find(kind, key);
        if (!entries.Any())
            return TargetPolicies.None;

        var bindings = new List<PolicyBinding>();
        foreach (var policies in entries.GroupBy(entry => entry.Target, entry => states[entry.Policy.Metadata.Key]))
        {
            var target = policies.Key;
            var targetFeatures = target.Section is null ? features : findSection(target.Section);
            var older = new List<PolicyBinding>();
            foreach (var state in policies)
            {
                var binding = new PolicyBinding(state, target, targetFeatures, older);
                older.Add(binding);
                state.Bindings[target] = binding;
                changedPolicies.Add(state);
            }

            bindings.AddRange(older);
        }

        return new TargetPolicies(bindings);
    }

    /// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
    public TargetPolicies BindRoute(string kind, IRoute route)
    {
        if (!index.Find(kind, route.Metadata.Key).Any())
            return TargetPolicies.None;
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
        NodeIPWarnings.AddRoute(route, policies);
        return policies;
    }

    /// <summary>Undoes <see cref="Bind"/> for an object that has changed or was deleted.</summary>
    public void Unbind(string kind, ObjectKey key)
    {
        foreach (var (policy, target) in index.Find(kind, key))
        {
            var state = states[policy.Metadata.Key];
            state.Bindings.Remove(target);
            changedPolicies.Add(state);
        }
    }

    /// <summary>Returns whether a change to a route can change which Secrets and ConfigMaps are read.</summary>
    /// <param name="route">The new version of the route, or null if it was deleted.</param>
    public bool AffectsNamedObjects(RouteId id, IRoute? route) =>
        AffectsNamedObjects(id.Kind, id.Key, route is not null && HasServedParent(route));

    /// <summary>Returns whether a change to an object can change which Secrets and ConfigMaps are read.</summary>
    /// <param name="isServed">Whether Clarion serves the new version of the object.</param>
    public bool AffectsNamedObjects(string kind, ObjectKey key, bool isServed) =>
        index.Find(kind, key).Any(entry => states[entry.Policy.Metadata.Key].NamesObjects)
        && servedObjects.Contains((kind, key)) != isServed;

    /// <summary>Returns the reports of the policies whose bindings have changed since the last call.</summary>
    public List<KeyValuePair<ObjectKey, PolicyReport>> TakeChangedReports()
    {
        var reports = changedPolicies.Select(state => KeyValuePair.Create(state.Key, state.CreateReport())).ToList();
        changedPolicies = [];
        return reports;
    }

    private void FindServedObjects(GatewayObjects objects)
    {
        if (index.Policies.Count == 0)
            return;
        foreach (var gatewayClass in objects.GetManagedClasses())
            servedObjects.Add(("GatewayClass", gatewayClass.Metadata.Key));
        foreach (var gateway in objects.GetManagedGateways())
        {
            servedObjects.Add(("Gateway", gateway.Metadata.Key));
            foreach (var (set, _) in ListenerSetAttachment.GetListenerSets(gateway, objects))
                servedObjects.Add(("ListenerSet", set.Metadata.Key));
        }

        foreach (var (kind, route) in objects.Routes)
        {
            if (index.Find(kind, route.Metadata.Key).Any() && HasServedParent(route))
                servedObjects.Add((kind, route.Metadata.Key));
        }

        var selector = new IngressClassSelector(objects.Ingress.Classes);
        servedObjects.UnionWith(selector.Managed.Select(entry => ("IngressClass", entry.Metadata.Key)));
        servedObjects.UnionWith(
            from ingress in objects.Ingress.Ingresses
            where index.Find(IngressNames.Kind, ingress.Metadata.Key).Any()
                && selector.Find(selector.GetRequestedName(ingress)) is not null
            select (IngressNames.Kind, ingress.Metadata.Key));
    }

    private bool HasServedParent(IRoute route) => route.ParentRefs.Any(parent =>
        parent is { Group: null or Kinds.GatewayGroup, Kind: null or "Gateway" or "ListenerSet" }
        && servedObjects.Contains(
            (parent.Kind ?? "Gateway", new ObjectKey(parent.Namespace ?? route.Metadata.Key.Namespace, parent.Name))));
}
