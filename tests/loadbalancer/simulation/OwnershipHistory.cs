using Clarion.Primitives;

namespace Clarion.Tests.Simulation;

/// <summary>Records which nodes announce each address over time, as a client on the link would observe it.</summary>
internal sealed class OwnershipHistory(IEnumerable<IpAddress> addresses)
{
    private readonly Dictionary<IpAddress, List<(Instant At, NodeName[] Owners)>> entries =
        addresses.ToDictionary(address => address, _ => new List<(Instant, NodeName[])> { (Instant.Zero, []) });

    private readonly Dictionary<NodeName, HashSet<IpAddress>> announcedByNode = [];

    /// <summary>Records the addresses that a node announces from now on.</summary>
    public void Record(NodeName node, IEnumerable<IpAddress> announced, Instant now)
    {
        var current = announced.ToHashSet();
        var previous = announcedByNode.GetValueOrDefault(node, []);
        foreach (var address in current.Except(previous))
            Add(address, now, owners => [.. owners, node]);
        foreach (var address in previous.Except(current))
            Add(address, now, owners => [.. owners.Where(owner => owner != node)]);
        announcedByNode[node] = current;
    }

    /// <summary>Returns the longest period after <c>since</c> in which an address had no owner.</summary>
    public TimeSpan GetLongestGap(Instant since, Instant now) => GetLongestPeriod(since, now, owners => owners == 0);

    /// <summary>
    /// Returns the longest period after <c>since</c> in which an address had several owners (split brain).
    /// </summary>
    public TimeSpan GetLongestConflict(Instant since, Instant now) =>
        GetLongestPeriod(since, now, owners => owners > 1);

    /// <summary>Returns the number of owner changes at or after <c>since</c>.</summary>
    /// <param name="selectedAddresses">The addresses to consider, or <c>null</c> for all.</param>
    public int CountMoves(Instant since, IEnumerable<IpAddress>? selectedAddresses = null)
    {
        var count = 0;
        foreach (var changes in (selectedAddresses ?? entries.Keys).Select(address => entries[address]))
        {
            NodeName? owner = null;
            foreach (var (changedAt, owners) in changes)
            {
                if (owners.Length == 0)
                    continue;
                if (changedAt >= since && owner is { } previousOwner && previousOwner != owners[^1])
                    count++;
                owner = owners[^1];
            }
        }

        return count;
    }

    /// <summary>Formats the owner changes at or after <paramref name="since"/>, with one line per address.</summary>
    public string Describe(Instant since) => string.Join('\n', entries.Select(history =>
    {
        var changes = history.Value.Where(entry => entry.At >= since)
            .Select(entry => $"+{(entry.At - since).TotalMilliseconds:0.0} ms {string.Join('+', entry.Owners)}");
        return $"{history.Key}: {string.Join(", ", changes)}";
    }));

    private void Add(IpAddress address, Instant now, Func<NodeName[], NodeName[]> change)
    {
        var changes = entries[address];
        var entry = (now, change(changes[^1].Owners));
        if (changes[^1].At == now)
            changes[^1] = entry;
        else
            changes.Add(entry);
    }

    private TimeSpan GetLongestPeriod(Instant since, Instant now, Func<int, bool> matchesOwnerCount)
    {
        var longest = TimeSpan.Zero;
        foreach (var changes in entries.Values)
        {
            Instant? periodStart = null;
            for (var i = 0; i < changes.Count; i++)
            {
                var changedAt = changes[i].At < since ? since : changes[i].At;
                if (matchesOwnerCount(changes[i].Owners.Length))
                    periodStart ??= changedAt;
                else
                    periodStart = null;
                var end = i + 1 < changes.Count ? changes[i + 1].At : now;
                if (periodStart is { } start && end - start > longest)
                    longest = end - start;
            }
        }

        return longest;
    }
}
