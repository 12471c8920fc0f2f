using Clarion.Controller.StatusUpdates;
using Clarion.Health;
using Clarion.Hosting.Loops;
using Clarion.Model.Services;

namespace Clarion.Controller.Conditions;

/// <summary>
/// Decides when a verdict becomes a condition. A new Service, a failover and a rolling restart all pass through
/// unhealthy verdicts, so a problem must have the same cause for a grace period. A recovery is published at once.
/// A problem whose cause keeps changing is published after a longer period.
/// </summary>
/// <param name="gracePeriod">The grace period for Down. The other states wait for a multiple of it.</param>
/// <param name="published">The conditions that the Services have at the start.</param>
internal sealed class HealthDebouncer(
    TimeSpan gracePeriod, ImmutableDictionary<ServiceName, HealthConditions> published)
{
    /// <summary>
    /// The limit for changed Services in one update. One failure can affect every Service, and every speaker and
    /// kube-proxy receives each write. The other Services wait in order, and then get their latest verdict.
    /// </summary>
    public const int MaxChangesPerUpdate = 100;

    /// <summary>The multiple for Degraded, which covers the reconnection of a restarted speaker (30s).</summary>
    private const int DegradedFactor = 3;

    /// <summary>
    /// The multiple for Unknown and for transient problems (60s). Kubernetes needs up to 50s to remove the endpoints of
    /// a dead node.
    /// </summary>
    private const int TransientFactor = 6;

    /// <summary>The multiple for a Service that stays unhealthy while the cause keeps changing (120s).</summary>
    private const int ChangingCauseFactor = 12;

    private readonly Dictionary<ServiceName, Candidate> candidates = [];
    private readonly WorkQueue<ServiceName> queue = new(TrackedService.Backoff);

    /// <summary>Gets the conditions to publish. Services without conditions are left out.</summary>
    public ImmutableDictionary<ServiceName, HealthConditions> Conditions { get; private set; } = published;

    /// <summary>Updates <see cref="Conditions"/>, and returns the Services whose conditions have changed.</summary>
    /// <param name="evaluated">The Services that were evaluated or deleted since the last call.</param>
    public List<ServiceName> Update(ClusterHealth health, IEnumerable<ServiceName> evaluated, Instant now)
    {
        foreach (var name in evaluated)
            Observe(name, health.Services.GetValueOrDefault(name), now);

        queue.AddDue(now);
        var changed = new List<ServiceName>();
        while (changed.Count < MaxChangesPerUpdate && queue.TryTake(out var name))
        {
            var current = Conditions.GetValueOrDefault(name);
            var desired = candidates.ContainsKey(name) ? Debounce(health.Services[name], current, now) : null;
            if (desired == current)
                continue;
            Conditions = desired is null ? Conditions.Remove(name) : Conditions.SetItem(name, desired);
            changed.Add(name);
        }

        return changed;
    }

    private void Observe(ServiceName name, ServiceHealth? verdict, Instant now)
    {
        // The AddressAllocated condition covers the Services without an IP. Unverified concerns a whole pool, and may
        // be its permanent state, so it is not written to each Service.
        if (verdict is { State: > HealthState.Unverified, Addresses.IsEmpty: false })
        {
            var candidate = candidates.GetValueOrDefault(name) ?? new Candidate();
            candidate.Observe(new Cause(verdict.State, verdict.Findings[0].Code, verdict.Findings[0].Node), now);
            candidates[name] = candidate;
            queue.Add(name);
            return;
        }

        candidates.Remove(name);
        if (Conditions.ContainsKey(name))
            queue.Add(name);
    }

    /// <summary>Returns the conditions for an unhealthy Service, and schedules the end of its grace period.</summary>
    private HealthConditions? Debounce(ServiceHealth verdict, HealthConditions? current, Instant now)
    {
        var candidate = candidates[verdict.Name];
        var isRecovering = current is { IsDown: true } && verdict.State != HealthState.Down;
        var dueAt = GetDueTime(candidate, verdict, current);
        if (isRecovering || dueAt <= now)
            return HealthConditions.Create(verdict);
        if (candidate.ScheduledAt != dueAt)
            queue.AddAt(verdict.Name, dueAt);
        candidate.ScheduledAt = dueAt;
        return current;
    }

    private Instant GetDueTime(Candidate candidate, ServiceHealth verdict, HealthConditions? current)
    {
        List<Instant> times = [candidate.CauseSince + GetGracePeriod(verdict)];
        if (verdict.State == HealthState.Down && current is not { IsDown: true })
            times.Add(candidate.StateSince + (gracePeriod * TransientFactor));
        if (current is null)
            times.Add(candidate.SameNodesSince + (gracePeriod * ChangingCauseFactor));
        return times.Min();
    }

    private TimeSpan GetGracePeriod(ServiceHealth verdict)
    {
        if (verdict.State == HealthState.Down)
            return gracePeriod;
        var isTransient = verdict.Findings.All(finding => !finding.Diagnostic.IsError || finding.IsTransient);
        return gracePeriod * (isTransient ? TransientFactor : DegradedFactor);
    }

    private sealed record Cause(HealthState State, string Reason, NodeName? Node);

    /// <summary>The history of a Service since it was last healthy.</summary>
    private sealed class Candidate
    {
        private readonly HashSet<NodeName?> nodes = [];
        private Cause? lastCause;

        public Instant? ScheduledAt { get; set; }

        public Instant CauseSince { get; private set; }

        public Instant StateSince { get; private set; }

        /// <summary>When a cause last named a new node. A rolling restart keeps moving on to new nodes.</summary>
        public Instant SameNodesSince { get; private set; }

        public void Observe(Cause cause, Instant now)
        {
            if (cause != lastCause)
                CauseSince = now;
            if (cause.State != lastCause?.State)
                StateSince = now;
            if (nodes.Add(cause.Node))
                SameNodesSince = now;
            lastCause = cause;
        }
    }
}
