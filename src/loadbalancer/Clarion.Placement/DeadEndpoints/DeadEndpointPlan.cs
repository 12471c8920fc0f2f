using Clarion.Placement.Reasons;

namespace Clarion.Placement.DeadEndpoints;

/// <summary>The result of <see cref="DeadEndpointPlanner.Plan"/>.</summary>
/// <param name="Nodes">The decision for each node that is reported dead, sorted by name.</param>
/// <param name="Removals">The pods to mark as not ready.</param>
/// <param name="RetainedPods">The pods on dead nodes that must stay ready.</param>
public sealed record DeadEndpointPlan(
    IReadOnlyList<DeadNodeDecision> Nodes, IReadOnlyList<PodRemoval> Removals, IReadOnlyList<RetainedPod> RetainedPods);

/// <summary>The decision for a node that is reported dead.</summary>
/// <param name="Node">The node.</param>
/// <param name="Reason">
/// Why the node's pods are or are not marked. Only <see cref="DeadEndpointReason.NodeReportedDead"/> marks them.
/// </param>
/// <param name="Detail">A sentence that names the node and the evidence.</param>
public sealed record DeadNodeDecision(NodeName Node, DeadEndpointReason Reason, string Detail);

/// <summary>A pod to mark as not ready.</summary>
/// <param name="Pod">The pod.</param>
/// <param name="Node">The dead node. The caller must verify that the pod runs there.</param>
/// <param name="Survivors">
/// The pods that keep the pod's Services available. The caller must verify with the API server that they are still
/// ready, because EndpointSlices lag behind the pods.
/// </param>
public sealed record PodRemoval(PodIdentity Pod, NodeName Node, IReadOnlyList<PodIdentity> Survivors);

/// <summary>A pod on a dead node that stays ready because a group has no other usable endpoint.</summary>
/// <param name="Pod">The pod.</param>
/// <param name="Node">The dead node.</param>
/// <param name="Group">The <see cref="EndpointGroup.Name"/> of that group.</param>
public sealed record RetainedPod(PodIdentity Pod, NodeName Node, string Group);
