using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;

namespace Clarion.Speaker.Reporting;

/// <summary>The writes that bring the status objects of one Service to the desired state.</summary>
/// <param name="ShouldCreate">Whether this node needs a new object.</param>
/// <param name="ToPatch">
/// An existing object of this node whose status must be patched. Null if <paramref name="ShouldCreate"/> is true.
/// </param>
/// <param name="ToDelete">
/// This node's objects to delete, because they are redundant, have a different owner reference or describe another
/// Service.
/// </param>
internal sealed record StatusChanges<TStatus>(bool ShouldCreate, TStatus? ToPatch, ImmutableArray<TStatus> ToDelete)
    where TStatus : class, IServiceStatus
{
    public bool IsEmpty => !ShouldCreate && ToPatch is null && ToDelete.IsEmpty;

    /// <summary>Compares the existing objects with the desired state.</summary>
    /// <param name="existing">All objects that are labeled with the Service.</param>
    /// <param name="isAnnounced">
    /// Whether this node announces the Service. Null means unknown, which leaves the objects unchanged.
    /// </param>
    /// <param name="desired">The desired content of this node's object.</param>
    public static StatusChanges<TStatus> Compute(
        IEnumerable<TStatus> existing, bool? isAnnounced, DesiredStatusObject desired)
    {
        var nodeLabel = Labels.ToValue(desired.Node);
        var ownObjects = existing
            .Where(status => status.Metadata.Labels?.GetValueOrDefault(Labels.AnnouncingNode) == nodeLabel)
            .OrderBy(status => status.Metadata.Name, StringComparer.Ordinal)
            .ToImmutableArray();
        if (isAnnounced != true)
            return new StatusChanges<TStatus>(false, null, isAnnounced is null ? [] : ownObjects);
        var reusableObject = ownObjects.FirstOrDefault(desired.HasSameIdentity);
        if (reusableObject is null)
            return new StatusChanges<TStatus>(ShouldCreate: true, ToPatch: null, ToDelete: ownObjects);
        var toPatch = desired.IsUpToDate(reusableObject) ? null : reusableObject;
        return new StatusChanges<TStatus>(ShouldCreate: false, toPatch, ToDelete: ownObjects.Remove(reusableObject));
    }

    /// <summary>Creates, patches and deletes the objects, and stops at the first error.</summary>
    /// <returns>The error, if any, and the newly created object with its latest status.</returns>
    public async Task<(ApiError? Error, TStatus? Created)> WriteAsync(
        KubernetesClient client, StatusKind<TStatus> kind, DesiredStatusObject desired,
        CancellationToken cancellationToken)
    {
        TStatus? created = null;
        if (ShouldCreate)
        {
            var creation = await client.CreateAsync(kind.Kind, desired.CreateObject(kind), cancellationToken);
            if (!creation.TryGet(out created, out var failure))
                return (failure, null);
        }

        if ((created ?? ToPatch) is { } target)
        {
            var patchResult = await client.PatchAsync(
                kind.Kind, target.Metadata.Key, desired.CreateStatusPatch(kind), cancellationToken);
            if (!patchResult.TryGet(out var patched, out var failure))
                return (failure, created);
            created = created is null ? null : patched;
        }

        foreach (var status in ToDelete)
        {
            var deletion = await client.DeleteAsync(kind.Kind, status.Metadata.Key,
                status.Metadata.Uid, cancellationToken);
            // A conflict means that the name now belongs to a different object, so the intended one is already deleted.
            if (deletion.Error is { Reason: not (ApiErrorReason.NotFound or ApiErrorReason.Conflict) } failure)
                return (failure, created);
        }

        return (null, created);
    }
}
