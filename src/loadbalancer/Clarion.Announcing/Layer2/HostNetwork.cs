using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Routes;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Announcing.Layer2;

/// <summary>A snapshot of this node's interfaces, addresses and routes.</summary>
public sealed class HostNetwork
{
    private readonly ImmutableArray<InterfaceSubnet> subnetAddresses;
    private readonly ILookup<string, InterfaceSubnet> addresses;
    private readonly ILookup<string, KernelRoute> routes;

    private HostNetwork(
        ImmutableArray<Link> links, ImmutableArray<InterfaceSubnet> addresses, ImmutableArray<KernelRoute> routes)
    {
        Links = links.ToDictionary(link => link.Index);
        subnetAddresses = addresses.RemoveAll(entry => entry.Subnet.Length == entry.Address.BitCount);
        this.addresses = addresses.Where(entry => !entry.Address.IsLinkLocal && !entry.Address.IsLoopback)
            .ToLookup(entry => entry.Interface);
        this.routes = routes.Where(route => Links.ContainsKey(route.Interface))
            .ToLookup(route => Links[route.Interface].Name);
    }

    public IReadOnlyDictionary<InterfaceIndex, Link> Links { get; }

    /// <summary>Reads the addresses and routes from the kernel. Returns <c>null</c> on failure.</summary>
    /// <param name="links">The current interfaces.</param>
    /// <param name="routeError">Why the routes are incomplete, or <see cref="Errno.None"/>.</param>
    public static HostNetwork? Read(LinkSnapshot links, out Errno routeError)
    {
        var addresses = KernelAddressTable.Read();
        routeError = KernelRoutes.Read(out var routes);
        return addresses.IsEmpty ? null : new HostNetwork(links.Links, addresses, routes);
    }

    /// <summary>Returns the addresses of an interface, without loopback and link-local IPv6 addresses.</summary>
    public IEnumerable<InterfaceSubnet> GetAddresses(string name) => addresses[name];

    /// <summary>Returns the distinct gateways on some interfaces, with those of the shortest prefixes first.</summary>
    public IEnumerable<IpAddress> GetGateways(params IEnumerable<string> names) => names
        .SelectMany(name => routes[name])
        .OrderBy(route => route.Destination.Length)
        .ThenBy(route => route.Gateway)
        .Select(route => route.Gateway)
        .OfType<IpAddress>()
        .Distinct();

    /// <summary>
    /// Returns the on-link prefixes of an interface: the subnets of its addresses and its routes without a gateway. An
    /// interface that is configured by DHCPv6 has a /128 address and learns its prefix from a router advertisement.
    /// </summary>
    public IEnumerable<Prefix> GetSubnets(string name)
    {
        var onLinkRoutes = routes[name].Where(route => route is { Gateway: null, Destination.Length: > 0 });
        return addresses[name].Select(entry => entry.Subnet)
            .Union(onLinkRoutes.Select(route => route.Destination))
            .Where(subnet => subnet.Length < subnet.Network.BitCount && !subnet.Network.IsLinkLocal);
    }

    /// <summary>Returns whether an address is this node's address in a subnet, or one of that subnet's ends.</summary>
    public bool IsReserved(IpAddress address) => subnetAddresses.Any(
        entry => address == entry.Address || address == entry.Subnet.Network || address == entry.Subnet.Last);

    /// <summary>Reads the kernel settings of the interfaces in use and returns the problems found.</summary>
    public ImmutableArray<Diagnostic> FindProblems(AnnouncerView view)
    {
        var settings = new HostSettings(
            [.. view.Interfaces.Select(ReadSettings)],
            UsesIpvs: addresses.Contains(HostSettings.IpvsInterface));
        return [.. settings.FindProblems()];
    }

    private UplinkSettings ReadSettings(string name) => new(
        name,
        InterfaceSetting.GetEffectiveValue(name, "arp_ignore"),
        InterfaceSetting.GetEffectiveValue(name, "arp_announce"),
        InterfaceSetting.GetEffectiveValue(name, "rp_filter"))
    {
        DropsRemoteClients = ReversePath.DropsRemoteClients(name),
        HasIpv4Address = addresses[name].Any(entry => entry.Address.Family == IpFamily.IPv4),
        ForwardsIpv4 = InterfaceSetting.Find(IpFamily.IPv4, name, "forwarding") != 0,
        ForwardsIpv6 = InterfaceSetting.Find(IpFamily.IPv6, "all", "forwarding") != 0
            || InterfaceSetting.Find(IpFamily.IPv6, name, "force_forwarding") == 1,
        IsIpv6Enabled = InterfaceSetting.Find(IpFamily.IPv6, name, "disable_ipv6") != 1,
    };
}
