using System.Collections.Concurrent;
using System.Text;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Lab.Objects;

/// <summary>Writes objects to the API server for the simulated Kubernetes components.</summary>
internal sealed class ClusterApi(KubernetesClient client)
{
    /// <summary>
    /// The request timeout. It is short because callers retry, and an unavailable API server must not block them.
    /// </summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<(string Kind, ObjectKey Key, string? Subresource), string> lastPatches = [];

    public KubernetesClient Client => client;

    /// <summary>Creates an object unless it already exists.</summary>
    /// <returns>The error, or <c>null</c> on success.</returns>
    public async Task<ApiError?> EnsureCreatedAsync(
        ObjectKind<UntypedObject> kind, string json, CancellationToken cancellationToken)
    {
        var result = await client.CreateAsync(kind, LabKinds.ParseObject(json), RequestTimeout, cancellationToken);
        return IsFailure(result.Error) ? result.Error : null;
    }

    /// <summary>Creates an object that the lab depends on, unless it already exists.</summary>
    /// <exception cref="LabException">The request failed.</exception>
    public async Task CreateOrThrowAsync(
        ObjectKind<UntypedObject> kind, string json, CancellationToken cancellationToken)
    {
        var result = await client.CreateAsync(kind, LabKinds.ParseObject(json), cancellationToken);
        if (IsFailure(result.Error))
            throw new LabException(result.Error!.Message);
    }

    /// <summary>Applies a JSON merge patch to an object.</summary>
    /// <returns>The error, or <c>null</c> on success.</returns>
    public async Task<ApiError?> MergePatchAsync(
        ObjectKind<UntypedObject> kind, ObjectKey key, string json, string? subresource,
        CancellationToken cancellationToken)
    {
        var patch = Patch.Merge(Encoding.UTF8.GetBytes(json)) with { Subresource = subresource };
        return (await client.PatchAsync(kind, key, patch, RequestTimeout, cancellationToken)).Error;
    }

    /// <summary>
    /// Applies a JSON merge patch, unless it is the same as the last patch applied to this object and subresource.
    /// </summary>
    /// <returns>Whether the patch has been applied, now or earlier.</returns>
    public async Task<bool> PatchIfChangedAsync(
        ObjectKind<UntypedObject> kind, ObjectKey key, string json, string? subresource,
        CancellationToken cancellationToken)
    {
        var cacheKey = (kind.Kind, key, subresource);
        if (lastPatches.GetValueOrDefault(cacheKey) == json)
            return true;
        if (await MergePatchAsync(kind, key, json, subresource, cancellationToken) is not null)
            return false;
        lastPatches[cacheKey] = json;
        return true;
    }

    private static bool IsFailure(ApiError? error) => error is { Reason: not ApiErrorReason.AlreadyExists };
}
