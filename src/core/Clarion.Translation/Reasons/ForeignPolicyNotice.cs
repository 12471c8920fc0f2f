namespace Clarion.Translation.Reasons;

/// <summary>The content of the condition and the Event about other products' policies for one object.</summary>
/// <param name="Uid">The UID of the Gateway, ListenerSet or route, or null if it is unknown.</param>
public sealed record ForeignPolicyNotice(string? Uid, RoutingReason Reason, string Message)
{
    /// <summary>Whether the object has a policy that is not acknowledged.</summary>
    public bool IsWarning => Reason != RoutingReason.ForeignPolicyAcknowledged;
}
