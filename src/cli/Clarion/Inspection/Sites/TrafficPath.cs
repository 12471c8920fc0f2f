using Clarion.Inspection.Findings;

namespace Clarion.Inspection.Sites;

/// <summary>The way from a client to the pods of a site or a Service, with the findings of each step.</summary>
/// <param name="Name">The hostname, or the NAMESPACE/NAME of the Service.</param>
/// <param name="Services">The load balancer Services through which the traffic arrives.</param>
internal sealed record TrafficPath(string Name, IReadOnlyList<TrafficStep> Steps, IReadOnlyList<ServiceView> Services)
{
    /// <summary>The health of a Service, which has its own terms. It is null for a site.</summary>
    public Health.HealthState? ServiceState { get; init; }

    /// <summary>The IPs to which the name resolves on this machine. It is empty without a DNS step.</summary>
    public IReadOnlyList<IpAddress> ResolvedAddresses { get; init; } = [];

    /// <summary>Whether the name resolves to nothing on this machine, or to an IP that is not the site's.</summary>
    public bool ResolvesElsewhere { get; init; }

    /// <summary>The lines of the DNS step about the hosts of a sign-in that do not resolve on this machine.</summary>
    public IReadOnlyList<string> UnresolvedSignIns { get; init; } = [];

    /// <summary>The worst state of any step.</summary>
    public StepState State => Steps.Max(step => step.State);

    public Tone Tone => Steps.MaxBy(step => step.State)!.Tone;

    /// <summary>The state in one or two words.</summary>
    public string Verdict => State switch
    {
        not StepState.Idle when ServiceState is { } state => state.ToString(),
        StepState.Ok or StepState.Notice => "Up",
        StepState.Idle => "Scaled to zero",
        _ => State.ToString(),
    };

    /// <summary>The verdict for a title, which also shows if a working site is slow.</summary>
    public string Summary =>
        State < StepState.Degraded && Findings.Any(BackendFindings.IsAboutLatency) ? $"{Verdict}, slow" : Verdict;

    /// <summary>The findings in the order of the steps. A caller can replace them with their causes.</summary>
    public IReadOnlyList<Diagnostic> Findings
    {
        get => field ?? [.. Steps.SelectMany(step => step.Findings).Distinct().OrderBy(finding => finding.Severity)];
        init;
    }

    public static TrafficPath ForService(ClusterView cluster, ServiceView service) =>
        ServicePath.Create(cluster, service);

    public static TrafficPath ForSite(ClusterView cluster, GatewayView view, Site site) =>
        new SitePath(cluster, view with { Failures = view.Failures with { Site = site.Host } }, site).Create();
}

/// <summary>One step of a <see cref="TrafficPath"/>.</summary>
/// <param name="Lines">What was observed, with one entry for each IP, rule or backend. There is at least one.</param>
internal sealed record TrafficStep(
    PathStage Stage, StepState State, IReadOnlyList<string> Lines, IReadOnlyList<Diagnostic> Findings)
{
    /// <summary>Whether a fault that Clarion cannot observe is common, so that the step is not shown as good.</summary>
    public bool IsUntested { get; init; }

    public string Label => Stage switch
    {
        PathStage.Dns => "DNS",
        PathStage.Address => "IP",
        _ => Stage.ToString(),
    };

    public Tone Tone => State switch
    {
        StepState.Ok => IsUntested ? Tone.Plain : Tone.Good,
        StepState.Idle => Tone.Faint,
        StepState.Notice or StepState.Unverified => Tone.Warning,
        _ => Tone.Bad,
    };

    /// <summary>Creates a step whose state is the worst of an observed state and the effects of its findings.</summary>
    public static TrafficStep Create(
        PathStage stage, StepState observed, IEnumerable<string> lines, IEnumerable<Diagnostic> findings)
    {
        var list = findings.Distinct().ToList();
        var state = list.Select(finding => GetState(stage, finding)).Append(observed).Max();
        return new TrafficStep(stage, state, [.. lines.Distinct().DefaultIfEmpty("none")], list);
    }

    private static StepState GetState(PathStage stage, Diagnostic finding) => finding switch
    {
        { Effect: DiagnosticEffect.Unverified or DiagnosticEffect.Unknown } => StepState.Unverified,
        { IsError: false } or { Effect: DiagnosticEffect.Ignored or DiagnosticEffect.NotChecked } => StepState.Notice,

        // A certificate still works if it expires soon, or if it was kept after an invalid edit.
        { Effect: DiagnosticEffect.None } when stage == PathStage.Certificate => StepState.Notice,
        _ => StepState.Degraded,
    };
}

/// <summary>The steps of a path, in the order in which a request passes them.</summary>
internal enum PathStage
{
    Dns,
    Address,
    Nodes,
    Certificate,
    Rule,
    Protection,
    Pods,

    /// <summary>The request that <c>clarion check</c> sends along the whole path.</summary>
    Request,
}

/// <summary>The state of a step, from the best to the worst.</summary>
internal enum StepState
{
    Ok,

    /// <summary>The traffic passes, but the step needs attention.</summary>
    Notice,

    /// <summary>There are no pods, because the workload was scaled to zero.</summary>
    Idle,

    /// <summary>Whether the traffic passes cannot be observed.</summary>
    Unverified,

    /// <summary>Some traffic fails, or a setting does not work as configured.</summary>
    Degraded,

    /// <summary>No traffic passes.</summary>
    Down,
}
