using System.Text.Json;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Holds an informer's objects and distributes changes to subscribers. Only the informer's loop modifies the objects,
/// except through <see cref="Restore"/>. Any thread may read the store and subscribe.
/// </summary>
internal sealed class InformerCache<T>(ObjectKind<T> kind)
    where T : class, IObject
{
    private readonly Lock gate = new();
    private readonly TaskCompletionSource synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ImmutableArray<Subscription<T>> subscriptions = [];
    private Store<T> store = Store<T>.Empty;
    private Func<T, T> transform = static received => received;
    private HashSet<ObjectKey>? listedKeys;
    private int listCount;
    private InformerCounts counts;

    public Store<T> Store => Volatile.Read(ref store);

    public Task Synced => synced.Task;

    public int ListCount => Volatile.Read(ref listCount);

    public InformerCounts Counts
    {
        get
        {
            lock (gate)
                return counts;
        }
    }

    public void AddIndex(string name, Func<T, string?> getValue)
    {
        lock (gate)
            store = store.WithIndex(name, getValue);
    }

    public void SetTransform(Func<T, T> transformation) => transform = transformation;

    public Subscription<T> Subscribe(Action notify)
    {
        var subscription = new Subscription<T>(notify, Unsubscribe);
        lock (gate)
        {
            foreach (var cached in store.Objects.OrderBy(GetKey))
                subscription.Enqueue(new ObjectChange<T>(GetKey(cached), null, cached));
            if (synced.Task.IsCompleted)
                subscription.MarkSynced();
            subscriptions = subscriptions.Add(subscription);
        }

        subscription.SignalIfDue();
        return subscription;
    }

    public Store<T> TakeAll(Subscription<T> subscription, Action<ObjectChange<T>> onChange)
    {
        lock (gate)
        {
            while (subscription.TryTake(out var change))
                onChange(change);
            return store;
        }
    }

    /// <summary>
    /// Starts a full list. Objects that the list does not contain are removed by <see cref="CompleteRelist"/>.
    /// </summary>
    public void BeginRelist() => listedKeys = [];

    /// <summary>Aborts an incomplete list without removing any objects.</summary>
    public void AbortRelist() => listedKeys = null;

    /// <summary>Completes a full list and removes the objects whose deletion the watch missed.</summary>
    public void CompleteRelist()
    {
        if (listedKeys is null)
            return;
        // Hold the lock throughout, so that Restore cannot add objects in between.
        lock (gate)
        {
            foreach (var cached in Store.Objects)
            {
                if (!listedKeys.Contains(GetKey(cached)))
                    Apply(GetKey(cached), null);
            }

            // Increment the count before marking the sync. A subscriber that sees the sync reads the count to tell a
            // real list from a restored snapshot.
            Interlocked.Increment(ref listCount);
            MarkSynced();
        }

        listedKeys = null;
    }

    /// <summary>
    /// Uses a saved snapshot as the initial sync, unless the cache has already synced. Objects that are already cached
    /// are newer and are kept. This method is thread-safe.
    /// </summary>
    public void Restore(IEnumerable<T> snapshot)
    {
        lock (gate)
        {
            if (synced.Task.IsCompleted)
                return;
            foreach (var saved in snapshot)
            {
                if (!store.TryGet(GetKey(saved), out _))
                    Apply(GetKey(saved), saved);
            }

            MarkSynced();
        }

        SignalSubscribers();
    }

    public void Put(T received)
    {
        var current = transform(received);
        var key = GetKey(current);
        listedKeys?.Add(key);
        if (!Store.TryGet(key, out var before) || !IsUnchanged(before, current))
            Apply(key, current);
    }

    public void Remove(ObjectKey key)
    {
        listedKeys?.Remove(key);
        Apply(key, null);
    }

    /// <summary>Notifies the subscribers that have pending changes. Call this after each batch.</summary>
    public void SignalSubscribers()
    {
        foreach (var subscription in subscriptions)
            subscription.SignalIfDue();
    }

    private static ObjectKey GetKey(T target) => target.Metadata.Key;

    private void Apply(ObjectKey key, T? after)
    {
        lock (gate)
        {
            store.TryGet(key, out var before);
            if (before is null && after is null)
                return;
            Volatile.Write(ref store, store.WithChange(key, before, after));
            counts = counts.AddChange(before?.Metadata.Unreadable is not null, after?.Metadata.Unreadable is not null);
            foreach (var subscription in subscriptions)
                subscription.Enqueue(new ObjectChange<T>(key, before, after));
        }
    }

    private void MarkSynced()
    {
        lock (gate)
        {
            if (!synced.TrySetResult())
                return;
            foreach (var subscription in subscriptions)
                subscription.MarkSynced();
        }
    }

    private void Unsubscribe(Subscription<T> subscription)
    {
        lock (gate)
            subscriptions = subscriptions.Remove(subscription);
    }

    /// <summary>
    /// Returns whether an object is unchanged. An equal resourceVersion is not enough, because an API server restored
    /// from a backup reuses versions.
    /// </summary>
    private bool IsUnchanged(T before, T current) =>
        before.Metadata.ResourceVersion == current.Metadata.ResourceVersion
        && before.Metadata.Uid == current.Metadata.Uid
        && JsonSerializer.SerializeToUtf8Bytes(before, kind.Json).AsSpan().SequenceEqual(
            JsonSerializer.SerializeToUtf8Bytes(current, kind.Json));
}
