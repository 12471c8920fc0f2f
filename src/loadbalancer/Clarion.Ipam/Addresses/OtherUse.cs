using Clarion.Model.Services;

namespace Clarion.Ipam.Addresses;

/// <summary>
/// Identifies a use of an address that the allocator did not assign. Such an address is not free, but a Service that
/// already holds it keeps it.
/// </summary>
/// <param name="Service">The Service that uses the address. For the Ingress, only the namespace is known.</param>
internal readonly record struct OtherUse(OtherUseKind Kind, ServiceName Service)
{
    /// <summary>Gets the sentence that states how to make the address available.</summary>
    public string Fix => Kind switch
    {
        OtherUseKind.ExternalIP => "Remove the address from spec.externalIPs of that Service, or share it by listing "
            + "it in spec.externalIPs of both Services.",
        OtherUseKind.Ingress => "Set another address in the Helm value ingress.service.loadBalancerIPs.",
        _ => "Give each load balancer its own addresses.",
    };

    /// <summary>Describes this use of an address for a message.</summary>
    public string Describe(IpAddress address) => Kind switch
    {
        OtherUseKind.ExternalIP => $"{address} is in spec.externalIPs of Service {Service}",
        OtherUseKind.Ingress => $"{address} is reserved for Clarion's Ingress in namespace {Service.Namespace}",
        _ => $"{address} is in use by Service {Service}, which this controller does not manage",
    };
}

/// <summary>Identifies where an <see cref="OtherUse"/> was found.</summary>
internal enum OtherUseKind
{
    /// <summary>The address is in the status of a Service that this controller does not manage.</summary>
    UnmanagedService,

    /// <summary>The address is in <c>spec.externalIPs</c> of a Service of any type.</summary>
    ExternalIP,

    /// <summary>The address is reserved by <see cref="IngressAddressesReserved"/>.</summary>
    Ingress,
}
