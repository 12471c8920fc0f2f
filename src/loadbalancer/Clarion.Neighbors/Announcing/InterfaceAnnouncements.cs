namespace Clarion.Neighbors.Announcing;

/// <summary>
/// The announcement queues of one interface. First frames are sent before repeats, and repeats are sent in order of
/// their due time.
/// </summary>
internal sealed class InterfaceAnnouncements(InterfaceIndex index, Pacer pacer, TimeSpan? refreshInterval)
{
    private readonly Dictionary<IpAddress, AnnouncementProgress> progressByAddress = [];
    private readonly Queue<AnnouncementProgress> firstFrames = [];
    private readonly PriorityQueue<AnnouncementProgress, (Instant Due, long Order)> repeats = new();
    private MacAddress mac;
    private int pathVersion;
    private long nextSequenceNumber;

    public Instant? NextDeadline
    {
        get
        {
            if (firstFrames.Count > 0)
                return pacer.NextAllowedAt ?? Instant.Zero;
            if (!repeats.TryPeek(out _, out var priority))
                return null;
            return pacer.NextAllowedAt is { } allowedFrom && allowedFrom > priority.Due ? allowedFrom : priority.Due;
        }
    }

    /// <summary>Returns whether the next frame is due and is not a periodic refresh.</summary>
    public bool IsInitialFrameDue(Instant now) => firstFrames.Count > 0
        || (repeats.TryPeek(out var next, out var priority) && priority.Due <= now && !next.AreInitialRoundsComplete);

    /// <summary>
    /// Replaces the set of addresses. New addresses are queued, and addresses that are no longer listed are removed.
    /// </summary>
    public void SetAddresses(MacAddress newMac, int newPathVersion, ImmutableArray<IpAddress> addresses)
    {
        if (mac != newMac || pathVersion != newPathVersion)
            Clear();
        mac = newMac;
        pathVersion = newPathVersion;
        ChangeAddresses(addresses, [.. progressByAddress.Keys.Except(addresses)]);
    }

    /// <summary>Removes addresses, and then queues the added addresses that the interface does not have.</summary>
    public void ChangeAddresses(ImmutableArray<IpAddress> added, ImmutableArray<IpAddress> removed)
    {
        foreach (var address in removed)
            progressByAddress.Remove(address);
        Add(added);
        DropObsoleteEntries();
    }

    /// <summary>
    /// Restarts the announcement sequence for these addresses. An address is skipped if its initial rounds are still in
    /// progress.
    /// </summary>
    public void Reannounce(ImmutableArray<IpAddress> addresses)
    {
        ImmutableArray<IpAddress> addressesToRestart =
            [.. addresses.Where(address =>
                progressByAddress.TryGetValue(address, out var progress) && progress.AreInitialRoundsComplete)];
        ChangeAddresses(addressesToRestart, addressesToRestart);
    }

    /// <summary>Adds the first frames of new addresses to the outbox, as far as the rate limit allows.</summary>
    public void EmitFirstFrames(Instant now, Outbox<Announcement> outbox)
    {
        while (pacer.CanSend(now) && firstFrames.TryDequeue(out var next))
            Emit(next, now, outbox);
    }

    /// <summary>Adds the frames that are due to the outbox, as far as the rate limit allows.</summary>
    public void EmitDueFrames(Instant now, Outbox<Announcement> outbox)
    {
        EmitFirstFrames(now, outbox);
        while (pacer.CanSend(now) && repeats.TryPeek(out _, out var priority) && priority.Due <= now)
            Emit(repeats.Dequeue(), now, outbox);
    }

    private void Emit(AnnouncementProgress progress, Instant now, Outbox<Announcement> outbox)
    {
        outbox.Add(new Announcement(index, progress.Address, progress.NextKind));
        pacer.OnFrameSent(now);
        if (progress.OnFrameSent(now, refreshInterval) is { } due)
        {
            repeats.Enqueue(progress, (due, nextSequenceNumber));
            nextSequenceNumber++;
        }

        DropObsoleteEntries();
    }

    private void Add(ImmutableArray<IpAddress> addresses)
    {
        foreach (var address in addresses)
        {
            if (progressByAddress.ContainsKey(address))
                continue;
            var progress = new AnnouncementProgress(address);
            progressByAddress.Add(address, progress);
            firstFrames.Enqueue(progress);
        }
    }

    private void Clear()
    {
        progressByAddress.Clear();
        firstFrames.Clear();
        repeats.Clear();
    }

    /// <summary>Drops the entries of removed addresses once they reach the front, which avoids a search.</summary>
    private void DropObsoleteEntries()
    {
        while (firstFrames.TryPeek(out var first) && IsObsolete(first))
            firstFrames.Dequeue();
        while (repeats.TryPeek(out var repeat, out _) && IsObsolete(repeat))
            repeats.Dequeue();
    }

    private bool IsObsolete(AnnouncementProgress progress) =>
        progressByAddress.GetValueOrDefault(progress.Address) != progress;
}
