using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Datagrams;

/// <summary>
/// Sends ICMP echo requests and receives the replies (RFC 792; RFC 4443, section 4). Requires CAP_NET_RAW. Sending and
/// receiving never block or allocate.
/// </summary>
public sealed unsafe class PingSocket : KernelSocket
{
    private const int EchoLength = 8;
    private const byte EchoRequestV4 = 8;
    private const byte EchoReplyV4 = 0;
    private const byte EchoRequestV6 = 128;
    private const byte EchoReplyV6 = 129;
    private const uint HeaderLengthV4 = 20;
    private const uint HeaderLengthV6 = 40;
    private const uint IdentifierOffset = 4;

    private readonly IpFamily family;
    private readonly ushort identifier;

    private PingSocket(SafeFileHandle handle, IpFamily family, ushort identifier)
        : base(handle)
    {
        this.family = family;
        this.identifier = identifier;
    }

    /// <summary>Opens a raw ICMP or ICMPv6 socket.</summary>
    /// <param name="family">The IP family of the hosts to ping.</param>
    /// <param name="identifier">
    /// The echo identifier. It must differ between processes on a node, because every raw socket receives all replies.
    /// </param>
    /// <param name="socket">The socket, or <c>null</c> on failure.</param>
    /// <param name="failure">The operation that failed and its error.</param>
    public static bool TryOpen(IpFamily family, ushort identifier, out PingSocket? socket, out LinuxFailure failure)
    {
        var isV4 = family == IpFamily.IPv4;
        var handle = Open(family, LibC.SOCK_RAW, isV4 ? LibC.IPPROTO_ICMP : LibC.IPPROTO_ICMPV6);
        if (handle.IsInvalid)
        {
            failure = new LinuxFailure(LinuxOperation.OpenPingSocket, LibC.LastErrno);
            socket = null;
            handle.Dispose();
            return false;
        }

        failure = default;
        socket = new PingSocket(handle, family, identifier);
        if (isV4)
            SetOption(handle, LibC.SOL_RAW, LibC.ICMP_FILTER, ~(1 << EchoReplyV4));
        else
            SetIcmpV6TypeFilter(handle, EchoReplyV6);
        AttachIdentifierFilter(handle, isV4 ? HeaderLengthV4 : HeaderLengthV6, identifier);
        SetOption(handle, LibC.SOL_SOCKET, LibC.SO_RCVBUF, DatagramBufferBytes);
        return true;
    }

    /// <summary>Sends an echo request. Returns <c>false</c> if the kernel does not accept it immediately.</summary>
    public bool TrySend(IpAddress destination, ushort sequence)
    {
        Span<byte> echo = stackalloc byte[EchoLength];
        echo.Clear();
        echo[0] = family == IpFamily.IPv4 ? EchoRequestV4 : EchoRequestV6;
        BinaryPrimitives.WriteUInt16BigEndian(echo[4..], identifier);
        BinaryPrimitives.WriteUInt16BigEndian(echo[6..], sequence);
        // The kernel computes the checksum for ICMPv6.
        if (family == IpFamily.IPv4)
            BinaryPrimitives.WriteUInt16BigEndian(echo[2..], ComputeChecksum(echo));
        return TrySendTo(echo, destination, 0);
    }

    /// <summary>Receives the next echo reply for this socket, if there is one.</summary>
    /// <param name="source">The address that replied.</param>
    /// <param name="sequence">The sequence number of the request.</param>
    /// <param name="receivedAt">The time at which the kernel received the reply.</param>
    public bool TryReceive(out IpAddress source, out ushort sequence, out DateTimeOffset receivedAt)
    {
        receivedAt = default;
        Span<byte> buffer = stackalloc byte[128];
        while (TryReceiveFrom(buffer, out var length, out source, out _))
        {
            // IPv4 packets include the IP header. The low four bits of its first byte are its length in 32-bit words.
            var icmpOffset = family == IpFamily.IPv4 && length > 0 ? (buffer[0] & 0xf) * 4 : 0;
            if (length - icmpOffset < EchoLength)
                continue;
            var echo = buffer[icmpOffset..length];
            sequence = BinaryPrimitives.ReadUInt16BigEndian(echo[6..]);
            if (echo[0] == (family == IpFamily.IPv4 ? EchoReplyV4 : EchoReplyV6)
                && BinaryPrimitives.ReadUInt16BigEndian(echo[4..]) == identifier)
            {
                receivedAt = ReadTimestamp();
                return true;
            }
        }

        sequence = 0;
        return false;
    }

    /// <summary>Attaches a BPF filter that drops replies to other programs on the node.</summary>
    private static void AttachIdentifierFilter(SafeFileHandle handle, uint headerLength, ushort identifier)
    {
        // The 32-bit word contains the identifier followed by the sequence number, so one identifier is a range of
        // values.
        var rangeStart = (uint)identifier << 16;
        TryAttachFilter(handle,
        [
            BpfInstruction.LoadWordAt(NetworkHeaderOffset + headerLength + IdentifierOffset),
            BpfInstruction.SkipIfAtLeast(rangeStart, 0, 2),
            BpfInstruction.SkipIfAbove(rangeStart | ushort.MaxValue, 1, 0),
            BpfInstruction.Accept(uint.MaxValue),
            BpfInstruction.Accept(0),
        ]);
    }

    /// <summary>Returns the kernel's receive timestamp for the most recently received packet.</summary>
    private DateTimeOffset ReadTimestamp()
    {
        TimeSpec time;
        _ = LibC.IoCtl(Handle, LibC.SIOCGSTAMPNS, &time);
        return DateTimeOffset.UnixEpoch + time.ToTimeSpan();
    }

    /// <summary>Computes the Internet checksum (RFC 1071).</summary>
    private static ushort ComputeChecksum(ReadOnlySpan<byte> bytes)
    {
        uint sum = 0;
        for (var i = 0; i < bytes.Length; i += 2)
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[i..]);
        sum = (sum & 0xffff) + (sum >> 16);
        return (ushort)~(sum + (sum >> 16));
    }
}

/// <summary>The native <c>struct timespec</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct TimeSpec(long Seconds, long Nanoseconds)
{
    public TimeSpan ToTimeSpan() => new((Seconds * TimeSpan.TicksPerSecond) + (Nanoseconds / 100));
}
