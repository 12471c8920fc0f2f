using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Health.Layer2;
using Clarion.Inputs.Flows;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Inputs;

/// <summary>Builds the input of <see cref="HealthEvaluator"/> for the controller and the CLI.</summary>
public static class HealthInputReader
{
    /// <param name="loadBalancerClass">The class of the managed Services. Empty selects those without a class.</param>
    /// <param name="services">The Services. Those that Clarion does not manage are ignored.</param>
    /// <param name="speakerPods">The speaker pods, without the pods of the other components.</param>
    public static HealthInput Read(
        Configuration configuration,
        string loadBalancerClass,
        IEnumerable<Service> services,
        IEnumerable<EndpointSlice> slices,
        IReadOnlyList<Node> nodes,
        IReadOnlyList<Pod> speakerPods,
        IReadOnlyList<SpeakerReport> reports)
    {
        var slicesByService = slices.ToLookup(FactsReader.GetServiceName);
        var managed = services
            .Select(service => ReadService(service, configuration, loadBalancerClass, name => slicesByService[name]))
            .OfType<ManagedService>().ToList();
        var eligibility = EligibilityOptions.FromPods(speakerPods);
        var cluster = ClusterState.Create(
        [
            new PlacementInput.ConfigurationUpdated(configuration),
            ReportedNetwork.ToPlacementInput(reports),
            .. nodes.Select(node => new PlacementInput.NodeUpdated(FactsReader.Read(node, eligibility))),
            .. GetPlacementInputs(managed),
        ]);
        var flowServices = FlowServices.Read(
            managed.Select(service => service.Resource), managed.SelectMany(service => service.Slices),
            loadBalancerClass);
        return new HealthInput(cluster)
        {
            Services = managed,
            Nodes = nodes,
            SpeakerPods = speakerPods,
            Reports = reports,
            FlowServices = flowServices,
            FlowNodes = flowServices.Count > 0 ? new FlowNodes(speakerPods, []).GetReadyNodes(nodes) : [],
        };
    }

    /// <summary>
    /// Parses a Service. Returns null unless it is a LoadBalancer of the given class that is not left to Cilium.
    /// </summary>
    public static ManagedService? ReadService(
        Service service,
        Configuration configuration,
        string loadBalancerClass,
        Func<ServiceName, IEnumerable<EndpointSlice>> getSlices)
    {
        if (service.Spec.Type != "LoadBalancer" || !ServiceParser.IsManaged(service, loadBalancerClass))
            return null;
        var request = ServiceParser.Parse(service);
        return CiliumAddresses.IsLeftToCilium(request, configuration)
            ? null
            : new ManagedService(service, request, [.. getSlices(request.Name)]);
    }

    /// <summary>Returns the placement facts of Services and their endpoints.</summary>
    internal static IEnumerable<PlacementInput> GetPlacementInputs(IEnumerable<ManagedService> services)
    {
        foreach (var (service, request, slices) in services)
        {
            foreach (var slice in slices)
                yield return new PlacementInput.EndpointsUpdated(FactsReader.Read(slice)!);
            if (FactsReader.Read(service, request, service.Spec.LoadBalancerClass ?? "") is { } facts)
                yield return new PlacementInput.ServiceUpdated(facts);
        }
    }

    /// <summary>Returns the value of <see cref="HealthInput.DeadEndpointRemovers"/> for Clarion's pods.</summary>
    public static IReadOnlyList<Pod> SelectDeadEndpointRemovers(IEnumerable<Pod> pods) =>
        [.. pods.Where(pod => ComponentContainer.HasFlag(pod, "--remove-dead-endpoints"))];
}
