using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection.Findings;

/// <summary>Finds problems with Clarion's CRDs and with its controller and speaker pods.</summary>
internal static class InstallationFindings
{
    /// <summary>The time after which a running controller should be Ready. An invalid option prevents that.</summary>
    private static readonly TimeSpan MaxStartupTime = TimeSpan.FromMinutes(1);

    public static IEnumerable<Diagnostic> Find(ClusterView cluster)
    {
        var snapshot = cluster.Snapshot;
        if (snapshot.Pools.Error?.Reason == ApiErrorReason.KindNotServed)
        {
            yield return Finding.Create(
                DiagnosticSeverity.Error, FindingReason.NotInstalled, new ObjectId("", "metallb.io"),
                "The metallb.io CustomResourceDefinitions are not installed");
        }

        if (!snapshot.ClarionPods.IsLoaded || snapshot.IsProxyOnly)
            yield break;
        if (cluster.Pods.Count == 0 && snapshot.CreationFailures.Count == 0)
        {
            yield return Finding.Create(
                DiagnosticSeverity.Error, FindingReason.NotInstalled, new ObjectId("Namespace", snapshot.Namespace),
                "No controller or speaker was found in this namespace");
            yield break;
        }

        // CheckSpeakers reports the pods on the nodes that have no Ready speaker.
        var pods = cluster.Pods.Where(pod => !pod.IsSpeaker || HasReadySpeaker(cluster, pod.Node)).ToList();
        Diagnostic[] findings =
        [
            .. CheckController(cluster), .. CheckSpeakers(cluster), .. NodeFindings.Find(cluster),
            .. CheckCilium(cluster), .. PodCauses.FindStuckRollouts(pods, snapshot.Timestamp),
        ];
        foreach (var finding in findings)
            yield return finding;
        if (ComponentPod.GetVersions(cluster.Pods) is { Count: > 1 } versions)
        {
            yield return Finding.Create(
                DiagnosticSeverity.Warning, FindingReason.VersionMismatch,
                new ObjectId("Namespace", snapshot.Namespace),
                $"Clarion's pods run different versions: {string.Join(" and ", versions)}");
        }
    }

    private static IEnumerable<Diagnostic> CheckController(ClusterView cluster)
    {
        var controllers = cluster.Pods.Where(pod => !pod.IsSpeaker).ToList();
        if (!controllers.Any(pod => pod.IsReady))
        {
            yield return DescribeMissingController(cluster, controllers);
            yield break;
        }

        var now = cluster.Snapshot.Timestamp;
        var lease = cluster.Snapshot.Lease.Single?.Spec;
        foreach (var pod in controllers.Where(pod => !pod.IsReady))
        {
            // A standby cannot replace a leader that fails at its work but still renews the Lease.
            var isLeader = pod.Name == lease?.HolderIdentity;
            var isOverdue = pod.Object.Status.Phase == "Running" && now - pod.ReadinessChangedAt > MaxStartupTime;
            if (PodCauses.BlocksRollout(pod, controllers, now)
                || (!isLeader && !isOverdue && !PodCauses.IsFailing(pod)))
                continue;
            var finding = Finding.Create(
                isLeader ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning, FindingReason.ControllerNotReady,
                new ObjectId("Pod", pod.Name),
                $"{(isLeader ? "The leading controller" : "One of the controllers")} is not Ready "
                    + $"({pod.NotReadyReason})");
            yield return PodCauses.AddPodFailure(finding, pod);
        }

        if (cluster.Snapshot.IsLeaseStale)
            yield return DescribeStaleLease(cluster.Snapshot);
    }

    private static Diagnostic DescribeStaleLease(ClusterSnapshot snapshot)
    {
        var age = Cell.FromAge(snapshot.Lease.Single!.Spec.RenewTime, snapshot.Timestamp).Text;
        var cause = snapshot.SlowWrite is { } latency
            ? $", and the API server takes {latency.TotalSeconds:0}s for a write"
            : "";
        return Finding.Create(
            DiagnosticSeverity.Error, FindingReason.ControllerNotReady, new ObjectId("Lease", LeaseNames.Controller),
            $"The controller's Lease was last renewed {age} ago{cause}, so Services get no addresses") with
        {
            Fix = snapshot.SlowWrite is null
                ? "Check the controller log for slow or failed writes, and that this machine's clock is correct."
                : "Look for an admission webhook that does not respond, or for an overloaded API server.",
        };
    }

