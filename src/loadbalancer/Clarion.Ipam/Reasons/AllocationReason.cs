using Clarion.Model.Hosts;

namespace Clarion.Ipam.Reasons;

/// <summary>
/// Identifies the result of allocating addresses to a Service. The names are stable reason codes, and
/// <see cref="AllocationReasons"/> has their messages.
/// </summary>
public enum AllocationReason
{
    Allocated,
    NotLoadBalancer,
    AssignedByCilium,
    NoClusterIPs,
    DualStackUnavailable,
    InvalidRequest,
    WrongFamily,
    NoPools,
    PoolMissing,
    NoMatchingPool,
    PoolExhausted,
    UnknownPool,
    PoolOnStandby,
    PoolInvalid,
    PoolNotAllowed,
    AddressNotInPool,
    AddressInOtherPool,
    AddressAvoided,
    AddressReserved,
    AddressInUse,
}

/// <summary>Provides the message and the fix for each <see cref="AllocationReason"/>.</summary>
public static class AllocationReasons
{
    public static readonly ReasonCatalog<AllocationReason> Catalog = new(GetText);

    private static (string Sentence, string Remedy) GetText(AllocationReason reason) => reason switch
    {
        AllocationReason.Allocated => (
            "The Service has a load balancer IP.",
            "No action needed."),
        AllocationReason.NotLoadBalancer => (
            "The Service is not of type LoadBalancer, so it has no load balancer IP.",
            "Set spec.type to LoadBalancer if the Service needs one."),
        AllocationReason.AssignedByCilium => (
            "Cilium has assigned an IP that is in none of Clarion's pools, so Clarion leaves the Service to Cilium.",
            "No action needed. To move the Service to Clarion, follow "
            + "https://clarion-lb.dev/guides/migrate-from-cilium/."),
        AllocationReason.NoClusterIPs => (
            "The Service has no ClusterIP, so its IP family is unknown.",
            "Remove \"clusterIP: None\", because a LoadBalancer Service cannot be headless."),
        AllocationReason.DualStackUnavailable => (
            "The Service requires dual stack but has only one ClusterIP.",
            "Enable dual stack in the cluster, or set spec.ipFamilyPolicy to PreferDualStack."),
        AllocationReason.InvalidRequest => (
            "The Service's address request is invalid.",
            "Correct the annotation or field on the Service."),
        AllocationReason.WrongFamily => (
            "The requested addresses or the requested pool do not match the IP families of the Service's "
            + "ClusterIPs.",
            "Request a pool or addresses with each ClusterIP family, or change spec.ipFamilies."),
        AllocationReason.NoPools => (
            "No IPAddressPool exists.",
            "Set the Helm value addresses, or create an IPAddressPool in Clarion's namespace."),
        AllocationReason.NoMatchingPool => (
            "No auto-assign pool matches the Service and its IP families.",
            "Check autoAssign and serviceAllocation on the pools, or create a pool with the Service's IP families."),
        AllocationReason.PoolExhausted => (
            "The requested pool, or every pool that the Service can use, is full.",
            "Add addresses to a pool or delete unused Services. An address is assigned as soon as one is free."),
        AllocationReason.UnknownPool => (
            "The requested pool does not exist.",
            "Create the pool, or correct the metallb.io/address-pool annotation."),
        AllocationReason.PoolInvalid => (
            "The pool that the Service needs, or the ConfigMap that defines it, is invalid and assigns no new "
            + "addresses.",
            "Fix the error shown in the pool's Valid condition or in the Events of the pool or ConfigMap."),
        AllocationReason.PoolNotAllowed => (
            "The requested pool is reserved for other Services.",
            "Request another pool, or change the pool's serviceAllocation."),
        _ => GetRemainingText(reason),
    };

    private static (string Sentence, string Remedy) GetRemainingText(AllocationReason reason) => reason switch
    {
        AllocationReason.PoolMissing => (
            "The pool of the Service's previous IP is missing or invalid. After a reinstallation, the Service waits "
            + "up to five minutes for that pool before it gets another IP.",
            "Create a pool that contains the previous IP, or request another pool with the metallb.io/address-pool "
            + "annotation to get a new IP without waiting."),
        AllocationReason.PoolOnStandby => (
            "The requested pool is on standby, because an older pool has the same addresses.",
            "Delete the older pool to complete the rename."),
        AllocationReason.AddressReserved => (
            "The requested address is a node's InternalIP, a gateway or an address of the API server.",
            $"Request another address. {HostAddress.HowToAllow}"),
        AllocationReason.AddressNotInPool => (
            "The requested address is not in any pool.",
            "Request an address from an existing pool, or add it to a pool or to the Helm value \"addresses\"."),
        AllocationReason.AddressInOtherPool => (
            "The requested addresses are in different pools, or not in the requested pool.",
            "Request addresses from a single pool, and remove any conflicting metallb.io/address-pool annotation."),
        AllocationReason.AddressAvoided => (
            "The requested address ends in .0 or .255, and its pool sets avoidBuggyIPs.",
            "Request another address, or set the pool's avoidBuggyIPs to false."),
        AllocationReason.AddressInUse => (
            "The requested address is in use by another Service.",
            "Request another address, or share it by giving both Services the same metallb.io/allow-shared-ip "
            + "annotation and different ports. With externalTrafficPolicy Local, they also need the same selector."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no message."),
    };
}
