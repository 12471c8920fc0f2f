using System.Text.Json.Nodes;
using Clarion.Kubernetes.Client;
using Clarion.Migration;
using Clarion.Schemas;

namespace Clarion.Inspection;

/// <summary>Lists the resources of other products, for which Clarion has no types.</summary>
internal static class SourceLister
{
    /// <returns>The objects, or none and an error. A resource that is not installed has neither.</returns>
    public static async Task<(List<InputObject> Objects, ApiError? Error)> ListAsync(
        ClusterSession session, SourceResource resource, CancellationToken cancellationToken)
    {
        var ns = resource.IsInClarionNamespace ? session.Namespace : resource.Namespace;
        var selector = resource.Name is null ? null : $"metadata.name={resource.Name}";
        foreach (var version in resource.Versions)
        {
            var result = await session.Client.Raw.ListAsync(
                resource.Group, version, resource.Plural, ns, selector, cancellationToken, resource.Labels);
            if (result.TryGet(out var list, out var error))
            {
                var items = (list as JsonObject).GetArray("items").EnumerateObjects().ToList();
                foreach (var item in items)
                {
                    // The items of a built-in resource's list have no type fields.
                    item["apiVersion"] = $"{resource.Group}/{version}".TrimStart('/');
                    item["kind"] = resource.Kind;
                }

                return (items.ConvertAll(item => new InputObject(item)), null);
            }

            if (error.Reason is ApiErrorReason.KindNotServed or ApiErrorReason.NotFound)
                continue;
            var isForbidden = error.Reason == ApiErrorReason.Forbidden;
            if (isForbidden && await IsGroupAbsentAsync(session.Client.Raw, resource.Group, cancellationToken))
                break;
            return ([], error);
        }

        return ([], null);
    }

    /// <summary>
    /// Returns whether discovery works and does not list a group. The API server checks permissions first, so a request
    /// for a resource that is not installed can also be forbidden.
    /// </summary>
    private static async Task<bool> IsGroupAbsentAsync(
        RawObjectReader client, string group, CancellationToken cancellationToken) =>
        group.Length > 0
        && !await client.IsGroupServedAsync(group, cancellationToken)
        && await client.IsGroupServedAsync("authorization.k8s.io", cancellationToken);
}
