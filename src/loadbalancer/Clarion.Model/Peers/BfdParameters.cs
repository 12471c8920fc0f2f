namespace Clarion.Model.Peers;

/// <summary>
/// A validated BFDProfile, which determines how quickly BFD (RFC 5880) detects a failed path to a peer.
/// </summary>
public sealed record BfdParameters
{
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Gets the required minimum receive interval, at most 60 s. Configured values from 10 to 49 ms are rounded up to
    /// 50 ms.
    /// </summary>
    public TimeSpan ReceiveInterval { get; init; } = DefaultInterval;

    /// <summary>
    /// Gets the desired minimum transmit interval, at most 60 s. Configured values from 10 to 49 ms are rounded up to
    /// 50 ms.
    /// </summary>
    public TimeSpan TransmitInterval { get; init; } = DefaultInterval;

    /// <summary>Gets the detection time multiplier, from 2 to 255.</summary>
    public byte DetectMultiplier { get; init; } = 3;

    /// <summary>Gets whether the node waits for the peer to start the session (RFC 5880, section 6.1).</summary>
    public bool IsPassive { get; init; }

    /// <summary>
    /// Gets the minimum interval between the peer's echo packets, which the node's kernel loops back. Zero disables
    /// echo mode.
    /// </summary>
    public TimeSpan EchoInterval { get; init; }

    /// <summary>Gets the lowest TTL accepted from a multihop peer, from 1 to 254.</summary>
    public byte MinimumTtl { get; init; } = 254;
}
