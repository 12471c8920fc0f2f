using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Exposure;

/// <summary>
/// Interprets a Gateway's <c>spec.addresses</c>. An entry requests a load balancer IP or, with <c>routability:
/// Cluster</c>, a cluster IP for the Gateway's Service (GEP-5093).
/// </summary>
internal sealed class RequestedAddresses(Gateway gateway)
{
    private const string Cluster = "Cluster";

    private readonly ILookup<string, GatewayAddress> byRoutability =
        gateway.Spec.Addresses.ToLookup(entry => entry.Routability ?? "");

    /// <summary>The entry that requests a Service without a load balancer.</summary>
    public static GatewayAddress AnyClusterIP { get; } = new("IPAddress", null, Cluster);

    /// <summary>Whether the Gateway must be reachable from outside the cluster.</summary>
    public bool NeedsLoadBalancer => byRoutability.Count == 0 || byRoutability.Contains("");

    /// <summary>The specific load balancer IPs that the Gateway requests.</summary>
    public IReadOnlyList<string> LoadBalancerIPs => GetRequestedValues("");

    /// <summary>The specific cluster IPs that the Gateway requests.</summary>
    public IReadOnlyList<string> ClusterIPs => GetRequestedValues(Cluster);

    /// <summary>Returns the Service's assigned addresses that have a requested routability.</summary>
    public IReadOnlyList<GatewayAddress> GetAssigned(Service service) =>
    [
        .. from ingress in service.Status.LoadBalancer.Ingress ?? []
           where NeedsLoadBalancer && ingress.Ip is not null
           select new GatewayAddress("IPAddress", ingress.Ip),
        .. from address in service.Spec.ClusterIPs ?? []
           where byRoutability.Contains(Cluster)
           select new GatewayAddress("IPAddress", address, Cluster),
    ];

    /// <summary>Returns an error for the first address with an unsupported type or routability, or null.</summary>
    public Diagnostic? Validate()
    {
        foreach (var (index, address) in gateway.Spec.Addresses.Index())
        {
            if (address.Type is not (null or "IPAddress"))
            {
                return RoutingReason.UnsupportedAddress.ToDiagnostic(
                    $"addresses[{index}] has unsupported type \"{address.Type}\".",
                    "Use type IPAddress.").AtField($"spec.addresses[{index}].type");
            }

            if (address.Routability is not (null or "" or Cluster))
            {
                return RoutingReason.UnsupportedAddress.ToDiagnostic(
                    $"addresses[{index}] has unsupported routability \"{address.Routability}\".",
                    "Use routability Cluster or omit the field.").AtField($"spec.addresses[{index}].routability");
            }
        }

        return null;
    }

    /// <summary>Returns the first specifically requested address that is not assigned, or null.</summary>
    public string? FindUnassigned(IReadOnlyList<GatewayAddress> assigned) =>
        LoadBalancerIPs.FirstOrDefault(value => !assigned.Contains(new GatewayAddress("IPAddress", value)))
        ?? ClusterIPs.FirstOrDefault(value => !assigned.Contains(new GatewayAddress("IPAddress", value, Cluster)));

    /// <summary>
    /// Returns whether the Gateway has a load balancer IP. If the Gateway needs no load balancer, any address counts.
    /// </summary>
    public bool HasRequiredAddress(IReadOnlyList<GatewayAddress> assigned) =>
        assigned.Any(entry => entry.Routability is null || !NeedsLoadBalancer);

    private List<string> GetRequestedValues(string routability) =>
    [
        .. from entry in byRoutability[routability]
           where entry is { Type: null or "IPAddress", Value.Length: > 0 }
           select IpAddress.TryParse(entry.Value!, out var address) ? address.ToString() : entry.Value!,
    ];
}
