using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.LeaderElection;

namespace Clarion.Controller.StatusUpdates;

/// <summary>
/// Starts a write only while this process is the leader. A resourceVersion precondition cannot stop two
/// leaders from assigning the same address to different Services, so every write checks the Lease.
/// </summary>
/// <param name="abortToken">Cancels the writes in flight when the process can no longer wait for them.</param>
internal sealed class LeaderClient(KubernetesClient client, LeaderElector elector, CancellationToken abortToken)
{
    private long failureCount;

    public bool IsLeader => elector.IsLeader;

    /// <summary>Gets the number of failed writes, excluding Conflict and NotFound errors.</summary>
    public long FailureCount => Interlocked.Read(ref failureCount);

    /// <summary>
    /// Patches an object. Returns null if this process is not the leader. A slow write can outlast the term, and the
    /// next leader then removes any duplicate address.
    /// </summary>
    public async Task<ApiResult<T>?> PatchAsync<T>(
        ObjectKind<T> kind, ObjectKey key, Patch patch, CancellationToken cancellationToken)
        where T : class, IObject
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!elector.IsLeader)
            return null;
        // The caller cannot cancel a sent request: the API server could still apply it after the Lease is released.
        var result = await client.PatchAsync(kind, key, patch, abortToken);
        if (result.Error is { Reason: not (ApiErrorReason.Conflict or ApiErrorReason.NotFound) })
            Interlocked.Increment(ref failureCount);
        return result;
    }
}
