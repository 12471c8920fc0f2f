namespace Clarion.Kubernetes.Informers;

/// <summary>The operations that a component needs to run and monitor an informer of any resource type.</summary>
public interface IInformer
{
    /// <summary>Gets the watched resource, such as <c>services</c> or <c>ipaddresspools.metallb.io</c>.</summary>
    string Resource { get; }

    /// <summary>Gets whether the initial sync has completed. It stays true if the connection is lost later.</summary>
    bool IsSynced { get; }

    /// <summary>Gets whether the last request showed that the API server does not serve the resource.</summary>
    bool IsCrdMissing { get; }

    /// <summary>Gets the number of full lists that have been completed.</summary>
    int ListCount { get; }

    /// <summary>Gets the update statistics since the informer was created.</summary>
    InformerCounts Counts { get; }

    /// <summary>
    /// Gets the time of the loop's last heartbeat. It advances at least every 5 s, even if the API server is
    /// unavailable.
    /// </summary>
    Instant LastIteration { get; }

    /// <summary>Gets a message that explains why the informer cannot watch, or null if it is healthy.</summary>
    string? ErrorMessage { get; }

    /// <summary>Lists and watches the resource and recovers from all errors. Returns only when canceled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    Task WaitForSyncAsync(CancellationToken cancellationToken);

    /// <summary>Writes all cached objects as one line of JSON.</summary>
    void Save(Stream stream);

    /// <summary>
    /// Uses the output of <see cref="Save"/> from an earlier process as the initial sync, unless the informer has
    /// already synced. The next list from the API server replaces the restored objects.
    /// </summary>
    /// <exception cref="System.Text.Json.JsonException">The data is not in this version's format.</exception>
    void Restore(string snapshotJson);
}

/// <summary>The update statistics of an informer.</summary>
/// <param name="Changes">The number of object changes, including the objects of the initial sync.</param>
/// <param name="UnreadableChanges">
/// The number of changes that produced an object with a field that could not be deserialized.
/// </param>
/// <param name="UnreadableObjects">The number of cached objects that currently have such a field.</param>
public readonly record struct InformerCounts(long Changes, long UnreadableChanges, long UnreadableObjects)
{
    internal InformerCounts AddChange(bool wasUnreadable, bool isUnreadable) => new(
        Changes + 1, UnreadableChanges + (isUnreadable ? 1 : 0),
        UnreadableObjects + (isUnreadable ? 1 : 0) - (wasUnreadable ? 1 : 0));
}

/// <summary>Selects the objects that an informer watches.</summary>
/// <param name="Namespace">The namespace, or null for all namespaces.</param>
/// <param name="LabelSelector">A label selector such as <c>app=metallb,component=speaker</c>, or null.</param>
/// <param name="FieldSelector">A field selector such as <c>metadata.name=config</c>, or null.</param>
public sealed record InformerScope(
    string? Namespace = null, string? LabelSelector = null, string? FieldSelector = null)
{
    public static readonly InformerScope All = new();

    /// <summary>
    /// Gets whether the field selector only saves work. If the API server rejects it, the informer omits it.
    /// </summary>
    public bool IsFieldSelectorOptional { get; init; }
}
