using Clarion.Api.Core;

namespace Clarion.Inspection.Findings;

/// <summary>Adds the cause that Kubernetes has recorded to a finding about Clarion's own pods.</summary>
internal static class PodCauses
{
    /// <summary>The number of characters that a finding quotes from a container's log.</summary>
    private const int MaxLogLength = 400;

    /// <summary>The time in which a new pod should have pulled its image and become Ready.</summary>
    private static readonly TimeSpan MaxRolloutDelay = TimeSpan.FromMinutes(2);

    /// <summary>Reports the pods for which <see cref="BlocksRollout"/> is true.</summary>
    public static IEnumerable<Diagnostic> FindStuckRollouts(IReadOnlyList<ComponentPod> pods, DateTimeOffset now) =>
        from pod in pods
        where BlocksRollout(pod, pods, now)
        let cause = $"The rollout of {pod.Component} is stuck, because its new pod is not Ready ({pod.NotReadyReason})"
        let finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.RolloutStuck, pod.Object.Metadata.Key.ToObjectId("Pod"), cause)
        select AddPodFailure(finding with { Cause = cause }, pod);

    /// <summary>Returns whether a pod fails to start, while an older revision of its workload is Ready.</summary>
    public static bool BlocksRollout(ComponentPod pod, IEnumerable<ComponentPod> pods, DateTimeOffset now)
    {
        var createdAt = pod.Object.Metadata.CreationTimestamp;
        if (pod.IsReady || pod.Object.Metadata.DeletionTimestamp is not null)
            return false;
        var ready = pods.Where(other => other.IsReady && other.Component == pod.Component).ToList();

        // New speakers can take turns, so a pod is not overdue while others of its revision are becoming Ready.
        var lastProgress = ready.Where(other => other.Revision == pod.Revision)
            .Select(other => other.ReadinessChangedAt).Append(createdAt).Max();
        return (IsFailing(pod) || now - lastProgress > MaxRolloutDelay) && ready.Exists(
            other => other.Revision != pod.Revision && other.Object.Metadata.CreationTimestamp < createdAt);
    }

    /// <summary>Adds the newest error with which the API server has rejected a pod of a component.</summary>
    /// <param name="events">The FailedCreate Events of the component's namespace.</param>
    public static Diagnostic AddCreationFailure(Diagnostic finding, string component, IEnumerable<Event> events) =>
        FindCreationFailure(component, events) is { } failure
            ? finding with
            {
                Detail = $"{finding.Message} Kubernetes cannot create a pod: {failure.Message}",
                Fix = $"Allow the pod in namespace {failure.Metadata.Namespace}: correct the Pod Security labels, the "
                    + "quota, the admission policy or the missing object that the error names.",
            }
            : finding;

    /// <summary>The Events of a Deployment are on its ReplicaSets, whose names end with a hash.</summary>
    public static Event? FindCreationFailure(string component, IEnumerable<Event> events) => events
        .Where(item => item.InvolvedObject.Name == component
            || item.InvolvedObject.Name.StartsWith($"{component}-", StringComparison.Ordinal))
        .MaxBy(item => item.LastTimestamp);

    /// <summary>Adds why one of the pods, which are not Ready, cannot start or has crashed.</summary>
    public static Diagnostic AddPodFailure(Diagnostic finding, params IEnumerable<ComponentPod> pods)
    {
        var failures = pods.OrderByDescending(pod => pod.Object.Metadata.CreationTimestamp).Select(FindFailure);
        if (failures.FirstOrDefault(item => item is not null) is not var (cause, fix))
            return finding;
        return finding with
        {
            Detail = $"{finding.Message} {cause}",
            Cause = finding.Cause is null ? null : $"{finding.Cause}. {cause}",
            Fix = fix ?? finding.Fix,
        };
    }

    /// <summary>Returns whether a container of the pod cannot start or has crashed.</summary>
    public static bool IsFailing(ComponentPod pod) => pod.SchedulingError is null && FindFailure(pod) is not null;

    private static (string Cause, string? Fix)? FindFailure(ComponentPod pod)
    {
        var values = pod.Component?.Replace('-', '.');
        if (pod.SchedulingError is { } error)
        {
            return ($"The scheduler reports: {error}",
                $"Add a schedulable node, or adjust the Helm values {values}.tolerations and {values}.nodeSelector. If "
                + "there are only control-plane nodes, run \"kubectl taint nodes --all "
                + "node-role.kubernetes.io/control-plane-\".");
        }

        foreach (var status in pod.Object.Status.ContainerStatuses ?? [])
        {
            var waiting = status.State?.Waiting;
            if (waiting is { Reason: not "CrashLoopBackOff", Message.Length: > 0 })
            {
                var isImageError = waiting.Reason?.Contains("Image", StringComparison.Ordinal) == true;
                return ($"The kubelet reports: {waiting.Message}",
                    isImageError ? "Correct the Helm values image.repository, image.tag or imagePullSecrets." : null);
            }

            if ((status.State?.Terminated ?? status.LastState?.Terminated) is { ExitCode: not 0 } exit)
            {
                var isOutOfMemory = exit.Reason == "OOMKilled";
                return ($"The container last exited with code {exit.ExitCode} ({exit.Reason}){QuoteLog(exit.Message)}",
                    isOutOfMemory ? $"Raise the memory limit in the Helm value {values}.resources." : null);
            }
        }

        return null;
    }

    /// <summary>
    /// Quotes the end of a termination message, without requests and the indented lines of a stack trace. A usage error
    /// takes two lines, of which the first has the cause.
    /// </summary>
    private static string QuoteLog(string? message)
    {
        var lines = AccessLogFilter.GetOwnMessages(message).Where(line => line is [not (' ' or '\t'), ..]).TakeLast(2)
            .Select(line => line[..Math.Min(line.Length, MaxLogLength)]).ToList();
        return lines.Count > 0 ? $": {string.Join(' ', lines)}" : "";
    }
}
