namespace Clarion.Announcing.Layer2.CacheUpdates;

/// <summary>
/// Provides the facts that <see cref="CacheUpdater"/> cannot learn from the link. Only the announcer loop calls the
/// functions, and they must not block.
/// </summary>
public sealed record CacheUpdateContext
{
    /// <summary>Returns ranges that contain every address that may move to this node.</summary>
    public Func<ValueArray<IpRange>> GetRanges { get; init; } = () => [];

    /// <summary>Returns whether an address in those ranges is in use, on any node.</summary>
    public Func<IpAddress, bool> IsLoadBalancerIp { get; init; } = _ => false;

    /// <summary>Returns whether an address belongs to a node that is neither a client nor a gateway.</summary>
    public Func<IpAddress, bool> IsNodeIp { get; init; } = _ => false;

    /// <summary>Returns whether other nodes serve some clients of an address. Those clients must stay there.</summary>
    public Func<IpAddress, bool> IsSpread { get; init; } = _ => false;

    /// <summary>Returns the gateways on the interface with the given name, with the default gateways first.</summary>
    public Func<string, IEnumerable<IpAddress>> GetGateways { get; init; } = _ => [];
}
