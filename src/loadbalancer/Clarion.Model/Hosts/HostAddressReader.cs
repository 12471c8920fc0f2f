using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Reports;

namespace Clarion.Model.Hosts;

/// <summary>Reads the addresses of nodes, gateways and the API server from Kubernetes objects.</summary>
public static class HostAddressReader
{
    private const string ApiServer = "the API server";

    /// <summary>
    /// Returns the distinct host addresses in sorted order. An InternalIP that the API server also uses is
    /// attributed to the node, which is more specific.
    /// </summary>
    /// <param name="apiServerSlice">
    /// The API server's EndpointSlice (<see cref="EndpointSlice.ApiServerSliceKey"/>), or null if it does not exist.
    /// </param>
    /// <param name="apiServerHost">
    /// The host name or IP address that this process uses to reach the API server, if any.
    /// </param>
    public static ImmutableArray<HostAddress> Read(
        IEnumerable<Node> nodes, EndpointSlice? apiServerSlice, string? apiServerHost)
    {
        var nodeHosts = nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal).SelectMany(Read);
        var apiServerHosts = GetAddresses(apiServerSlice).Concat(IpAddress.ParseDistinct([apiServerHost]))
            .Select(address => new HostAddress(address, ApiServer, HostAddressKind.Protected));
        return HostAddress.Merge(nodeHosts.Concat(apiServerHosts));
    }

    /// <summary>Adds the addresses of <c>clarion vip</c> to host addresses, and sorts the result.</summary>
    public static ImmutableArray<HostAddress> AddVips(IEnumerable<HostAddress> hosts, IEnumerable<IpAddress> vips) =>
        HostAddress.Merge(hosts.Concat(
            vips.Select(vip => new HostAddress(vip, $"{ApiServer} as its virtual IP", HostAddressKind.Vip))));

    /// <summary>Returns the InternalIPs and ExternalIPs of a node, or nothing if the node is null.</summary>
    public static IEnumerable<HostAddress> Read(Node? node)
    {
        foreach (var entry in node?.Status.Addresses ?? [])
        {
            if (entry.Type is not ("InternalIP" or "ExternalIP") || !IpAddress.TryParse(entry.Address, out var address))
                continue;
            var name = new NodeName(node!.Metadata.Name);
            var kind = entry.Type == "InternalIP" ? HostAddressKind.Protected : HostAddressKind.Additional;
            yield return new HostAddress(address, $"node \"{name}\"", kind) { Node = name };
        }
    }

    /// <summary>Returns a node's gateways, its interface addresses and those that its subnets reserve.</summary>
    public static IEnumerable<HostAddress> ReadReport(SpeakerReport report)
    {
        var node = $"node \"{report.Metadata.Name}\"";
        foreach (var gateway in IpAddress.ParseDistinct(report.Host.Gateways))
            yield return new HostAddress(gateway, $"the gateway of {node}", HostAddressKind.Protected);
        foreach (var (name, address, subnet) in SubnetAddresses.Read(report.Host))
        {
            yield return new HostAddress(address, $"interface {name} of {node}", HostAddressKind.Additional);
            foreach (var reserved in SubnetAddresses.GetReserved(subnet))
                yield return reserved;
        }
    }

    public static IEnumerable<IpAddress> GetAddresses(Node? node) => Read(node).Select(host => host.Address).Distinct();

    public static IEnumerable<IpAddress> GetAddresses(EndpointSlice? slice) =>
        IpAddress.ParseDistinct((slice?.Endpoints ?? []).SelectMany(endpoint => endpoint.Addresses ?? []));
}
