using Clarion.Api.Core;
using Clarion.Model.Services;

namespace Clarion.Checks.Probes;

/// <summary>Restricts what a speaker probes, so that its probe endpoint cannot be used to scan a network.</summary>
/// <param name="Services">The Services that Clarion manages.</param>
/// <param name="LocalAddresses">The addresses of the speaker's node.</param>
/// <param name="Routers">The gateways of the requested interface and the addresses of the BGP peers.</param>
/// <param name="NodeAddresses">The addresses in <c>status.addresses</c> of all Nodes.</param>
public sealed record ProbePolicy(
    IEnumerable<Service> Services,
    IEnumerable<IpAddress> LocalAddresses,
    IEnumerable<IpAddress> Routers,
    IEnumerable<IpAddress> NodeAddresses)
{
    /// <summary>Returns why a request is not allowed, as a lowercase clause, or null if it is allowed.</summary>
    public string? FindViolation(ProbeRequest request)
    {
        var services = Services
            .Where(service => ServiceParser.ReadAssignedAddresses(service).Contains(request.Address)).ToList();
        if (services.Count == 0)
            return $"{request.Address} is not the IP of a Service that Clarion manages";
        if (request is not TcpProbeRequest tcp)
            return null;

        var servicePorts = services.SelectMany(service => service.Spec.Ports ?? [])
            .Where(port => port.Protocol is null or "TCP").Select(port => port.Port);
        if (tcp.Ports.Except(servicePorts).ToList() is [var unknownPort, ..])
            return $"{unknownPort} is not a TCP port of a Service with the IP {request.Address}";
        if (!LocalAddresses.Contains(tcp.Source))
            return $"{tcp.Source} is not an address of the node";
        if (tcp.NextHop is NextHop.Router router && !Routers.Contains(router.Address))
            return $"{router.Address} is neither a gateway on {request.Interface} nor the address of a BGPPeer";
        if (tcp.EchoTargets.Except(NodeAddresses).ToList() is [var unknownAddress, ..])
            return $"{unknownAddress} is not the address of a Node";
        return null;
    }
}
