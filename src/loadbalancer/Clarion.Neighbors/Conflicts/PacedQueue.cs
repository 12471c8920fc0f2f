using Clarion.Neighbors.Announcing;

namespace Clarion.Neighbors.Conflicts;

/// <summary>A first-in, first-out queue whose entries leave at a limited rate.</summary>
internal sealed class PacedQueue<T>(Pacer pacer)
{
    private readonly Queue<T> entries = new();

    /// <summary>The number of queued entries that may leave regardless of the rate.</summary>
    private int expeditedCount;

    /// <summary>When the next entry may leave, or <c>null</c> if the queue is empty.</summary>
    public Instant? NextDeadline
    {
        get
        {
            if (entries.Count == 0)
                return null;
            return expeditedCount > 0 ? Instant.Zero : pacer.NextAllowedAt ?? Instant.Zero;
        }
    }

    public void Enqueue(T entry) => entries.Enqueue(entry);

    /// <summary>Lets the first entries leave without waiting.</summary>
    public void Expedite(int count) => expeditedCount = Math.Min(expeditedCount + count, entries.Count);

    /// <summary>Counts frames that were sent in addition to one for each entry.</summary>
    public void Charge(int frames, Instant now)
    {
        for (var i = 0; i < frames; i++)
            pacer.OnFrameSent(now);
    }

    /// <summary>Takes the next entry if the rate allows it. Obsolete entries are dropped and cost nothing.</summary>
    public bool TryDequeue(Instant now, Func<T, bool> isObsolete, out T entry)
    {
        while (entries.TryPeek(out entry!) && isObsolete(entry))
            entries.Dequeue();
        if (!(NextDeadline <= now))
            return false;
        if (expeditedCount > 0)
            expeditedCount--;
        else
            pacer.OnFrameSent(now);
        entry = entries.Dequeue();
        return true;
    }
}
