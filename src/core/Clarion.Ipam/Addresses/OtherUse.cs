using Clarion.Model.Services;

namespace Clarion.Ipam.Addresses;

/// <summary>
/// Identifies a use of an address that the allocator did not assign. Such an address is not free, but a Service that
/// already holds it keeps it.
/// </summary>
/// <param name="Service">The Service that uses the address. It is unset for a node interface.</param>
internal readonly record struct OtherUse(OtherUseKind Kind, ServiceName Service);

/// <summary>Identifies where an <see cref="OtherUse"/> was found.</summary>
internal enum OtherUseKind
{
    /// <summary>The address is in the status of a Service that this controller does not manage.</summary>
    UnmanagedService,

    /// <summary>The address is in <c>spec.externalIPs</c> of a Service of any type.</summary>
    ExternalIP,

    /// <summary>
    /// The address is on a node's interface without a subnet. See <see cref="Network.NodeNetwork.SingleAddresses"/>.
    /// </summary>
    NodeInterface,
}
