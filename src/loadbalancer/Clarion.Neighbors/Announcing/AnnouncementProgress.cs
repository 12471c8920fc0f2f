namespace Clarion.Neighbors.Announcing;

/// <summary>Tracks which announcement frames have been sent for one address on one interface.</summary>
internal sealed class AnnouncementProgress(IpAddress address)
{
    /// <summary>
    /// The time of each announcement round, measured from the first frame. The two early repeats make up for a frame
    /// lost during failover. The next repeat comes after one second, because Linux does not overwrite a neighbor entry
    /// in its first second. The last two are for switches that were still learning.
    /// </summary>
    private static readonly TimeSpan[] RoundOffsets =
    [
        TimeSpan.Zero,
        TimeSpan.FromMilliseconds(100),
        TimeSpan.FromMilliseconds(300),
        TimeSpan.FromMilliseconds(1_100),
        TimeSpan.FromMilliseconds(2_200),
        TimeSpan.FromMilliseconds(4_400),
    ];

    private Instant firstSentAt;
    private long framesSent;

    public IpAddress Address => address;

    /// <summary>Whether all initial rounds have been sent, so that only periodic refreshes remain.</summary>
    public bool AreInitialRoundsComplete => framesSent >= RoundOffsets.Length * FramesPerRound;

    private int FramesPerRound => address.Family == IpFamily.IPv4 ? 2 : 1;

    /// <summary>The kind of the next frame. IPv4 alternates between gratuitous ARP requests and replies.</summary>
    public AnnouncementKind NextKind
    {
        get
        {
            if (address.Family == IpFamily.IPv6)
                return AnnouncementKind.NeighborAdvertisement;
            return framesSent % 2 == 0 ? AnnouncementKind.ArpRequest : AnnouncementKind.ArpReply;
        }
    }

    /// <summary>Records that a frame is being sent.</summary>
    /// <returns>When the next frame is due, or <c>null</c> if this was the last frame.</returns>
    public Instant? OnFrameSent(Instant now, TimeSpan? refreshInterval)
    {
        if (framesSent == 0)
            firstSentAt = now;
        framesSent++;
        var round = framesSent / FramesPerRound;
        if (round < RoundOffsets.Length)
            return firstSentAt + RoundOffsets[round];
        return refreshInterval is { } interval
            ? firstSentAt + RoundOffsets[^1] + (interval * (round - RoundOffsets.Length + 1))
            : null;
    }
}
