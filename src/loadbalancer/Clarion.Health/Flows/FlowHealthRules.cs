using Clarion.Api.Reports;
using Clarion.Flows.Planning;
using Clarion.Health.Facts;

namespace Clarion.Health.Flows;

/// <summary>
/// Checks that stable flows are in effect for the Services that request them. A problem never makes an IP Down, because
/// the nodes fall back to kube-proxy.
/// </summary>
internal sealed class FlowHealthRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckService(ObservedService service, ObservedCluster cluster)
    {
        if (!cluster.Flows.Plans.TryGetValue(service.Name, out var plan))
            return [];

        var inactiveNodes = plan.Problems.Select(problem => problem.Node).OfType<NodeName>().ToHashSet();
        var activeNodes = cluster.Flows.Nodes
            .Where(node => node.Node.Report.Reason == FlowReason.Stable && !inactiveNodes.Contains(node.Node.Name))
            .ToList();
        return
        [
            .. CheckPlan(plan, cluster.Flows), .. CheckPaths(plan, activeNodes, cluster.Flows),
            .. CheckReports(plan, activeNodes),
        ];
    }

    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster)
    {
        foreach (var service in address.Services.Where(service => cluster.Flows.Plans.ContainsKey(service.Name)))
        {
            if (ClientInterfaces.FindUnlisted(address) is not var (node, interfaceName))
                yield break;
            var finding = Create(FlowReason.UnlistedInterface, DiagnosticEffect.Degraded,
                $"Clients of {address.Address} reach node {node} on interface {interfaceName}, which the flow rules "
                + "ignore");
            var cause = $"Clients arrive on interface {interfaceName}, which the flow rules ignore";
            yield return finding.WithCause(cause, node) with { Node = node, Service = service.Name };
        }
    }

    private static IEnumerable<HealthFinding> CheckPlan(FlowPlan plan, ObservedFlows flows)
    {
        foreach (var problems in plan.Problems.GroupBy(problem => problem.Reason))
        {
            // Between two speaker pods of a rolling restart, a node keeps its rules and the other nodes still use it.
            var isUnconfirmed = problems.Key == FlowReason.PodsWithoutSpeaker
                && !problems.Any(problem => flows.NodesWithoutSpeaker.Contains(problem.Node!.Value));
            var detail = (plan with { Problems = [.. problems] }).Detail;
            var finding = isUnconfirmed
                ? Create(FlowReason.PathNotVerified, DiagnosticEffect.Unknown, detail)
                : Create(problems.Key, DiagnosticEffect.Degraded, detail);
            yield return finding with { Node = problems.First().Node };
        }
    }

    /// <summary>Returns one finding for each kind of failure. It names the first pair of nodes.</summary>
    private static IEnumerable<HealthFinding> CheckPaths(
        FlowPlan plan, List<ObservedFlowNode> nodes, ObservedFlows flows)
    {
        var failedPaths = nodes.SelectMany(node => FindFailedPaths(plan, node, flows));
        foreach (var failures in failedPaths.GroupBy(path => path.State))
        {
            var first = failures.First();
            var finding = Describe(first);
            var otherCount = failures.DistinctBy(path => (path.From, path.To)).Count() - 1;
            var suffix = otherCount switch
            {
                0 => "",
                1 => " 1 more pair of nodes is affected.",
                _ => $" {otherCount} more pairs of nodes are affected.",
            };
            var diagnostic = finding.Diagnostic with { Detail = finding.Diagnostic.Message + suffix };
            yield return finding with { Diagnostic = diagnostic, Node = first.From };
        }
    }

    private static IEnumerable<FailedPath> FindFailedPaths(FlowPlan plan, ObservedFlowNode node, ObservedFlows flows)
    {
        var name = node.Node.Name;
        foreach (var path in node.Section?.Paths ?? [])
        {
            if (!Enum.TryParse<PathState>(path.State, out var state) || !IpAddress.TryParse(path.Address, out var peer))
                continue;

            // A drained node attracts no traffic, so it forwards packets only if it is a carrier.
            var ports = plan.Ports
                .Where(port => new PathStatus(state).HasFailed(port.Port.Protocol))
                .Where(port => !node.Node.IsDrained || port.Slots.Carriers.Any(other => other.Node == name))
                .ToList();
            var readyCarriers = ports.SelectMany(port => port.Slots.Carriers)
                .Where(other => other.Address == peer).Select(other => other.Node);
            var notReadyCarriers = flows.NotReadyNodes[peer].Where(other => ports.Exists(port =>
                port.Port.Address.Family == peer.Family && port.Port.Endpoints.Any(pod => pod.Node == other)));
            foreach (var carrier in readyCarriers.Union(notReadyCarriers))
                yield return new FailedPath(name, carrier, state, path);
        }
    }

    private static HealthFinding Describe(FailedPath failure)
    {
        var path = failure.Report;
        var pair = $"from node {failure.From} to node {failure.To} ({path.Address})";
        var route = path.Port is { } port ? $"{pair} through the tunnel on UDP port {port}" : pair;
        return failure.State switch
        {
            PathState.Blocked => Create(
                FlowReason.PathBlocked, DiagnosticEffect.Degraded, $"Packets forwarded {route} do not arrive")
                .WithFix(path.Port is null
                    ? "Allow packets with foreign source addresses between the nodes, including probes to UDP port 9."
                    : $"Allow UDP port {path.Port} between the nodes."),
            PathState.LargePacketsBlocked => Create(FlowReason.MtuBlackHole, DiagnosticEffect.Degraded,
                $"Packets of {path.Bytes} bytes forwarded {route} do not arrive, although small packets do"),
            PathState.FragmentsBlocked => Create(FlowReason.PathBlocked, DiagnosticEffect.Degraded,
                $"Datagrams of {path.Bytes} bytes forwarded {route} must be fragmented, and do not arrive")
                .WithFix("Allow IP fragments between the nodes."),
            PathState.DontFragmentSet => Create(FlowReason.MtuBlackHole, DiagnosticEffect.Degraded,
                $"Datagrams forwarded {pair} would be lost above the MTU of {path.Bytes} bytes, because the kernel "
                + "sets their Don't Fragment flag"),
            PathState.RepliesBlocked => Create(FlowReason.PathBlocked, DiagnosticEffect.Degraded,
                $"Packets that node {failure.To} sends from a load balancer IP do not reach node {failure.From}, so "
                + "its replies to clients would be lost")
                .WithFix("Allow the load balancer IPs as source addresses on every node that runs pods of the "
                    + "Service, including in the firewall rule for the gossip port (UDP 7946 by default)."),
            _ => Create(FlowReason.PathBlocked, DiagnosticEffect.Degraded,
                $"Path probes {pair} on UDP port {path.Port} are not acknowledged")
                .WithFix("Allow that port between the nodes and all loopback traffic, and check that the speakers "
                    + "have the same gossip key."),
        };
    }

    private static IEnumerable<HealthFinding> CheckReports(FlowPlan plan, List<ObservedFlowNode> nodes)
    {
        var addresses = plan.Ports.Select(port => port.Port.Address).ToHashSet();
        var unconfirmed = nodes.Where(node => !node.Addresses.IsSupersetOf(addresses)).Select(node => node.Node.Name)
            .ToList();
        if (unconfirmed.Count > 0)
        {
            yield return Create(FlowReason.PathNotVerified, DiagnosticEffect.Unknown,
                $"No current report confirms the flow rules and paths of {NameList.FormatNodes(unconfirmed)}");
        }
    }

    private static HealthFinding Create(FlowReason reason, DiagnosticEffect effect, string detail) =>
        HealthFinding.Create(effect, CauseRank.Forwarding, FlowReasons.Catalog[reason], detail);

    private sealed record FailedPath(NodeName From, NodeName To, PathState State, StableFlowsPath Report);
}
