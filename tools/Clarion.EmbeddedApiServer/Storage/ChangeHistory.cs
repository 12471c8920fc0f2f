namespace Clarion.EmbeddedApiServer.Storage;

/// <summary>The type of a change, which corresponds to the type of a watch event.</summary>
internal enum ChangeType
{
    Added,
    Modified,
    Deleted,
}

/// <summary>One write to the store. The write's resource version is in <paramref name="Current"/>.</summary>
/// <param name="Current">
/// The object after the write. For a deletion, it is the final content with the resource version of the deletion.
/// </param>
/// <param name="Previous">The object before the write, or <c>null</c> if the write created it.</param>
internal sealed record StoreChange(ChangeType Type, StoredObject Current, StoredObject? Previous);

/// <summary>
/// The most recent changes to one resource, oldest first. The oldest changes are evicted when a limit is exceeded. This
/// type is not thread-safe.
/// </summary>
/// <param name="oldestVersion">The initial value of <see cref="OldestVersion"/>.</param>
/// <param name="maxChanges">The maximum number of changes to retain.</param>
/// <param name="maxBytes">The maximum total size of the retained objects. The newest change is always retained.</param>
internal sealed class ChangeHistory(long oldestVersion, int maxChanges, long maxBytes)
{
    private readonly List<StoreChange> changes = [];
    private long totalBytes;

    /// <summary>
    /// The oldest resource version that can still be listed or watched. The history contains every later change.
    /// </summary>
    public long OldestVersion { get; private set; } = oldestVersion;

    public void Add(StoreChange change)
    {
        changes.Add(change);
        totalBytes += change.Current.Json.Length;
        while (changes.Count > maxChanges || (totalBytes > maxBytes && changes.Count > 1))
            EvictOldest(1);
    }

    /// <summary>Evicts all changes, so that only the current state remains available.</summary>
    public void Clear() => EvictOldest(changes.Count);

    /// <summary>
    /// Returns up to <c>maxCount</c> changes after a version, which must not be older than <see cref="OldestVersion"/>.
    /// </summary>
    public IReadOnlyList<StoreChange> GetChangesAfter(long version, int maxCount)
    {
        // Search from the end, because most watches are nearly up to date.
        var startIndex = changes.FindLastIndex(change => change.Current.ResourceVersion <= version) + 1;
        return changes.GetRange(startIndex, Math.Min(maxCount, changes.Count - startIndex));
    }

    private void EvictOldest(int count)
    {
        if (count == 0)
            return;
        OldestVersion = changes[count - 1].Current.ResourceVersion;
        totalBytes -= changes.Take(count).Sum(change => (long)change.Current.Json.Length);
        changes.RemoveRange(0, count);
    }
}
