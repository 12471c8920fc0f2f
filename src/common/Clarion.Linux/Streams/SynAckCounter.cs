using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;

namespace Clarion.Linux.Streams;

/// <summary>
/// Counts the TCP connections that a remote port accepts from one local address, regardless of the local process. A
/// connection that the remote side closes at once is too short to be found in the socket table.
/// </summary>
public sealed class SynAckCounter : IDisposable
{
    /// <summary>Limits the segments that one call reads, so that forged segments cannot stall the caller.</summary>
    private const int MaxSegmentsPerRead = 16;

    /// <summary>
    /// Limits the segments that are discarded at the start. A new raw socket receives all TCP traffic of the node, and
    /// a default receive buffer of 16 MiB holds fewer segments than this.
    /// </summary>
    private const int MaxUnfilteredSegments = 65_536;

    /// <summary>The receive buffer size, which holds a few segments. The kernel drops further ones.</summary>
    private const int ReceiveBufferBytes = 8_192;

    // Classic BPF opcodes from <linux/bpf_common.h>.
    private const ushort LoadIndex = 0x01;
    private const ushort LoadIndexFromIpHeaderLength = 0xb1;
    private const ushort LoadHalfWordAtIndex = 0x48;
    private const ushort LoadByteAtIndex = 0x50;
    private const ushort And = 0x54;

    private const uint TcpFlagsOffset = 13;
    private const uint SynAckFlags = 0x12;

    private readonly Socket socket;

    /// <exception cref="SocketException">The NET_RAW capability is missing, or the address is unavailable.</exception>
    public SynAckCounter(TcpTarget target, IpAddress local)
    {
        ArgumentNullException.ThrowIfNull(target);
        var remote = new IPEndPoint(target.Address.ToIPAddress(), target.Port);
        socket = new Socket(remote.AddressFamily, SocketType.Raw, ProtocolType.Tcp);
        try
        {
            socket.ReceiveBufferSize = ReceiveBufferBytes;
            AttachFilter(local.Family, target.Port);
            if (target.Device is { } device)
                BgpSocketOptions.BindToDevice(socket, device);
            // A raw socket that is bound and connected receives only the packets between these two addresses.
            socket.Bind(new IPEndPoint(local.ToIPAddress(), 0));
            socket.Connect(remote);
            socket.Blocking = false;
            // Discard the segments that arrived before the filter and the addresses were set.
            _ = ReadSegments(MaxUnfilteredSegments);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns the number of SYN-ACK segments received since the last call, at most 16.</summary>
    public int ReadCount() => ReadSegments(MaxSegmentsPerRead);

    public void Dispose() => socket.Dispose();

    private int ReadSegments(int limit)
    {
        Span<byte> buffer = stackalloc byte[1];
        var count = 0;
        while (count < limit)
        {
            _ = socket.Receive(buffer, SocketFlags.None, out var error);
            if (error != SocketError.Success)
                break;
            count++;
        }

        return count;
    }

    private unsafe void AttachFilter(IpFamily family, int port)
    {
        // An IPv4 raw socket receives the IP header, whereas an IPv6 raw socket starts at the TCP header.
        ReadOnlySpan<BpfInstruction> program =
        [
            new BpfInstruction(family == IpFamily.IPv4 ? LoadIndexFromIpHeaderLength : LoadIndex, 0, 0, 0),
            new BpfInstruction(LoadHalfWordAtIndex, 0, 0, 0),
            BpfInstruction.SkipIfEqual((uint)port, 0, 4),
            new BpfInstruction(LoadByteAtIndex, 0, 0, TcpFlagsOffset),
            new BpfInstruction(And, 0, 0, SynAckFlags),
            BpfInstruction.SkipIfEqual(SynAckFlags, 0, 1),
            BpfInstruction.Accept(uint.MaxValue),
            BpfInstruction.Accept(0),
        ];
        fixed (BpfInstruction* instructions = program)
        {
            var native = new BpfProgram { Length = (ushort)program.Length, Instructions = instructions };
            socket.SetRawSocketOption(
                LibC.SOL_SOCKET, LibC.SO_ATTACH_FILTER, new ReadOnlySpan<byte>(&native, sizeof(BpfProgram)));
        }
    }
}
