using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>
/// Applies the Service defaults that depend on the Service type.
/// <see cref="Clarion.EmbeddedApiServer.Services.ServiceNetworkAllocator"/> allocates cluster IPs and node ports, and
/// sets the fields that depend on the cluster's IP families.
/// </summary>
internal static class ServiceDefaults
{
    private const int DefaultAffinityTimeoutSeconds = 10800;

    public static void ApplyDefaults(JsonObject service)
    {
        var spec = service.GetOrAddObject("spec");
        if (spec.GetArray("clusterIPs") is { Count: 0 })
            spec.Remove("clusterIPs");
        if (spec.GetString("clusterIP") is { } primaryClusterIP)
            spec.SetDefault("clusterIPs", new JsonArray(primaryClusterIP));
        if (spec.GetString("sessionAffinity") == "ClientIP")
            spec.GetOrAddObject("sessionAffinityConfig").GetOrAddObject("clientIP").SetDefault(
                "timeoutSeconds", DefaultAffinityTimeoutSeconds);
        else
            spec.Remove("sessionAffinityConfig");
        foreach (var port in spec.GetArray("ports").EnumerateObjects())
            ApplyPortDefaults(port);
        if (ServiceProperties.IsExternallyAccessible(service))
            spec.SetDefault("externalTrafficPolicy", "Cluster");
        if (ServiceProperties.HasClusterIPs(service))
            spec.SetDefault("internalTrafficPolicy", "Cluster");
        if (ServiceProperties.IsLoadBalancer(service))
            spec.SetDefault("allocateLoadBalancerNodePorts", true);
        foreach (var entry in service.GetObject("status").GetObject("loadBalancer").GetArray("ingress")
            .EnumerateObjects())
        {
            if (entry.GetString("ip") is not null)
                entry.SetDefault("ipMode", "VIP");
        }
    }

    public static IEnumerable<string> GetWarnings(JsonObject service)
    {
        var spec = service.GetObject("spec");
        if (spec.GetArray("externalIPs") is { Count: > 0 })
            yield return "spec.externalIPs is deprecated and may no longer be implemented in some clusters";
        if (spec.GetString("trafficDistribution") == "PreferClose")
            yield return "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"";
    }

    private static void ApplyPortDefaults(JsonObject port)
    {
        if (port.GetInt64("nodePort") is 0)
            port.Remove("nodePort");
        if (port.GetInt64("targetPort") is 0)
            port.Remove("targetPort");
        if (port["port"] is { } number)
            port.SetDefault("targetPort", number.DeepClone());
    }

    /// <summary>
    /// Restores allocated values that an update omitted, using the stored Service. Clears the fields that do not apply
    /// to the new Service type, unless the update changed those fields.
    /// </summary>
    public static void PrepareForUpdate(JsonObject service, JsonObject stored)
    {
        var spec = service.GetOrAddObject("spec");
        var oldSpec = stored.GetObject("spec") ?? [];
        if (ServiceProperties.HasClusterIPs(stored) && ServiceProperties.HasClusterIPs(service))
            PreserveClusterIPs(spec, oldSpec);
        else if (ServiceProperties.HasClusterIPs(stored))
            DropIfUnchanged(
                spec, oldSpec, "clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "internalTrafficPolicy");
        if (ServiceProperties.SupportsNodePorts(stored) && ServiceProperties.SupportsNodePorts(service))
            PreserveNodePorts(spec, oldSpec);
        else if (ServiceProperties.SupportsNodePorts(stored))
            DropNodePorts(spec, oldSpec);
        if (ServiceProperties.NeedsHealthCheckNodePort(stored) && !ServiceProperties.NeedsHealthCheckNodePort(service))
            DropIfUnchanged(spec, oldSpec, "healthCheckNodePort");
        else if (ServiceProperties.NeedsHealthCheckNodePort(stored)
            && spec.GetInt64("healthCheckNodePort") is null or 0)
            spec.CopyFrom(oldSpec, "healthCheckNodePort");
        if (ServiceProperties.IsLoadBalancer(stored) && !ServiceProperties.IsLoadBalancer(service))
        {
            DropIfUnchanged(spec, oldSpec, "allocateLoadBalancerNodePorts", "loadBalancerClass");
            service.GetOrAddObject("status")["loadBalancer"] = new JsonObject();
        }

        if (ServiceProperties.IsExternallyAccessible(stored) && !ServiceProperties.IsExternallyAccessible(service))
            DropIfUnchanged(spec, oldSpec, "externalTrafficPolicy");
    }

    private static void PreserveClusterIPs(JsonObject spec, JsonObject oldSpec)
    {
        var isListUnchanged = JsonNode.DeepEquals(spec["clusterIPs"], oldSpec["clusterIPs"]);
        if (spec.GetString("clusterIP") is not { } primaryClusterIP)
            spec.CopyFrom(oldSpec, "clusterIP");
        else if (primaryClusterIP != oldSpec.GetString("clusterIP") && isListUnchanged
            && spec.GetArray("clusterIPs") is { Count: > 0 } list)
            list[0] = primaryClusterIP;
        if (spec.GetArray("clusterIPs") is not { Count: > 0 }
            && spec.GetString("clusterIP") == oldSpec.GetString("clusterIP"))
            spec.CopyFrom(oldSpec, "clusterIPs");
    }

    private static void PreserveNodePorts(JsonObject spec, JsonObject oldSpec)
    {
        foreach (var port in spec.GetArray("ports").EnumerateObjects().Where(
            port => port.GetInt64("nodePort") is null or 0))
        {
            var oldPort = oldSpec.GetArray("ports").EnumerateObjects().FirstOrDefault(candidate =>
                candidate.GetInt64("port") == port.GetInt64("port")
                && candidate.GetString("protocol") == (port.GetString("protocol") ?? "TCP"));
            if (oldPort?["nodePort"] is { } nodePort)
                port["nodePort"] = nodePort.DeepClone();
        }
    }

    private static void DropNodePorts(JsonObject spec, JsonObject oldSpec)
    {
        var oldNodePorts = oldSpec.GetArray("ports").EnumerateObjects().Select(port => port.GetInt64("nodePort"))
            .ToList();
        foreach (var port in spec.GetArray("ports").EnumerateObjects().Where(
            port => oldNodePorts.Contains(port.GetInt64("nodePort"))))
            port.Remove("nodePort");
    }

    private static void DropIfUnchanged(JsonObject spec, JsonObject oldSpec, params string[] fields)
    {
        foreach (var field in fields.Where(field => JsonNode.DeepEquals(spec[field], oldSpec[field])))
            spec.Remove(field);
    }
}
