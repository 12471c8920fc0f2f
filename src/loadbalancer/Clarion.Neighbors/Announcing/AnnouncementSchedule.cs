namespace Clarion.Neighbors.Announcing;

/// <summary>Schedules gratuitous ARP and unsolicited Neighbor Advertisements on all interfaces.</summary>
/// <remarks>
/// An address that is new on an interface is announced after 0, 0.1, 0.3, 1.1, 2.2 and 4.4 seconds. An address that
/// the interface already owned does not restart this sequence. All frames are rate-limited. The first frame
/// of every address is sent before any repeat, so that clients learn the new owner as early as possible in a failover.
/// </remarks>
public sealed class AnnouncementSchedule
{
    private readonly AnnouncementPace pace;
    private readonly Dictionary<InterfaceIndex, InterfaceAnnouncements> interfaces = [];

    /// <exception cref="ArgumentOutOfRangeException">
    /// The rate limit or the refresh interval is out of range.
    /// </exception>
    public AnnouncementSchedule(AnnouncementPace pace)
    {
        if (pace.FramesPerSecond is { } rate)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(rate, 1);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(rate, AnnouncementPace.MaxFramesPerSecond);
            SharedPacer = new Pacer(rate);
        }

        if (pace.RefreshInterval is { } interval)
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(interval, TimeSpan.Zero);
        this.pace = pace;
    }

    /// <summary>The limit for all interfaces and all kinds of frame, or <c>null</c> without pacing.</summary>
    public Pacer? SharedPacer { get; }

    /// <summary>When to call <see cref="OnDeadline"/> next, or <c>null</c> if there is nothing to send.</summary>
    public Instant? NextDeadline => interfaces.Values
        .Aggregate((Instant?)null, (earliest, announcements) => Instant.Earliest(earliest, announcements.NextDeadline));

    /// <summary>Returns whether a frame that is not a periodic refresh is waiting to be sent.</summary>
    public bool IsInitialFrameDue(Instant now) =>
        interfaces.Values.Any(announcements => announcements.IsInitialFrameDue(now));

    /// <summary>Applies a change and adds the frames that are due immediately to the outbox.</summary>
    public void Handle(AnnouncementInput input, Instant now, Outbox<Announcement> outbox)
    {
        switch (input)
        {
            case AnnouncementInput.AddressesOwned owned:
                var announcements = GetOrAddInterface(owned.Interface);
                announcements.SetAddresses(owned.Mac, owned.PathVersion, owned.Addresses);
                announcements.EmitDueFrames(now, outbox);
                break;
            case AnnouncementInput.AddressesChanged changed:
                GetOrAddInterface(changed.Interface).ChangeAddresses(changed.Added, changed.Removed);
                GetOrAddInterface(changed.Interface).EmitDueFrames(now, outbox);
                break;
            case AnnouncementInput.ConflictResolved resolved:
                GetOrAddInterface(resolved.Interface).Reannounce(resolved.Addresses);
                GetOrAddInterface(resolved.Interface).EmitDueFrames(now, outbox);
                break;
            case AnnouncementInput.InterfaceLost lost:
                interfaces.Remove(lost.Interface);
                break;
        }
    }

    /// <summary>Adds only the first frame of each address to the outbox. These frames end an outage.</summary>
    public void EmitFirstFrames(Instant now, Outbox<Announcement> outbox)
    {
        foreach (var announcements in interfaces.Values)
            announcements.EmitFirstFrames(now, outbox);
    }

    /// <summary>Adds the frames that are due to the outbox.</summary>
    public void OnDeadline(Instant now, Outbox<Announcement> outbox)
    {
        EmitFirstFrames(now, outbox);
        foreach (var announcements in interfaces.Values)
            announcements.EmitDueFrames(now, outbox);
    }

    private InterfaceAnnouncements GetOrAddInterface(InterfaceIndex index)
    {
        if (!interfaces.TryGetValue(index, out var announcements))
        {
            var pacer = SharedPacer ?? new Pacer(AnnouncementPace.BurstFramesPerSecond);
            announcements = new InterfaceAnnouncements(index, pacer, pace.RefreshInterval);
            interfaces.Add(index, announcements);
        }

        return announcements;
    }
}
