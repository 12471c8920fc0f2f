namespace Clarion.Proxy.Backends.Connections;

/// <summary>Decides whether the endpoint of a connection is silent.</summary>
/// <remarks>
/// Every threshold requires packets without a reply. Time alone never suffices, because it also passes while the proxy
/// or its virtual machine is stalled.
/// </remarks>
internal static class SilenceRule
{
    /// <summary>The threshold for a ready endpoint. It tolerates a network outage of 3 seconds.</summary>
    private static readonly Threshold Ready = new(Packets: 4, Millis: 5_000);

    /// <summary>
    /// The threshold for an idle stream to a ready endpoint. No request waits for it, and it cannot be retried.
    /// </summary>
    private static readonly Threshold IdleStream = new(Packets: 4, Millis: 120_000);

    /// <summary>
    /// The threshold for the keepalive probes that <see cref="UpstreamSocket"/> sends to a removed endpoint in every
    /// scan. The probes must span more than 500 ms, because Linux replies to only one probe in that time
    /// (<c>tcp_invalid_ratelimit</c>), and that reply can be lost.
    /// </summary>
    private static readonly Threshold Removed = new(Packets: 3, Millis: 1_000);

    /// <summary>The threshold for a removed endpoint if the kernel's backoff spaces the packets.</summary>
    private static readonly Threshold RemovedInBackoff = new(Packets: 2, Millis: 1_000);

    /// <param name="isRemoved">See <see cref="BackendEndpoint.IsRemoved"/>.</param>
    /// <param name="isStream">Whether the connection carries relayed bytes, and no request waits for it.</param>
    public static bool IsSilent(UnansweredPackets state, bool isRemoved, bool isStream)
    {
        var packets = Math.Max(state.Retransmissions, state.Probes);
        if (isRemoved)
            return (state.IsBackingOff ? RemovedInBackoff : Removed).IsReached(packets, state.SilenceMillis);
        if (!isStream)
            return Ready.IsReached(packets, state.SilenceMillis);
        // The probes from the time when the stream was idle do not count against data that it sends later.
        return state.HasDataInFlight
            ? Ready.IsReached(state.Retransmissions, state.SilenceMillis)
            : IdleStream.IsReached(packets, state.SilenceMillis);
    }

    /// <param name="Packets">The number of consecutive retransmissions or probes without a reply.</param>
    /// <param name="Millis">The time since the last packet from the endpoint.</param>
    private readonly record struct Threshold(int Packets, int Millis)
    {
        public bool IsReached(int packets, uint silenceMillis) => packets >= Packets && silenceMillis >= Millis;
    }
}
