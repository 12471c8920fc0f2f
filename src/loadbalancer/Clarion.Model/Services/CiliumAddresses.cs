using Clarion.Api.Core;
using Clarion.Model.Tracking;

namespace Clarion.Model.Services;

/// <summary>
/// Decides which Services Clarion leaves to Cilium's LB IPAM, which also handles Services without a class. Cilium
/// restores its IP at once, so replacing that IP would only interrupt the Service again and again.
/// </summary>
public static class CiliumAddresses
{
    /// <summary>The field manager with which Cilium's operator writes the status of a Service.</summary>
    public const string FieldManager = "cilium-operator-lb-ipam";

    /// <summary>Returns whether Cilium was the last to change the IPs in the Service's status.</summary>
    public static bool AreInStatus(Service service) => service.Metadata.IngressManager == FieldManager;

    /// <summary>
    /// Returns whether Cilium has assigned an IP outside Clarion's pools, and the Service requests neither one of those
    /// pools nor an IP in one. The status has one writer, so one such IP decides for both IP families.
    /// </summary>
    public static bool IsLeftToCilium(ServiceRequest request, Configuration configuration) =>
        request is { IsLoadBalancer: true, IsStatusFromCilium: true }
        && GetAddressesInPools(request, configuration).Length < request.AssignedAddresses.Length
        && !RequestsPool(request, configuration);

    /// <summary>
    /// Returns those of the IPs from Cilium that are in Clarion's pools. The ranges of an invalid pool may be unknown,
    /// so that pool only keeps the IPs that Clarion has adopted.
    /// </summary>
    public static ImmutableArray<IpAddress> GetAddressesInPools(ServiceRequest request, Configuration configuration) =>
    [
        .. request.AssignedAddresses.Where(address => configuration.FindPoolRange(address) is not null
            || (IsAdopted(address, request) && configuration.FindPool(address, request.RecordedPool) is not null)),
    ];

    /// <summary>
    /// Returns whether Cilium has written IPs that the controller has not adopted into a pool. Speakers ignore such a
    /// Service, so that it cannot inherit the announcement of an invalid pool or of a deleted advertisement.
    /// </summary>
    public static bool HasUnadopted(ServiceRequest request) =>
        request.IsStatusFromCilium && !AreAllAdopted(request);

    private static bool AreAllAdopted(ServiceRequest request) =>
        request.AssignedAddresses.All(address => IsAdopted(address, request));

    private static bool IsAdopted(IpAddress address, ServiceRequest request) =>
        request.Record.Pool is not null && request.Record.Contains(address);

    private static bool RequestsPool(ServiceRequest request, Configuration configuration)
    {
        var merged = request.ForeignRequest?.MergeInto(request) ?? request;
        return merged.RequestedAddresses.Any(address => configuration.FindPoolRange(address) is not null)
            || configuration.Pools.Any(pool => pool.Name == request.RequestedPool);
    }
}
