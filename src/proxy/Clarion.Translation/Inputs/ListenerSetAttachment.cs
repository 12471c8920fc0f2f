using Clarion.Api.Gateways;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Finds the ListenerSets that reference a Gateway and checks them against its <c>allowedListeners</c>.
/// </summary>
public static class ListenerSetAttachment
{
    /// <summary>Returns the listeners of a Gateway, followed by those of the ListenerSets that it allows.</summary>
    public static IEnumerable<Listener> GetAllListeners(Gateway gateway, GatewayObjects objects)
    {
        ArgumentNullException.ThrowIfNull(gateway);
        return gateway.Spec.Listeners.Concat(
            GetListenerSets(gateway, objects).Where(set => set.IsAllowed).SelectMany(set => set.Set.Spec.Listeners));
    }

    /// <summary>
    /// Returns the ListenerSets that reference a Gateway. The oldest comes first and has the highest precedence.
    /// </summary>
    internal static IEnumerable<(ListenerSet Set, bool IsAllowed)> GetListenerSets(
        Gateway gateway, GatewayObjects objects)
    {
        var rule = new NamespaceRule(
            gateway.Spec.AllowedListeners?.Namespaces, gateway.Metadata.Namespace ?? "", "None");
        var sets = objects.ListenerSetsByParent?[gateway.Metadata.Key]
            ?? objects.ListenerSets.Where(set => set.GetParentKey() == gateway.Metadata.Key);
        return sets.OrderBy(set => set.Metadata.CreationTimestamp).ThenBy(set => set.Metadata.Key)
            .Select(set => (set, rule.Allows(set.Metadata.Namespace ?? "", objects.GetNamespaceLabels)));
    }
}
