using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// Consumes the changes of an informer as a component would, and lets a test wait for an expected state.
/// </summary>
public sealed class InformerFeed<T> : IDisposable
    where T : class, IObject
{
    /// <summary>Exceeds the 90s after which an informer replaces a silent watch.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    private readonly SemaphoreSlim signal = new(0);
    private readonly Subscription<T> subscription;
    private readonly Dictionary<ObjectKey, T> view = [];
    private readonly List<ObjectChange<T>> changes = [];

    public InformerFeed(Informer<T> informer)
    {
        ArgumentNullException.ThrowIfNull(informer);
        subscription = informer.Subscribe(() => signal.Release());
    }

    /// <summary>The objects that result from applying all consumed changes.</summary>
    public IReadOnlyDictionary<ObjectKey, T> View => view;

    /// <summary>All consumed changes, in order.</summary>
    public IReadOnlyList<ObjectChange<T>> Changes => changes;

    /// <summary>Whether all objects of the initial list have been consumed.</summary>
    public bool IsSynced => subscription.IsSynced;

    /// <summary>Consumes changes until a condition is true.</summary>
    /// <exception cref="TimeoutException">No change arrived for two minutes.</exception>
    public async Task WaitUntilAsync(Func<InformerFeed<T>, bool> condition, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(condition);
        while (true)
        {
            while (subscription.TryTake(out var change))
                Apply(change);
            if (condition(this))
                return;
            if (!await signal.WaitAsync(IdleTimeout, cancellationToken))
            {
                throw new TimeoutException(
                    $"The condition is false, and the informer delivered no change for {IdleTimeout.TotalSeconds}s. "
                    + $"Synced: {IsSynced}. Objects: {string.Join(", ", view.Keys)}.");
            }
        }
    }

    public void Dispose()
    {
        subscription.Dispose();
        signal.Dispose();
    }

    private void Apply(in ObjectChange<T> change)
    {
        if (!ReferenceEquals(change.Before, view.GetValueOrDefault(change.Key)))
            throw new InvalidOperationException($"The previous state of {change.Key} is not the last consumed state.");
        if (change.After is null)
            view.Remove(change.Key);
        else
            view[change.Key] = change.After;
        changes.Add(change);
    }
}
