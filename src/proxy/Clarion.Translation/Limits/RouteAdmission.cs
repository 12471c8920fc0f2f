using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Limits;

/// <summary>Decides which routes and Ingresses fit into what the other objects leave of their namespace.</summary>
/// <param name="admitted">The objects, in which the rejected Gateways and ListenerSets have been reduced.</param>
internal sealed class RouteAdmission(GatewayObjects admitted)
{
    /// <summary>The limit for the guards of one namespace's rejected routes and Ingresses.</summary>
    private const long MaxGuardBytes = 8 * NamespaceLimits.Mebibyte;

    private readonly IngressClassSelector classes = new(admitted.Ingress.Classes);

    private readonly Dictionary<(string Kind, ObjectKey Key), IReadOnlyList<Listener>> listenersByParent = (
        from gateway in admitted.GetManagedGateways()
        from parent in ListenerSetAttachment.GetListenerSets(gateway, admitted).Where(entry => entry.IsAllowed)
            .Select(entry => (Id: ("ListenerSet", entry.Set.Metadata.Key), entry.Set.Spec.Listeners))
            .Prepend((Id: ("Gateway", gateway.Metadata.Key), gateway.Spec.Listeners))
        select parent).ToDictionary();

    /// <summary>Adds the routes and Ingresses to the usage, oldest first, and returns those that do not fit.</summary>
    public IEnumerable<(RouteId Id, Rejection Rejection)> FindRejections()
    {
        var routes = admitted.Routes.Select(
            entry => (entry.Kind, entry.Route.Metadata, Size: Measure(entry.Kind, entry.Route, admitted)));
        var ingresses = admitted.Ingress.Ingresses.Select(
            ingress => (IngressNames.Kind, ingress.Metadata, Size: Measure(ingress, admitted)));
        var namespaces =
            from entry in routes.Concat(ingresses)
            where entry.Size is not null
            orderby entry.Metadata.CreationTimestamp, entry.Metadata.Key
            group (new RouteId(entry.Kind, entry.Metadata.Key), entry.Size!) by entry.Metadata.Key.Namespace;
        return namespaces.SelectMany(ns => FindRejections(ns.Key, [.. ns]));
    }

    /// <summary>
    /// Returns whether changes certainly leave all rejections as they are. It adds the new versions to the usage
    /// without removing the old ones, so the usage is an upper bound until the next full translation.
    /// </summary>
    /// <param name="objects">The objects after the changes.</param>
    public bool TryAdd(TranslationChanges changes, GatewayObjects objects)
    {
        var routes = changes.Routes.Select(change =>
            (Id: change.Key, Size: change.Value is { } route ? Measure(change.Key.Kind, route, objects) : null));
        var ingresses = changes.Ingress.Ingresses.Select(change => (
            Id: new RouteId(IngressNames.Kind, change.Key),
            Size: change.Value is { } ingress ? Measure(ingress, objects) : null));
        return routes.Concat(ingresses).All(entry => TryAdd(entry.Id, entry.Size))
            && (admitted.Limits == NamespaceLimits.None || TryUpdateSharedParts(changes, objects));
    }

    private bool TryUpdateSharedParts(TranslationChanges changes, GatewayObjects objects)
    {
        var references = objects.Ingress.References ?? objects;
        var parts = changes.Ingress.Secrets.Select(key => ObjectSizes.MeasureSecret(key, references))
            .Concat(changes.EndpointServices.Select(key => ObjectSizes.MeasureEndpoints(key, objects)));

        // A Service can start or stop being an ExternalName.
        return !(objects.AllowsExternalNames && changes.Ingress.Services.Count > 0)
            && parts.All(part => admitted.Usage!.Values.All(usage => usage.TryUpdate(part)));
    }

    private bool TryAdd(RouteId id, ObjectSize? size)
    {
        var usage = admitted.GetUsage(id.Key.Namespace);
        return !usage.IsFull && admitted.FindRejection(id.Kind, id.Key) is null
            && (size is null || usage.TryAdd(id.Kind, size) is null);
    }

    private List<(RouteId Id, Rejection Rejection)> FindRejections(
        string ns, List<(RouteId Id, ObjectSize Size)> candidates)
    {
        var usage = admitted.GetUsage(ns);
        var rejections = new List<(RouteId Id, Rejection Rejection)>();
        var guardBytes = 0L;
        foreach (var (id, size) in candidates)
        {
            if (usage.TryAdd(id.Kind, size) is not { } error)
                continue;
            guardBytes += size.GuardBytes;
            var allowsGuard = guardBytes <= MaxGuardBytes || admitted.Limits == NamespaceLimits.None;
            rejections.Add((id, new Rejection(error, allowsGuard)));
        }

        if (rejections.TrueForAll(entry => entry.Rejection.AllowsGuard))
            return rejections;

        // Fail closed: without a guard, protected requests could reach the same backends through another route.
        // The routes that fit can keep guards, because a guard is no larger than the route.
        usage.IsFull = true;
        var suspension = new Rejection(RoutingReason.LimitExceeded.ToDiagnostic(
            $"No route or Ingress in namespace {ns} is served, because too many of them exceed its limit.",
            "Delete the routes and Ingresses that do not fit."));
        return [.. rejections.UnionBy(candidates.Select(entry => (entry.Id, suspension)), entry => entry.Id)];
    }

    /// <returns>The size, or null if the route selects none of Clarion's listeners.</returns>
    private ObjectSize? Measure(string kind, IRoute route, GatewayObjects objects)
    {
        var listeners = (
            from parent in route.ParentRefs
            where parent.Group is null or Kinds.GatewayGroup
            let key = new ObjectKey(parent.Namespace ?? route.Metadata.Key.Namespace, parent.Name)
            from listener in listenersByParent.GetValueOrDefault((parent.Kind ?? "Gateway", key), [])
            where (parent.SectionName ?? listener.Name) == listener.Name
            select listener).ToList();
        return listeners.Count > 0 ? ObjectSizes.Measure(kind, route, listeners, objects) : null;
    }

    /// <returns>The size, or null if Clarion does not serve the class of the Ingress.</returns>
    private ObjectSize? Measure(Ingress ingress, GatewayObjects objects) =>
        classes.Find(classes.GetRequestedName(ingress)) is null ? null : ObjectSizes.Measure(ingress, objects);
}
