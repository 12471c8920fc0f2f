using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// A queue of the changes that one subscriber has not taken yet. Changes to the same object are coalesced, so the queue
/// has at most one entry per object. The subscriber must drain the queue completely, because <c>notify</c> is called
/// only when a change is added to an empty queue and when the initial sync completes.
/// </summary>
public sealed class Subscription<T> : IDisposable
    where T : class, IObject
{
    private readonly Lock gate = new();
    private readonly Dictionary<ObjectKey, LinkedListNode<PendingChange>> byKey = [];
    private readonly LinkedList<PendingChange> inOrder = new();
    private readonly Action notify;
    private readonly Action<Subscription<T>> unsubscribe;
    private long lastSequence;
    private long? lastInitialSequence;
    private bool isSignalDue;

    internal Subscription(Action notify, Action<Subscription<T>> unsubscribe)
    {
        this.notify = notify;
        this.unsubscribe = unsubscribe;
    }

    /// <summary>Gets whether the subscriber has taken all changes of the informer's initial sync.</summary>
    public bool IsSynced
    {
        get
        {
            lock (gate)
                return lastInitialSequence is { } lastInitial
                    && (inOrder.First is not { } first || first.Value.Sequence > lastInitial);
        }
    }

    public int Count
    {
        get
        {
            lock (gate)
                return inOrder.Count;
        }
    }

    /// <summary>Dequeues the oldest pending change.</summary>
    public bool TryTake(out ObjectChange<T> change)
    {
        lock (gate)
        {
            if (inOrder.First is not { } first)
            {
                change = default;
                return false;
            }

            change = new ObjectChange<T>(first.Value.Key, (T?)first.Value.Before, (T?)first.Value.After);
            inOrder.Remove(first);
            byKey.Remove(change.Key);
            return true;
        }
    }

    public void Dispose() => unsubscribe(this);

    /// <summary>Enqueues a change, or coalesces it with the pending change of the same object.</summary>
    /// <param name="change">The change. Its <c>Before</c> is the last state that was enqueued for the object.</param>
    internal void Enqueue(in ObjectChange<T> change)
    {
        lock (gate)
        {
            if (!byKey.TryGetValue(change.Key, out var pendingNode))
            {
                isSignalDue |= inOrder.Count == 0;
                var pending = new PendingChange(++lastSequence, change.Key, change.Before, change.After);
                byKey.Add(change.Key, inOrder.AddLast(pending));
                return;
            }

            var coalesced = pendingNode.Value with { After = change.After };
            if (coalesced is { Before: null, After: null })
            {
                inOrder.Remove(pendingNode);
                byKey.Remove(change.Key);
            }
            else
            {
                pendingNode.Value = coalesced;
            }
        }
    }

    /// <summary>Marks the changes enqueued so far as the initial sync.</summary>
    internal void MarkSynced()
    {
        lock (gate)
        {
            lastInitialSequence = lastSequence;
            isSignalDue = true;
        }
    }

    /// <summary>Notifies the subscriber if a notification is pending. Call this without holding any lock.</summary>
    internal void SignalIfDue()
    {
        bool isDue;
        lock (gate)
        {
            isDue = isSignalDue;
            isSignalDue = false;
        }
        if (isDue)
            notify();
    }
}

/// <summary>A queued change. It is not generic, for the reason given in <see cref="Store{T}"/>.</summary>
internal readonly record struct PendingChange(long Sequence, ObjectKey Key, IObject? Before, IObject? After);
