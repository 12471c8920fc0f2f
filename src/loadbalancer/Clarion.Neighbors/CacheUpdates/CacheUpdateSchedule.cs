using Clarion.Neighbors.Announcing;

namespace Clarion.Neighbors.CacheUpdates;

/// <summary>Schedules the <see cref="CacheUpdate"/> frames that follow a move, on all interfaces together.</summary>
/// <remarks>
/// Each moved address passes through <see cref="Phases"/>. An earlier phase of any address takes precedence over a
/// later phase of every other address, so no number of hosts can delay a gateway. Within a phase, the addresses take
/// turns.
/// </remarks>
/// <param name="announcements">The announcements, whose initial rounds go first and whose rate limit applies.</param>
public sealed class CacheUpdateSchedule(AnnouncementSchedule announcements, ICacheUpdateTargets targets)
{
    /// <summary>
    /// The minimum time between two frames. It keeps them at five per second at most, because switches with ARP
    /// inspection shut down a port above about 15 frames per second.
    /// </summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(210);

    /// <summary>
    /// The first phase starts after the three quick rounds of announcements. The last two phases make up for a lost
    /// frame, after all rounds.
    /// </summary>
    private static readonly Phase[] Phases =
    [
        new Phase(TargetKind.Gateways, Delay: TimeSpan.FromMilliseconds(350)),
        new Phase(TargetKind.Requesters, Delay: TimeSpan.Zero),
        new Phase(TargetKind.Gateways, Delay: TimeSpan.FromSeconds(5)),
        new Phase(TargetKind.Requesters, Delay: TimeSpan.Zero),
    ];

    /// <summary>The queue of each phase. An address is in at most one queue for each interface.</summary>
    private readonly LinkedList<Move>[] queues = [.. Phases.Select(_ => new LinkedList<Move>())];

    private readonly Dictionary<(InterfaceIndex Interface, IpAddress Address), LinkedListNode<Move>> moves = [];
    private readonly Dictionary<InterfaceIndex, MacAddress> macs = [];
    private Instant nextAllowedAt;

    private enum TargetKind
    {
        Gateways,
        Requesters,
    }

    /// <summary>
    /// Returns when to call <see cref="OnDeadline"/> next, or <c>null</c> if nothing is queued or an announcement must
    /// be sent first.
    /// </summary>
    public Instant? GetNextDeadline(Instant now)
    {
        Instant? dueAt = null;
        foreach (var queue in queues)
            dueAt = Instant.Earliest(dueAt, queue.First?.Value.DueAt);
        if (dueAt is null || announcements.IsInitialFrameDue(now))
            return null;
        Instant?[] limits = [dueAt, nextAllowedAt, announcements.SharedPacer?.NextAllowedAt];
        return limits.Max();
    }

    /// <summary>Applies a change. An address that starts again replaces its remaining frames.</summary>
    /// <param name="hasMoved">
    /// Returns whether neighbor caches may have another MAC address for an address that an interface has gained.
    /// </param>
    public void Handle(AnnouncementInput input, Func<IpAddress, bool> hasMoved, Instant now)
    {
        switch (input)
        {
            case AnnouncementInput.AddressesOwned owned when macs.GetValueOrDefault(owned.Interface) != owned.Mac:
                RemoveInterface(owned.Interface);
                macs.Add(owned.Interface, owned.Mac);
                Start(owned.Interface, owned.Addresses.Where(hasMoved), now);
                break;
            case AnnouncementInput.AddressesChanged changed:
                foreach (var address in changed.Removed)
                    Remove(changed.Interface, address);
                Start(changed.Interface, changed.Added.Where(hasMoved), now);
                break;
            case AnnouncementInput.ConflictResolved resolved:
                Start(resolved.Interface, resolved.Addresses, now);
                break;
            case AnnouncementInput.InterfaceLost lost:
                RemoveInterface(lost.Interface);
                break;
        }
    }

    /// <summary>Returns the frame that is due, or <c>null</c> if there is none.</summary>
    public CacheUpdate? OnDeadline(Instant now)
    {
        while (GetNextDeadline(now) <= now)
        {
            var node = queues.First(queue => queue.First?.Value.DueAt <= now).First!;
            if (Advance(node, now) is not { } update)
                continue;
            nextAllowedAt = now + MinInterval;
            announcements.SharedPacer?.OnFrameSent(now);
            return update;
        }

        return null;
    }

    /// <summary>Takes the next frame of an address, if its phase has one, and queues the address again.</summary>
    private CacheUpdate? Advance(LinkedListNode<Move> node, Instant now)
    {
        var move = node.Value;
        if (!targets.MayUpdate(move.Interface, move.Address))
        {
            Remove(move.Interface, move.Address);
            return null;
        }

        var remaining = move.RemainingTargets ??= new Queue<CacheUpdateTarget>(GetTargets(move));
        CacheUpdate? update = remaining.TryDequeue(out var target)
            ? new CacheUpdate(move.Interface, move.Address, target)
            : null;
        Remove(move.Interface, move.Address);
        if (remaining.Count > 0)
            Enqueue(move);
        else if (move.Phase + 1 < Phases.Length)
            Enqueue(new Move(move.Interface, move.Address, move.Phase + 1, now + Phases[move.Phase + 1].Delay));
        return update;
    }

    private IEnumerable<CacheUpdateTarget> GetTargets(Move move)
    {
        var gateways = targets.GetGateways(move.Interface, move.Address);
        return Phases[move.Phase].Targets == TargetKind.Gateways
            ? gateways.Select(gateway => new CacheUpdateTarget(gateway, Mac: null))
            : targets.GetRequesters(move.Interface, move.Address).Where(host => !gateways.Contains(host.Address));
    }

    private void Start(InterfaceIndex index, IEnumerable<IpAddress> addresses, Instant now)
    {
        foreach (var address in addresses)
        {
            Remove(index, address);
            Enqueue(new Move(index, address, Phase: 0, now + Phases[0].Delay));
        }
    }

    private void Enqueue(Move move) => moves.Add((move.Interface, move.Address), queues[move.Phase].AddLast(move));

    private void Remove(InterfaceIndex index, IpAddress address)
    {
        if (moves.Remove((index, address), out var node))
            queues[node.Value.Phase].Remove(node);
    }

    private void RemoveInterface(InterfaceIndex index)
    {
        macs.Remove(index);
        foreach (var (_, address) in moves.Keys.Where(key => key.Interface == index).ToList())
            Remove(index, address);
    }

    /// <param name="Delay">The time from the move, or from the end of the previous phase, to the first frame.</param>
    private readonly record struct Phase(TargetKind Targets, TimeSpan Delay);

    /// <summary>A moved address in one phase.</summary>
    private sealed record Move(InterfaceIndex Interface, IpAddress Address, int Phase, Instant DueAt)
    {
        /// <summary>The targets that have no frame yet, or <c>null</c> before the address has had a turn.</summary>
        public Queue<CacheUpdateTarget>? RemainingTargets { get; set; }
    }
}
