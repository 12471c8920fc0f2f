using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Tells that any of several informers knows something new; what, their stores say. One loop owns it.
/// </summary>
/// <param name="notify">Called when there is something; must not block.</param>
public sealed class AnyChange(Action notify) : IDisposable
{
    private readonly List<IDisposable> subscriptions = [];
    private readonly List<Func<bool>> takers = [];

    /// <param name="matters">Null: every change does.</param>
    public void Watch<T>(Informer<T> informer, Func<ObjectChange<T>, bool>? matters = null)
        where T : class, IObject
    {
        ArgumentNullException.ThrowIfNull(informer);
        var subscription = informer.Subscribe(notify);
        subscriptions.Add(subscription);
        takers.Add(() =>
        {
            var any = false;
            while (subscription.TryTake(out var change))
                any |= matters is null || matters(change);
            return any;
        });
    }

    /// <summary>
    /// Whether there was any since the last call. To be asked before the stores are read: what comes later counts for
    /// the next call.
    /// </summary>
    public bool Take()
    {
        var any = false;
        foreach (var take in takers)
            any |= take();
        return any;
    }

    public void Dispose() => subscriptions.ForEach(subscription => subscription.Dispose());
}
