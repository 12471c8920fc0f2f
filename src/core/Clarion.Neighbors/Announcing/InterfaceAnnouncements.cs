namespace Clarion.Neighbors.Announcing;

/// <summary>
/// The announcement queues of one interface. First frames are sent before repeats, and repeats are sent in order of
/// their due time.
/// </summary>
internal sealed class InterfaceAnnouncements(InterfaceIndex index, AnnouncementPace pace)
{
    private readonly Dictionary<IpAddress, AnnouncementProgress> progressByAddress = [];
    private readonly Pacer pacer = new(pace.FramesPerSecond);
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

    /// <summary>
    /// Replaces the set of addresses. New addresses are queued, and addresses that are no longer listed are removed.
    /// </summary>
    public void SetAddresses(MacAddress newMac, int newPathVersion, ImmutableArray<IpAddress> addresses)
    {
        if (mac != newMac || pathVersion != newPathVersion)
            Clear();
        mac = newMac;
        pathVersion = newPathVersion;
        RemoveAllExcept(addresses);
        Add(addresses);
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
        RemoveAllExcept([.. progressByAddress.Keys.Except(addressesToRestart)]);
        Add(addressesToRestart);
    }

    /// <summary>Adds the frames that are due to the outbox, as far as the rate limit allows.</summary>
    public void EmitDueFrames(Instant now, Outbox<Announcement> outbox)
    {
        while (pacer.CanSend(now) && TryDequeueDue(now, out var next))
        {
            outbox.Add(new Announcement(index, next.Address, next.NextKind));
            pacer.OnFrameSent(now);
            if (next.OnFrameSent(now, pace.RefreshInterval) is { } due)
            {
                repeats.Enqueue(next, (due, nextSequenceNumber));
                nextSequenceNumber++;
            }
        }
    }

    private bool TryDequeueDue(Instant now, out AnnouncementProgress next)
    {
        if (firstFrames.TryDequeue(out next!))
            return true;
        return repeats.TryPeek(out _, out var priority) && priority.Due <= now && repeats.TryDequeue(out next!, out _);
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

    private void RemoveAllExcept(ImmutableArray<IpAddress> addresses)
    {
        HashSet<IpAddress> retainedAddresses = [.. addresses];
        var removed = progressByAddress.Keys.Where(address => !retainedAddresses.Contains(address)).ToList();
        if (removed.Count == 0)
            return;
        removed.ForEach(address => progressByAddress.Remove(address));
        var remainingFirstFrames = firstFrames.Where(entry => retainedAddresses.Contains(entry.Address)).ToList();
        var remainingRepeats = repeats.UnorderedItems.Where(item => retainedAddresses.Contains(item.Element.Address))
            .ToList();
        firstFrames.Clear();
        remainingFirstFrames.ForEach(firstFrames.Enqueue);
        repeats.Clear();
        repeats.EnqueueRange(remainingRepeats);
    }
}
