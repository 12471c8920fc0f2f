using Clarion.Linux.Interop;
using Clarion.Linux.Packets;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;

namespace Clarion.LabHost;

/// <summary>Sends a given number of ARP requests or Neighbor Solicitations for an address, at a given rate.</summary>
internal static class FloodCommand
{
    public static int Run(string interfaceName, string target, int count, int perSecond)
    {
        if (!PacketSocket.TryOpen(
            ListenCommand.GetInterfaceIndex(interfaceName), PacketFilter.Arp, out var socket, out var failure))
            throw new IOException(failure.ToString());
        var address = IpAddress.ParseOrThrow(target);
        var sourceAddress = IpAddress.ParseOrThrow(address.Family == IpFamily.IPv4 ? "10.9.0.241" : "fe80::f1");
        var frame = new byte[NdpFrame.MaxLength];
        frame =
            frame[..new AddressProbe(default, address).Write(new MacAddress(0x0200_0000_00f1), sourceAddress, frame)];
        var startTimestamp = TimeProvider.System.GetTimestamp();
        for (var sent = 0; sent < count;)
        {
            if (sent >= TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds * perSecond)
                continue;

            // Retry only when the send buffer is full.
            if (socket!.TrySend(frame, out var errno) || errno != Errno.ENOBUFS)
                sent++;
        }

        socket!.Dispose();
        return 0;
    }
}
