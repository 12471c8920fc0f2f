using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Tests.Network.Flows;

/// <summary>
/// Connects machines through TUN interfaces named <c>wg0</c>. Like WireGuard, the link has an MTU of 1,420 bytes and
/// delivers a packet only if its destination is the address of a peer.
/// </summary>
internal sealed class TunLinks(Func<int, IpAddress> getAddress) : IDisposable
{
    private const int Mtu = 1420;
    private const uint TUNSETIFF = 0x400454ca;
    private const ushort IFF_TUN = 1, IFF_NO_PI = 0x1000;

    private readonly ConcurrentDictionary<IpAddress, FileStream> links = [];

    public async Task AddAsync(Machine machine, int number)
    {
        var address = getAddress(number);
        var link = await machine.RunAsync(Open);
        links[address] = link;
        new Thread(() => Relay(link, address)) { IsBackground = true }.Start();
        await machine.RunIpBatchAsync(
            [$"link set wg0 up mtu {Mtu}", $"address add {address}/{address.BitCount - 8} dev wg0"]);
    }

    public void Dispose()
    {
        foreach (var link in links.Values)
            link.Dispose();
    }

    private static FileStream Open()
    {
        var link = new FileStream("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0);
        // The request is a struct ifreq with the name and the flags.
        var request = new byte[40];
        "wg0"u8.CopyTo(request);
        BitConverter.GetBytes((ushort)(IFF_TUN | IFF_NO_PI)).CopyTo(request, 16);
        Assert.Equal(0, IoCtl(link.SafeFileHandle, TUNSETIFF, request));
        return link;
    }

    private void Relay(FileStream link, IpAddress localAddress)
    {
        var packet = new byte[Mtu];
        var destinationOffset = localAddress.Family == IpFamily.IPv4 ? 16 : 24;
        try
        {
            while (link.Read(packet) is var length and > 0)
            {
                var destination = IpAddress.FromBytes(packet.AsSpan(destinationOffset, localAddress.ByteCount));
                links.GetValueOrDefault(destination)?.Write(packet, 0, length);
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // The test has ended and removed the links.
        }
    }

    [DllImport("libc", EntryPoint = "ioctl")]
    private static extern int IoCtl(SafeFileHandle file, nuint request, byte[] argument);
}
