using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Speaker.Lifecycle;

/// <summary>
/// The reason why a speaker received SIGTERM. It decides how the BGP sessions end, and whether layer 2 addresses may
/// stay on the node (<see cref="ShutdownHandover"/>).
/// </summary>
public enum StopReason
{
    /// <summary>The node is being shut down or deleted, it gets no new speaker, or the reason is unknown.</summary>
    Leaving,

    /// <summary>Another pod is replacing this one on the same node.</summary>
    Restarting,
}

/// <summary>Determines the <see cref="StopReason"/>.</summary>
public static class StopReasons
{
    /// <summary>
    /// The timeout for the lookup. The pod has 10 s to terminate and may need that time for a handover.
    /// </summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The taints that administrators, cloud providers, the Cluster Autoscaler and Karpenter set before removing a
    /// node.
    /// </summary>
    private static readonly string[] ShutdownTaints =
    [
        Taint.OutOfService, "node.cloudprovider.kubernetes.io/shutdown", "ToBeDeletedByClusterAutoscaler",
        "karpenter.sh/disrupted",
    ];

    /// <summary>
    /// Determines the reason from fresh API reads, because the informer caches may be older than the signal.
    /// </summary>
    /// <param name="pod">
    /// This process's pod. An empty name means that the process does not run in a pod that could be replaced.
    /// </param>
    public static async Task<StopReason> DetermineAsync(
        KubernetesClient client, ObjectKey pod, NodeName node, TimeProvider time)
    {
        if (pod.Name.Length == 0)
            return StopReason.Leaving;
        using var timeoutSource = new CancellationTokenSource(LookupTimeout, time);
        try
        {
            var podTask = client.GetAsync(Kinds.Pod, pod, timeoutSource.Token);
            var nodeTask = client.GetAsync(Kinds.Node, new ObjectKey("", node.Value), timeoutSource.Token);
            if (!(await podTask).TryGet(out var foundPod, out _) || !(await nodeTask).TryGet(out var foundNode, out _))
                return StopReason.Leaving;

            var isReplaced = Determine(foundPod, foundNode) == StopReason.Restarting
                && !await IsRemovedByDaemonSetAsync(client, foundPod, foundNode, timeoutSource.Token);
            return isReplaced ? StopReason.Restarting : StopReason.Leaving;
        }
        catch (OperationCanceledException)
        {
            return StopReason.Leaving;
        }
    }

    /// <summary>
    /// Returns <see cref="StopReason.Restarting"/> only if the pod was deleted and its node is staying. A node counts
    /// as leaving if the kubelet stops the pod without deleting it, if the node is cordoned or has a shutdown taint, or
    /// if a NoExecute taint evicts the pod permanently.
    /// </summary>
    public static StopReason Determine(Pod pod, Node node)
    {
        if (pod.Metadata.DeletionTimestamp is null || node.Spec.Unschedulable)
            return StopReason.Leaving;

        var hasLeavingTaint = (node.Spec.Taints ?? []).Any(taint => IsLeavingTaint(pod, taint));
        return hasLeavingTaint ? StopReason.Leaving : StopReason.Restarting;
    }

    /// <summary>Returns whether the pod's DaemonSet no longer selects the node, or cannot be read.</summary>
    private static async Task<bool> IsRemovedByDaemonSetAsync(
        KubernetesClient client, Pod pod, Node node, CancellationToken cancellationToken)
    {
        var owner = pod.Metadata.OwnerReferences?.FirstOrDefault(reference => reference.Kind == Kinds.DaemonSet.Kind);
        if (owner is null)
            return false;

        var key = new ObjectKey(pod.Metadata.Key.Namespace, owner.Name);
        var result = await client.GetAsync(Kinds.DaemonSet, key, cancellationToken);
        return !result.TryGet(out var daemonSet, out _) || !DaemonSetScheduling.ReplacesPod(daemonSet, pod, node);
    }

    private static bool IsLeavingTaint(Pod pod, Taint taint) => ShutdownTaints.Contains(taint.Key)
        || (taint.Effect == Taint.NoExecute
            && !(pod.Spec.Tolerations ?? []).Any(toleration => toleration.Tolerates(taint)));
}
