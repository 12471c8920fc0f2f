using Clarion.Api.Meta;
using Clarion.Translation.Caching;
using Clarion.Translation.Exposure;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Steps;

/// <summary>Validates the listeners of each Gateway and ListenerSet, and combines them into ports.</summary>
internal sealed class GatewaySteps
{
    private readonly Table<ObjectKey, RouteParent> ownListeners;
    private readonly Table<ObjectKey, GatewayVerdict> verdicts;

    public GatewaySteps(
        StepCache cache, TrackedObjects objects, SelectionSteps selected, AdmissionSteps admitted,
        ReferenceSteps references)
    {
        var binder = references.Policies;
        var backends = references.Backends;
        Classes = cache.ForEach(selected.GatewayClasses, (_, entry) =>
            GatewayClassState.Create(entry, binder, objects));

        var selectedSets = cache.CreateIndex<ObjectKey, SelectedListenerSet>()
            .From(admitted.ListenerSets, set => [(set.Gateway, set)]);
        Layouts = cache.ForEach(admitted.Gateways, (key, gateway) =>
            GatewayLayout.Create(gateway, selectedSets[key], objects.Tenancy));
        var conflicts = cache.CreateIndex<ObjectKey, SetConflict>().From(Layouts, layout => layout.Conflicts);
        PortRequests = cache.ForEach(admitted.Gateways, (key, gateway) => new PortRequest(
            key, gateway, GatewayService.FindKey(gateway, objects.FindService),
            [.. Layouts.Find(key)!.Ports.Select(port => port.Number)]));

        // Every listener depends on the Gateway's policies, so these read only the part of the layout that they need.
        var features = cache.OnDemand((ObjectKey key) => Layouts.Find(key)?.Features);
        Policies = cache.ForEach(admitted.Gateways, (key, gateway) => new GatewayPolicies(
            gateway, admitted.FindError("Gateway", key), features.Find(key)!.Value,
            Classes.Find(new ObjectKey("", gateway.Spec.GatewayClassName))!, binder, objects.DefaultLoadBalancerClass));

        ownListeners = cache.ForEach(Policies, (_, policies) =>
            RouteParent.ReadOwnListeners(policies, objects, backends));
        ListenerSets = cache.ForEach(admitted.ListenerSets, (key, set) =>
            ListenerSetState.Create(set, conflicts[key], Policies.Find(set.Gateway)!, binder, objects, backends));

        var sets = cache.CreateIndex<ObjectKey, ListenerSetState>().From(ListenerSets, set => [(set.Gateway, set)]);
        Gateways = cache.ForEach(Policies, (key, policies) =>
            new GatewayState(policies, ownListeners.Find(key)!, sets[key], objects, backends.ControlPlane));
        verdicts = cache.ForEach(Gateways, (_, gateway) => gateway.Verdict);
    }

    public Table<ObjectKey, GatewayClassState> Classes { get; }

    public Table<ObjectKey, GatewayLayout> Layouts { get; }

    public Table<ObjectKey, PortRequest> PortRequests { get; }

    public Table<ObjectKey, GatewayPolicies> Policies { get; }

    public Table<ObjectKey, ListenerSetState> ListenerSets { get; }

    public Table<ObjectKey, GatewayState> Gateways { get; }

    /// <summary>Returns one of Clarion's Gateways or ListenerSets, or null for any other.</summary>
    public RouteParent? FindParent(ResourceId id) =>
        id.Kind == "Gateway" ? ownListeners.Find(id.Key) : ListenerSets.Find(id.Key);

    public GatewayVerdict GetVerdict(ObjectKey gateway) => verdicts.Find(gateway)!;
}
