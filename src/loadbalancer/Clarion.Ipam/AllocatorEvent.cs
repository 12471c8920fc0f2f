using Clarion.Ipam.Network;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives.Selectors;

namespace Clarion.Ipam;

/// <summary>Represents an input to the <see cref="Allocator"/>.</summary>
public abstract record AllocatorEvent;

/// <summary>The active configuration, which includes the address pools, has changed.</summary>
public sealed record ConfigurationChanged(Configuration Configuration) : AllocatorEvent;

/// <summary>A namespace was created or its labels changed.</summary>
public sealed record NamespaceChanged(string Name, LabelSet Labels) : AllocatorEvent;

/// <summary>A namespace was deleted.</summary>
public sealed record NamespaceDeleted(string Name) : AllocatorEvent;

/// <summary>A managed Service was created or updated.</summary>
public sealed record ServiceChanged(ServiceRequest Request) : AllocatorEvent;

/// <summary>A Service was deleted or is no longer managed by this controller.</summary>
public sealed record ServiceDeleted(ServiceName Service) : AllocatorEvent;

/// <summary>
/// The initial sync is complete. The allocator assigns nothing before this event. It now adopts the existing addresses
/// of all Services and then assigns new ones.
/// </summary>
public sealed record Synced : AllocatorEvent;

/// <summary>
/// The addresses of an unmanaged Service changed. A Service is unmanaged if it has a different <c>loadBalancerClass</c>
/// or cannot be parsed. Its addresses count as in use, regardless of which controller assigned them.
/// </summary>
public sealed record UnmanagedServiceChanged(ServiceName Service, ImmutableArray<IpAddress> Addresses) : AllocatorEvent
{
    /// <summary>Gets the addresses in the Service's <c>spec.externalIPs</c>.</summary>
    public ImmutableArray<IpAddress> ExternalAddresses { get; init; } = [];
}

/// <summary>
/// Reserves addresses for the Service of the IngressClass, which the gateway controller may create later than other
/// Services. A Service that already has such an address keeps it.
/// </summary>
/// <param name="Namespace">The namespace of the proxies, in which a Service can request the addresses.</param>
public sealed record IngressAddressesReserved(string Namespace, ImmutableArray<IpAddress> Addresses) : AllocatorEvent;

/// <summary>The report of a node's speaker was created, updated or deleted. Allocation also works without it.</summary>
/// <param name="Network">The reported facts, or <see cref="NodeNetwork.Unknown"/> if there is no report.</param>
public sealed record NodeNetworkChanged(NodeName Node, NodeNetwork Network) : AllocatorEvent;
