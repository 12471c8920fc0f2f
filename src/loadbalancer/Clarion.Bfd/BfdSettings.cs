namespace Clarion.Bfd;

/// <summary>The timers and options of a BFD session. The defaults match those of FRR.</summary>
public sealed record BfdSettings
{
    /// <summary>The desired minimum interval between transmitted control packets, from 10 ms to 60 s.</summary>
    public TimeSpan TransmitInterval { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The required minimum interval between received control packets, from 10 ms to 60 s.</summary>
    public TimeSpan ReceiveInterval { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The number of consecutive missed packets after which the peer declares this node down, from 2 to 255.
    /// </summary>
    public byte DetectMultiplier { get; init; } = 3;

    /// <summary>
    /// Whether the session takes the passive role and sends nothing until it receives a packet from the peer.
    /// </summary>
    public bool IsPassive { get; init; }

    /// <summary>
    /// The minimum interval between the peer's echo packets, or zero to disable echo. The kernel loops echo packets
    /// back without involving the session.
    /// </summary>
    public TimeSpan EchoInterval { get; init; }
}
