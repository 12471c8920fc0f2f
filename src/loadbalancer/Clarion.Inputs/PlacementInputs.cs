using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Inputs;

/// <summary>Converts Kubernetes object changes to placement inputs, for the components and for dry runs.</summary>
/// <param name="LoadBalancerClass">The class of the Services to manage. Empty selects Services without a class.</param>
/// <param name="Eligibility">The options that determine which nodes may announce.</param>
public sealed record PlacementInputs(string LoadBalancerClass, EligibilityOptions Eligibility)
{
    public PlacementInput FromChange(in ObjectChange<Node> change) => change.After is { } node
        ? new PlacementInput.NodeUpdated(FactsReader.Read(node, Eligibility))
        : new PlacementInput.NodeRemoved(new NodeName(change.Key.Name));

    public PlacementInput FromChange(in ObjectChange<Service> change) => change.After is { } service
        ? FromService(service, ServiceParser.Parse(service))
        : new PlacementInput.ServiceRemoved(new ServiceName(change.Key.Namespace, change.Key.Name));

    /// <param name="request">The parsed Service.</param>
    public PlacementInput FromService(Service service, ServiceRequest request) =>
        !CiliumAddresses.HasUnadopted(request) && FactsReader.Read(service, request, LoadBalancerClass) is { } facts
            ? new PlacementInput.ServiceUpdated(facts)
            : new PlacementInput.ServiceRemoved(request.Name);

    /// <param name="now">The current time, used to compute the age of the pod's Ready condition.</param>
    public static PlacementInput FromChange(in ObjectChange<Pod> change, DateTimeOffset now) =>
        change.After is { } pod && FactsReader.Read(pod, now) is { } facts
            ? new PlacementInput.SpeakerPodUpdated(facts)
            : new PlacementInput.SpeakerPodRemoved(change.Key.Name);

    /// <summary>
    /// Returns two inputs if the slice moved from one Service to another, and none if it never belonged to a Service.
    /// </summary>
    public static IEnumerable<PlacementInput> FromChange(ObjectChange<EndpointSlice> change)
    {
        var facts = change.After is { } after ? FactsReader.Read(after) : null;
        if (change.Before is { } before && FactsReader.GetServiceName(before) is { } service
            && service != facts?.Service)
            yield return new PlacementInput.EndpointsRemoved(service, change.Key.Name);
        if (facts is not null)
            yield return new PlacementInput.EndpointsUpdated(facts);
    }
}
