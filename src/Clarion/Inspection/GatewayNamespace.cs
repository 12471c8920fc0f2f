using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection;

/// <summary>Finds the namespace of the gateway controllers and the proxies.</summary>
internal static class GatewayNamespace
{
    /// <summary>The namespace in which the manifests install the Gateway components.</summary>
    public const string Default = "clarion-gateway";

    /// <summary>
    /// Lists the pods of the Gateway components. Any tenant can give a pod the same labels, so the default namespace
    /// takes precedence, and the result never mixes namespaces.
    /// </summary>
    /// <returns>The pods, or null if the user lacks the permission to find them.</returns>
    public static async Task<IReadOnlyList<Pod>?> ListPodsAsync(
        ClusterSession session, CancellationToken cancellationToken)
    {
        foreach (var ns in (string?[])[Default, null])
        {
            var result = await session.ListAsync(
                Kinds.Pod, new ListQuery(ns, Labels.GatewayPodSelector), cancellationToken);
            if (!result.TryGet(out var pods, out _))
                continue;
            if (pods.Items.Count > 0)
            {
                var firstNamespace = pods.Items.Select(pod => pod.Metadata.Namespace).Min(StringComparer.Ordinal);
                return [.. pods.Items.Where(pod => pod.Metadata.Namespace == firstNamespace)];
            }

            if (ns is null)
                return [];
        }

        return null;
    }
}
