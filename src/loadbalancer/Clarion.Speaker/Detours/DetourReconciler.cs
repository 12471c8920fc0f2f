using Clarion.Api.Reports;
using Clarion.Flows.Detours;
using Clarion.Flows.Linux;
using Clarion.Flows.Rules;
using Clarion.Linux.Interop;
using Clarion.Speaker.Flows;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Detours;

/// <summary>Keeps this node's nftables rules equal to a detour plan. Only one thread at a time may use it.</summary>
internal sealed class DetourReconciler(string speakerNamespace, TimeProvider time, ILogger logger)
{
    private const int MaxReportedNodes = 100;

    /// <summary>How often the node is checked. In legacy iptables, a check copies all NAT rules.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(60);

    /// <summary>How often the node is checked while kube-proxy may still be starting.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Instant startedAt = Instant.Now(time);
    private DetourCheck? check;
    private Instant nextCheckAt;
    private Instant nextCleanupAt;
    private DetourPlan appliedPlan = DetourPlan.Empty;
    private long appliedLease;
    private Errno error;
    private DeadNodeAvoidanceSection? section;

    /// <summary>The section for the speaker's report, or null before the first check. Any thread may read it.</summary>
    public DeadNodeAvoidanceSection? Section => Volatile.Read(ref section);

    /// <summary>Whether the process may not use nftables. Further attempts would only fill the audit log.</summary>
    private bool IsDenied => check?.Support == DetourSupport.NoPermission;

    /// <summary>Checks the node if that is due, and returns whether it supports detours.</summary>
    public bool CheckNode()
    {
        var now = Instant.Now(time);
        if (check is null || (now >= nextCheckAt && !IsDenied))
        {
            check = DetourCheck.Run(check);
            var mayBeStarting = check.Support == DetourSupport.NoKubeProxy || now < startedAt + CheckInterval;
            nextCheckAt = now + (mayBeStarting ? RetryInterval : CheckInterval);
            Publish();
        }

        return check.Support == DetourSupport.Available;
    }

    /// <summary>Writes the rules if the plan has changed or their lease is due. Call it after a check.</summary>
    public void Apply(DetourPlan plan)
    {
        // Use the wall clock, so that the old and the new speaker compute the same rules during a rollout.
        var lease = time.GetUtcNow().UtcTicks / DetourRules.RenewalInterval.Ticks;
        var isCurrent = plan.Ports.Count == 0
            ? appliedPlan.Ports.Count == 0
            : ReferenceEquals(plan, appliedPlan) && lease == appliedLease;
        if (isCurrent && error == Errno.None)
            return;

        var previousError = error;
        error = FlowRuleReconciler.Families.Max(family => check!.Marks.TryGetValue(family, out var mark)
            ? NfTables.Apply(DetourRules.AddChains(CreateEmptyTable(family), plan.Ports, mark, lease))
            : Errno.None);
        if (error != Errno.None && previousError == Errno.None)
            Log.DetourFailed(logger, error);
        if (plan.OmittedPorts > 0 && appliedPlan.OmittedPorts == 0)
            Log.DetoursOmitted(logger, plan.OmittedPorts, DetourPlan.MaxRules);
        appliedPlan = plan;
        appliedLease = lease;
        Publish();
    }

    /// <summary>
    /// Removes the expired table of an earlier speaker from time to time. Call it only while no node seems dead,
    /// because the other speaker of a rollout may still need the table.
    /// </summary>
    public void RemoveAbandonedRules()
    {
        var now = Instant.Now(time);
        if (IsDenied || now < nextCleanupAt || now < startedAt + DetourRules.LeaseDuration)
            return;
        nextCleanupAt = now + CheckInterval;
        // A failure has no effect, because the rules no longer match.
        foreach (var family in FlowRuleReconciler.Families)
            NfTables.Apply(CreateEmptyTable(family));
    }

    private RuleTable CreateEmptyTable(IpFamily family) => DetourRules.CreateEmptyTable(speakerNamespace, family);

    private void Publish()
    {
        var result = error == Errno.None ? check! : new DetourCheck(DetourSupport.KernelUnsupported, $"{error}");
        var isActive = appliedPlan.Ports.Any(port => result.Marks.ContainsKey(port.Address.Family));
        var avoided = isActive ? appliedPlan.AvoidedNodes.Take(MaxReportedNodes) : [];
        var next = new DeadNodeAvoidanceSection
        {
            State = $"{result.Support}",
            Detail = result.Detail,
            Families = [.. result.Marks.Keys.Order().Select(family => $"{family}")],
            AvoidedNodes = [.. avoided.Select(node => node.Value)],
        };
        if (!next.AvoidedNodes.SequenceEqual(section?.AvoidedNodes ?? []))
        {
            if (isActive)
                Log.DetoursStarted(logger, appliedPlan.Ports.Count, string.Join(", ", next.AvoidedNodes));
            else
                Log.DetoursEnded(logger);
        }

        Volatile.Write(ref section, next);
    }
}
