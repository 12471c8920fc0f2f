using System.Net.Sockets;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;

namespace Clarion.Vip;

/// <summary>Checks that the agent can run on this node, without changing anything.</summary>
internal static class VipPreflight
{
    private const AddressFlags Transient = AddressFlags.SecondaryOrTemporary | AddressFlags.Deprecated;

    /// <returns>The error, or null on success.</returns>
    public static string? ReadAddresses(out ImmutableArray<InterfaceSubnet> table)
    {
        var errno = KernelAddressTable.Read(out table);
        return errno == Errno.None
            ? null
            : $"Cannot read the addresses of this node ({errno}). Check that the agent can open netlink sockets.";
    }

    /// <param name="local">This node's own address in the subnet of the first VIP.</param>
    /// <returns>The error, or null on success.</returns>
    public static string? FindInterface(
        ImmutableArray<InterfaceSubnet> table, ImmutableArray<IpAddress> addresses, out InterfaceSubnet local)
    {
        local = default;
        foreach (var address in addresses)
        {
            var candidates = table
                .Where(entry => entry.Mac is not null && entry.Subnet.Contains(address) && entry.Address != address)
                .OrderByDescending(entry => entry.Subnet.Length).ThenBy(entry => entry.Flags & Transient).ToList();
            if (candidates is not [var found, ..])
            {
                return table.Any(entry => entry.Address == address && !LoopbackAddresses.IsManaged(entry))
                    ? $"{address} is this node's own address. Set --address to an unused address."
                    : $"No Ethernet interface is in the subnet of {address}. Choose an address in the node's subnet.";
            }

            if (address == found.Subnet.Network || address == found.Subnet.Last)
                return $"{address} is the first or last address of {found.Subnet}. Choose another address.";
            if (address == addresses[0])
                local = found;
            else if (found.Interface != local.Interface)
                return $"The addresses belong to {local.Interface} and {found.Interface}. Choose them on one network.";
        }

        return null;
    }

    /// <returns>The error, or null on success.</returns>
    public static string? CheckGateways(ImmutableArray<IpAddress> addresses) => DefaultGateway.ReadAll()
        .Where(gateway => addresses.Contains(gateway.Address))
        .Select(gateway => $"{gateway.Address} is this node's default gateway. Set --address to an unused address.")
        .FirstOrDefault();

    /// <returns>The error, or null on success.</returns>
    public static string? CheckLoopback(ImmutableArray<InterfaceSubnet> table, IpAddress address) =>
        table.Any(entry => entry.Address.IsLoopback && entry.Address.Family == address.Family)
            ? null
            : $"Cannot add {address} to lo, which has no {address.Family} address. Enable {address.Family} on lo.";

    /// <returns>The error, or null on success.</returns>
    public static string? CheckPermissionsAndPort(IpFamily family, ushort port)
    {
        var canPing = PingSocket.TryOpen(family, 0, out var pingSocket, out var pingFailure);
        pingSocket?.Dispose();
        if (!canPing)
            return $"Cannot open an ICMP socket ({pingFailure.Errno}). Run the agent as root, with NET_RAW.";
        if (!LoopbackAddresses.IsPermitted())
            return "The agent needs the capabilities NET_ADMIN and NET_RAW. Run it as root.";

        var isFree = DatagramSocket.TryOpen(family, port, out var socket, out var failure);
        socket?.Dispose();
        return isFree
            ? null
            : $"Cannot listen on UDP port {port} ({failure.Errno}). Stop the other agent, or change --gossip-port.";
    }

    /// <returns>The error, or null on success.</returns>
    public static string? CheckStatusPort(int port)
    {
        try
        {
            using var listener = TcpListener.Create(port);
            listener.Start();
            return null;
        }
        catch (SocketException exception)
        {
            return $"Cannot listen on TCP port {port} ({exception.Message}). Change --status-port.";
        }
    }
}
