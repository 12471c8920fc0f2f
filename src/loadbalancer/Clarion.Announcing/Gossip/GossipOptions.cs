using Clarion.Membership;

namespace Clarion.Announcing.Gossip;

/// <summary>The settings of a <see cref="GossipLoop"/>.</summary>
/// <param name="GossipPort">The UDP port, which is the same on all nodes.</param>
internal sealed record GossipOptions(NodeName Node, ushort GossipPort, MembershipTiming Timing)
{
    /// <summary>The namespace of the Secrets with the keys, for the warning about a missing key.</summary>
    public string Namespace { get; init; } = "";
}
