namespace Clarion.Proxy.Backends.Connections;

/// <summary>The kernel's record of the packets on a connection that the peer has not replied to.</summary>
/// <param name="SilenceMillis">The time since the last packet from the peer.</param>
/// <param name="Retransmissions">The number of consecutive retransmissions without a reply.</param>
/// <param name="Probes">The number of consecutive keepalive probes or zero window probes without a reply.</param>
/// <param name="HasDataInFlight">Whether data has been sent but not acknowledged.</param>
/// <param name="IsBackingOff">Whether the kernel repeats data or zero window probes at growing intervals.</param>
internal readonly record struct UnansweredPackets(
    uint SilenceMillis, int Retransmissions, int Probes, bool HasDataInFlight, bool IsBackingOff)
{
    /// <summary>The number of bytes of <c>struct tcp_info</c> that <see cref="Parse"/> needs.</summary>
    public const int InfoLength = 60;

    // The offsets in struct tcp_info (linux/tcp.h). The times are in milliseconds.
    private const int RetransmitsOffset = 2;
    private const int ProbesOffset = 3;
    private const int BackoffOffset = 4;
    private const int UnackedOffset = 24;
    private const int LastDataSentOffset = 44;
    private const int LastDataReceivedOffset = 52;
    private const int LastAckReceivedOffset = 56;

    /// <summary>Reads the value of the <c>TCP_INFO</c> socket option.</summary>
    public static UnansweredPackets Parse(ReadOnlySpan<byte> info)
    {
        var silenceMillis = Math.Min(
            BitConverter.ToUInt32(info[LastAckReceivedOffset..]),
            BitConverter.ToUInt32(info[LastDataReceivedOffset..]));
        // A live endpoint that is out of memory drops data, but it replies to each retransmission.
        var isLastSendUnanswered = BitConverter.ToUInt32(info[LastDataSentOffset..]) < silenceMillis;
        return new UnansweredPackets(
            silenceMillis,
            Retransmissions: isLastSendUnanswered ? info[RetransmitsOffset] : 0,
            info[ProbesOffset],
            HasDataInFlight: BitConverter.ToUInt32(info[UnackedOffset..]) > 0,
            IsBackingOff: info[BackoffOffset] > 0);
    }
}
