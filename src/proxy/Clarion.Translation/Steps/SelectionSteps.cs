using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Caching;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Steps;

/// <summary>Selects the objects that belong to Clarion, and finds the targets of each TrafficPolicy.</summary>
internal sealed class SelectionSteps
{
    private readonly Func<string?> getDefaultClassName;
    private readonly Table<string, IngressClass> servingClasses;

    public SelectionSteps(StepCache cache, TrackedObjects objects)
    {
        GatewayClasses = cache.ForEach(objects.Classes, (_, gatewayClass) =>
            gatewayClass.Spec.ControllerName == ControllerNames.Gateway ? gatewayClass : null);
        Gateways = cache.ForEach(objects.Gateways, (_, gateway) =>
            GatewayClasses.Find(new ObjectKey("", gateway.Spec.GatewayClassName)) is null ? null : gateway);
        ListenerSets = cache.ForEach(objects.ListenerSets, (_, set) =>
            set.GetParentKey() is { } parent && Gateways.Find(parent) is { } gateway
                ? SelectedListenerSet.Create(set, gateway, objects)
                : null);

        var allIngressClasses = cache.CreateIndex<bool, IngressClass>()
            .From(objects.IngressClasses, ingressClass => [(true, ingressClass)]);
        var getSelector = cache.Once(() => new IngressClassSelector(allIngressClasses[true]));
        getDefaultClassName = cache.Once(() => getSelector().DefaultName);
        servingClasses = cache.OnDemand((string name) => getSelector().Find(name));
        GetIngressClassNames = cache.Once(() =>
            ValueArray.Create([.. getSelector().Managed.Select(entry => entry.Metadata.Name)]));
        IngressClasses = cache.ForEach(objects.IngressClasses, (_, ingressClass) =>
            getSelector().Managed.Contains(ingressClass) ? ingressClass : null);

        var classesByPolicy = cache.CreateIndex<ObjectKey, PolicyTarget>()
            .From(GatewayClasses, entry => GetUse(TargetedPolicy.FindClassDefault(entry), "GatewayClass", entry))
            .From(IngressClasses, entry => GetUse(TargetedPolicy.FindClassDefault(entry), "IngressClass", entry));
        TrafficPolicies = cache.ForEach(objects.TrafficPolicies, (key, policy) =>
            TargetedPolicy.Create(policy, classesByPolicy[key]));
        PoliciesByTarget = cache.CreateIndex<ResourceId, PolicyAttachment>().From(TrafficPolicies, targeted =>
            from target in targeted.Targets
            let attachment = new PolicyAttachment(targeted.Policy.Metadata.Key, target)
            select (new ResourceId(target.Kind, target.Key), attachment));
    }

    public Table<ObjectKey, GatewayClass> GatewayClasses { get; }

    public Table<ObjectKey, Gateway> Gateways { get; }

    public Table<ObjectKey, SelectedListenerSet> ListenerSets { get; }

    /// <summary>Returns the names of Clarion's IngressClasses.</summary>
    public Func<ValueArray<string>> GetIngressClassNames { get; }

    public Table<ObjectKey, IngressClass> IngressClasses { get; }

    public Table<ObjectKey, TargetedPolicy> TrafficPolicies { get; }

    public Index<ResourceId, PolicyAttachment> PoliciesByTarget { get; }

    /// <inheritdoc cref="IngressClassSelector.GetRequestedName"/>
    public string? GetRequestedClass(Ingress ingress) =>
        IngressClassSelector.GetOwnName(ingress) ?? getDefaultClassName();

    /// <inheritdoc cref="IngressClassSelector.Find"/>
    public IngressClass? FindServingClass(string? requestedName) =>
        requestedName is null ? null : servingClasses.Find(requestedName);

    private static IEnumerable<(ObjectKey Policy, PolicyTarget Class)> GetUse(
        ObjectKey? policy, string kind, IObject target) =>
        policy is { } key ? [(key, new PolicyTarget(kind, target.Metadata.Key))] : [];
}
