using Clarion.Primitives;

namespace Clarion.Tests.Simulation;

/// <summary>Who answered for which address, and when: as a client on the link would find out.</summary>
internal sealed class Ledger(IEnumerable<IpAddress> addresses)
{
    private readonly Dictionary<IpAddress, List<(Instant At, NodeName[] Owners)>> entries =
        addresses.ToDictionary(address => address, _ => new List<(Instant, NodeName[])> { (Instant.Zero, []) });

    private readonly Dictionary<NodeName, HashSet<IpAddress>> last = [];

    /// <summary>A node answers for these addresses now.</summary>
    public void Note(NodeName node, IEnumerable<IpAddress> answered, Instant now)
    {
        var present = answered.ToHashSet();
        var before = last.GetValueOrDefault(node, []);
        foreach (var address in present.Except(before))
            Add(address, now, owners => [.. owners, node]);
        foreach (var address in before.Except(present))
            Add(address, now, owners => [.. owners.Where(owner => owner != node)]);
        last[node] = present;
    }

    /// <summary>The longest time since a moment in which an address had no owner.</summary>
    public TimeSpan LongestGap(Instant since, Instant now) => Longest(since, now, owners => owners == 0);

    /// <summary>The longest time since a moment in which an address had several owners.</summary>
    public TimeSpan LongestConflict(Instant since, Instant now) => Longest(since, now, owners => owners > 1);

    /// <summary>How often an address got another owner since a moment.</summary>
    /// <param name="among">Null: all.</param>
    public int MoveCount(Instant since, IEnumerable<IpAddress>? among = null)
    {
        var count = 0;
        foreach (var list in (among ?? entries.Keys).Select(address => entries[address]))
        {
            NodeName? owner = null;
            foreach (var (at, owners) in list)
            {
                if (owners.Length == 0)
                    continue;
                count += at >= since && owner is { } last && last != owners[^1] ? 1 : 0;
                owner = owners[^1];
            }
        }

        return count;
    }

    public string Describe(Instant since) => string.Join('\n', entries.Select(each => $"{each.Key}: " + string.Join(
        ", ", each.Value.Where(entry => entry.At >= since)
            .Select(entry => $"+{(entry.At - since).TotalMilliseconds:0.0} ms {string.Join('+', entry.Owners)}"))));

    private void Add(IpAddress address, Instant now, Func<NodeName[], NodeName[]> change)
    {
        var list = entries[address];
        var next = (now, change(list[^1].Owners));
        if (list[^1].At == now)
            list[^1] = next;
        else
            list.Add(next);
    }

    private TimeSpan Longest(Instant since, Instant now, Func<int, bool> filter)
    {
        var longest = TimeSpan.Zero;
        foreach (var list in entries.Values)
        {
            Instant? begin = null;
            for (var i = 0; i < list.Count; i++)
            {
                var at = list[i].At < since ? since : list[i].At;
                if (filter(list[i].Owners.Length))
                    begin ??= at;
                else
                    begin = null;
                var end = i + 1 < list.Count ? list[i + 1].At : now;
                if (begin is { } from && end - from > longest)
                    longest = end - from;
            }
        }

        return longest;
    }
}
