using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Delays the withdrawal of routes when a node is drained. During the delay, the node keeps advertising its routes,
/// marked for graceful shutdown (RFC 8326).
/// </summary>
/// <param name="delay">How long to keep advertising, which gives routers time to switch to other paths.</param>
internal sealed class DrainDelay(NodeName node, TimeSpan delay)
{
    private bool? wasDrained;
    private Instant? withdrawAt;

    /// <summary>When the node must withdraw all routes, or null if no delay is running.</summary>
    public Instant? NextDeadline => withdrawAt;

    /// <summary>
    /// Updates the node's drain state and returns whether the node is in its graceful shutdown period.
    /// </summary>
    public bool Update(ClusterState cluster, Instant now)
    {
        var isDrained = cluster.Nodes.GetValueOrDefault(node) is { IsExcluded: true } or { IsCordoned: true };
        if (isDrained && wasDrained == false)
            withdrawAt = now + delay;
        if (!isDrained || withdrawAt <= now)
            withdrawAt = null;
        wasDrained = isDrained;
        return withdrawAt is not null;
    }
}
