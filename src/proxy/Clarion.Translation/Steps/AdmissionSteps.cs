using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Caching;
using Clarion.Translation.Inputs;
using Clarion.Translation.Limits;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Steps;

/// <summary>
/// Rejects the objects that exceed a limit, before any of them is translated. With multi-tenancy, a change adds up the
/// sizes in its namespace again.
/// </summary>
internal sealed class AdmissionSteps
{
    private readonly TrackedObjects objects;
    private readonly Index<ResourceId, Rejection> parentRejections;
    private readonly Index<ResourceId, Rejection> routeRejections;

    public AdmissionSteps(StepCache cache, TrackedObjects objects, SelectionSteps selected)
    {
        this.objects = objects;
        var parents = cache.CreateIndex<string, SizedObject>();
        Measure(parents, selected.Gateways, (_, gateway) =>
            Size("Gateway", gateway, ObjectSizes.MeasureListeners(gateway, null, objects)));
        Measure(parents, selected.ListenerSets, (_, entry) => Size("ListenerSet", entry.Set, entry.IsAllowed
            ? ObjectSizes.MeasureListeners(selected.Gateways.Find(entry.Gateway)!, entry.Set, objects)
            : null));
        Measure(parents, objects.TrafficPolicies, (_, policy) =>
            Size("TrafficPolicy", policy, ObjectSizes.Measure(policy, objects)));
        Measure(parents, objects.BackendTlsPolicies, (_, policy) =>
            Size("BackendTLSPolicy", policy, ObjectSizes.Measure(policy, objects)));
        var rejectedParents = cache.ForEach(parents, (ns, group) =>
            Admission.RejectParents(ns, objects.Limits, group.Items));
        parentRejections = cache.CreateIndex<ResourceId, Rejection>().From(rejectedParents, rejected => rejected);

        Gateways = cache.ForEach(selected.Gateways, (key, gateway) =>
            FindError("Gateway", key) is null ? gateway : RejectedListeners.Remove(gateway));
        ListenerSets = ReplaceRejectedListeners(cache, selected);

        var routes = cache.CreateIndex<string, SizedObject>();
        Measure(routes, objects.Routes, (id, route) =>
            Size(id.Kind, route, ObjectSizes.Measure(id.Kind, route, FindListeners, objects)));
        Measure(routes, objects.Ingresses, (_, ingress) =>
            selected.FindServingClass(selected.GetRequestedClass(ingress)) is null
                ? null
                : Size(IngressNames.Kind, ingress, ObjectSizes.Measure(ingress, objects)));
        var rejectedRoutes = cache.ForEach(routes, (ns, group) =>
            Admission.RejectRoutes(ns, objects.Limits, parents[ns], group.Items));
        routeRejections = cache.CreateIndex<ResourceId, Rejection>().From(rejectedRoutes, rejected => rejected);

        void Measure<TKey, T>(Index<string, SizedObject> index, Table<TKey, T> source, Func<TKey, T, SizedObject?> size)
            where TKey : notnull
            where T : class => index.From(cache.ForEach(source, size), sized => [(sized.Id.Key.Namespace, sized)]);
    }

    /// <summary>Clarion's Gateways. A rejected one has no listeners.</summary>
    public Table<ObjectKey, Gateway> Gateways { get; }

    /// <summary>The ListenerSets of those Gateways. A rejected one has only guards.</summary>
    public Table<ObjectKey, SelectedListenerSet> ListenerSets { get; }

    /// <summary>Returns the error of a Gateway, ListenerSet or policy that exceeds a limit, or null.</summary>
    public Diagnostic? FindError(string kind, ObjectKey key) =>
        parentRejections[new ResourceId(kind, key)].FirstOrDefault()?.Error;

    /// <summary>Returns the rejection of a route or Ingress that exceeds a limit, or null.</summary>
    public Rejection? FindRejection(ResourceId id) => routeRejections[id].FirstOrDefault();

    private SizedObject? Size(string kind, IObject item, ObjectSize? size) =>
        SizedObject.Create(kind, item.Metadata, size, objects.Limits);

    private IReadOnlyList<Listener>? FindListeners(ResourceId parent) => parent.Kind == "Gateway"
        ? Gateways.Find(parent.Key)?.Spec.Listeners
        : ListenerSets.Find(parent.Key)?.Listeners;

    private Table<ObjectKey, SelectedListenerSet> ReplaceRejectedListeners(StepCache cache, SelectionSteps selected)
    {
        var judged = cache.ForEach(selected.ListenerSets, (key, set) =>
        {
            var withError = set with { LimitError = FindError("ListenerSet", key) };
            return FindError("Gateway", set.Gateway) is null ? withError : RejectedListeners.Replace(withError, []);
        });
        var admittedByGateway = cache.CreateIndex<ObjectKey, SelectedListenerSet>()
            .From(judged, set => set.LimitError is null ? [(set.Gateway, set)] : []);
        var rejectedByNamespace = cache.CreateIndex<string, SelectedListenerSet>()
            .From(judged, set => set.LimitError is null ? [] : [(set.Set.Metadata.Key.Namespace, set)]);
        var guards = cache.ForEach(rejectedByNamespace, (_, sets) =>
            RejectedListeners.CreateGuards(sets.Items, FindProtectedSections, GetAdmittedListeners));
        return cache.ForEach(judged, (key, set) =>
            set.LimitError is null ? set : RejectedListeners.Replace(set, [.. guards.Find(key.Namespace)![key]]));

        IEnumerable<string?> FindProtectedSections(ObjectKey set) =>
            from attachment in selected.PoliciesByTarget[new ResourceId("ListenerSet", set)]
            where PolicyField.GetFallbackProtection(objects.TrafficPolicies.Find(attachment.Policy)!).IsClosed
            select attachment.Target.Section;

        IEnumerable<Listener> GetAdmittedListeners(ObjectKey gateway) =>
            Gateways.Find(gateway)!.Spec.Listeners.Concat(admittedByGateway[gateway].SelectMany(set => set.Listeners));
    }
}
