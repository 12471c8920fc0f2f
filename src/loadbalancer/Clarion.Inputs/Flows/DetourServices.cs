using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Flows.Detours;
using Clarion.Flows.Planning;
using Clarion.Model.Services;

namespace Clarion.Inputs.Flows;

/// <summary>Reads Services and EndpointSlices as kube-proxy does, as the input of a <see cref="DetourPlan"/>.</summary>
public static class DetourServices
{
    private const string ZoneLabel = "topology.kubernetes.io/zone";

    /// <summary>Returns the setting because of which a Service never gets a detour, or null if it has none.</summary>
    public static string? FindExemption(Service service)
    {
        if (service.Spec.ExternalTrafficPolicy == nameof(ExternalTrafficPolicy.Local))
            return "externalTrafficPolicy: Local";
        if (service.Spec.SessionAffinity == "ClientIP")
            return "sessionAffinity: ClientIP";
        if (FlowServices.IsOptedIn(service))
            return "stable flows";
        return HasOtherProxy(service) ? $"the label {Service.ProxyNameLabel}" : null;
    }

    public static string? ReadZone(Node? node) => node?.Metadata.Labels?.GetValueOrDefault(ZoneLabel);

    /// <summary>Returns the TCP and UDP ports of the managed Services that have no exemption.</summary>
    public static IEnumerable<DetourPort> Read(
        IEnumerable<Service> services, IEnumerable<EndpointSlice> slices, string loadBalancerClass)
    {
        var slicesByService = slices.Where(slice => !HasOtherProxy(slice)).ToLookup(FactsReader.GetServiceName);
        var listeners =
            from service in services
            where service.Spec.Type == "LoadBalancer"
            from address in GetProxiedAddresses(service)
            from port in service.Spec.Ports ?? []
            where GetProtocol(port.Protocol) != IpProtocol.None
            group (service, address, port) by (address, GetProtocol(port.Protocol), port.Port);
        foreach (var claimants in listeners)
        {
            // If two Services have the same IP and port, it is unknown which of them kube-proxy serves.
            if (claimants.ToList() is not [var (service, address, port)]
                || !ServiceParser.IsManaged(service, loadBalancerClass) || FindExemption(service) is not null)
                continue;
            var endpoints = slicesByService[new ServiceName(service.Metadata.Namespace ?? "", service.Metadata.Name)]
                .SelectMany(slice => GetReadyEndpoints(slice, port, address.Family));
            yield return new DetourPort(address, GetProtocol(port.Protocol), (ushort)port.Port, [.. endpoints])
            {
                SourceRanges = FlowServices.ReadSourceRanges(service),
            };
        }
    }

    private static bool HasOtherProxy(Api.Meta.IObject item) =>
        item.Metadata.Labels?.ContainsKey(Service.ProxyNameLabel) == true;

    /// <summary>Returns the load balancer IPs for which kube-proxy has rules.</summary>
    private static IEnumerable<IpAddress> GetProxiedAddresses(Service service)
    {
        var clusterIps = IpAddress.ParseDistinct(service.Spec.ClusterIPs ?? []);
        var ingresses = (service.Status.LoadBalancer.Ingress ?? []).Where(ingress => ingress.IpMode is null or "VIP");
        return IpAddress.ParseDistinct(ingresses.Select(ingress => ingress.Ip))
            .Where(address => clusterIps.Any(clusterIp => clusterIp.Family == address.Family));
    }

    private static IEnumerable<DetourEndpoint> GetReadyEndpoints(EndpointSlice slice, ServicePort port, IpFamily family)
    {
        var target = slice.Ports?.FirstOrDefault(candidate => (candidate.Name ?? "") == (port.Name ?? "")
            && GetProtocol(candidate.Protocol) == GetProtocol(port.Protocol));
        if (slice.AddressType != $"{family}" || target?.Port is not (> 0 and <= ushort.MaxValue and var targetPort))
            return [];

        return
            from endpoint in slice.Endpoints ?? []
            where endpoint.Conditions?.Ready != false
            from address in IpAddress.ParseDistinct(endpoint.Addresses?.Take(1) ?? [])
            where address.Family == family
            select new DetourEndpoint(
                endpoint.NodeName is { } node ? new NodeName(node) : null, address, (ushort)targetPort)
            {
                NodeHints = GetNames(endpoint.Hints?.ForNodes),
                ZoneHints = GetNames(endpoint.Hints?.ForZones),
            };
    }

    private static string[] GetNames(IReadOnlyList<EndpointHint>? hints) =>
        hints is null ? [] : [.. hints.Select(hint => hint.Name ?? "")];

    private static IpProtocol GetProtocol(string? name) => name switch
    {
        null or "TCP" => IpProtocol.Tcp,
        "UDP" => IpProtocol.Udp,
        _ => IpProtocol.None,
    };
}
