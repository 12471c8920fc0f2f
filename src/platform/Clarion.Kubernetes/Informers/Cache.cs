using System.Text.Json;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// The objects that an informer knows, and who is told of changes. Only the informer's loop changes objects, but for
/// <see cref="Restore"/>; anybody may read the store and subscribe.
/// </summary>
internal sealed class Cache<T>(ObjectKind<T> kind)
    where T : class, IObject
{
    private readonly Lock gate = new();
    private readonly TaskCompletionSource synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ImmutableArray<Subscription<T>> subscriptions = [];
    private Store<T> store = Store<T>.Empty;
    private Func<T, T> transform = static read => read;
    private HashSet<ObjectKey>? seen;
    private int viewCount;
    private InformerCounts counts;

    public Store<T> Store => Volatile.Read(ref store);

    public Task Synced => synced.Task;

    public int ViewCount => Volatile.Read(ref viewCount);

    public InformerCounts Counts
    {
        get
        {
            lock (gate)
                return counts;
        }
    }

    public void AddIndex(string name, Func<T, string?> valueOf)
    {
        lock (gate)
            store = store.WithIndex(name, valueOf);
    }

    public void SetTransform(Func<T, T> reduce) => transform = reduce;

    public Subscription<T> Subscribe(Action notify)
    {
        var subscription = new Subscription<T>(notify, Unsubscribe);
        lock (gate)
        {
            foreach (var present in store.Objects.OrderBy(KeyOf))
                subscription.Offer(new(KeyOf(present), null, present));
            if (synced.Task.IsCompleted)
                subscription.MarkSynced();
            subscriptions = subscriptions.Add(subscription);
        }

        subscription.SignalIfDue();
        return subscription;
    }

    /// <summary>A complete view begins: what it does not contain is gone when it ends.</summary>
    public void BeginView() => seen = [];

    /// <summary>The view could not be completed; what was missing in it may still be there.</summary>
    public void AbandonView() => seen = null;

    /// <summary>The view is complete. Deletions that were missed are made up.</summary>
    public void EndView()
    {
        if (seen is null)
            return;
        // At once: nothing may be restored between.
        lock (gate)
        {
            foreach (var present in Store.Objects)
            {
                if (!seen.Contains(KeyOf(present)))
                    Apply(KeyOf(present), null);
            }

            // First: who is told that it is synced may ask whether that is from a file.
            Interlocked.Increment(ref viewCount);
            MarkSynced();
        }

        seen = null;
    }

    /// <summary>
    /// Takes an earlier view for the first one, unless there is one by now; what came since is newer. From any thread.
    /// </summary>
    public void Restore(IEnumerable<T> earlier)
    {
        lock (gate)
        {
            if (synced.Task.IsCompleted)
                return;
            foreach (var known in earlier)
            {
                if (!store.TryGet(KeyOf(known), out _))
                    Apply(KeyOf(known), known);
            }

            MarkSynced();
        }

        SignalSubscribers();
    }

    public void Put(T read)
    {
        var current = transform(read);
        var key = KeyOf(current);
        seen?.Add(key);
        if (!Store.TryGet(key, out var before) || !IsSame(before, current))
            Apply(key, current);
    }

    public void Remove(ObjectKey key)
    {
        seen?.Remove(key);
        Apply(key, null);
    }

    /// <summary>Signals those who have something to take; call it after each batch.</summary>
    public void SignalSubscribers()
    {
        foreach (var subscription in subscriptions)
            subscription.SignalIfDue();
    }

    private static ObjectKey KeyOf(T target) => target.Metadata.Key;

    private void Apply(ObjectKey key, T? after)
    {
        lock (gate)
        {
            store.TryGet(key, out var before);
            if (before is null && after is null)
                return;
            Volatile.Write(ref store, store.With(key, before, after));
            counts = counts.With(before?.Metadata.Unreadable is not null, after?.Metadata.Unreadable is not null);
            foreach (var subscription in subscriptions)
                subscription.Offer(new(key, before, after));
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
    /// Whether a state is the one we have. Equal versions alone do not say so: an API server that was restored from a
    /// backup gives out the same versions a second time.
    /// </summary>
    private bool IsSame(T before, T current) =>
        before.Metadata.ResourceVersion == current.Metadata.ResourceVersion
        && before.Metadata.Uid == current.Metadata.Uid
        && JsonSerializer.SerializeToUtf8Bytes(before, kind.Json).AsSpan().SequenceEqual(
            JsonSerializer.SerializeToUtf8Bytes(current, kind.Json));
}
