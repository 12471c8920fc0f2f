using Clarion.Checks.Evaluation;
using Clarion.Health;
using Clarion.Model.Services;

namespace Clarion.Commands.Check;

/// <summary>The result for one IP of a Service, for a Service without an IP, for a site or for the nodes.</summary>
/// <param name="Title">The name of the subject in the output.</param>
internal sealed record CheckedSubject(string Title, CheckResult Result)
{
    /// <summary>The Service that was checked or through which clients reach the site, or null.</summary>
    public ServiceName? Service { get; init; }

    public IpAddress? Address { get; init; }

    /// <summary>The host of the site that was checked, an empty string for all sites, or null.</summary>
    public string? Site { get; init; }

    /// <summary>The state from <see cref="HealthEvaluator"/>, or null if none is shown.</summary>
    public HealthState? Verdict { get; init; }

    /// <summary>The findings of the verdict, root cause first.</summary>
    public IReadOnlyList<HealthFinding> Findings { get; init; } = [];

    public static CheckedSubject ForAddress(ServiceName service, AddressHealth verdict, IReadOnlyList<StepResult> steps)
        => new CheckedSubject($"Service {service} ({verdict.Address})", CheckResult.Conclude(steps, verdict.State))
        {
            Service = service,
            Address = verdict.Address,
            Verdict = verdict.State,
            Findings = verdict.Findings,
        };

    public static CheckedSubject ForPendingService(ServiceHealth verdict)
    {
        var result = CheckResult.Conclude([StepPreconditions.DescribeMissingAddress(verdict.Name)], verdict.State);
        return new CheckedSubject($"Service {verdict.Name}", result)
        {
            Service = verdict.Name,
            Verdict = verdict.State,
            Findings = verdict.Findings,
        };
    }

    public static CheckedSubject ForNodes(CheckResult result) => new("Nodes", result);

    public static CheckedSubject ForSite(string host, CheckResult result) =>
        new($"Site {host}", result) { Site = host };

    public static CheckedSubject ForAllSites(CheckResult result) => new("Sites", result) { Site = "" };

    /// <summary>Returns a copy for a workload that has no pods on purpose, so that nothing could be tested.</summary>
    public CheckedSubject AsScaledToZero() =>
        this with { Result = new CheckResult([], CheckOutcome.Inconclusive, "The workload was scaled to zero.") };
}
