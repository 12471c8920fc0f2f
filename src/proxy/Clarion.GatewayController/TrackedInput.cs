using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;

namespace Clarion.GatewayController;

/// <summary>
/// Records which objects of one resource the translation has looked up, including those that do not exist. A change to
/// any other object cannot affect the result. An instance is owned by one loop.
/// </summary>
/// <param name="isEquivalent">Returns whether two versions agree in every field that the translation reads.</param>
internal sealed class TrackedInput<T>(Informer<T> informer, Func<T, T, bool> isEquivalent)
    where T : class, IObject
{
    private Dictionary<ObjectKey, T?> lookups = [];

    /// <summary>The objects that were first found since the last call of <see cref="ConsumeDeletions"/>.</summary>
    private List<ObjectKey> recentlyFound = [];

    public int LookupCount => lookups.Count;

    /// <summary>Forgets all lookups, at the start of a full translation.</summary>
    public void Reset()
    {
        lookups = [];
        recentlyFound = [];
    }

    /// <summary>Returns an object, or null. Every lookup returns the same version until <see cref="Reset"/>.</summary>
    public T? Find(ObjectKey key)
    {
        if (!lookups.TryGetValue(key, out var found))
        {
            if (informer.Store.TryGet(key, out found))
                recentlyFound.Add(key);
            lookups.Add(key, found);
        }

        return found;
    }

    /// <summary>Forgets one lookup. The caller must make all users of the object look it up again.</summary>
    public void Forget(ObjectKey key) => lookups.Remove(key);

    public bool WasLookedUp(ObjectKey key) => lookups.ContainsKey(key);

    /// <summary>
    /// Returns whether a change affects the translation. The new version is compared with the version that was looked
    /// up, which can be newer than the change's previous version.
    /// </summary>
    public bool IsAffectedBy(ObjectChange<T> change)
    {
        if (!lookups.TryGetValue(change.Key, out var used))
            return false;
        if (used is null || change.After is null)
            return !ReferenceEquals(used, change.After);
        return !isEquivalent(used, change.After);
    }

    /// <summary>
    /// Returns whether an object that was first found since the last call no longer exists. A subscription reports no
    /// change for an object that was both created and deleted in that time. Call this after draining the subscription.
    /// </summary>
    public bool ConsumeDeletions()
    {
        var hasDeletion = recentlyFound.Exists(key => !informer.Store.TryGet(key, out _));
        recentlyFound = [];
        return hasDeletion;
    }
}
