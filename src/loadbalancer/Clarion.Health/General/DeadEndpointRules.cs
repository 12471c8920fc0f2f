using Clarion.Health.Facts;

namespace Clarion.Health.General;

/// <summary>Checks that a controller with dead endpoint removal survives the failure of any one node.</summary>
internal sealed class DeadEndpointRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster)
    {
        var nodes = cluster.Input.DeadEndpointRemovers
            .Where(pod => pod.Metadata.DeletionTimestamp is null && !NodeObserver.IsStopped(pod))
            .Select(pod => pod.Spec.NodeName).OfType<string>().Distinct().ToList();
        if (nodes is not [var node] || cluster.Nodes.Count(other => other.Pod is not null) < 2)
            yield break;

        // A node without a speaker, such as a control plane node, is not monitored, so it is never reported dead.
        if (cluster.NodesByName.GetValueOrDefault(new NodeName(node))?.Pod is null)
            yield break;
        var finding = HealthReason.DeadEndpointRemovalNotRedundant.ToFinding(
            DiagnosticEffect.Degraded, CauseRank.Configuration,
            $"Dead endpoint removal has no effect if node {node} fails, because no controller runs on another node");
        yield return finding with
        {
            Subject = new ObjectId("Deployment", "controller"),
            IsTransient = true,
            Affects = address => address.Services.Any(
                service => service.GetEndpoints(address.Address.Family).Any(endpoint => endpoint.NodeName == node)),
        };
    }
}
