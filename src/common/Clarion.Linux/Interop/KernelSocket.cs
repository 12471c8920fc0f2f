using System.Text;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Packets;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Interop;

/// <summary>The base class for non-blocking native sockets that <see cref="SocketPoller"/> can poll.</summary>
public abstract unsafe class KernelSocket : IDisposable
{
    /// <summary>
    /// The TOS byte for DSCP CS6, the network control class (RFC 4594, section 3.1). Routers prioritize it on congested
    /// links.
    /// </summary>
    internal const int Cs6TrafficClass = 0xC0;

    /// <summary>SKF_NET_OFF, the offset at which a BPF filter finds the IP header.</summary>
    private protected const uint NetworkHeaderOffset = unchecked((uint)-0x100000);

    /// <summary>The receive buffer size, which allows for a thousand nodes sending at the same time.</summary>
    private protected const int DatagramBufferBytes = 1 << 20;

    private const uint TtlOffset = 8;
    private const uint HopLimitOffset = 7;

    private protected KernelSocket(SafeFileHandle handle) => Handle = handle;

    /// <summary>Whether the last send failed because the send buffer was full (EAGAIN or ENOBUFS).</summary>
    public bool IsSendBufferFull => LastSendError is Errno.EAGAIN or Errno.ENOBUFS;

    /// <summary>The error of the last datagram that was sent to an IP address, or <see cref="Errno.None"/>.</summary>
    public Errno LastSendError { get; private set; }

    internal SafeFileHandle Handle { get; }

    public void Dispose()
    {
        Handle.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static SafeFileHandle Open(IpFamily family, int type, int protocol) => LibC.Socket(
        family == IpFamily.IPv4 ? LibC.AF_INET : LibC.AF_INET6,
        type | LibC.SOCK_NONBLOCK | LibC.SOCK_CLOEXEC,
        protocol);

    private protected static void SetOption(SafeFileHandle handle, int level, int name, int value) =>
        _ = LibC.SetSockOpt(handle, level, name, &value, sizeof(int));

    /// <summary>Restricts the socket to one interface (SO_BINDTODEVICE).</summary>
    private protected static bool TryBindToDevice(SafeFileHandle handle, string name)
    {
        var bytes = Encoding.UTF8.GetBytes(name);
        fixed (byte* pointer = bytes)
            return LibC.SetSockOpt(handle, LibC.SOL_SOCKET, LibC.SO_BINDTODEVICE, pointer, (uint)bytes.Length) == 0;
    }

    /// <summary>Blocks all ICMPv6 message types except the given one.</summary>
    private protected static void SetIcmpV6TypeFilter(SafeFileHandle handle, byte type)
    {
        var filter = stackalloc uint[8];
        new Span<uint>(filter, 8).Fill(uint.MaxValue);
        filter[type / 32] &= ~(1u << (type % 32));
        _ = LibC.SetSockOpt(handle, LibC.IPPROTO_ICMPV6, LibC.ICMPV6_FILTER, filter, 8 * sizeof(uint));
    }

    /// <summary>
    /// Applies TTL security (GTSM, RFC 5082). The socket sends with TTL 255 and DSCP CS6, and drops packets that have
    /// passed too many routers.
    /// </summary>
    /// <param name="maxHops">
    /// The maximum number of routers that a received packet may have passed. 0 allows only the same link.
    /// </param>
    private protected static void SetTtlSecurity(SafeFileHandle handle, IpFamily family, byte maxHops)
    {
        var isV4 = family == IpFamily.IPv4;
        var level = isV4 ? LibC.IPPROTO_IP : LibC.IPPROTO_IPV6;
        SetOption(handle, level, isV4 ? LibC.IP_TTL : LibC.IPV6_UNICAST_HOPS, byte.MaxValue);
        SetOption(handle, level, isV4 ? LibC.IP_TOS : LibC.IPV6_TCLASS, Cs6TrafficClass);
        // Use a BPF filter, because IP_MINTTL has no effect on UDP.
        BpfInstruction[] filter =
        [
            BpfInstruction.LoadByteAt(NetworkHeaderOffset + (isV4 ? TtlOffset : HopLimitOffset)),
            BpfInstruction.SkipIfAtLeast((uint)(byte.MaxValue - maxHops), 0, 1),
            BpfInstruction.Accept(uint.MaxValue),
            BpfInstruction.Accept(0),
        ];
        TryAttachFilter(handle, filter);
    }

    /// <summary>Attaches a classic BPF filter. The kernel drops packets that the filter does not accept.</summary>
    private protected static bool TryAttachFilter(SafeFileHandle handle, ReadOnlySpan<BpfInstruction> filter)
    {
        fixed (BpfInstruction* pointer = filter)
        {
            var program = new BpfProgram { Length = (ushort)filter.Length, Instructions = pointer };
            return LibC.SetSockOpt(
                handle, LibC.SOL_SOCKET, LibC.SO_ATTACH_FILTER, &program, (uint)sizeof(BpfProgram)) == 0;
        }
    }

    private protected bool TrySendTo(ReadOnlySpan<byte> datagram, IpAddress destination, ushort port)
    {
        var address = SocketAddress.Create(destination, port);
        fixed (byte* pointer = datagram)
        {
            var isSent = LibC.SendTo(
                Handle, pointer, (nuint)datagram.Length, LibC.MSG_DONTWAIT, &address, SocketAddress.MaxLength) >= 0;
            LastSendError = isSent ? Errno.None : LibC.LastErrno;
            return isSent;
        }
    }

    private protected bool TryReceiveFrom(Span<byte> buffer, out int length, out SocketAddress source)
    {
        SocketAddress address;
        var addressLength = (uint)SocketAddress.MaxLength;
        fixed (byte* pointer = buffer)
        {
            length = (int)LibC.RecvFrom(
                Handle, pointer, (nuint)buffer.Length, LibC.MSG_DONTWAIT, &address, &addressLength);
        }

        source = address;
        return length >= 0;
    }

    private protected bool TryReceiveFrom(Span<byte> buffer, out int length, out IpAddress source, out ushort port)
    {
        source = default;
        port = 0;
        if (!TryReceiveFrom(buffer, out length, out var address))
            return false;
        address.Read(out source, out port);
        return true;
    }
}
