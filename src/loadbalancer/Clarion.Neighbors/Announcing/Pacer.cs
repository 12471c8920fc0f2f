namespace Clarion.Neighbors.Announcing;

/// <summary>
/// Limits the frame rate with the virtual scheduling form of the generic cell rate algorithm (GCRA). It allows a burst
/// of <see cref="Tolerance"/>, so that a gratuitous ARP request and its reply leave together and a timer with
/// millisecond resolution can reach the full rate.
/// </summary>
public sealed class Pacer(int framesPerSecond)
{
    /// <summary>How far ahead of the rate a burst may run.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(10);

    private readonly long intervalNanoseconds = 1_000_000_000L / framesPerSecond;
    private Instant? theoreticalArrivalTime;

    /// <summary>
    /// The earliest time at which the next frame may be sent, or <c>null</c> if no frame has been sent yet.
    /// </summary>
    public Instant? NextAllowedAt => theoreticalArrivalTime - Tolerance;

    /// <summary>Returns whether a frame may be sent now.</summary>
    public bool CanSend(Instant now) => NextAllowedAt is not { } nextAllowedAt || now >= nextAllowedAt;

    /// <summary>Records that a frame is being sent.</summary>
    public void OnFrameSent(Instant now)
    {
        var start = theoreticalArrivalTime is { } scheduled && scheduled > now ? scheduled : now;
        theoreticalArrivalTime = new Instant(start.Nanoseconds + intervalNanoseconds);
    }
}
