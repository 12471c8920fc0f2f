using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Routing;

namespace Clarion.Inspection;

/// <summary>Finds the namespace of the gateway controllers and the proxies.</summary>
internal static class GatewayNamespace
{
    /// <summary>The namespace in which the manifests install the Gateway components.</summary>
    public const string Default = "clarion-gateway";

    /// <summary>
    /// Lists the pods of the Gateway components. Any tenant can give a pod the same labels, so only the namespace that
    /// the gateway controller has recorded on its GatewayClass counts. Until there is such a record, the default
    /// namespace and then Clarion's own namespace are searched.
    /// </summary>
    /// <returns>The pods, which are all in one namespace, or null if the user cannot read them or the record.</returns>
    public static async Task<IReadOnlyList<Pod>?> ListPodsAsync(
        ClusterSession session, CancellationToken cancellationToken)
    {
        var classResult = await session.ListAsync(Kinds.GatewayClass, new ListQuery(), cancellationToken);
        if (!classResult.TryGet(out var classes, out var error) && error.Reason != ApiErrorReason.KindNotServed)
            return null;

        var recorded = classes?.Items.Select(StatusConditions.FindComponentNamespace).OfType<string>().FirstOrDefault();
        string[] namespaces = recorded is null ? [Default, session.Namespace] : [recorded];
        foreach (var ns in namespaces)
        {
            var result = await session.ListAsync(
                Kinds.Pod, new ListQuery(ns, Labels.GatewayPodSelector), cancellationToken);
            if (!result.TryGet(out var pods, out _))
                return null;
            if (pods.Items.Count > 0)
                return pods.Items;
        }

        return [];
    }
}
