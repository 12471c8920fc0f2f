using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>Reads the properties of a Service that determine its defaults and allocations.</summary>
internal static class ServiceProperties
{
    public static string GetServiceType(JsonObject service) =>
        service.GetObject("spec").GetString("type") ?? "ClusterIP";

    public static bool IsLoadBalancer(JsonObject service) => GetServiceType(service) == "LoadBalancer";

    public static bool HasClusterIPs(JsonObject service) =>
        GetServiceType(service) is "ClusterIP" or "NodePort" or "LoadBalancer";

    public static bool IsHeadless(JsonObject service) => service.GetObject("spec").GetString("clusterIP") == "None";

    /// <summary>Returns whether the Service type supports node ports.</summary>
    public static bool SupportsNodePorts(JsonObject service) => GetServiceType(service) is "NodePort" or "LoadBalancer";

    /// <summary>Returns whether a node port must be allocated for every port that has none.</summary>
    public static bool NeedsNodePorts(JsonObject service) => GetServiceType(service) == "NodePort"
        || (IsLoadBalancer(service) && service.GetObject("spec").GetBoolean("allocateLoadBalancerNodePorts") != false);

    public static bool NeedsHealthCheckNodePort(JsonObject service) => IsLoadBalancer(service)
        && service.GetObject("spec").GetString("externalTrafficPolicy") == "Local";

    /// <summary>Returns whether the Service is reachable from outside the cluster.</summary>
    public static bool IsExternallyAccessible(JsonObject service) => SupportsNodePorts(service)
        || (GetServiceType(service) == "ClusterIP"
            && service.GetObject("spec").GetArray("externalIPs") is { Count: > 0 });

    /// <summary>Returns the cluster IPs of the Service, excluding <c>None</c>.</summary>
    public static IEnumerable<IpAddress> GetClusterIPs(JsonObject? service) =>
        service.GetObject("spec").GetArray("clusterIPs").EnumerateStrings()
            .Where(text => IpAddress.TryParse(text, out _))
            .Select(IpAddress.ParseOrThrow);

    /// <summary>Returns the distinct node ports of the Service, including its health check node port.</summary>
    public static IEnumerable<int> GetNodePorts(JsonObject? service)
    {
        var spec = service.GetObject("spec");
        return spec.GetArray("ports").EnumerateObjects().Select(port => port.GetInt64("nodePort"))
            .Append(spec.GetInt64("healthCheckNodePort"))
            .Where(port => port is > 0 and <= 65535).Select(port => (int)port!.Value).Distinct();
    }
}
