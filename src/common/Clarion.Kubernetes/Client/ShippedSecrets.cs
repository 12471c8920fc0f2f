using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>Fills the Secrets that Clarion's manifests contain without data.</summary>
public static class ShippedSecrets
{
    /// <summary>Adds or replaces entries, unless the Secret has changed since it was read.</summary>
    /// <remarks>
    /// The manifests allow no component to create a Secret. A missing Secret can therefore be created only with other
    /// credentials, as in the lab. Otherwise, the error explains how to restore the Secret.
    /// </remarks>
    /// <param name="current">The Secret as it was last read, or null if it does not exist.</param>
    /// <param name="data">The entries, with base64-encoded values.</param>
    public static async Task<ApiResult<Secret>> FillSecretAsync(
        this KubernetesClient client, ObjectKey key, Secret? current, IReadOnlyDictionary<string, string> data,
        CancellationToken cancellationToken)
    {
        var update = new Secret
        {
            Metadata = new ObjectMeta
            {
                Name = key.Name,
                Namespace = key.Namespace,
                ResourceVersion = current?.Metadata.ResourceVersion,
            },
            Data = data,
        };
        if (current is not null)
        {
            var patch = Patch.Merge(JsonSerializer.SerializeToNode(update, Kinds.Secret.Json)!);
            return await client.PatchAsync(Kinds.Secret, key, patch, cancellationToken);
        }

        var result = await client.CreateAsync(Kinds.Secret, update, cancellationToken);
        if (result.Error is not { Reason: ApiErrorReason.Forbidden } error)
            return result;
        return ApiResult<Secret>.Failure(error with
        {
            Message = $"Secret {key} not found, and Clarion is not allowed to create Secrets. "
                + $"Run: kubectl create secret generic -n {key.Namespace} {key.Name}",
        });
    }
}
