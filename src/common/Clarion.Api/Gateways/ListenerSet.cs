using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>
/// gateway.networking.k8s.io/v1 ListenerSet: additional listeners for a Gateway, typically managed by another team.
/// </summary>
public sealed record ListenerSet : ApiObject
{
    public ListenerSetSpec Spec { get; init => field = value ?? new(); } = new();

    public ListenerSetStatus Status { get; init => field = value ?? new(); } = new();

    /// <summary>Returns the key of the parent Gateway, or null if the parent is not a Gateway.</summary>
    public ObjectKey? GetParentKey() =>
        Spec.ParentRef is { Group: null or Kinds.GatewayGroup, Kind: null or "Gateway" } parent
            ? new ObjectKey(parent.Namespace ?? Metadata.Namespace ?? "", parent.Name)
            : null;
}

/// <summary>gateway.networking.k8s.io/v1 ListenerSet <c>spec</c>.</summary>
public sealed record ListenerSetSpec
{
    /// <summary>The Gateway that the listeners attach to.</summary>
    public ParentReference? ParentRef { get; init; }

    public IReadOnlyList<Listener> Listeners { get; init => field = value ?? []; } = [];
}

/// <summary>gateway.networking.k8s.io/v1 ListenerSet <c>status</c>.</summary>
public sealed record ListenerSetStatus(
    IReadOnlyList<Condition>? Conditions = null, IReadOnlyList<ListenerStatus>? Listeners = null);
