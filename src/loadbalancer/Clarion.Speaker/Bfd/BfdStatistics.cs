using Clarion.Bfd;

namespace Clarion.Speaker.Bfd;

/// <summary>
/// The BFD counters and negotiated intervals for one peer. The BFD thread writes them, and any thread may read them.
/// </summary>
internal sealed class BfdStatistics
{
    private long packetsSent;
    private long packetsReceived;
    private long upEvents;
    private long downEvents;
    private long sendIntervalTicks;
    private long detectionTimeTicks;

    public long PacketsSent => Volatile.Read(ref packetsSent);

    public long PacketsReceived => Volatile.Read(ref packetsReceived);

    /// <summary>The number of times that the session came up.</summary>
    public long UpEvents => Volatile.Read(ref upEvents);

    /// <summary>The number of times that the session went down.</summary>
    public long DownEvents => Volatile.Read(ref downEvents);

    /// <summary>See <see cref="BfdSession.SendInterval"/>.</summary>
    public TimeSpan SendInterval => new(Volatile.Read(ref sendIntervalTicks));

    /// <summary>See <see cref="BfdSession.DetectionTime"/>.</summary>
    public TimeSpan DetectionTime => new(Volatile.Read(ref detectionTimeTicks));

    public void UpdateIntervals(BfdSession session)
    {
        Volatile.Write(ref sendIntervalTicks, session.SendInterval.Ticks);
        Volatile.Write(ref detectionTimeTicks, session.DetectionTime.Ticks);
    }

    public void AddSent() => Volatile.Write(ref packetsSent, packetsSent + 1);

    public void AddReceived() => Volatile.Write(ref packetsReceived, packetsReceived + 1);

    public void AddStateChange(bool isUp)
    {
        if (isUp)
            Volatile.Write(ref upEvents, upEvents + 1);
        else
            Volatile.Write(ref downEvents, downEvents + 1);
    }
}
