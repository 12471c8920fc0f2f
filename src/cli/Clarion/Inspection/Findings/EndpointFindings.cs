using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Health;
using Clarion.Placement.Reasons;
using Clarion.Translation.Backends;

namespace Clarion.Inspection.Findings;

/// <summary>Explains why a Service of any type has no ready endpoints.</summary>
internal static class EndpointFindings
{
    public const string ScaleUpFix = "Scale the workload up if it should receive traffic.";

    /// <summary>Returns whether a finding is the notice about an application that was scaled to zero.</summary>
    public static bool IsScaledToZero(Diagnostic finding) =>
        !finding.IsError
        && finding.Code is nameof(PlacementReason.NoEndpoints) or nameof(FindingReason.BackendUnavailable);

    /// <summary>Explains why the ready endpoints of a Service without a selector do not count for a backend.</summary>
    /// <returns>A clause that follows the Service's name and the fix, or null if the port names match.</returns>
    public static (string Problem, string Fix)? FindPortMismatch(ServicePods pods, BackendId backend)
    {
        var key = new ObjectKey(backend.Service.Namespace, backend.Service.Name);
        if (pods.FindSelector(key) is not null || pods.FindPort(backend) is not { } port
            || EndpointCounts.FromSlices(pods.GetSlices(key)).Usable == 0
            || EndpointPorts.FindMismatches(pods.GetSlices(key), port).FirstOrDefault() is not { } slice)
            return null;
        var names = (slice.Ports ?? []).Select(entry => UserText.Quote(entry.Name ?? "")).DefaultIfEmpty("no port");
        var name = UserText.Quote(port.Name ?? "");
        return (
            $"names its port {name}, but EndpointSlice {slice.Metadata.Name} has {NameList.Format(names)}",
            $"Give the port of the EndpointSlice, or of the Endpoints from which it is copied, the name {name}.");
    }

    /// <returns>
    /// The finding about the Service, which is only a notice if the application was scaled to zero. Null if the Service
    /// has a usable endpoint.
    /// </returns>
    public static Diagnostic? Find(ServicePods pods, ObjectKey service)
    {
        var finding = new Diagnostic(PlacementReasons.Catalog[PlacementReason.NoEndpoints])
        {
            Subject = service.ToObjectId("Service"),
            Effect = DiagnosticEffect.Down,
            Cause = "No endpoint is ready",
        };
        var workloads = pods.FindWorkloads(service);
        if (pods.IsScaledToZero(service))
        {
            return finding with
            {
                Severity = DiagnosticSeverity.Warning,
                Detail = $"The Service has no endpoints, because {workloads[0].Id} is scaled to zero",
                Fix = ScaleUpFix,
            };
        }

        var counts = EndpointCounts.FromSlices(pods.GetSlices(service));
        if (counts.Usable > 0)
            return null;
        if (counts.Total > 0)
        {
            return finding with
            {
                Detail = $"The Service has {Cell.FormatCount(counts.Total, "endpoint")}, but none is ready",
                Fix = "Check the readiness probe and the log of its pods.",
            };
        }

        if (workloads.Find(workload => workload.Replicas > 0) is { Id.IsEmpty: false } running)
        {
            return finding with
            {
                Detail = $"The Service has no endpoints, because {running.Id} has no running pod",
                Fix = "Run kubectl describe on the workload and its pods.",
            };
        }

        if (pods.FindSelector(service) is { } selector)
        {
            var terms = string.Join(',', selector.Select(term => $"{term.Key}={term.Value}"));
            return finding with
            {
                Detail = $"The Service has no endpoints, because its selector {terms} matches no running pod"
                    + (pods.KnowsWorkloads ? "" : ". Whether its workload was scaled to zero was not checked"),
                Fix = $"Correct spec.selector (kubectl get pods -n {service.Namespace} --show-labels).",
            };
        }

        return finding with
        {
            Detail = "The Service has no endpoints",
            Fix = pods.IsGenerated(service)
                ? "Check that a proxy is Ready, and check the gateway controller's log."
                : "Add a selector, or create an EndpointSlice with the label "
                    + $"{EndpointSlice.ServiceNameLabel}={service.Name}.",
        };
    }
}
