namespace Clarion.Kubernetes.Events;

/// <summary>A bounded, thread-safe queue that merges identical Events.</summary>
internal sealed class EventQueue(int capacity)
{
    private readonly Lock gate = new();
    private readonly OrderedDictionary<EventContent, PendingEvent> events = [];
    private bool isWriting;

    /// <summary>Gets whether every Event has been taken and the consumer has come back for another.</summary>
    public bool IsDrained
    {
        get
        {
            lock (gate)
                return events.Count == 0 && !isWriting;
        }
    }

    /// <summary>Appends an Event. In a full queue, a warning replaces the oldest normal Event.</summary>
    /// <returns>False if this Event or another one was dropped.</returns>
    public bool Add(PendingEvent pending)
    {
        lock (gate)
        {
            if (events.Remove(pending.Content, out var earlier))
                pending = pending with { Count = earlier.Count + 1, FirstTimestamp = earlier.FirstTimestamp };
            var hasRoom = events.Count < capacity;
            if (hasRoom || (pending.Content.Severity == EventSeverity.Warning && TryRemoveNormalEvent()))
                events.Add(pending.Content, pending);
            return hasRoom;
        }
    }

    /// <summary>Removes and returns the oldest Event, or returns null if there is none.</summary>
    public PendingEvent? Take()
    {
        lock (gate)
        {
            isWriting = events.Count > 0;
            if (!isWriting)
                return null;
            var oldest = events.GetAt(0).Value;
            events.RemoveAt(0);
            return oldest;
        }
    }

    private bool TryRemoveNormalEvent() =>
        events.Keys.FirstOrDefault(content => content.Severity == EventSeverity.Normal) is { } normal
        && events.Remove(normal);
}
