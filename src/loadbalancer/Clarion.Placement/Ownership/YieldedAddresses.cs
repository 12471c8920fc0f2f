namespace Clarion.Placement.Ownership;

/// <summary>
/// Tracks the addresses that another node recently took from this node. This node does not reclaim them for a while.
/// Otherwise two nodes with different views of the cluster would take an address from each other endlessly.
/// </summary>
internal sealed class YieldedAddresses
{
    private static readonly TimeSpan YieldDuration = TimeSpan.FromSeconds(10);

    private readonly Dictionary<IpAddress, Entry> entries = [];

    /// <summary>When <see cref="Expire"/> is due. The time may be early if an address has been removed.</summary>
    public Instant? NextDeadline { get; private set; }

    public void Add(IpAddress address, Instant now)
    {
        entries[address] = new Entry(now + YieldDuration);
        NextDeadline ??= now + YieldDuration;
    }

    public void Remove(IpAddress address) => entries.Remove(address);

    /// <summary>
    /// Returns whether an address must stay with its new owner. If the owner has never appeared eligible, it keeps the
    /// address, because this node's view may be out of date. If the owner appeared eligible and then became ineligible,
    /// it loses the address, because that change is newer than its claim.
    /// </summary>
    public bool ShouldYield(IpAddress address, bool isOwnerEligible)
    {
        if (!entries.TryGetValue(address, out var entry))
            return false;
        if (!isOwnerEligible)
            return !entry.WasOwnerEligible;

        entry.WasOwnerEligible = true;
        return true;
    }

    /// <summary>Removes and returns the addresses that this node may claim again.</summary>
    public IReadOnlyCollection<IpAddress> Expire(Instant now)
    {
        if (NextDeadline is not { } due || now < due)
            return [];

        var expired = entries.Where(entry => entry.Value.End <= now).Select(entry => entry.Key).ToList();
        foreach (var address in expired)
            entries.Remove(address);
        NextDeadline = entries.Values.Min(entry => (Instant?)entry.End);
        return expired;
    }

    private sealed record Entry(Instant End)
    {
        public bool WasOwnerEligible { get; set; }
    }
}
