namespace Clarion.Placement.Reasons;

/// <summary>
/// Why the controller does or does not mark the pods of a node as not ready after speakers reported the node dead. The
/// messages are in <see cref="DeadEndpointReasons"/>.
/// </summary>
public enum DeadEndpointReason
{
    /// <summary>Enough speakers report that the node's kernel is dead, so its pods are marked as not ready.</summary>
    NodeReportedDead,

    /// <summary>Fewer speakers than required report the node dead.</summary>
    TooFewReporters,

    /// <summary>The reports may be outdated, so the node first gets time to renew its Lease.</summary>
    AwaitingNodeLease,

    /// <summary>The node renewed its Lease after it was reported dead.</summary>
    NodeLeaseRenewed,

    /// <summary>More than one node and more than a third of the nodes are reported dead.</summary>
    TooManyDeadNodes,

    /// <summary>The Node is no longer Ready, so kube-controller-manager marks its pods.</summary>
    HandledByKubernetes,

    /// <summary>A Service of the pod has no ready endpoint on a live node.</summary>
    LastReadyEndpoint,
}

/// <summary>The messages for <see cref="DeadEndpointReason"/>.</summary>
public static class DeadEndpointReasons
{
    /// <summary>The code, description, remedy and documentation link of each reason.</summary>
    public static readonly ReasonCatalog<DeadEndpointReason> Catalog = new(Describe);

    private static (string Sentence, string Remedy) Describe(DeadEndpointReason reason) => reason switch
    {
        DeadEndpointReason.NodeReportedDead => (
            "The speakers report that the node is dead, so the controller marks its pods as not ready.",
            "Check the node's power and network connection."),
        DeadEndpointReason.TooFewReporters => (
            "Fewer speakers than required report that the node is dead, so its pods stay ready.",
            "If this persists, run 'clarion nodes' to check the other speakers."),
        DeadEndpointReason.AwaitingNodeLease => (
            "The reports that the node is dead may be outdated, so its pods stay ready until the node has missed a "
            + "renewal of its Lease.",
            "No action needed."),
        DeadEndpointReason.NodeLeaseRenewed => (
            "The node renewed its Lease after it was reported dead, so the controller marks no more of its pods.",
            "Check the network and the firewalls between the nodes."),
        DeadEndpointReason.TooManyDeadNodes => (
            "More than one node and more than a third of the nodes are reported dead, so all pods stay ready.",
            "Check for a network partition or a power failure."),
        DeadEndpointReason.HandledByKubernetes => (
            "The Node is no longer Ready, so Kubernetes marks its pods as not ready.",
            "Restore the node, or delete the Node object."),
        DeadEndpointReason.LastReadyEndpoint => (
            "The pod stays ready because one of its Services has no ready endpoint on a live node.",
            "Run the Service's pods on at least two nodes."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
