using System.Diagnostics.Metrics;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Events;
using Clarion.Kubernetes.Informers;
using Clarion.Placement.DeadEndpoints;
using Clarion.Placement.Reasons;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>
/// Explains in logs, Events and metrics why the pods of a dead node were or were not marked as not ready. Only the
/// loop of <see cref="DeadEndpointRemover"/> calls the methods that report.
/// </summary>
internal sealed class DeadEndpointReporter(Informer<Node> nodes, EventRecorder events, ILogger logger)
{
    private Dictionary<NodeName, DeadEndpointReason> reasons = [];
    private HashSet<RetainedPod> retainedPods = [];
    private long removedCount;
    private long errorCount;

    public void RegisterMetrics(Meter meter)
    {
        meter.CreateObservableGauge(
            "clarion_dead_nodes",
            () => Volatile.Read(ref reasons).Values.CountBy(reason => reason).Select(count => new Measurement<long>(
                count.Value, new KeyValuePair<string, object?>("reason", $"{count.Key}"))),
            null, "Nodes that speakers report dead, by this replica's decision. Requires --remove-dead-endpoints.");
        meter.CreateObservableCounter(
            "clarion_dead_endpoints_removed_total", () => Interlocked.Read(ref removedCount), null,
            "Pods on dead nodes that this replica marked as not ready.");
        meter.CreateObservableCounter(
            "clarion_dead_endpoint_errors_total", () => Interlocked.Read(ref errorCount), null,
            "Failed attempts to mark a pod on a dead node as not ready.");
    }

    /// <summary>Reports what has changed since the previous plan.</summary>
    public void ReportPlan(DeadEndpointPlan plan)
    {
        var newReasons = plan.Nodes.ToDictionary(decision => decision.Node, decision => decision.Reason);
        foreach (var decision in plan.Nodes)
        {
            if (!reasons.TryGetValue(decision.Node, out var previous) || previous != decision.Reason)
                ReportDecision(decision);
        }

        foreach (var node in reasons.Keys.Except(newReasons.Keys))
            Log.NodeNoLongerReportedDead(logger, node);
        Volatile.Write(ref reasons, newReasons);

        foreach (var retained in plan.RetainedPods.Except(retainedPods))
        {
            Warn(
                CreateReference(retained.Pod), DeadEndpointReason.LastReadyEndpoint,
                $"Pod {retained.Pod} on dead node {retained.Node} stays ready because {retained.Group} has no ready "
                + "endpoint on a live node.");
        }

        retainedPods = [.. plan.RetainedPods];
    }

    public void ReportResult(PodRemoval removal, RemovalResult result)
    {
        switch (result)
        {
            case RemovalResult.Marked:
                Interlocked.Increment(ref removedCount);
                Warn(
                    CreateReference(removal.Pod), DeadEndpointReason.NodeReportedDead,
                    $"Marked pod {removal.Pod} as not ready because node {removal.Node} is reported dead.");
                break;
            case RemovalResult.NotReady { Pod: var pod }:
                Log.PodAlreadyNotReady(logger, pod);
                break;
            case RemovalResult.OnOtherNode { Node: var actualNode }:
                Log.PodRunsOnOtherNode(logger, removal.Pod, removal.Node, actualNode);
                break;
            case RemovalResult.Failed { Error: var error }:
                Interlocked.Increment(ref errorCount);
                Log.PodReadinessUpdateFailed(logger, removal.Pod, error.Message);
                break;
        }
    }

    private void ReportDecision(DeadNodeDecision decision)
    {
        // The other reasons occur briefly in every incident or need no action, so they get no Event.
        var needsAttention = decision.Reason is DeadEndpointReason.NodeReportedDead
            or DeadEndpointReason.NodeLeaseRenewed or DeadEndpointReason.TooManyDeadNodes;
        if (needsAttention && nodes.Store.TryGet(new ObjectKey("", decision.Node.Value), out var node))
            Warn(ObjectReference.Create(Kinds.Node, node), decision.Reason, decision.Detail);
        else
            Log.DeadEndpointDecision(logger, LogLevel.Information, decision.Reason, decision.Detail);
    }

    private void Warn(ObjectReference target, DeadEndpointReason reason, string detail)
    {
        var text = DeadEndpointReasons.Catalog[reason];
        var message = $"{detail} {text.Remedy}";
        Log.DeadEndpointDecision(logger, LogLevel.Warning, reason, message);
        events.Record(target, EventSeverity.Warning, text.Code, message);
    }

    private static ObjectReference CreateReference(PodIdentity pod) =>
        new(Kinds.Pod.ApiVersion, Kinds.Pod.Kind, pod.Namespace, pod.Name, pod.Uid);
}
