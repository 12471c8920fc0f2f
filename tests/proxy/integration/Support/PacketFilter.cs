using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// Drops the packets for one socket with a classic BPF filter. TCP does not acknowledge the dropped packets. See
/// socket(7).
/// </summary>
internal static class PacketFilter
{
    private const int SolSocket = 1;
    private const int AttachFilter = 26;
    private const int DetachFilter = 27;

    /// <summary>The instruction <c>ret #0</c>, as a little-endian <c>struct sock_filter</c>.</summary>
    private const long ReturnZero = 0x06;

    public static void DropAll(Socket socket)
    {
        TestTools.RequireRoot("a filter on a TCP socket, which some kernels refuse to other users");
        var instructions = GC.AllocateArray<long>(1, pinned: true);
        instructions[0] = ReturnZero;
        // This array has the layout of struct sock_fprog on a 64-bit system.
        long[] program = [instructions.Length, Marshal.UnsafeAddrOfPinnedArrayElement(instructions, 0)];
        socket.SetRawSocketOption(SolSocket, AttachFilter, MemoryMarshal.AsBytes(program.AsSpan()));
        GC.KeepAlive(instructions);
    }

    public static void Remove(Socket socket) =>
        socket.SetRawSocketOption(SolSocket, DetachFilter, new byte[sizeof(int)]);
}
