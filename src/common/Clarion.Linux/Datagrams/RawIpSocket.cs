using Clarion.Linux.Interop;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Datagrams;

/// <summary>Sends complete IP packets, which the kernel routes (raw(7)). Requires CAP_NET_RAW.</summary>
public sealed class RawIpSocket : KernelSocket
{
    private const int IPPROTO_RAW = 255;

    private RawIpSocket(SafeFileHandle handle)
        : base(handle)
    {
    }

    /// <exception cref="IOException">The kernel denied the socket.</exception>
    public static RawIpSocket Open(IpFamily family)
    {
        var handle = Open(family, LibC.SOCK_RAW, IPPROTO_RAW);
        if (!handle.IsInvalid)
            return new RawIpSocket(handle);
        var errno = LibC.LastErrno;
        handle.Dispose();
        throw new IOException($"Cannot open a raw {family} socket ({errno}). Grant the capability NET_RAW.");
    }

    /// <summary>Sends a packet. Returns <c>false</c> if the kernel does not accept it immediately.</summary>
    public bool TrySend(ReadOnlySpan<byte> packet, IpAddress destination) => TrySendTo(packet, destination, 0);
}
