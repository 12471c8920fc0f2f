using Clarion.Linux.Streams;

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
    public static UnansweredPackets From(TcpInfo info)
    {
        // A live endpoint that is out of memory drops data, but it replies to each retransmission.
        var isLastSendUnanswered = info.SinceLastSend < info.Silence;
        return new UnansweredPackets(
            (uint)info.Silence.TotalMilliseconds,
            Retransmissions: isLastSendUnanswered ? info.Retransmissions : 0,
            info.UnansweredProbes,
            HasDataInFlight: info.UnacknowledgedSegments > 0,
            info.IsBackingOff);
    }
}
