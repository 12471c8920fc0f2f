using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Clarion.Commands.Check;

/// <summary>The fields of Linux's <c>struct tcp_info</c> that step 5 uses (tcp(7)).</summary>
/// <param name="IsFinUnacknowledged">Whether the socket has sent a FIN that is not acknowledged yet.</param>
/// <param name="SendMss">The number of data bytes in a full-size segment that the socket sends.</param>
/// <param name="ReceiveMss">The kernel's estimate of the peer's segment size, from the segments received.</param>
/// <param name="UnacknowledgedSegments">The number of sent segments that are not acknowledged yet.</param>
/// <param name="OptionBytes">The length of the TCP options in each segment.</param>
internal readonly record struct TcpInfo(
    bool IsFinUnacknowledged, int SendMss, int ReceiveMss, int UnacknowledgedSegments, int OptionBytes)
{
    private const int OptionName = 11; // TCP_INFO
    private const byte FinWait1 = 4;
    private const byte HasTimestamps = 1; // TCPI_OPT_TIMESTAMPS
    private const int TimestampOptionBytes = 12;
    private const int OptionsOffset = 5;
    private const int SendMssOffset = 16;
    private const int ReceiveMssOffset = 20;
    private const int UnacknowledgedOffset = 24;

    /// <summary>Returns the state of a socket, or null on other operating systems than Linux.</summary>
    public static TcpInfo? Read(Socket socket) => OperatingSystem.IsLinux() ? ReadFromKernel(socket) : null;

    [SupportedOSPlatform("linux")]
    private static TcpInfo ReadFromKernel(Socket socket)
    {
        Span<byte> info = stackalloc byte[UnacknowledgedOffset + sizeof(int)];
        socket.GetRawSocketOption((int)ProtocolType.Tcp, OptionName, info);
        return new TcpInfo(
            IsFinUnacknowledged: info[0] == FinWait1,
            MemoryMarshal.Read<int>(info[SendMssOffset..]),
            MemoryMarshal.Read<int>(info[ReceiveMssOffset..]),
            MemoryMarshal.Read<int>(info[UnacknowledgedOffset..]),
            OptionBytes: (info[OptionsOffset] & HasTimestamps) == 0 ? 0 : TimestampOptionBytes);
    }
}
