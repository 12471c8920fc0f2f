using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Gateways;

/// <summary>The listeners of a Gateway or ListenerSet, to which routes can attach.</summary>
/// <param name="Gateway">The Gateway that serves the listeners.</param>
internal record RouteParent(ObjectKey Gateway, ImmutableArray<ListenerState> Listeners)
{
    /// <summary>Returns the Gateway or ListenerSet that a parentRef names, or null for any other kind.</summary>
    public static ResourceId? FindId(ParentReference parent, IRoute route)
    {
        if (parent is not { Group: null or Kinds.GatewayGroup, Kind: null or "Gateway" or "ListenerSet" })
            return null;
        var key = new ObjectKey(parent.Namespace ?? route.Metadata.Key.Namespace, parent.Name);
        return new ResourceId(parent.Kind ?? "Gateway", key);
    }

    /// <summary>Reads the listeners in a Gateway's own spec.</summary>
    public static RouteParent ReadOwnListeners(
        GatewayPolicies policies, TrackedObjects objects, BackendResolver backends)
    {
        var gateway = policies.Gateway;
        var listeners = gateway.Spec.Listeners.Select(listener => new ListenerState(
            listener, gateway, null, ListenerConflicts.Find(listener, gateway.Spec.Listeners), objects, backends,
            policies.GetForListener(listener)));
        return new RouteParent(gateway.Metadata.Key, [.. listeners]);
    }
}
