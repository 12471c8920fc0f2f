using Clarion.Flows.Planning;

namespace Clarion.Flows.Detours;

/// <summary>One port on one load balancer IP, with the endpoints to which new connections can go.</summary>
public sealed record DetourPort(
    IpAddress Address, IpProtocol Protocol, ushort Port, IReadOnlyList<DetourEndpoint> Endpoints)
{
    /// <summary>The Service's <c>loadBalancerSourceRanges</c>, or <c>null</c> if all clients are allowed.</summary>
    public IReadOnlyList<Prefix>? SourceRanges { get; init; }
}

/// <summary>A ready endpoint of a Service port.</summary>
/// <param name="Node">The endpoint's node, or <c>null</c> if it is outside the cluster.</param>
public sealed record DetourEndpoint(NodeName? Node, IpAddress Address, ushort Port)
{
    /// <summary>The nodes whose traffic should prefer the endpoint (<c>hints.forNodes</c>).</summary>
    public IReadOnlyList<string> NodeHints { get; init; } = [];

    /// <summary>The zones whose traffic should prefer the endpoint (<c>hints.forZones</c>).</summary>
    public IReadOnlyList<string> ZoneHints { get; init; } = [];
}

/// <summary>Whether a node supports detours. The names appear in the SpeakerReport and must not change.</summary>
public enum DetourSupport
{
    Available,
    Disabled,

    /// <summary>The speaker lacks NET_ADMIN, or a security policy denies it nftables.</summary>
    NoPermission,
    KernelUnsupported,
    Ipvs,
    NoKubeProxy,
}
