using Clarion.Announcing.Layer2.CacheUpdates;
using Clarion.Model.Tracking;

namespace Clarion.Speaker.Layer2;

/// <summary>Derives the <see cref="CacheUpdateContext"/> of one announcer from the state of the speaker.</summary>
/// <param name="getNodeIps">Returns the internal IPs of the other nodes.</param>
internal sealed class CacheUpdateFacts(
    Layer2Protocol layer2, Func<IEnumerable<IpAddress>> getNodeIps, TimeProvider time)
{
    /// <summary>How long the node IPs are cached, because every received ARP request needs them.</summary>
    private static readonly TimeSpan NodeIpLifetime = TimeSpan.FromSeconds(10);

    private readonly HashSet<IpAddress> nodeIps = [];
    private Instant nodeIpsExpireAt;
    private Configuration configuration = Configuration.Empty;
    private ValueArray<IpRange> ranges = [];

    public CacheUpdateContext CreateContext() => new()
    {
        GetRanges = GetPoolRanges,
        IsLoadBalancerIp = address => layer2.Cluster.IsAssigned(address),
        IsNodeIp = IsNodeIp,
        IsSpread = address => layer2.IsSpread(address),
        GetGateways = name => layer2.Host.Network?.GetGateways(name) ?? [],
    };

    private ValueArray<IpRange> GetPoolRanges()
    {
        var current = layer2.Cluster.Configuration;
        if (!ReferenceEquals(current, configuration))
            ranges = [.. current.Pools.SelectMany(pool => pool.Ranges)];
        configuration = current;
        return ranges;
    }

    private bool IsNodeIp(IpAddress address)
    {
        var now = Instant.Now(time);
        if (now >= nodeIpsExpireAt)
        {
            nodeIps.Clear();
            nodeIps.UnionWith(getNodeIps());
            nodeIpsExpireAt = now + NodeIpLifetime;
        }

        return nodeIps.Contains(address);
    }
}
