using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Services;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>
/// Performs the final step of every write: allocates Service IPs and ports, and updates the store. The caller must hold
/// the store's write lock.
/// </summary>
internal sealed class WriteCommitter(ObjectStore store, ServiceNetworkAllocator serviceAllocator)
{
    /// <summary>Stores the new state of an object and returns the object to send to the client.</summary>
    /// <param name="kind">The kind and version of the new state.</param>
    /// <param name="updated">The complete new state. This method takes ownership of it.</param>
    /// <param name="stored">The current object, or <c>null</c> for a new object.</param>
    public ApiOutcome<JsonObject> Commit(ServedKind kind, JsonObject updated, StoredObject? stored, bool isDryRun)
    {
        var previous = stored is null ? null : VersionConverter.ToJsonObject(kind, stored);
        var allocation = kind == CoreKinds.Service ? serviceAllocator.Allocate(updated, previous) : null;
        if (allocation?.Failure is { } failure)
            return failure;
        SystemMetadata.SortFields(updated);
        var isUnchanged = previous is not null && JsonNode.DeepEquals(previous, updated);
        var isTooLarge = !isUnchanged && JsonText.ToUtf8(updated).Length > ApiServerLimits.MaxObjectBytes;
        if (isDryRun || isUnchanged || isTooLarge)
        {
            allocation?.Rollback();
            return isTooLarge ? ApiFailure.TooLargeToStore : updated;
        }

        allocation?.Commit();
        if (stored is not null && IsReadyForRemoval(kind, updated))
        {
            // Watchers receive the content of this write in the DELETED event. The client receives the previous
            // resourceVersion.
            Remove(StoredObject.Create(
                GetStorageKind(kind), VersionConverter.ToStorageVersion(kind, updated.DeepClone().AsObject()),
                stored.ResourceVersion));
            return updated;
        }

        var version = store.Put(GetStorageKind(kind), VersionConverter.ToStorageVersion(kind, updated)).ResourceVersion;
        updated.GetOrAddMetadata()["resourceVersion"] = ResourceVersions.Format(version);
        return updated;
    }

    /// <summary>Removes an object. Watchers receive the given object as its final state.</summary>
    public void Remove(StoredObject finalState)
    {
        if (finalState.Kind == CoreKinds.Service)
            serviceAllocator.Release(finalState.Parse());
        store.Remove(finalState);
    }

    // Returns whether a terminating object can be removed. All finalizers must have been removed, and a Pod must have
    // no grace period. A Namespace has a finalizer in its spec, which stays until the Namespace is empty.
    private static bool IsReadyForRemoval(ServedKind kind, JsonObject content) =>
        content.GetOrAddMetadata()["deletionTimestamp"] is not null && !SystemMetadata.HasFinalizers(kind, content)
        && (kind == CoreKinds.Namespace
            || content.GetOrAddMetadata().GetInt64("deletionGracePeriodSeconds") is null or 0);

    private static ServedKind GetStorageKind(ServedKind kind) =>
        kind == CoreKinds.EventsV1Event ? CoreKinds.Event : kind;
}
