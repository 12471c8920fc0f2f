using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.GatewayController;

/// <summary>A pending write request to the API server.</summary>
/// <param name="Kind">The kind of the object.</param>
/// <param name="Send">Sends the request. Returns the error, or null on success.</param>
internal sealed record ApiWrite(string Kind, ObjectKey Key, Func<CancellationToken, Task<ApiError?>> Send)
{
    public static ApiWrite Create<T>(KubernetesClient client, ObjectKind<T> kind, T target)
        where T : class, IObject =>
        new ApiWrite(kind.Kind, target.Metadata.Key, async token =>
            (await client.CreateAsync(kind, target, token)).Error);

    public static ApiWrite Delete<T>(KubernetesClient client, ObjectKind<T> kind, T target)
        where T : class, IObject => new ApiWrite(kind.Kind, target.Metadata.Key, async token =>
            (await client.DeleteAsync(kind, target.Metadata.Key, target.Metadata.Uid, token)).Error);

    public static ApiWrite Patch<T>(KubernetesClient client, ObjectKind<T> kind, T target, Patch patch)
        where T : class, IObject => new ApiWrite(kind.Kind, target.Metadata.Key, async token =>
            (await client.PatchAsync(kind, target.Metadata.Key, patch, token)).Error);

    public static ApiWrite Replace<T>(KubernetesClient client, ObjectKind<T> kind, T target)
        where T : class, IObject => new ApiWrite(kind.Kind, target.Metadata.Key, async token =>
            (await client.ReplaceAsync(kind, target, token)).Error);
}
