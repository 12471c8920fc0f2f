using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Inspection.Findings;

namespace Clarion.Commands.Check;

/// <summary>
/// Finds the rollouts that have no new pod, because the API server rejects it. The old pods stay Ready, so only an
/// Event shows the cause, such as a quota or a missing PriorityClass.
/// </summary>
internal sealed class RejectedRollouts(CheckReport report, ClusterSession session, CancellationToken cancellationToken)
{
    /// <summary>Adds a finding to the report for each such workload of some pods.</summary>
    public async Task CheckAsync(IEnumerable<ComponentPod> pods)
    {
        foreach (var podsInNamespace in pods.GroupBy(pod => pod.Object.Metadata.Key.Namespace))
        {
            var events = await session.ListCreationFailuresAsync(podsInNamespace.Key, cancellationToken);
            foreach (var component in podsInNamespace.GroupBy(pod => pod.Component ?? ""))
            {
                var newestCreation = component.Max(pod => pod.Object.Metadata.CreationTimestamp);
                if (PodCauses.FindCreationFailure(component.Key, events) is { } failure
                    && failure.LastTimestamp > newestCreation)
                    await CheckWorkloadAsync(component.Key, failure);
            }
        }
    }

    /// <summary>An Event outlives a rollback by an hour, so it counts only while its workload lacks pods.</summary>
    private async Task CheckWorkloadAsync(string component, Event failure)
    {
        var key = new ObjectKey(failure.Metadata.Key.Namespace, failure.InvolvedObject.Name);
        var isDaemonSet = failure.InvolvedObject.Kind == "DaemonSet";
        var result = await session.Client.Raw.ListAsync(
            "apps", "v1", isDaemonSet ? "daemonsets" : "replicasets", key.Namespace, $"metadata.name={key.Name}",
            cancellationToken);
        if (!result.TryGet(out var list, out var error))
        {
            report.Gaps.Add($"The rollout of {component} was not checked. {CommandOutcome.ToSentence(error.Message)}");
            return;
        }

        var workload = list["items"]?.AsArray().FirstOrDefault();
        var desired = isDaemonSet ? workload?["status"]?["desiredNumberScheduled"] : workload?["spec"]?["replicas"];
        var created = workload?["status"]?[isDaemonSet ? "updatedNumberScheduled" : "replicas"];
        if (((int?)created ?? 0) >= ((int?)desired ?? 0))
            return;
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.RolloutStuck, key.ToObjectId(failure.InvolvedObject.Kind),
            $"The rollout of {component} is stuck");
        report.Findings.Add(PodCauses.AddCreationFailure(finding, component, [failure]));
    }
}
