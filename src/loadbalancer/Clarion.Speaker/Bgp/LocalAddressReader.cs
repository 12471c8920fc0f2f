using Clarion.Api.Core;
using Clarion.Bgp.Routes;
using Clarion.Linux.Links;

namespace Clarion.Speaker.Bgp;

/// <summary>Combines the kernel's addresses with the InternalIPs of this node's Node object.</summary>
internal static class LocalAddressReader
{
    /// <param name="node">This node's Node object, or null if it is unknown.</param>
    public static LocalAddresses Read(Node? node) =>
        new LocalAddresses([.. KernelAddressTable.Read().Select(ToLocalAddress)], GetInternalIps(node));

    public static ImmutableArray<IpAddress> GetInternalIps(Node? node) => IpAddress.ParseDistinct(
        (node?.Status.Addresses ?? []).Where(address => address.Type == NodeAddress.InternalIP)
            .Select(address => address.Address));

    private static LocalAddress ToLocalAddress(InterfaceSubnet entry)
    {
        var isIPv4 = entry.Address.Family == IpFamily.IPv4;
        var isSecondaryOrTemporary = entry.Flags.HasFlag(AddressFlags.SecondaryOrTemporary);
        return new LocalAddress(entry.Interface, entry.Address, entry.Subnet)
        {
            IsTransient = entry.Flags.HasFlag(AddressFlags.Deprecated) || entry.Flags.HasFlag(AddressFlags.Tentative)
                || (!isIPv4 && isSecondaryOrTemporary),
            IsSecondary = isIPv4 && isSecondaryOrTemporary,
            IsLeased = !entry.Flags.HasFlag(AddressFlags.Permanent),
        };
    }
}
