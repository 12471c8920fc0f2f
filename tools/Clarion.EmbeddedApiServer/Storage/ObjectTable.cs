namespace Clarion.EmbeddedApiServer.Storage;

/// <summary>
/// The objects of one resource, sorted by key, and their recent changes. <see cref="ObjectStore"/> synchronizes access.
/// </summary>
internal sealed class ObjectTable(ChangeHistory history)
{
    public ChangeHistory History => history;

    public ChangeSignal Changed { get; } = new();

    /// <summary>The current objects by key.</summary>
    public ImmutableSortedDictionary<string, StoredObject> Objects { get; private set; } =
        ImmutableSortedDictionary.Create<string, StoredObject>(StringComparer.Ordinal);

    /// <summary>
    /// Reconstructs the objects at a resource version by undoing later changes. The version must still be in the
    /// history.
    /// </summary>
    public ImmutableSortedDictionary<string, StoredObject> GetObjectsAt(long version) =>
        history.GetChangesAfter(version, int.MaxValue).Reverse().Aggregate(
            Objects, (objects, change) => SetOrRemove(objects, change.Current.Key, change.Previous));

    public void Apply(StoreChange change)
    {
        Objects = SetOrRemove(Objects, change.Current.Key, change.Type == ChangeType.Deleted ? null : change.Current);
        history.Add(change);
        Changed.Raise();
    }

    private static ImmutableSortedDictionary<string, StoredObject> SetOrRemove(
        ImmutableSortedDictionary<string, StoredObject> objects, string key, StoredObject? value) =>
        value is null ? objects.Remove(key) : objects.SetItem(key, value);
}
