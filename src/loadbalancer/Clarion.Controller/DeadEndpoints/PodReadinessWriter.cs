using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Placement.DeadEndpoints;
using Clarion.Placement.Reasons;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>Sets a pod's Ready condition to False, as kube-controller-manager does after a node failure.</summary>
/// <remarks>
/// <list type="number">
/// <item>Read the pod and its survivors from the API server, in parallel.</item>
/// <item>Verify that the pod is ready and runs on the dead node, and that the survivors are ready.</item>
/// <item>Patch the pod with UID and resourceVersion preconditions. If two replicas race, only one succeeds.</item>
/// </list>
/// </remarks>
internal sealed class PodReadinessWriter(KubernetesClient client, TimeProvider time)
{
    /// <summary>
    /// The timeout of each read. It is short so that an outdated decision is evaluated again instead of being
    /// applied late. <see cref="DeadNodeTracker.SuspectPeriod"/> depends on it.
    /// </summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The timeout of the patch, for which the same holds. It outlasts an admission webhook on the dead node that times
    /// out after 3 s.
    /// </summary>
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);

    public static bool IsReady(Pod pod) =>
        pod.Metadata.DeletionTimestamp is null && HasReadyCondition(pod.Status.Conditions);

    public static bool HasReadyCondition(IReadOnlyList<Condition>? conditions) =>
        (conditions ?? []).Any(condition => condition is { Type: ConditionTypes.Ready, Status: ConditionTypes.True });

    /// <param name="message">The message of the condition.</param>
    public async Task<RemovalResult> MarkNotReadyAsync(
        PodRemoval removal, string message, CancellationToken cancellationToken)
    {
        PodIdentity[] identities = [removal.Pod, .. removal.Survivors];
        var results = await Task.WhenAll(identities.Select(
            identity => client.GetStatusAsync(Kinds.Pod, GetKey(identity), ReadTimeout, cancellationToken)));
        foreach (var (identity, result) in identities.Zip(results))
        {
            if (!result.TryGet(out var pod, out var error))
                return ToResult(identity, error);
            if (pod.Metadata.Uid != identity.Uid || !IsReady(pod))
                return new RemovalResult.NotReady(identity);
        }

        var target = results[0].ValueOrThrow;
        if (target.Spec.NodeName != removal.Node.Value)
            return new RemovalResult.OnOtherNode(target.Spec.NodeName);
        var patched = await client.PatchAsync(
            Kinds.Pod, target.Metadata.Key, CreatePatch(target, message), WriteTimeout, cancellationToken);
        return patched.Error is { } patchError ? ToResult(removal.Pod, patchError) : new RemovalResult.Marked();
    }

    private static ObjectKey GetKey(PodIdentity pod) => new(pod.Namespace, pod.Name);

    private static RemovalResult ToResult(PodIdentity pod, ApiError error) => error.Reason switch
    {
        ApiErrorReason.NotFound => new RemovalResult.NotReady(pod),
        ApiErrorReason.Conflict => new RemovalResult.Conflict(),
        _ => new RemovalResult.Failed(error),
    };

    private Patch CreatePatch(Pod pod, string message)
    {
        var condition = new JsonObject
        {
            ["type"] = ConditionTypes.Ready,
            ["status"] = "False",
            ["reason"] = nameof(DeadEndpointReason.NodeReportedDead),
            ["message"] = message,
            ["lastTransitionTime"] = time.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture),
        };
        var body = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["uid"] = pod.Metadata.Uid,
                ["resourceVersion"] = pod.Metadata.ResourceVersion,
            },
            ["status"] = new JsonObject { ["conditions"] = new JsonArray(condition) },
        };
        return Patch.Strategic(body) with { Subresource = "status" };
    }
}

/// <summary>The result of an attempt to mark a pod as not ready.</summary>
internal abstract record RemovalResult
{
    /// <summary>This replica marked the pod.</summary>
    public sealed record Marked : RemovalResult;

    /// <summary>The pod or one of its survivors is already not ready, or no longer exists.</summary>
    public sealed record NotReady(PodIdentity Pod) : RemovalResult;

    /// <summary>The EndpointSlice is wrong, because the pod runs on another node.</summary>
    public sealed record OnOtherNode(string? Node) : RemovalResult;

    /// <summary>The pod changed after it was read, usually because another replica marked it.</summary>
    public sealed record Conflict : RemovalResult;

    /// <summary>A request failed.</summary>
    public sealed record Failed(ApiError Error) : RemovalResult;
}
