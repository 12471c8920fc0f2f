using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Selectors;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Writes;
using Clarion.Schemas;
using Microsoft.Extensions.Logging;

namespace Clarion.EmbeddedApiServer.GarbageCollection;

/// <summary>
/// Performs the cleanup that Kubernetes controllers perform in a real cluster: namespace deletion, garbage collection,
/// Pod removal and Event expiry. It runs twice per second.
/// </summary>
internal sealed class GarbageCollector(
    ObjectStore store, ObjectWriter writer, ObjectDeleter deleter, WriteCommitter committer, TimeProvider time,
    ILogger logger)
{
    /// <summary>The finalizer that keeps an owner until its dependents are deleted.</summary>
    public const string ForegroundFinalizer = "foregroundDeletion";

    /// <summary>The finalizer that keeps an owner until the owner references are removed from its dependents.</summary>
    public const string OrphanFinalizer = "orphan";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    // Expiring Events requires parsing all of them, so it runs only every 120 rounds (once per minute). That is enough
    // for a TTL of one hour.
    private const int EventExpiryIntervalRounds = 120;

    // How long a deleted namespace stays Terminating before its contents are deleted. Kubernetes waits 5s.
    private static readonly TimeSpan NamespaceGracePeriod = TimeSpan.FromSeconds(3);

    // The default of kube-apiserver's --event-ttl.
    private static readonly TimeSpan EventTtl = TimeSpan.FromHours(1);

    private static readonly IReadOnlyList<ServedKind> Kinds =
        [.. ServedKinds.All.Where(kind => kind.IsStored).DistinctBy(kind => kind.StorageKey)];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        for (var round = 0L; await timer.WaitForNextTickAsync(cancellationToken); round++)
            RunRound(round);
    }

    /// <summary>Deletes the contents of terminating namespaces, and removes each namespace once it is empty.</summary>
    public void CollectNamespaces()
    {
        using var scope = store.EnterWrite();
        foreach (var ns in GetDueForDeletion(CoreKinds.Namespace, NamespaceGracePeriod))
        {
            var selector = new ObjectSelector(ns.Name, [], []);
            var namespacedKinds = Kinds.Where(kind => kind.IsNamespaced).ToList();
            namespacedKinds.ForEach(kind => deleter.DeleteAll(kind, selector, DeleteOptions.Immediate));
            if (!namespacedKinds.Any(kind => store.List(kind).Objects.Any(selector.Matches))
                && store.Find(CoreKinds.Namespace, "", ns.Name) is { } current
                && SystemMetadata.GetFinalizers(current.Parse()).Count == 0)
                committer.Remove(current);
        }
    }

    /// <summary>
    /// Implements the Kubernetes garbage collector: processes the finalizers of terminating owners, and deletes objects
    /// whose owners no longer exist.
    /// </summary>
    public void CollectDependents()
    {
        using var scope = store.EnterWrite();
        var objects = Kinds.SelectMany(kind => store.List(kind).Objects).ToList();
        var dependents = objects.Where(stored => stored.Metadata.OwnerUids.Count > 0).ToList();
        foreach (var owner in objects.Where(stored => stored.Metadata.IsTerminating))
            FinalizeOwner(
                owner, [.. dependents.Where(dependent => dependent.Metadata.OwnerUids.Contains(owner.Metadata.Uid))]);
        var existingUids = dependents.Count == 0 ? [] : objects.Select(stored => stored.Metadata.Uid).ToHashSet();
        foreach (var orphan in dependents.Where(dependent =>
            !dependent.Metadata.HasUnknownOwnerKind && !dependent.Metadata.OwnerUids.Any(existingUids.Contains)))
            deleter.Delete(orphan.Kind, orphan.Namespace, orphan.Name, DeleteOptions.Background);
    }

    /// <summary>
    /// Removes Pods whose grace period has expired, because there is no kubelet to confirm their termination.
    /// </summary>
    public void CollectPods()
    {
        using var scope = store.EnterWrite();
        foreach (var pod in GetDueForDeletion(CoreKinds.Pod, TimeSpan.Zero))
            deleter.Delete(CoreKinds.Pod, pod.Namespace, pod.Name, DeleteOptions.Immediate);
    }

    /// <summary>Removes Events that were last observed at least one hour ago.</summary>
    public void CollectEvents()
    {
        using var scope = store.EnterWrite();
        foreach (var expired in store.List(CoreKinds.Event).Objects
            .Where(stored => GetLastObservedTime(stored.Parse()) + EventTtl <= time.GetUtcNow()))
            deleter.Delete(CoreKinds.Event, expired.Namespace, expired.Name, DeleteOptions.Immediate);
    }

    private void RunRound(long round)
    {
        try
        {
            CollectNamespaces();
            CollectDependents();
            CollectPods();
            if (round % EventExpiryIntervalRounds == 0)
                CollectEvents();
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            logger.GarbageCollectionFailed(exception);
        }
    }

    private IEnumerable<StoredObject> GetDueForDeletion(ServedKind kind, TimeSpan gracePeriod) =>
        store.List(kind).Objects.Where(stored => stored.Metadata.DeletionTime + gracePeriod <= time.GetUtcNow());

    private void FinalizeOwner(StoredObject owner, IReadOnlyList<StoredObject> dependents)
    {
        var finalizers = SystemMetadata.GetFinalizers(owner.Parse());
        if (finalizers.Contains(OrphanFinalizer))
        {
            foreach (var dependent in dependents)
                writer.Edit(dependent, content => content.GetOrAddMetadata().GetArray("ownerReferences")?.RemoveAll(
                    reference => (reference as JsonObject).GetString("uid") == owner.Metadata.Uid));
            RemoveFinalizer(owner, OrphanFinalizer);
        }
        else if (finalizers.Contains(ForegroundFinalizer))
        {
            foreach (var dependent in dependents)
                deleter.Delete(dependent.Kind, dependent.Namespace, dependent.Name, DeleteOptions.Background);
            if (dependents.All(dependent => store.Find(dependent.Kind, dependent.Namespace, dependent.Name) is null))
                RemoveFinalizer(owner, ForegroundFinalizer);
        }
    }

    private void RemoveFinalizer(StoredObject owner, string finalizer) => writer.Edit(owner, content =>
        content.GetOrAddMetadata().GetArray("finalizers")?.RemoveAll(item => item.AsString() == finalizer));

    private static DateTimeOffset GetLastObservedTime(JsonObject content) => new[]
    {
        content.GetObject("series").GetString("lastObservedTime"), content.GetString("lastTimestamp"),
        content.GetString("eventTime"), content.GetOrAddMetadata().GetString("creationTimestamp"),
    }.Max(WireTime.ParseOrNull) ?? DateTimeOffset.MinValue;
}
