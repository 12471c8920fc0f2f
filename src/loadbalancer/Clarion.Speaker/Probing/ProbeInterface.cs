using Clarion.Linux.Links;
using Clarion.Linux.Routes;

namespace Clarion.Speaker.Probing;

/// <summary>The current state of an Ethernet interface from which a probe is sent.</summary>
/// <param name="Mtu">The MTU in bytes.</param>
/// <param name="Gateways">The gateways of the routes through this interface, default gateways first.</param>
internal sealed record ProbeInterface(
    InterfaceIndex Index,
    MacAddress Mac,
    int Mtu,
    ImmutableArray<IpAddress> Addresses,
    ImmutableArray<IpAddress> Gateways)
{
    /// <summary>Reads an interface from the kernel. Returns null if it does not exist or is not Ethernet.</summary>
    public static ProbeInterface? Read(string name, LinkSnapshot? links, IEnumerable<InterfaceSubnet> addresses)
    {
        if (links?.Links.FirstOrDefault(candidate => candidate.Name == name) is not { Mac: { } mac } link)
            return null;
        // Without the routes, a probe through a gateway is rejected with a message that names the gateway.
        var routes = KernelRoutes.Read(out var table) == Linux.Interop.Errno.None ? table : [];
        var gateways = routes.Where(route => route.Interface == link.Index).OrderBy(route => route.Destination.Length)
            .Select(route => route.Gateway).OfType<IpAddress>().Distinct();
        var ownAddresses = addresses.Where(entry => entry.Interface == name).Select(entry => entry.Address);
        return new ProbeInterface(link.Index, mac, link.Mtu, [.. ownAddresses], [.. gateways]);
    }
}
