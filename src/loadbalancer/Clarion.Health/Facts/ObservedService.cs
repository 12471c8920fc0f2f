using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;

namespace Clarion.Health.Facts;

/// <summary>A managed LoadBalancer Service, as the health rules see it.</summary>
public sealed class ObservedService(ManagedService service, ClusterState cluster, Lazy<NodeClasses> nodes)
{
    public ServiceName Name => service.Request.Name;

    public Service Resource => service.Resource;

    public ServiceRequest Request => service.Request;

    /// <inheritdoc cref="ManagedService.HasNewAddresses"/>
    public bool HasNewAddresses => service.HasNewAddresses;

    /// <summary>Whether <c>spec.externalTrafficPolicy</c> is Local.</summary>
    public bool IsLocal => Resource.Spec.ExternalTrafficPolicy == nameof(ExternalTrafficPolicy.Local);

    /// <summary>The advertisements and nodes that may announce the Service. It requires a Service with an IP.</summary>
    public ServiceEligibility Eligibility => field ??= new ServiceEligibility(cluster, Name, nodes);

    /// <summary>Returns the endpoints that can receive traffic for an IP of the given family, ready or not.</summary>
    public IEnumerable<Endpoint> GetEndpoints(IpFamily family) => service.Slices
        .Where(slice => slice.AddressType is null || slice.AddressType == family.ToString())
        .SelectMany(slice => slice.Endpoints ?? []);
}
