using Clarion.Api.Discovery;
using Clarion.Api.Vocabulary;
using Clarion.Health.Facts;
using Clarion.Placement.Reasons;

namespace Clarion.Health.General;

/// <summary>Checks that the traffic for an IP can be forwarded to an endpoint of the IP's family.</summary>
internal sealed class EndpointRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster) =>
        from service in address.Services
        from finding in CheckEndpoints(service, address, cluster)
        select finding with { Service = service.Name };

    private static IEnumerable<HealthFinding> CheckEndpoints(
        ObservedService service, AddressFacts address, ObservedCluster cluster)
    {
        var usable = service.GetEndpoints(address.Address.Family)
            .Where(IsUsable).ToList();
        if (usable.Count == 0)
        {
            yield return DescribeNoEndpoints(service, address.Address.Family);
            yield break;
        }

        // kube-proxy uses terminating endpoints only if no endpoint is ready.
        var ready = usable.FindAll(IsReady);
        if (ready.Count == 0)
        {
            var finding = HealthReason.EndpointsTerminating.ToFinding(DiagnosticEffect.Degraded, CauseRank.Endpoints,
                $"All endpoints of Service {service.Name} are terminating");
            yield return finding.WithCause("All endpoints are terminating") with { IsTransient = true };
        }

        if (CheckDeadNodes(service, ready.Count > 0 && !service.IsLocal ? ready : usable, cluster) is { } deadFinding)
            yield return deadFinding;
        if (service.IsLocal && CheckLocalEndpoints(service, address, usable) is { } localFinding)
            yield return localFinding;
    }

    private static HealthFinding DescribeNoEndpoints(ObservedService service, IpFamily family)
    {
        var finding = HealthFinding.Create(DiagnosticEffect.Down, CauseRank.Endpoints,
            PlacementReasons.Catalog[PlacementReason.NoEndpoints],
            $"Service {service.Name} has no ready {family} endpoints")
            .WithCause($"No {family} endpoint is ready");
        if (service.Resource.Spec.Selector is { Count: > 0 })
            return finding;
        if (service.Resource.IsGenerated())
            return finding.WithFix("Check that a proxy is Ready, and check the gateway controller's log.");
        return finding.WithFix($"Add a selector, or create an {family} EndpointSlice with the label "
            + $"{EndpointSlice.ServiceNameLabel}={service.Name.Name}.");
    }

    /// <summary>Reports the endpoints that kube-proxy still selects although their node is dead or cut off.</summary>
    private static HealthFinding? CheckDeadNodes(
        ObservedService service, List<Endpoint> endpoints, ObservedCluster cluster)
    {
        var dead = endpoints.FindAll(endpoint => endpoint.NodeName is { } name
            && cluster.NodesByName.GetValueOrDefault(new NodeName(name))
                is { State: ReportState.NodeDead } or { IsCutOff: true });
        if (dead.Count == 0)
            return null;

        // With the Local policy or with stable flows, the remaining nodes do not forward to the dead node.
        var areAllDead = dead.Count == endpoints.Count;
        if (!areAllDead && (service.IsLocal || HasStableFlows(service)))
            return null;
        List<NodeName> nodes = [.. dead.Select(endpoint => new NodeName(endpoint.NodeName!)).Distinct().Order()];
        var isCertain = nodes.TrueForAll(node => cluster.NodesByName[node].IsKernelDead);
        var state = nodes.Exists(node => cluster.NodesByName[node].IsCutOff) ? "unreachable" : "dead";
        var finding = HealthReason.NodeDead.ToFinding(
            areAllDead && isCertain ? DiagnosticEffect.Down : DiagnosticEffect.Degraded,
            CauseRank.Endpoints,
            $"Service {service.Name} has {dead.Count} of its {endpoints.Count} ready endpoints on {state} "
            + NameList.FormatNodes(nodes));
        var cause = $"Ready endpoints are on {state} {NameList.FormatNodes(nodes)}";
        return finding.WithCause(cause) with { Node = nodes[0], IsTransient = true };
    }

    /// <summary>Reports the nodes that receive traffic for a Service with the Local policy but must drop it.</summary>
    private static HealthFinding? CheckLocalEndpoints(
        ObservedService service, AddressFacts address, List<Endpoint> endpoints)
    {
        // Routers use the longest prefix, so an aggregate attracts no traffic while a host route exists.
        var longestPrefix = address.Routes.Max(route => (int?)route.PrefixLength);
        var receivers = address.Routes.Where(route => route.PrefixLength == longestPrefix)
            .Select(route => route.Node.Name).Union(address.Layer2Nodes).ToList();
        var nodesWithEndpoints = endpoints.Select(endpoint => endpoint.NodeName).ToHashSet();
        var dropping = receivers.FindAll(node => !nodesWithEndpoints.Contains(node.Value));
        if (dropping.Count == 0)
            return null;
        var finding = HealthFinding.Create(
            dropping.Count == receivers.Count ? DiagnosticEffect.Down : DiagnosticEffect.Degraded,
            CauseRank.Forwarding,
            PlacementReasons.Catalog[PlacementReason.NoLocalEndpoints],
            $"Traffic for {address.Address} arrives at {NameList.FormatNodes(dropping)}, where Service {service.Name} "
            + "with externalTrafficPolicy Local has no ready endpoint");
        var cause = $"Traffic arrives at {NameList.FormatNodes(dropping)}, where a Service with externalTrafficPolicy "
            + "Local has no ready endpoint";
        return finding.WithCause(cause) with { Node = dropping[0] };
    }

    /// <summary>Returns whether kube-proxy can send traffic to the endpoint.</summary>
    internal static bool IsUsable(Endpoint endpoint) => IsReady(endpoint) || endpoint.Conditions?.Serving == true;

    private static bool IsReady(Endpoint endpoint) => endpoint.Conditions?.Ready != false;

    private static bool HasStableFlows(ObservedService service) => (service.Resource.Status.Conditions ?? [])
        .Any(condition => condition is { Type: ConditionTypes.StableFlows, Status: ConditionTypes.True });
}
