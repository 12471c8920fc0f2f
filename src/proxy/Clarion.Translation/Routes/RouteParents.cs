using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Gateways;

namespace Clarion.Translation.Routes;

/// <summary>Resolves the parentRefs of routes to Clarion's Gateways and their ListenerSets.</summary>
internal sealed class RouteParents(IReadOnlyDictionary<ObjectKey, GatewayState> gateways)
{
    private readonly Dictionary<ObjectKey, (ObjectKey Gateway, ImmutableArray<ListenerState> Listeners)> sets =
        gateways.Values.SelectMany(gateway => gateway.ListenerSets, (gateway, set) => (gateway, set))
            .ToDictionary(entry => entry.set.Key, entry => (entry.gateway.Key, entry.set.Listeners));

    /// <summary>Returns whether at least one of a route's parentRefs resolves to a Clarion parent.</summary>
    public bool ContainsAnyParent(IRoute route)
    {
        for (var i = 0; i < route.ParentRefs.Count; i++)
        {
            if (Find(route.ParentRefs[i], route) is not null)
                return true;
        }

        return false;
    }

    /// <summary>
    /// Resolves a parentRef to its Gateway and to the listeners of the referenced Gateway or ListenerSet. Returns null
    /// if Clarion does not manage the parent.
    /// </summary>
    public (ObjectKey Gateway, ImmutableArray<ListenerState> Listeners)? Find(ParentReference parent, IRoute route)
    {
        var key = new ObjectKey(parent.Namespace ?? route.Metadata.Namespace ?? "", parent.Name);
        return (parent.Group ?? Kinds.GatewayGroup, parent.Kind ?? "Gateway") switch
        {
            (Kinds.GatewayGroup, "Gateway") when gateways.TryGetValue(key, out var gateway) => (key, gateway.Listeners),
            (Kinds.GatewayGroup, "ListenerSet") when sets.TryGetValue(key, out var set) => set,
            _ => null,
        };
    }
}
