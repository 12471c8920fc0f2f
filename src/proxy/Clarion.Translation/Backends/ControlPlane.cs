using System.Net;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Backends;

/// <summary>
/// Keeps the API server and the kubelets from becoming backends, unless the operator allows that. The proxies check
/// the addresses of DNS names against <see cref="Endpoints"/>.
/// </summary>
internal sealed class ControlPlane
{
    public const string Description = "the API server or the kubelet's port 10250";

    private const int KubeletPort = 10250;

    private readonly bool isBlocked;
    private readonly ILookup<int?, IpAddress> addressesByPort;

    public ControlPlane(TrackedObjects objects)
    {
        isBlocked = !objects.AllowsControlPlaneBackends;
        var spec = objects.FindService(ServiceKey)?.Spec;
        var clusterIPs =
            from address in IpAddress.ParseDistinct(spec?.ClusterIPs ?? [])
            from port in spec?.Ports ?? []
            select (Address: address, Port: (int?)port.Port);
        var servers =
            from slice in objects.GetEndpointSlices(ServiceKey)
            from address in IpAddress.ParseDistinct(GetAddresses(slice))
            from port in slice.Ports ?? []
            where port.Port is > 0 and <= ushort.MaxValue
            select (Address: address, port.Port);
        var all = clusterIPs.Concat(servers).ToList();
        addressesByPort = all.ToLookup(entry => entry.Port, entry => entry.Address);
        if (isBlocked && all.Count > 0)
            Endpoints = [.. all.Select(entry => Format(entry.Address, entry.Port)).Order(StringComparer.Ordinal)];
    }

    public static ObjectKey ServiceKey { get; } = new("default", "kubernetes");

    /// <summary>The blocked endpoints of the API server, or null if there are none.</summary>
    public IReadOnlyList<string>? Endpoints { get; }

    /// <param name="host">A lowercase DNS name without a trailing dot, or an IP address.</param>
    public bool Blocks(string host, int port)
    {
        var isApiServer = IPAddress.TryParse(host, out var address)
            ? addressesByPort[port].Contains(Destinations.Unwrap(address))
            : host.Split('.') is ["kubernetes", "default"] or ["kubernetes", "default", "svc", ..];
        return isBlocked && (isApiServer || port == KubeletPort);
    }

    public bool Blocks(EndpointSlice slice, int port) => (port == KubeletPort || addressesByPort.Contains(port))
        && GetAddresses(slice).Any(address => Blocks(address, port));

    public bool Blocks(ObjectKey service) => isBlocked && service == ServiceKey;

    /// <summary>Adds the limits that the proxies enforce to a port of a Gateway or IngressClass.</summary>
    public GatewayPort AddTrust(GatewayPort port, Tenancy tenancy) => port with
    {
        ApiServerEndpoints = Endpoints,
        Tenancy = tenancy.IsEnabled && port.Protocol is PortProtocol.Http or PortProtocol.Tls ? tenancy : null,
    };

    /// <summary>Returns the names of a Service's ports that have a blocked endpoint.</summary>
    public HashSet<string> FindBlockedPorts(IEnumerable<EndpointSlice> slices) =>
    [
        .. from slice in slices
           from ports in (slice.Ports ?? []).GroupBy(port => port.Port ?? 0)
           where Blocks(slice, ports.Key)
           from port in ports
           select port.Name ?? "",
    ];

    private static IEnumerable<string> GetAddresses(EndpointSlice slice) =>
        (slice.Endpoints ?? []).SelectMany(endpoint => endpoint.Addresses?.Take(1) ?? []);

    private static string Format(IpAddress address, int? port) =>
        address.Family == IpFamily.IPv4 ? $"{address}:{port}" : $"[{address}]:{port}";
}
