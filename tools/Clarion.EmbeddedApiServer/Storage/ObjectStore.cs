using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;

namespace Clarion.EmbeddedApiServer.Storage;

/// <summary>All objects of a resource at one resource version, sorted by key.</summary>
internal sealed record ListSnapshot(long Version, IReadOnlyList<StoredObject> Objects);

/// <summary>A batch of changes to one resource after a requested resource version.</summary>
/// <param name="OldestVersion">The oldest resource version that can be requested.</param>
/// <param name="Changes">The changes, oldest first, or <c>null</c> if the requested version has been compacted.</param>
/// <param name="Version">The current resource version of the store.</param>
/// <param name="MoreAvailable">A task that completes when more changes may be available.</param>
internal sealed record ChangeBatch(
    long OldestVersion, IReadOnlyList<StoreChange>? Changes, long Version, Task MoreAvailable);

/// <summary>
/// Stores all objects in memory under a single sequence of resource versions. This type is thread-safe. A
/// read-modify-write operation must run inside <see cref="EnterWrite"/> to be atomic.
/// </summary>
internal sealed class ObjectStore
{
    // How long to wait for a future resource version, as in kube-apiserver.
    private static readonly TimeSpan VersionWaitTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly Dictionary<string, ObjectTable> tables = [];
    private readonly ChangeSignal anyChange = new();
    private readonly long firstVersion;
    private long version;

    /// <param name="firstVersion">The initial resource version. Older versions are treated as compacted.</param>
    public ObjectStore(long firstVersion)
    {
        this.firstVersion = firstVersion;
        version = firstVersion;
    }

    public long Version => GetVersionAndNextChange().Version;

    /// <summary>Locks the store until the scope is disposed. Do not hold the scope across an <c>await</c>.</summary>
    public Lock.Scope EnterWrite() => gate.EnterScope();

    public StoredObject? Find(ServedKind kind, string @namespace, string name)
    {
        lock (gate)
            return GetOrAddTable(kind).Objects.GetValueOrDefault($"{@namespace}/{name}");
    }

    public ListSnapshot List(ServedKind kind)
    {
        lock (gate)
            return new ListSnapshot(version, [.. GetOrAddTable(kind).Objects.Values]);
    }

    /// <summary>
    /// Returns the objects of a resource at a past or current version, or <c>null</c> if that version has been
    /// compacted.
    /// </summary>
    public ListSnapshot? ListAt(ServedKind kind, long atVersion)
    {
        lock (gate)
        {
            var table = GetOrAddTable(kind);
            return atVersion < table.History.OldestVersion
                ? null
                : new ListSnapshot(atVersion, [.. table.GetObjectsAt(atVersion).Values]);
        }
    }

    public ChangeBatch GetChangesAfter(ServedKind kind, long afterVersion)
    {
        lock (gate)
        {
            var table = GetOrAddTable(kind);
            if (afterVersion < table.History.OldestVersion)
                return new ChangeBatch(table.History.OldestVersion, null, version, table.Changed.NextChange);
            var changes = table.History.GetChangesAfter(afterVersion, ApiServerLimits.MaxWatchBatchSize);
            var moreAvailable = changes.Count > 0 ? Task.CompletedTask : table.Changed.NextChange;
            return new ChangeBatch(table.History.OldestVersion, changes, version, moreAvailable);
        }
    }

    /// <summary>Waits for the store to reach a resource version. Returns <c>false</c> on timeout.</summary>
    public async Task<bool> WaitForVersionAsync(long minVersion, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var (current, nextChange) = GetVersionAndNextChange();
            var remaining = VersionWaitTimeout - time.GetElapsedTime(start);
            if (current >= minVersion || remaining <= TimeSpan.Zero)
                return current >= minVersion;
            await nextChange.WaitAsync(remaining, time, cancellationToken).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Creates or replaces an object.</summary>
    /// <param name="kind">The kind and version of the content.</param>
    /// <param name="content">
    /// The complete object. Its <c>metadata.resourceVersion</c> is set to the new version.
    /// </param>
    public StoredObject Put(ServedKind kind, JsonObject content)
    {
        lock (gate)
        {
            var stored = StoredObject.Create(kind, content, version + 1);
            var table = GetOrAddTable(kind);
            var previous = table.Objects.GetValueOrDefault(stored.Key);
            Commit(
                table, new StoreChange(previous is null ? ChangeType.Added : ChangeType.Modified, stored, previous));
            return stored;
        }
    }

    /// <summary>Removes an existing object.</summary>
    /// <param name="finalState">
    /// The final state of the object, which watchers receive with the resource version of the removal.
    /// </param>
    public StoredObject Remove(StoredObject finalState)
    {
        lock (gate)
        {
            var stored = finalState.WithResourceVersion(version + 1);
            var table = GetOrAddTable(finalState.Kind);
            Commit(
                table, new StoreChange(ChangeType.Deleted, stored, table.Objects.GetValueOrDefault(finalState.Key)));
            return stored;
        }
    }

    /// <summary>
    /// Discards the change history. Clients with an older resourceVersion or continue token must relist.
    /// </summary>
    public void Compact()
    {
        lock (gate)
        {
            foreach (var table in tables.Values)
                table.History.Clear();
        }
    }

    /// <summary>Returns the current resource version and a task that completes on the next change.</summary>
    private (long Version, Task NextChange) GetVersionAndNextChange()
    {
        lock (gate)
            return (version, anyChange.NextChange);
    }

    private void Commit(ObjectTable table, StoreChange change)
    {
        version = change.Current.ResourceVersion;
        table.Apply(change);
        anyChange.Raise();
    }

    private ObjectTable GetOrAddTable(ServedKind kind)
    {
        if (tables.TryGetValue(kind.StorageKey, out var table))
            return table;
        table = new ObjectTable(
            new ChangeHistory(firstVersion, ApiServerLimits.MaxHistoryChanges, ApiServerLimits.MaxHistoryBytes));
        tables.Add(kind.StorageKey, table);
        return table;
    }
}
