using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Inputs;

/// <summary>Changes of the API's objects as what placement is told, in the roles and in a dry run.</summary>
/// <param name="LoadBalancerClass">Only Services of this class count; empty: those without one.</param>
/// <param name="Eligibility">Which nodes count.</param>
public sealed record PlacementInputs(string LoadBalancerClass, EligibilityOptions Eligibility)
{
    public PlacementInput Of(in ObjectChange<Node> change) => change.After is { } node
        ? new PlacementInput.NodeSeen(FactsReader.Read(node, Eligibility))
        : new PlacementInput.NodeGone(new(change.Key.Name));

    public PlacementInput Of(in ObjectChange<Service> change) => change.After is { } service
        ? Of(service, ServiceParser.Parse(service))
        : new PlacementInput.ServiceGone(new(change.Key.Namespace, change.Key.Name));

    /// <param name="request">The Service, parsed.</param>
    public PlacementInput Of(Service service, ServiceRequest request) =>
        FactsReader.Read(service, request, LoadBalancerClass) is { } facts
            ? new PlacementInput.ServiceSeen(facts)
            : new PlacementInput.ServiceGone(request.Name);

    /// <param name="now">Tells how old the pod's condition is.</param>
    public static PlacementInput Of(in ObjectChange<Pod> change, DateTimeOffset now) =>
        change.After is { } pod && FactsReader.Read(pod, now) is { } facts
            ? new PlacementInput.SpeakerPodSeen(facts)
            : new PlacementInput.SpeakerPodGone(change.Key.Name);

    /// <summary>Two where the slice went from one Service to another, none where it belongs to no Service.</summary>
    public static IEnumerable<PlacementInput> Of(ObjectChange<EndpointSlice> change)
    {
        var facts = change.After is { } after ? FactsReader.Read(after) : null;
        if (change.Before is { } before && FactsReader.ServiceOf(before) is { } service && service != facts?.Service)
            yield return new PlacementInput.EndpointsGone(service, change.Key.Name);
        if (facts is not null)
            yield return new PlacementInput.EndpointsSeen(facts);
    }
}
