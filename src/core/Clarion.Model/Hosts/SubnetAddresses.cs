using Clarion.Api.Reports;

namespace Clarion.Model.Hosts;

/// <summary>Reads the addresses of a node's interfaces, and finds the addresses that their subnets reserve.</summary>
public static class SubnetAddresses
{
    /// <summary>The interfaces to which kube-proxy in IPVS mode and kube-router add the IPs of all Services.</summary>
    private static readonly string[] ServiceProxyInterfaces = ["kube-ipvs0", "kube-dummy-if"];

    /// <summary>Returns the addresses of the node's interfaces. Entries that cannot be parsed are skipped.</summary>
    public static IEnumerable<ReportedAddress> Read(HostSection host)
    {
        foreach (var link in host.Interfaces.Where(link => !ServiceProxyInterfaces.Contains(link.Name)))
        {
            foreach (var text in link.Addresses)
            {
                if (Prefix.TryParse(text, out var subnet) && IpAddress.TryParse(text.Split('/')[0], out var address))
                    yield return new ReportedAddress(link.Name, address, subnet);
            }
        }
    }

    /// <summary>
    /// Returns the network and broadcast addresses of an IPv4 subnet, or the subnet-router anycast address of an IPv6
    /// subnet (RFC 4291, section 2.6.1). A subnet with one or two addresses reserves none (RFC 3021 and RFC 6164).
    /// </summary>
    public static IEnumerable<HostAddress> GetReserved(Prefix subnet)
    {
        if (subnet.Length >= subnet.Network.BitCount - 1)
            return [];
        if (subnet.Network.Family == IpFamily.IPv6)
            return [new HostAddress(subnet.Network, $"subnet {subnet} as its subnet-router anycast address")];
        return
        [
            new HostAddress(subnet.Network, $"subnet {subnet} as its network address"),
            new HostAddress(subnet.Last, $"subnet {subnet} as its broadcast address"),
        ];
    }
}

/// <summary>An address on a node's interface.</summary>
public readonly record struct ReportedAddress(string Interface, IpAddress Address, Prefix Subnet)
{
    /// <summary>Gets whether the address is a /32 or /128, which has no subnet.</summary>
    public bool IsSingle => Subnet.Length == Address.BitCount;
}
