using System.Collections.Concurrent;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;

namespace Clarion.GatewayController;

/// <summary>
/// Finds the objects of one resource whose status may need a write, without visiting the others. An instance is owned
/// by one loop.
/// </summary>
internal sealed class PendingObjects<T>(Informer<T> informer) : IDisposable
    where T : class, IObject
{
    /// <summary>Reports the existing objects first, and then those that change.</summary>
    private readonly Subscription<T> subscription = informer.Subscribe(() => { });

    /// <summary>The writes that wait for their turn. Each is valid until its object is checked again.</summary>
    private readonly Dictionary<ObjectKey, ApiWrite> waiting = [];

    /// <summary>The objects whose write was sent, and may have failed.</summary>
    private readonly ConcurrentQueue<ObjectKey> sent = new();

    /// <summary>Checks the objects that have changed or whose desired status has, and returns all writes.</summary>
    /// <param name="changedResults">The objects whose desired status has changed since the last call.</param>
    /// <param name="createWrite">Returns the write for an object, which is null if it was deleted, or no write.</param>
    public List<ApiWrite> GetWrites(IEnumerable<ObjectKey> changedResults, Func<ObjectKey, T?, ApiWrite?> createWrite)
    {
        var keys = changedResults.ToHashSet();
        while (sent.TryDequeue(out var key))
            keys.Add(key);
        var store = informer.TakeAll(subscription, change => keys.Add(change.Key));
        foreach (var key in keys)
        {
            if (createWrite(key, store.TryGet(key, out var target) ? target : null) is { } write)
                waiting[key] = RecordSend(key, write);
            else
                waiting.Remove(key);
        }

        if (waiting.Count == 0)
            waiting.TrimExcess();
        return [.. waiting.Values];
    }

    public void Dispose() => subscription.Dispose();

    private ApiWrite RecordSend(ObjectKey key, ApiWrite write) => write with
    {
        Send = cancellationToken =>
        {
            sent.Enqueue(key);
            return write.Send(cancellationToken);
        },
    };
}
