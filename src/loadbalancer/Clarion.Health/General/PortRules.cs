using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Health.Membership;

namespace Clarion.Health.General;

/// <summary>Reports the ports that a speaker cannot open, usually because another program holds them.</summary>
internal sealed class PortRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster)
    {
        // During a rolling update or a migration, the previous speaker holds the ports until it has stopped.
        var runningPods = cluster.Input.SpeakerPods.Where(pod => !NodeObserver.IsStopped(pod))
            .ToLookup(pod => pod.Spec.NodeName);
        return
            from node in cluster.Nodes
            from port in node.RunningSpeaker?.UnavailablePorts ?? []
            where runningPods[node.Name.Value].Count() == 1
            select Describe(node.Name, port, cluster);
    }

    private static HealthFinding Describe(NodeName node, UnavailablePort port, ObservedCluster cluster)
    {
        var problem = $"cannot open {port.Protocol} port {port.Port} for {port.Purpose}: {port.Error}";
        var finding = HealthReason.PortUnavailable
            .ToFinding(DiagnosticEffect.Ignored, CauseRank.Membership, $"The speaker on node {node} {problem}")
            .WithCause($"The speaker {problem}")
            .WithFix($"Stop the program that \"ss -lntup sport = {port.Port}\" lists on the node, or select another "
                + $"port for all speakers with {port.Option}.");

        // The other ports carry no client traffic. A BGP session that needs the listener is reported as down.
        var isNeededForFailover = port.Purpose == UnavailablePort.Gossip && cluster.Nodes.Length > 1;
        return (isNeededForFailover ? BlockedTrafficRules.SetEffect(finding, cluster) : finding) with { Node = node };
    }
}
