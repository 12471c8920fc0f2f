namespace Clarion.Checks.Probes;

/// <summary>
/// The state machine of an active probe. The caller passes in all received packets, then sends all frames that are due,
/// and repeats both until the probe is complete.
/// </summary>
public interface IProbe
{
    /// <summary>Whether the probe has its result and has no frame left to send.</summary>
    bool IsComplete { get; }

    /// <summary>Processes a received packet. Malformed and unrelated packets are ignored.</summary>
    void OnReceived(ReadOnlySpan<byte> packet);

    /// <summary>Writes the next Ethernet frame that is due and returns its length, or 0 if no frame is due.</summary>
    int WriteDueFrame(Instant now, Span<byte> frame);
}
