using Clarion.Neighbors.Announcing;

namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// Performs address conflict detection (duplicate address detection in IPv6) before an interface announces an address.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>
/// Three probes are sent within a few milliseconds. The timing in RFC 5227, section 2.1, takes seconds, which is too
/// slow for a failover.
/// </item>
/// <item>If no host replies, the address is free and may be announced.</item>
/// <item>If an external host replies, that host keeps the address. Probing continues until it stops replying.</item>
/// <item>If another cluster node replies, it is probably about to stop, so the detector waits up to one second.</item>
/// <item>If an external host uses an address that is already in service, this node defends the address.</item>
/// </list>
/// </remarks>
/// <param name="pace">Sets the probe rate limit of each interface.</param>
public sealed class ConflictDetector(AnnouncementPace pace)
{
    /// <summary>How long after a probe a received frame still counts as a reply.</summary>
    public static readonly TimeSpan LateReplyWindow = AddressProbeState.LateReplyWindow;

    private readonly Dictionary<InterfaceIndex, InterfaceConflictDetector> interfaces = [];

    /// <summary>When to call <see cref="OnDeadline"/> next, or <c>null</c> if no probing is in progress.</summary>
    public Instant? NextDeadline => interfaces.Values
        .Aggregate((Instant?)null, (earliest, detector) => Instant.Earliest(earliest, detector.NextDeadline));

    /// <summary>
    /// Announcements that defend an address against an external host, at most once every 10 seconds for each address.
    /// The caller sends them and clears the outbox.
    /// </summary>
    public Outbox<Announcement> Defenses { get; } = new();

    /// <summary>
    /// The interfaces on which an unclassified host replied. The host may be a cluster node, so each of these
    /// interfaces waits for a <see cref="ConflictInput.NodeAddressesLoaded"/> input.
    /// </summary>
    public IEnumerable<InterfaceIndex> InterfacesWithUnclassifiedHosts =>
        interfaces.Where(entry => entry.Value.HasUnclassifiedHost).Select(entry => entry.Key);

    /// <summary>
    /// Returns the current verdict for an address, which is pending if the address is unknown on the interface.
    /// </summary>
    public AddressVerdict GetVerdict(InterfaceIndex index, IpAddress address) =>
        interfaces.TryGetValue(index, out var detector) ? detector.GetVerdict(address) : AddressVerdict.Pending;

    /// <summary>Returns whether any verdict has changed since the previous call.</summary>
    public bool ConsumeChanges()
    {
        var hasChanges = false;
        foreach (var detector in interfaces.Values)
            hasChanges |= detector.ConsumeChanges();
        return hasChanges;
    }

    /// <summary>Applies an input and adds the probes that are due immediately to the outbox.</summary>
    public void Handle(ConflictInput input, Instant now, Outbox<AddressProbe> outbox)
    {
        if (input is ConflictInput.InterfaceLost)
            interfaces.Remove(input.Interface);
        else if (input is ConflictInput.AddressesDesired desired)
            GetOrAddInterface(input.Interface).SetAddresses(desired.Addresses, desired.RecentlyAnnounced, now);
        else if (!interfaces.TryGetValue(input.Interface, out var detector))
            return;
        else if (input is ConflictInput.BindingObserved observed)
            detector.OnBindingObserved(observed.Address, observed.Mac, now);
        else if (input is ConflictInput.NodeAddressesLoaded nodeAddresses)
            detector.ProbeNodes(nodeAddresses.Nodes, nodeAddresses.Announced, now);
        OnDeadline(now, outbox);
    }

    /// <summary>
    /// Adds the probes that are due to the outbox and updates the verdicts of rounds that have ended.
    /// </summary>
    public void OnDeadline(Instant now, Outbox<AddressProbe> outbox)
    {
        foreach (var detector in interfaces.Values)
            detector.OnDeadline(now, outbox);
    }

    private InterfaceConflictDetector GetOrAddInterface(InterfaceIndex index)
    {
        if (!interfaces.TryGetValue(index, out var detector))
        {
            detector = new InterfaceConflictDetector(index, pace.FramesPerSecond, Defenses);
            interfaces.Add(index, detector);
        }

        return detector;
    }
}
