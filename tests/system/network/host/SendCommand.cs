using Clarion.Linux.Packets;

namespace Clarion.LabHost;

/// <summary>Sends raw Ethernet frames. Each input line is one frame in hexadecimal.</summary>
internal static class SendCommand
{
    public static async Task<int> RunAsync(string interfaceName)
    {
        if (!PacketSocket.TryOpen(
            ListenCommand.GetInterfaceIndex(interfaceName), PacketFilter.Arp, out var socket, out var failure))
            throw new IOException(failure.ToString());
        using var packetSocket = socket!;
        while (await Console.In.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (!packetSocket.TrySend(Convert.FromHexString(line), out var errno))
                throw new IOException(errno.ToString());
            Console.Out.WriteLine("sent");
        }

        return 0;
    }
}
