using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>
/// Finds the authorization servers that the listeners of Clarion's Gateways call for every request. Like
/// <see cref="GatewayBackends"/>, it relies on the status that the gateway controller wrote.
/// </summary>
internal static class ListenerBackends
{
    public static IEnumerable<ObjectKey> Find(
        IEnumerable<GatewayClass> classes, IEnumerable<Gateway> gateways, IEnumerable<ListenerSet> listenerSets)
    {
        var classNames = classes.Where(gatewayClass => gatewayClass.Spec.ControllerName == ControllerNames.Gateway)
            .Select(gatewayClass => gatewayClass.Metadata.Name).ToHashSet();
        var setsByGateway = listenerSets.Where(set => GatewayBackends.IsAccepted(set.Status.Conditions ?? []))
            .ToLookup(set => set.GetParentKey());
        foreach (var gateway in gateways.Where(gateway => classNames.Contains(gateway.Spec.GatewayClassName)))
        {
            var ownServices = GetServices(gateway.Metadata, gateway.Spec.Listeners, gateway.Status.Listeners);
            var setServices = setsByGateway[gateway.Metadata.Key].SelectMany(
                set => GetServices(set.Metadata, set.Spec.Listeners, set.Status.Listeners));
            foreach (var service in ownServices.Concat(setServices))
                yield return service;
        }
    }

    /// <param name="owner">The Gateway or ListenerSet that defines the listeners.</param>
    private static IEnumerable<ObjectKey> GetServices(
        ObjectMeta owner, IReadOnlyList<Listener> listeners, IReadOnlyList<ListenerStatus>? statuses)
    {
        foreach (var listener in listeners.Where(listener => listener.Protocol is "HTTP" or "HTTPS"))
        {
            var conditions = statuses?.FirstOrDefault(status => status.Name == listener.Name)?.Conditions ?? [];
            if (!GatewayBackends.IsAccepted(conditions))
                continue;

            var isGranted = GatewayBackends.AreReferencesGranted(conditions, owner);
            var filterBackends = (listener.Filters?.Requests ?? []).Select(filter => filter.ExternalAuth?.BackendRef);
            foreach (var service in GatewayBackends.ToServices(filterBackends, owner, isGranted))
                yield return service;
        }
    }
}
