using System.Text;
using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Provides write operations that tests need but Clarion's components do not.</summary>
internal static class ClientWriteExtensions
{
    /// <summary>
    /// Creates an object, or applies the JSON as a merge patch if the object exists. In a patch, <c>null</c> removes a
    /// field.
    /// </summary>
    public static async Task CreateOrPatchAsync<T>(
        this KubernetesClient client,
        ObjectKind<T> kind,
        ObjectKey key,
        string json,
        CancellationToken cancellationToken)
        where T : class, IObject
    {
        var bytes = Encoding.UTF8.GetBytes(json);
        var result = await client.PatchAsync(kind, key, Patch.Merge(bytes), cancellationToken);
        if (result.Error is { Reason: ApiErrorReason.NotFound })
            result = await client.CreateAsync(kind, JsonSerializer.Deserialize(bytes, kind.Json)!, cancellationToken);
        Assert.True(result.IsSuccess, result.Error?.Message);
    }
}
