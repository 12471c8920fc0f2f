namespace Clarion.Placement.Ownership;

/// <summary>
/// Tracks the groups that this node must give up, for example because it is being drained. The other nodes may learn
/// of the reason later, so this node keeps announcing a group until one of them claims it or the handover times out.
/// After a timeout, <see cref="ClaimTransfers"/> assigns the group to another node.
/// </summary>
internal sealed class Handovers
{
    /// <summary>
    /// How long to keep announcing during a handover. The limit is needed because nodes with a different view of the
    /// cluster may never claim the group.
    /// </summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The deadline of each handover, keyed by the group's <see cref="Layer2.PlacedGroup.RankAddress"/>.
    /// </summary>
    private readonly Dictionary<IpAddress, Instant> deadlines = [];

    /// <summary>When <see cref="Expire"/> is due, or null if no timer is running.</summary>
    public Instant? NextDeadline { get; private set; }

    public bool IsEmpty => deadlines.Count == 0;

    /// <summary>Starts the handover of a group unless it has already started.</summary>
    /// <param name="isUrgent">Whether a new handover times out at once.</param>
    /// <returns>False if the handover has timed out.</returns>
    public bool StartOrContinue(IpAddress rankAddress, bool isUrgent, Instant now)
    {
        if (!deadlines.TryGetValue(rankAddress, out var deadline))
        {
            deadline = isUrgent ? now : now + HandoverTimeout;
            deadlines[rankAddress] = deadline;
            NextDeadline ??= deadline;
        }

        return now < deadline;
    }

    /// <summary>Returns whether the handover of a group has timed out and has not ended since.</summary>
    public bool HasTimedOut(IpAddress rankAddress, Instant now) =>
        deadlines.TryGetValue(rankAddress, out var deadline) && now >= deadline;

    /// <summary>Ends a handover because the group has moved or may stay on this node.</summary>
    public void End(IpAddress rankAddress) => deadlines.Remove(rankAddress);

    /// <summary>
    /// Returns the <see cref="Layer2.PlacedGroup.RankAddress"/> of each group whose handover has timed out.
    /// </summary>
    public IReadOnlyCollection<IpAddress> Expire(Instant now)
    {
        if (NextDeadline is not { } due || now < due)
            return [];

        NextDeadline = deadlines.Values.Where(deadline => deadline > now).Min(deadline => (Instant?)deadline);
        return [.. deadlines.Where(entry => entry.Value <= now).Select(entry => entry.Key)];
    }
}
