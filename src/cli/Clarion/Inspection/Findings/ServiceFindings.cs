using Clarion.Health;
using Clarion.Health.General;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Combines a Service's health verdict with the requests that the controller has not satisfied.</summary>
internal static class ServiceFindings
{
    /// <summary>Returns the findings about a Service, root cause first.</summary>
    public static IEnumerable<Diagnostic> Find(ServiceView service)
    {
        // The IPs of a dual-stack Service often have the same finding.
        var findings = service.Health.Findings.Select(finding => ExplainEndpoints(service, finding)).Distinct();
        return CheckAssignedAddresses(service) is { } finding ? findings.Prepend(finding) : findings;
    }

    /// <summary>Returns the findings of all verdicts. A finding about another object lists the Services.</summary>
    public static IEnumerable<Diagnostic> FindInVerdicts(ClusterView cluster)
    {
        var servicesByFinding = cluster.Services
            .SelectMany(service => service.Health.Findings, (service, finding) => (Service: service, Finding: finding))
            .ToLookup(entry => entry.Finding, entry => entry.Service);

        // An Unknown verdict is listed among the checks that could not be made.
        return from finding in cluster.Health.GetAllFindings()
               where finding.Effect != DiagnosticEffect.Unknown
               let services = servicesByFinding[finding].ToList()
               let diagnostic = services is [var service, ..] ? ExplainEndpoints(service, finding) : finding.Diagnostic
               select diagnostic with { Affected = [.. services.Select(service => service.Name.ToObjectId())] };
    }

    /// <summary>
    /// Returns a finding if a Service keeps other IPs than it requests. It is not part of the verdict, because the
    /// current IPs may work.
    /// </summary>
    public static Diagnostic? CheckAssignedAddresses(ServiceView service) =>
        service.HasAddress ? service.AllocationFailure : null;

    /// <summary>Adds what the workloads show about missing endpoints. The verdict does not know them.</summary>
    private static Diagnostic ExplainEndpoints(ServiceView service, HealthFinding finding) =>
        finding.Code is nameof(PlacementReason.NoEndpoints) or nameof(HealthReason.EndpointsTerminating)
            ? EndpointFindings.Find(service.Cluster.ServicePods, service.Object.Metadata.Key) ?? finding.Diagnostic
            : finding.Diagnostic;
}
