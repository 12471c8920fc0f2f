namespace Clarion.Placement.DeadEndpoints;

/// <summary>The state of a node's kernel, as the speaker on another node reports it.</summary>
public enum KernelLiveness
{
    /// <summary>The speaker has no evidence, for example because the node blocks ICMP.</summary>
    Unknown,

    /// <summary>The kernel acks probes. The node's speaker may be stopped.</summary>
    Alive,

    /// <summary>The kernel stopped acking probes, and no other speaker refuted the suspicion.</summary>
    Dead,
}

/// <summary>The Kubernetes state of a node that has a speaker pod.</summary>
/// <param name="IsReady">Whether the Node's Ready condition is True.</param>
/// <param name="LeaseDuration">The <c>spec.leaseDurationSeconds</c> of the node's Lease.</param>
public readonly record struct MonitoredNode(bool IsReady, TimeSpan LeaseDuration);

/// <summary>Identifies a pod. A pod that is recreated with the same name has another UID.</summary>
public sealed record PodIdentity(string Namespace, string Name, string Uid)
{
    public override string ToString() => $"{Namespace}/{Name}";
}

/// <summary>An endpoint of a Service.</summary>
/// <param name="Pod">The pod, or null if the endpoint does not refer to a pod.</param>
/// <param name="Node">The node, or null if the endpoint is outside the cluster.</param>
/// <param name="IsReady">Whether the endpoint receives new connections.</param>
public sealed record GroupEndpoint(PodIdentity? Pod, NodeName? Node, bool IsReady);

/// <summary>Endpoints that can replace each other: those of one Service in one address family.</summary>
/// <param name="Name">The name for messages, such as <c>Service default/web</c>.</param>
/// <param name="IsServedByClarion">
/// Whether the endpoints receive traffic through one of Clarion's Services or Gateways. A pod is marked only if it is
/// in such a group, but every group keeps its last ready endpoint.
/// </param>
/// <param name="Endpoints">The endpoints from all EndpointSlices of the group.</param>
public sealed record EndpointGroup(string Name, bool IsServedByClarion, IReadOnlyList<GroupEndpoint> Endpoints);
