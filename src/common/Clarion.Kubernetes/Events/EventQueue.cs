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

    /// <summary>Appends an Event. In a full queue, it may replace another Event.</summary>
    /// <returns>False if this Event or another one was dropped.</returns>
    public bool Add(PendingEvent pending)
    {
        lock (gate)
        {
            if (events.Remove(pending.Content, out var earlier))
                pending = pending with { Count = earlier.Count + 1, FirstTimestamp = earlier.FirstTimestamp };
            var hasRoom = events.Count < capacity;
            if (!hasRoom && FindEventToReplace(pending.Content) is { } replaced)
                events.Remove(replaced);
            if (events.Count < capacity)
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

    private static string GetNamespace(EventContent content) => content.InvolvedObject.Namespace ?? "";

    /// <summary>
    /// Selects an Event of the namespace that has the most, so that one tenant cannot displace the Events of another.
    /// If no namespace has a larger share than that of the new Event, only a warning replaces a normal Event.
    /// </summary>
    private EventContent? FindEventToReplace(EventContent added)
    {
        var eventsByNamespace = events.Keys.ToLookup(GetNamespace);
        var ownCount = eventsByNamespace[GetNamespace(added)].Count();
        var largest = eventsByNamespace.MaxBy(group => group.Count())!;
        if (largest.Count() > ownCount + 1)
            return largest.FirstOrDefault(IsNormal) ?? largest.First();
        if (IsNormal(added))
            return null;
        return eventsByNamespace.Where(group => group.Count() >= ownCount).SelectMany(group => group)
            .FirstOrDefault(IsNormal);

        static bool IsNormal(EventContent content) => content.Severity == EventSeverity.Normal;
    }
}
