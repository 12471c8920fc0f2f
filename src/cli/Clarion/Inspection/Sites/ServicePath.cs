using Clarion.Health;
using Clarion.Health.Addresses;
using Clarion.Inspection.Findings;
using Clarion.Ipam.Reasons;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Sites;

/// <summary>Builds the path of a Service, whose first two steps are also those of a site.</summary>
internal static class ServicePath
{
    public static TrafficPath Create(ClusterView cluster, ServiceView service)
    {
        var findings = ServiceFindings.Find(service).Select(cluster.Snapshot.WithNamespace).ToLookup(GetStage);

        // No node announces a Service without endpoints, which is then not a fault of the nodes.
        var hasEarlierCause = !service.HasAddress || service.Endpoints is { Usable: 0 };
        return new TrafficPath(
            service.Name.ToString(),
            [
                CreateAddressStep([service], findings[PathStage.Address]),
                TrafficStep.Create(
                    PathStage.Nodes, hasEarlierCause ? StepState.Idle : GetState([service]),
                    DescribeNodes([service]), findings[PathStage.Nodes]),
                CreatePodsStep(service, [.. findings[PathStage.Pods]]),
            ],
            [service])
        {
            ServiceState = service.Health.State,
        };
    }

    /// <summary>Returns text such as <c>targetPort 8080</c>, or null if Clarion provides the endpoints.</summary>
    public static string? DescribeTargetPorts(ServiceView service)
    {
        var ports = (service.Object.Spec.Ports ?? [])
            .Select(port => port.TargetPort?.Name ?? $"{port.TargetPort?.Number ?? port.Port}").Distinct().ToList();
        return ports.Count == 0 || service.Object.IsGenerated() ? null : $"targetPort {Cell.FormatList(ports)}";
    }

    /// <summary>Returns the step to which a finding about a Service belongs.</summary>
    public static PathStage GetStage(Diagnostic finding)
    {
        if (finding.Code == nameof(PlacementReason.NoEndpoints))
            return PathStage.Pods;
        var isAboutAddress = AllocationReasons.Catalog.All.Contains(finding.Reason)
            || AddressHealthReasons.Catalog.All.Contains(finding.Reason);
        return isAboutAddress ? PathStage.Address : PathStage.Nodes;
    }

    public static TrafficStep CreateAddressStep(
        IReadOnlyList<ServiceView> services, IEnumerable<Diagnostic> findings) =>
        TrafficStep.Create(
            PathStage.Address,
            services.Any(service => service.HasAddress) ? StepState.Ok : StepState.Down,
            from service in services
            from address in service.Request.AssignedAddresses
            select service.Request.RecordedPool is { } pool ? $"{address} from pool \"{pool}\"" : $"{address}",
            findings);

    /// <summary>Returns the state of the Services' IPs. It is Down only if no IP works.</summary>
    public static StepState GetState(IEnumerable<ServiceView> services)
    {
        var states = services.SelectMany(service => service.Health.Addresses).Select(address => address.State switch
        {
            HealthState.Announced => StepState.Ok,
            HealthState.Degraded => StepState.Degraded,
            HealthState.Down => StepState.Down,
            _ => StepState.Unverified,
        }).DefaultIfEmpty(StepState.Idle).ToList();
        return states.Max() == StepState.Down && states.Min() != StepState.Down ? StepState.Degraded : states.Max();
    }

    public static IEnumerable<string> DescribeNodes(IEnumerable<ServiceView> services)
    {
        foreach (var service in services)
        {
            if (service.Layer2Owners.Count > 0)
                yield return $"{Cell.FormatList(service.Layer2Owners)} (layer 2)";
            if (service.BgpNodes.Count > 0)
                yield return $"{Cell.FormatList(service.BgpNodes)} (BGP)";
        }
    }

    /// <summary>A pod is ready even if nothing listens on the Service's target port.</summary>
    private static TrafficStep CreatePodsStep(ServiceView service, List<Diagnostic> findings)
    {
        if (service.Endpoints is not { } counts)
            return TrafficStep.Create(PathStage.Pods, StepState.Unverified, ["unknown"], findings);
        List<string> lines = [$"{counts} ready"];
        if (counts.Usable == 0)
        {
            var state = findings.Exists(finding => finding.IsError) ? StepState.Down : StepState.Idle;
            return TrafficStep.Create(PathStage.Pods, state, lines, findings);
        }

        var ports = DescribeTargetPorts(service);
        if (ports is not null)
            lines.Add($"{ports} not tested");
        var step = TrafficStep.Create(PathStage.Pods, StepState.Ok, lines, findings);
        return step with { IsUntested = ports is not null };
    }
}
