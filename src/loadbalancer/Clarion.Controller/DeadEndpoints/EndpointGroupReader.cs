using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Inputs;
using Clarion.Model.Services;
using Clarion.Placement.DeadEndpoints;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>
/// Converts the cached EndpointSlices to the planner's groups. The slices name the pods, so the controller needs no
/// cluster-wide watch on pods.
/// </summary>
internal sealed class EndpointGroupReader(
    ControllerInformers informers, GatewayBackendInformers gateways, string lbClass)
{
    /// <summary>
    /// Returns at least the groups that have an endpoint on a selected node. The caches are read when the result is
    /// enumerated.
    /// </summary>
    public IEnumerable<EndpointGroup> Read(Func<NodeName, bool> isSelected)
    {
        // The EndpointSlices of Gateways do not name their pods, but all Gateways share the same proxies.
        yield return new EndpointGroup(
            "the Gateway proxy DaemonSet", IsServedByClarion: true,
            [.. gateways.Proxies.Store.Objects.Select(ReadProxy)]);

        var gatewayBackends = gateways.GetBackendServices();
        var services = informers.Services.Store;
        var slicesByGroup = informers.EndpointSlices.Store.Objects
            .Where(slice => (slice.Endpoints ?? []).Any(
                endpoint => ToNodeName(endpoint.NodeName) is { } node && isSelected(node)))
            .Select(FactsReader.GetServiceName).OfType<ServiceName>().Distinct()
            .SelectMany(informers.GetSlices)
            .GroupBy(slice => (Service: GetServiceKey(slice), slice.AddressType));
        foreach (var slices in slicesByGroup)
        {
            // With publishNotReadyAddresses, the readiness of the pods has no effect on the endpoints.
            var key = slices.Key.Service;
            if (!services.TryGet(key, out var service) || service.Spec.PublishNotReadyAddresses == true)
                continue;
            var isManaged = service.Spec.Type == "LoadBalancer" && ServiceParser.IsManaged(service, lbClass)
                && !CiliumAddresses.HasUnadopted(ServiceParser.Parse(service));
            var endpoints = slices.SelectMany(slice => slice.Endpoints ?? []);
            yield return new EndpointGroup(
                $"Service {key}", isManaged || gatewayBackends.Contains(key),
                [.. endpoints.Select(endpoint => ReadEndpoint(endpoint, key.Namespace))]);
        }
    }

    private static ObjectKey GetServiceKey(EndpointSlice slice) => new(
        slice.Metadata.Key.Namespace, slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) ?? "");

    private static GroupEndpoint ReadEndpoint(Endpoint endpoint, string ns)
    {
        // Users can write EndpointSlices, so a reference to a pod in another namespace is not trusted.
        PodIdentity? pod = null;
        if (endpoint.TargetRef is { Kind: "Pod", Uid: { } uid } target && (target.Namespace ?? ns) == ns)
            pod = new PodIdentity(ns, target.Name, uid);
        return new GroupEndpoint(pod, ToNodeName(endpoint.NodeName), IsReady: endpoint.Conditions?.Ready != false);
    }

    private static GroupEndpoint ReadProxy(Pod pod) => new(
        new PodIdentity(pod.Metadata.Key.Namespace, pod.Metadata.Name, pod.Metadata.Uid ?? ""),
        ToNodeName(pod.Spec.NodeName), PodReadinessWriter.IsReady(pod));

    private static NodeName? ToNodeName(string? name) => name is null ? null : new NodeName(name);
}