    private static Diagnostic DescribeMissingController(ClusterView cluster, List<ComponentPod> controllers)
    {
        var reasons = controllers.Select(pod => $"{pod.Name}: {pod.NotReadyReason}").ToList();
        var cause = reasons.Count == 0 ? "the Deployment has no pods" : string.Join("; ", reasons);
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.ControllerNotReady, new ObjectId("Deployment", "controller"),
            $"No controller is Ready ({cause}), so Services may get no addresses");
        return controllers.Count == 0
            ? PodCauses.AddCreationFailure(finding, "controller", cluster.Snapshot.CreationFailures)
            : PodCauses.AddPodFailure(finding, controllers);
    }

    /// <summary>Reports Cilium's pools, unless Clarion handles only its own class, which Cilium ignores.</summary>
    private static IEnumerable<Diagnostic> CheckCilium(ClusterView cluster) =>
        from pool in cluster.Snapshot.CiliumPools.Items
        where cluster.LoadBalancerClass.Length == 0
        select Finding.Create(
            DiagnosticSeverity.Warning, FindingReason.CiliumPoolExists,
            new ObjectId("CiliumLoadBalancerIPPool", pool.Metadata.Name),
            $"Cilium has the IP pool \"{pool.Metadata.Name}\", so it handles the Services without a class and "
                + "removes the IPs that Clarion assigns to them");

    private static IEnumerable<Diagnostic> CheckSpeakers(ClusterView cluster)
    {
        var speakers = cluster.Pods.Where(pod => pod.IsSpeaker).ToList();
        if (speakers.Count == 0)
            return [];
        if (!speakers.Exists(pod => pod.IsReady))
        {
            var reasons = NameList.Format(speakers.Select(pod => $"{pod.Name}: {pod.NotReadyReason}"));
            var finding = Finding.Create(
                DiagnosticSeverity.Error, FindingReason.SpeakerNotReady, NodeFindings.Speakers,
                $"No speaker is Ready ({reasons})");
            return [PodCauses.AddPodFailure(finding, speakers)];
        }

        var unready =
            from pod in speakers
            where !pod.IsReady && !HasReadySpeaker(cluster, pod.Node)
            let finding = Finding.Create(
                DiagnosticSeverity.Error, FindingReason.SpeakerNotReady, new ObjectId("Pod", pod.Name),
                $"The speaker on node {pod.Node ?? "<none>"} is not Ready ({pod.NotReadyReason})")
            let cause = $"The speaker is not Ready ({pod.NotReadyReason})"
            select PodCauses.AddPodFailure(finding with { Cause = cause }, pod);
        return unready.Concat(CheckMissingSpeakers(cluster, speakers));
    }

    private static bool HasReadySpeaker(ClusterView cluster, string? node) =>
        node is not null && cluster.FindSpeaker(node) is { IsReady: true };

    /// <summary>Reports a creation failure that no newer speaker pod has made obsolete.</summary>
    private static IEnumerable<Diagnostic> CheckMissingSpeakers(ClusterView cluster, List<ComponentPod> speakers)
    {
        var newestCreation = speakers.Max(pod => pod.Object.Metadata.CreationTimestamp);
        if (PodCauses.FindCreationFailure("speaker", cluster.Snapshot.CreationFailures) is { } failure
            && failure.LastTimestamp > newestCreation)
        {
            var finding = Finding.Create(
                DiagnosticSeverity.Error, FindingReason.SpeakerNotReady, NodeFindings.Speakers,
                $"Only {speakers.Count} of {cluster.Nodes.Count} nodes have a speaker");
            yield return PodCauses.AddCreationFailure(finding, "speaker", [failure]);
        }
    }
}
