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
        return subnet.Network.Family == IpFamily.IPv6
            ? [Create(subnet.Network, "subnet-router anycast")]
            : [Create(subnet.Network, "network"), Create(subnet.Last, "broadcast")];

        HostAddress Create(IpAddress address, string role) =>
            new(address, $"subnet {subnet} as its {role} address", HostAddressKind.Subnet);
    }
}

/// <summary>An address on a node's interface.</summary>
public readonly record struct ReportedAddress(string Interface, IpAddress Address, Prefix Subnet);
