using System.Net.NetworkInformation;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.LabHost;

/// <summary>Prints each ARP, gossip or IPv6 frame received on an interface, as <c>frame HEX</c>.</summary>
internal static class ListenCommand
{
    /// <summary>A filter that accepts all IPv6 frames. The tests select the frames that they need.</summary>
    private static readonly PacketFilter AllIpv6Filter = new(
        0x86dd, [BpfInstruction.Accept(PacketSocket.MaxFrameLength)]);

    public static async Task<int> RunAsync(string interfaceName, string protocol)
    {
        var filter = protocol switch
        {
            "arp" => PacketFilter.Arp,
            "gossip" => PacketFilter.CreateForEtherType(GossipFrame.EtherType),
            _ => AllIpv6Filter,
        };
        if (!PacketSocket.TryOpen(GetInterfaceIndex(interfaceName), filter, out var socket, out var failure)
            || !SocketPoller.TryOpen(out var poller, out failure))
            throw new IOException(failure.ToString());
        var thread = new Thread(() => Listen(socket!, poller!)) { IsBackground = true };
        thread.Start();
        Console.Out.WriteLine("ready");
        await Console.In.ReadToEndAsync(CancellationToken.None);
        return 0;
    }

    public static InterfaceIndex GetInterfaceIndex(string interfaceName)
    {
        var nic = NetworkInterface.GetAllNetworkInterfaces().Single(candidate => candidate.Name == interfaceName);
        return new InterfaceIndex(nic.GetIPProperties().GetIPv6Properties().Index);
    }

    private static void Listen(PacketSocket socket, SocketPoller poller)
    {
        var buffer = new byte[PacketSocket.MaxFrameLength];
        poller.Watch([socket]);
        while (true)
        {
            poller.Wait(timeoutMillis: 1_000);
            while (socket.TryReceive(buffer, out var length, out _))
                Console.Out.WriteLine($"frame {Convert.ToHexStringLower(buffer.AsSpan(0, length))}");
        }
    }
}
