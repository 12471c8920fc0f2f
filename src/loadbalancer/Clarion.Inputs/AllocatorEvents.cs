using Clarion.Api.Core;
using Clarion.Ipam;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Primitives.Selectors;

namespace Clarion.Inputs;

/// <summary>Converts Kubernetes object changes to allocator events, for the controller and for dry runs.</summary>
public static class AllocatorEvents
{
    /// <param name="loadBalancerClass">
    /// The class of the Services to manage. Empty selects Services without a class.
    /// </param>
    public static AllocatorEvent FromChange(in ObjectChange<Service> change, string loadBalancerClass) =>
        change.After is { } service
            ? FromService(service, ServiceParser.Parse(service), loadBalancerClass)
            : new ServiceDeleted(new ServiceName(change.Key.Namespace, change.Key.Name));

    /// <param name="request">The parsed Service.</param>
    /// <param name="loadBalancerClass">
    /// The class of the Services to manage. Empty selects Services without a class.
    /// </param>
    public static AllocatorEvent FromService(Service service, ServiceRequest request, string loadBalancerClass) =>
        service.Metadata.Unreadable is null
            && (ServiceParser.IsManaged(service, loadBalancerClass) || WasManaged(request))
            ? new ServiceChanged(request)
            : new UnmanagedServiceChanged(request.Name, request.AssignedAddresses)
            {
                ExternalAddresses = request.ExternalAddresses,
            };

    /// <summary>
    /// Returns whether Clarion used to manage a Service. A Service that is no longer of type LoadBalancer loses its
    /// <c>loadBalancerClass</c> but still has Clarion's AddressAllocated condition.
    /// </summary>
    private static bool WasManaged(ServiceRequest request) => !request.IsLoadBalancer && request.HasAllocationCondition;

    public static AllocatorEvent FromChange(in ObjectChange<Namespace> change) => change.After is { } ns
        ? new NamespaceChanged(change.Key.Name, LabelSet.From(ns.Metadata.Labels))
        : new NamespaceDeleted(change.Key.Name);
}
