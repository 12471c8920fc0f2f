using Clarion.Model.Peers;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Staggers the session restarts that an edit of a BGPPeer causes. A router drops a node's routes during the restart,
/// so the other nodes must keep theirs. Each node derives its turn from its rank, without any coordination.
/// </summary>
public static class RestartTurn
{
    /// <summary>The length of a turn. After a session has closed, GoBGP rejects a static neighbor for 5 s.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    /// <summary>In a larger cluster, nodes share a turn, so that an edit applies within five minutes.</summary>
    private const int MaxTurns = 30;

    /// <summary>Returns how long after the edit the node restarts its session with the peer.</summary>
    public static TimeSpan GetDelay(ClusterState cluster, NodeName node, PeerDefinition peer)
    {
        var rank = cluster.ReadyNodes.Count(other => other.CompareTo(node) < 0
            && cluster.Nodes.TryGetValue(other, out var facts) && peer.SelectsNode(facts.Labels));
        return Length * (rank % MaxTurns);
    }
}
