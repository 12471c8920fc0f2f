namespace Clarion.Proxy.Telemetry;

/// <summary>Keeps the last items that were added. This class is thread-safe.</summary>
internal sealed class RecentItems<T>(int capacity)
{
    private readonly Queue<T> items = [];

    public void Add(T item)
    {
        lock (items)
        {
            if (items.Count == capacity)
                items.Dequeue();
            items.Enqueue(item);
        }
    }

    /// <summary>Returns the items, newest first.</summary>
    public List<T> ToList()
    {
        lock (items)
            return [.. items.Reverse()];
    }
}
