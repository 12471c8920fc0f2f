using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Ipam;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Selectors;
using Clarion.Model.Services;

namespace Clarion.Inputs;

/// <summary>Changes of the API's objects as what the allocator is told, in the controller and in a dry run.</summary>
public static class AllocatorEvents
{
    /// <param name="loadBalancerClass">Only Services of this class are ours; empty: those without one.</param>
    public static AllocatorEvent Of(in ObjectChange<Service> change, string loadBalancerClass) =>
        change.After is { } service
            ? Of(service, ServiceParser.Parse(service), loadBalancerClass)
            : new ServiceDeleted(new(change.Key.Namespace, change.Key.Name));

    /// <param name="request">The Service, parsed.</param>
    /// <param name="loadBalancerClass">As above.</param>
    public static AllocatorEvent Of(Service service, ServiceRequest request, string loadBalancerClass) =>
        service.Metadata.Unreadable is null && (ServiceParser.IsOurs(service, loadBalancerClass) || WasOurs(service))
            ? new ServiceChanged(request)
            : new OtherServiceChanged(request.Name, request.HeldAddresses);

    /// <summary>One that is no load balancer any more has lost its class too, and still shows our condition.</summary>
    private static bool WasOurs(Service service) => service.Spec.Type != "LoadBalancer"
        && service.Status.Conditions?.Any(condition => condition.Type == ConditionTypes.AddressAllocated) == true;

    public static AllocatorEvent Of(in ObjectChange<Namespace> change) => change.After is { } present
        ? new NamespaceChanged(change.Key.Name, LabelSet.Of(present.Metadata.Labels))
        : new NamespaceDeleted(change.Key.Name);
}
