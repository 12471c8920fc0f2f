namespace Clarion.Membership;

/// <summary>Tracks the exchange of the complete claim table with one peer.</summary>
internal sealed class PeerClaimSync
{
    private readonly HashSet<int> receivedParts = [];
    private int expectedPartCount;

    /// <summary>The earliest time at which this node may request the peer's claims again.</summary>
    public Instant NextPullAt { get; set; } = new(long.MinValue);

    /// <summary>The earliest time at which this node may send all its claims to the peer again.</summary>
    public Instant NextResponseAt { get; set; } = new(long.MinValue);

    /// <summary>
    /// The last time that the peer was revived or this node resumed after a stall. Before that time, each node may have
    /// missed the other's claims.
    /// </summary>
    public Instant? ReconnectedAt { get; set; }

    /// <summary>Whether the peer has sent all its claims since the last <see cref="Reset"/>.</summary>
    public bool IsComplete { get; private set; }

    public void Reset()
    {
        receivedParts.Clear();
        IsComplete = false;
    }

    /// <summary>Forgets the parts of an incomplete response, because the next response has other parts.</summary>
    public void OnPullSent() => receivedParts.Clear();

    /// <summary>Records one part of a response.</summary>
    /// <returns>True if all parts have arrived.</returns>
    public bool RecordPart(int part, int partCount)
    {
        if (partCount != expectedPartCount)
            receivedParts.Clear();
        expectedPartCount = partCount;
        receivedParts.Add(part);

        var hasAllParts = receivedParts.Count >= partCount;
        IsComplete |= hasAllParts;
        return hasAllParts;
    }
}
