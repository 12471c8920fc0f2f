using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection.Findings;

/// <summary>What is wrong with Clarion's own pods.</summary>
internal static class InstallationFindings
{
    /// <summary>The controllers' lease lasts 11 s, and a standby takes over 15 s after a crash.</summary>
    private static readonly TimeSpan LeaseSilenceMax = TimeSpan.FromSeconds(20);

    public static IEnumerable<Finding> Of(DryRun dryRun)
    {
        var snapshot = dryRun.Snapshot;
        if (snapshot.Pools.Error?.Reason == ApiErrorReason.KindNotServed)
            yield return Finding.Of(Level.Problem, FindingReason.KindsMissing, "metallb.io", null);
        if (!snapshot.OwnPods.IsRead)
            yield break;
        if (dryRun.Pods.Count == 0)
        {
            yield return Finding.Of(Level.Problem, FindingReason.NotInstalled, $"Namespace/{snapshot.Namespace}", null);
            yield break;
        }

        foreach (var finding in OfController(dryRun).Concat(OfSpeakers(dryRun)))
            yield return finding;
        if (RolePod.VersionsOf(dryRun.Pods) is { Count: > 1 } versions)
        {
            yield return Finding.Of(Level.Notice, FindingReason.VersionsDiffer, $"Namespace/{snapshot.Namespace}",
                $"the versions are {string.Join(" and ", versions)}");
        }
    }

    private static IEnumerable<Finding> OfController(DryRun dryRun)
    {
        var controllers = dryRun.Pods.Where(pod => !pod.IsSpeaker).ToList();
        if (!controllers.Any(pod => pod.IsReady))
        {
            var troubles = controllers.Select(pod => $"{pod.Name}: {pod.Trouble}").ToList();
            yield return Finding.Of(Level.Problem, FindingReason.ControllerNotReady, "Deployment/controller",
                troubles.Count == 0 ? "it has no pods" : string.Join("; ", troubles));
            yield break;
        }

        var (now, renewed) = (dryRun.Snapshot.Taken, dryRun.Snapshot.Lease.Single?.Spec.RenewTime);
        if (now - renewed > LeaseSilenceMax)
        {
            yield return Finding.Of(Level.Problem, FindingReason.ControllerSilent, $"Lease/{LeaseNames.Controller}",
                $"it was last renewed {Cell.Age(renewed, now).Text} ago by this machine's clock");
        }
    }

    private static IEnumerable<Finding> OfSpeakers(DryRun dryRun)
    {
        if (!dryRun.Pods.Any(pod => pod.IsSpeaker))
            return [Finding.Of(Level.Problem, FindingReason.NoSpeakers, "DaemonSet/speaker", null)];
        return from pod in dryRun.Pods
               where pod is { IsSpeaker: true, IsReady: false }
               where pod.Node is not { } node || dryRun.SpeakerOn(node) is not { IsReady: true }
               select Finding.Of(Level.Problem, FindingReason.SpeakerDown, $"Pod/{pod.Name}",
                   $"on node {pod.Node ?? "<none>"}: {pod.Trouble}");
    }
}
