using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.GarbageCollection;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Selectors;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>The result of deleting an object.</summary>
/// <param name="Content">The final state of a removed object, or the current state of a terminating object.</param>
internal sealed record DeleteResult(JsonObject Content, string Uid, bool IsRemoved);

/// <summary>
/// Deletes objects. An object with finalizers or a grace period is marked as terminating instead of being removed.
/// </summary>
internal sealed class ObjectDeleter(ObjectStore store, WriteCommitter committer, TimeProvider time)
{
    /// <summary>The default grace period of a Pod that is assigned to a node.</summary>
    private const int DefaultPodGracePeriodSeconds = 30;

    private static readonly string[] ProtectedNamespaces = ["default", "kube-system", "kube-public"];

    public ApiOutcome<DeleteResult> Delete(ServedKind kind, string @namespace, string name, DeleteOptions options)
    {
        using var scope = store.EnterWrite();
        if (store.Find(kind, @namespace, name) is not { } stored)
            return ApiFailure.NotFound(kind, name);
        if (CheckPreconditions(kind, stored, options) is { } failure)
            return failure;
        if (kind == CoreKinds.Namespace && ProtectedNamespaces.Contains(name))
            return ApiFailure.Forbidden(kind, name, "this namespace may not be deleted");
        return DeleteStored(kind, stored, options);
    }

    /// <summary>Deletes all matching objects and returns their state before the deletion.</summary>
    public IReadOnlyList<StoredObject> DeleteAll(ServedKind kind, ObjectSelector selector, DeleteOptions options)
    {
        using var scope = store.EnterWrite();
        var deleted = store.List(kind).Objects.Where(selector.Matches).ToList();
        foreach (var stored in deleted)
            DeleteStored(kind, stored, options);
        return deleted;
    }

    private DeleteResult DeleteStored(ServedKind kind, StoredObject stored, DeleteOptions options)
    {
        var content = VersionConverter.ToJsonObject(kind, stored);
        var gracePeriodSeconds = GetGracePeriodSeconds(stored.Kind, content, options);
        AddPropagationFinalizer(content, options);
        if (gracePeriodSeconds == 0 && !SystemMetadata.HasFinalizers(kind, content))
        {
            if (!options.IsDryRun)
                committer.Remove(stored);
            return new DeleteResult(content, stored.Metadata.Uid, true);
        }

        var currentGraceSeconds = content.GetOrAddMetadata().GetInt64("deletionGracePeriodSeconds");
        if (stored.Metadata.IsTerminating && (gracePeriodSeconds > 0 || currentGraceSeconds == 0))
            return new DeleteResult(content, stored.Metadata.Uid, false);
        SystemMetadata.MarkDeleted(kind, content, time.GetUtcNow().AddSeconds(gracePeriodSeconds), gracePeriodSeconds);
        if (kind == CoreKinds.Namespace)
            content.GetOrAddObject("status")["phase"] = "Terminating";
        var outcome = committer.Commit(kind, content, stored, options.IsDryRun);
        return new DeleteResult(
            outcome.TryGetValue(out var markedContent, out _) ? markedContent : content, stored.Metadata.Uid, false);
    }

    private static void AddPropagationFinalizer(JsonObject content, DeleteOptions options)
    {
        var metadata = content.GetOrAddMetadata();
        if (options.PropagationPolicy is not ("Foreground" or "Orphan") || metadata["deletionTimestamp"] is not null)
            return;
        var finalizer = options.PropagationPolicy == "Orphan"
            ? GarbageCollector.OrphanFinalizer
            : GarbageCollector.ForegroundFinalizer;
        metadata["finalizers"] = SystemMetadata.GetFinalizers(content).Union([finalizer]).ToJson();
    }

    private static int GetGracePeriodSeconds(ServedKind kind, JsonObject content, DeleteOptions options) =>
        kind == CoreKinds.Pod && content.GetObject("spec").GetString("nodeName") is not null
            ? options.GracePeriodSeconds ?? DefaultPodGracePeriodSeconds
            : 0;

    private static ApiFailure? CheckPreconditions(ServedKind kind, StoredObject stored, DeleteOptions options)
    {
        if (options.Uid.Length > 0 && options.Uid != stored.Metadata.Uid)
        {
            return ApiFailure.PreconditionFailed(
                kind, stored.Name,
                $"the UID in the precondition ({options.Uid}) does not match the UID in record "
                + $"({stored.Metadata.Uid}). The object might have been deleted and then recreated");
        }

        var version = ResourceVersions.Format(stored.ResourceVersion);
        return options.ResourceVersion.Length > 0 && options.ResourceVersion != version
            ? ApiFailure.PreconditionFailed(
                kind, stored.Name,
                $"the ResourceVersion in the precondition ({options.ResourceVersion}) does not match the "
                + $"ResourceVersion in record ({version}). The object might have been modified")
            : null;
    }
}
