using System.Net;
using Clarion.Api.Core;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Backends;

/// <summary>Validates backends that are given by DNS name, such as ExternalName Services.</summary>
internal static class ExternalNames
{
    /// <summary>Returns the value of <see cref="GatewayPort.Addresses"/>: the load balancer and cluster IPs.</summary>
    /// <param name="service">The Service that the Gateway or IngressClass owns, or null if it has none.</param>
    internal static IReadOnlyList<string> GetGatewayAddresses(Service? service)
    {
        var loadBalancerIPs = (service?.Status.LoadBalancer.Ingress ?? []).Select(entry => entry.Ip);
        var addresses = IpAddress.ParseDistinct(loadBalancerIPs.Concat(service?.Spec.ClusterIPs ?? []));
        return [.. addresses.Select(address => $"{address}")];
    }

    /// <summary>Converts a host to the form of <see cref="ExternalEndpoint.Host"/>.</summary>
    internal static string Normalize(string host) => (host.EndsWith('.') ? host[..^1] : host).ToLowerInvariant();

    /// <param name="subject">The start of a sentence that names the source of the host.</param>
    /// <param name="field">The location of the reference, for the remedy.</param>
    /// <returns>The reason why the endpoint cannot be a backend, or null if it can.</returns>
    internal static Diagnostic? Validate(
        ExternalEndpoint endpoint, bool isEnabled, ControlPlane controlPlane, string subject, string field)
    {
        var source = $"{subject} {UserText.Quote(endpoint.Host)}";

        // The author of the name can make the proxies connect to any host that they can reach (CVE-2021-25740).
        if (!isEnabled)
        {
            return RoutingReason.InvalidKind.ToDiagnostic(
                $"{source}, but backends by DNS name are disabled.",
                $"{Destinations.ConsentRemedy}, "
                    + "or use a Service without a selector and an EndpointSlice with the server's address.");
        }

        if (endpoint.Port is < 1 or > ushort.MaxValue)
        {
            return RoutingReason.BackendNotFound.ToDiagnostic(
                $"{source}, but the reference has no valid port.",
                $"Set a port from 1 to 65535 in {field}.");
        }

        var isAddress = IPAddress.TryParse(endpoint.Host, out var address);
        if (isAddress && Destinations.Classify(address!) == DestinationKind.Forbidden)
        {
            return RoutingReason.RefNotPermitted.ToDiagnostic(
                $"{source}, which is a loopback, link-local, multicast or metadata address.",
                "Use the name or address of another server.");
        }

        if (controlPlane.Blocks(endpoint.Host, endpoint.Port))
        {
            return RoutingReason.InvalidKind.ToDiagnostic(
                $"{source} with port {endpoint.Port}, which is {ControlPlane.Description}.",
                Destinations.ControlPlaneRemedy);
        }

        // Notations such as 10.1 or 0x0a000001 are rejected, because parsers disagree about them.
        var isValid = isAddress ? IpAddress.TryParse(endpoint.Host, out _) : DnsName.IsResolvable(endpoint.Host);
        return isValid
            ? null
            : RoutingReason.BackendNotFound.ToDiagnostic(
                $"{source}, which is neither a DNS name nor an IP address.",
                "Use a fully qualified name such as www.example.com.");
    }
}
