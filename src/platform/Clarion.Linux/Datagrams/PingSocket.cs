using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Clarion.Linux.Calls;
using Clarion.Linux.Packets;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Datagrams;

/// <summary>
/// Sends ICMP echo requests and hears the answers (RFC 792, RFC 4443 section 4); needs CAP_NET_RAW. Neither waits nor
/// allocates.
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
        : base(handle) => (this.family, this.identifier) = (family, identifier);

    /// <summary>Opens a socket.</summary>
    /// <param name="family">Whom it can ping.</param>
    /// <param name="identifier">Another one in each process of the node: all hear all answers.</param>
    /// <param name="socket">The socket.</param>
    /// <param name="failure">What the kernel refused.</param>
    public static bool TryOpen(IpFamily family, ushort identifier, out PingSocket? socket, out LinuxFailure failure)
    {
        var isV4 = family == IpFamily.IPv4;
        var handle = Open(family, LibC.SOCK_RAW, isV4 ? LibC.IPPROTO_ICMP : LibC.IPPROTO_ICMPV6);
        failure = handle.IsInvalid ? new(LinuxOperation.OpenPingSocket, LibC.LastErrno) : default;
        socket = handle.IsInvalid ? null : new(handle, family, identifier);
        if (handle.IsInvalid)
            handle.Dispose();
        else if (isV4)
            Set(handle, LibC.SOL_RAW, LibC.ICMP_FILTER, ~(1 << EchoReplyV4));
        else
            FilterByType(handle, EchoReplyV6);
        if (socket is null)
            return false;
        FilterByIdentifier(handle, isV4 ? HeaderLengthV4 : HeaderLengthV6, identifier);
        Set(handle, LibC.SOL_SOCKET, LibC.SO_RCVBUF, DatagramBufferBytes);
        return true;
    }

    /// <summary>Sends an echo request, if the kernel takes it now.</summary>
    public bool TrySend(IpAddress to, ushort sequence)
    {
        Span<byte> echo = stackalloc byte[EchoLength];
        echo.Clear();
        echo[0] = family == IpFamily.IPv4 ? EchoRequestV4 : EchoRequestV6;
        BinaryPrimitives.WriteUInt16BigEndian(echo[4..], identifier);
        BinaryPrimitives.WriteUInt16BigEndian(echo[6..], sequence);
        // For IPv6 the kernel does it.
        if (family == IpFamily.IPv4)
            BinaryPrimitives.WriteUInt16BigEndian(echo[2..], Checksum(echo));
        return TrySendTo(echo, to, 0);
    }

    /// <summary>Takes the next answer to a request of this socket, if one waits.</summary>
    /// <param name="from">Who answered.</param>
    /// <param name="sequence">Of the request.</param>
    /// <param name="received">When the kernel received it.</param>
    public bool TryReceive(out IpAddress from, out ushort sequence, out DateTimeOffset received)
    {
        received = default;
        Span<byte> buffer = stackalloc byte[128];
        while (TryReceiveFrom(buffer, out var length, out from, out _))
        {
            // IPv4 comes with its header, whose length is in the low half of its first byte, in words.
            var start = family == IpFamily.IPv4 && length > 0 ? (buffer[0] & 0xf) * 4 : 0;
            if (length - start < EchoLength)
                continue;
            var echo = buffer[start..length];
            sequence = BinaryPrimitives.ReadUInt16BigEndian(echo[6..]);
            if (echo[0] == (family == IpFamily.IPv4 ? EchoReplyV4 : EchoReplyV6)
                && BinaryPrimitives.ReadUInt16BigEndian(echo[4..]) == identifier)
            {
                received = ReadTimestamp();
                return true;
            }
        }

        sequence = 0;
        return false;
    }

    /// <summary>Keeps the answers to other programs of the node from the socket.</summary>
    private static void FilterByIdentifier(SafeFileHandle handle, uint headerLength, ushort identifier)
    {
        // The identifier, and behind it the sequence number.
        var first = (uint)identifier << 16;
        TryAttach(handle,
        [
            BpfInstruction.LoadWordAt(NetworkHeader + headerLength + IdentifierOffset),
            BpfInstruction.SkipIfAtLeast(first, 0, 2),
            BpfInstruction.SkipIfAbove(first | ushort.MaxValue, 1, 0),
            BpfInstruction.Accept(uint.MaxValue),
            BpfInstruction.Accept(0),
        ]);
    }

    /// <summary>Of what was received last.</summary>
    private DateTimeOffset ReadTimestamp()
    {
        TimeSpec time;
        _ = LibC.IoCtl(Handle, LibC.SIOCGSTAMPNS, &time);
        return DateTimeOffset.UnixEpoch + time.ToTimeSpan();
    }

    /// <summary>RFC 1071.</summary>
    private static ushort Checksum(ReadOnlySpan<byte> bytes)
    {
        uint sum = 0;
        for (var i = 0; i < bytes.Length; i += 2)
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[i..]);
        sum = (sum & 0xffff) + (sum >> 16);
        return (ushort)~(sum + (sum >> 16));
    }
}

/// <summary>struct timespec.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct TimeSpec(long Seconds, long Nanoseconds)
{
    public TimeSpan ToTimeSpan() => new((Seconds * TimeSpan.TicksPerSecond) + (Nanoseconds / 100));
}
