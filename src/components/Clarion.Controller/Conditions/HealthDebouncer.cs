using Clarion.Health;
using Clarion.Model.Services;

namespace Clarion.Controller.Conditions;

/// <summary>
/// Decides when a verdict becomes a condition. A new Service, a failover and a rolling restart all pass through
/// unhealthy verdicts, so a problem must have the same cause for a grace period. A recovery is published at once.
/// A problem whose cause keeps changing is published after a longer period.
/// </summary>
/// <param name="gracePeriod">The grace period for Down. The other states wait for a multiple of it.</param>
internal sealed class HealthDebouncer(TimeSpan gracePeriod)
{
    /// <summary>The multiple for Degraded, which covers the reconnection of a restarted speaker (30s).</summary>
    private const int DegradedFactor = 3;

    /// <summary>
    /// The multiple for Unknown and for transient problems (60s). Kubernetes needs up to 50s to remove the endpoints of
    /// a dead node.
    /// </summary>
    private const int TransientFactor = 6;

    /// <summary>The multiple for a Service that stays unhealthy while the cause keeps changing (120s).</summary>
    private const int ChangingCauseFactor = 12;

    private Dictionary<ServiceName, Candidate> candidates = [];

    /// <summary>The time at which the next grace period ends, or null if none is running.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>Returns the conditions to publish. Services without conditions are left out.</summary>
    /// <param name="published">The previous result or, for a new leader, the conditions of the Services.</param>
    public ImmutableDictionary<ServiceName, HealthConditions> Update(
        ClusterHealth health, ImmutableDictionary<ServiceName, HealthConditions> published, Instant now)
    {
        var previousCandidates = candidates;
        candidates = [];
        NextDeadline = null;
        var result = ImmutableDictionary.CreateBuilder<ServiceName, HealthConditions>();

        // The AddressAllocated condition covers the Services without an IP.
        var unhealthy = health.Services.Values.Where(
            verdict => verdict.State != HealthState.Healthy && !verdict.Addresses.IsEmpty);
        foreach (var verdict in unhealthy)
        {
            var candidate = previousCandidates.GetValueOrDefault(verdict.Name) ?? new Candidate();
            candidate.Observe(new Cause(verdict.State, verdict.Findings[0].Code, verdict.Findings[0].Node), now);
            candidates[verdict.Name] = candidate;

            var current = published.GetValueOrDefault(verdict.Name);
            var isRecovering = current is { IsDown: true } && verdict.State != HealthState.Down;
            var dueAt = GetDueTime(candidate, verdict, current);
            if (isRecovering || dueAt <= now)
            {
                result[verdict.Name] = HealthConditions.Create(verdict);
                continue;
            }

            NextDeadline = Instant.Earliest(NextDeadline, dueAt);
            if (current is not null)
                result[verdict.Name] = current;
        }

        return result.ToImmutable();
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
