using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>A ListenerSet that references one of Clarion's Gateways.</summary>
/// <param name="IsAllowed">Whether the Gateway's <c>allowedListeners</c> allows the ListenerSet.</param>
internal sealed record SelectedListenerSet(ListenerSet Set, ObjectKey Gateway, bool IsAllowed)
{
    /// <summary>The error if the set exceeds a limit. Its listeners then only block traffic.</summary>
    public Diagnostic? LimitError { get; init; }

    /// <summary>The listeners that the set adds to the Gateway.</summary>
    public IReadOnlyList<Listener> Listeners => IsAllowed ? Set.Spec.Listeners : [];

    /// <summary>The order of precedence, in which the oldest set comes first.</summary>
    public (DateTimeOffset? CreatedAt, ObjectKey Key) Age => (Set.Metadata.CreationTimestamp, Set.Metadata.Key);

    public static SelectedListenerSet Create(ListenerSet set, Gateway gateway, TrackedObjects objects)
    {
        var key = gateway.Metadata.Key;
        var rule = new NamespaceRule(gateway.Spec.AllowedListeners?.Namespaces, key.Namespace, "None");
        return new SelectedListenerSet(set, key, rule.Allows(set.Metadata.Key.Namespace, objects.GetNamespaceLabels));
    }
}
