namespace Clarion.Placement.Bgp;

/// <summary>
/// Makes the speakers take over MetalLB's BGP sessions one node at a time. A router drops a node's routes between the
/// two sessions, so the other nodes must keep theirs. A speaker stays unready until its turn, because the DaemonSet
/// controller stops the old pod as soon as the new one is ready.
/// </summary>
public sealed class TakeoverTurn(NodeName node)
{
    /// <summary>The time for the previous node to establish its sessions after its old pod has disappeared.</summary>
    public static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(4);

    /// <summary>How long each node ahead may stall, for example because it is down or cannot pull the image.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(20);

    private int? nodesAhead;
    private Instant deadline;
    private bool hasTurn;

    /// <summary>Returns whether this speaker may take over. Once the result is true, it stays true.</summary>
    /// <param name="otherPods">The speaker pods of all nodes, except the pod of this process.</param>
    public bool Update(IEnumerable<RolloutPod> otherPods, Instant now)
    {
        if (hasTurn)
            return true;
        var podsByNode = otherPods.ToLookup(pod => pod.Node);
        var count = podsByNode.Count(pods => pods.Key != node && IsAhead(pods));
        if (count != nodesAhead)
        {
            nodesAhead = count;
            deadline = now + ReconnectTime + (StallTimeout * count);
        }

        var hasPredecessor = podsByNode[node].Any(pod => pod.IsReady && !pod.IsTerminating);
        hasTurn = !hasPredecessor || now >= deadline;
        return hasTurn;
    }

    /// <summary>Returns whether a node is taking over now, or is waiting and precedes this node by name.</summary>
    private bool IsAhead(IGrouping<NodeName, RolloutPod> pods) =>
        pods.Count() > 1 && (pods.Key.CompareTo(node) < 0 || pods.Any(pod => pod.IsTerminating));
}

/// <summary>A pod of the speaker DaemonSet, which runs either MetalLB or Clarion.</summary>
/// <param name="IsTerminating">Whether <c>metadata.deletionTimestamp</c> is set.</param>
public sealed record RolloutPod(NodeName Node, bool IsReady, bool IsTerminating);
