using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Detects whether any of several informers has changed. The caller reads the new state from their stores. An instance
/// is owned by one loop.
/// </summary>
/// <param name="notify">Called when changes are pending. It must not block.</param>
public sealed class ChangeDetector(Action notify) : IDisposable
{
    private readonly List<IDisposable> subscriptions = [];
    private readonly List<Func<bool>> consumers = [];

    /// <param name="isRelevant">Selects the relevant changes. Null selects all changes.</param>
    public void Watch<T>(Informer<T> informer, Func<ObjectChange<T>, bool>? isRelevant = null)
        where T : class, IObject
    {
        ArgumentNullException.ThrowIfNull(informer);
        var subscription = informer.Subscribe(notify);
        subscriptions.Add(subscription);
        consumers.Add(() =>
        {
            var hasChanged = false;
            while (subscription.TryTake(out var change))
                hasChanged |= isRelevant is null || isRelevant(change);
            return hasChanged;
        });
    }

    /// <summary>
    /// Consumes the pending changes and returns whether any was relevant. Call this before reading the stores, so that
    /// a change during the read is reported by the next call.
    /// </summary>
    public bool ConsumeChanges()
    {
        var hasChanged = false;
        foreach (var consume in consumers)
            hasChanged |= consume();
        return hasChanged;
    }

    public void Dispose() => subscriptions.ForEach(subscription => subscription.Dispose());
}
