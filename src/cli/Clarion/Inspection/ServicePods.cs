using Clarion.Api.Apps;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Inputs;
using Clarion.Model.Services;

namespace Clarion.Inspection;

/// <summary>Looks up the endpoints and the workloads behind Services.</summary>
/// <param name="workloads">The Deployments and StatefulSets, or null if they could not be listed.</param>
internal sealed class ServicePods(
    IEnumerable<Service> services,
    IEnumerable<EndpointSlice> slices,
    IEnumerable<(string Kind, ScalableWorkload Object)>? workloads)
{
    private readonly ILookup<ObjectKey, Service> services = services.ToLookup(service => service.Metadata.Key);

    private readonly ILookup<ServiceName?, EndpointSlice> slices =
        slices.ToLookup(slice => FactsReader.GetServiceName(slice));

    private readonly ILookup<string?, (string Kind, ScalableWorkload Object)> workloads =
        (workloads ?? []).ToLookup(workload => workload.Object.Metadata.Namespace);

    public bool KnowsWorkloads { get; } = workloads is not null;

    /// <summary>Returns whether a Service has a selector, and no endpoints except for terminating ones.</summary>
    public bool HasNoPods(ObjectKey service) => FindSelector(service) is not null && GetSlices(service)
        .SelectMany(slice => slice.Endpoints ?? []).All(endpoint => endpoint.Conditions?.Terminating == true);

    public IEnumerable<EndpointSlice> GetSlices(ObjectKey service) =>
        slices[new ServiceName(service.Namespace, service.Name)];

    /// <summary>Returns the Service's selector, or null if it has none or the Service was not listed.</summary>
    public IReadOnlyDictionary<string, string>? FindSelector(ObjectKey service) =>
        services[service].FirstOrDefault()?.Spec.Selector is { Count: > 0 } selector ? selector : null;

    /// <summary>Returns the port of a backend, or null if it does not exist or the Service was not listed.</summary>
    public ServicePort? FindPort(BackendId backend) =>
        services[new ObjectKey(backend.Service.Namespace, backend.Service.Name)]
            .SelectMany(service => service.Spec.Ports ?? []).FirstOrDefault(port => port.Port == backend.ServicePort);

    /// <inheritdoc cref="Service.IsGenerated"/>
    public bool IsGenerated(ObjectKey service) => services[service].Any(item => item.IsGenerated());

    /// <summary>Returns the known Deployments and StatefulSets whose pods the Service would select.</summary>
    public List<(ObjectId Id, int Replicas)> FindWorkloads(ObjectKey service) =>
    [
        .. from workload in workloads[service.Namespace]
           let labels = workload.Object.Spec?.Template?.Metadata?.Labels
           where FindSelector(service)?.All(term => labels?.GetValueOrDefault(term.Key) == term.Value) == true
           select (workload.Object.Metadata.Key.ToObjectId(workload.Kind), workload.Object.Spec?.Replicas ?? 1),
    ];

    /// <summary>Returns whether a Service has no pods because all of its workloads are scaled to zero.</summary>
    public bool IsScaledToZero(ObjectKey service) => HasNoPods(service)
        && FindWorkloads(service) is { Count: > 0 } found && found.TrueForAll(workload => workload.Replicas == 0);
}
