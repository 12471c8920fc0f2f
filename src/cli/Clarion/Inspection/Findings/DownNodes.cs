using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Health.General;
using Clarion.Membership;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Reports the nodes of Clarion's pods that are down, and traces other findings back to them.</summary>
internal sealed class DownNodes
{
    /// <summary>The number of nodes that keep separate findings. More nodes are merged, without their IPs.</summary>
    private const int MaxSeparateNodes = 3;

    private readonly ClusterView cluster;
    private readonly ILookup<ObjectId, string?> nodesByPod;
    private readonly Dictionary<string, Diagnostic> findingsByNode;

    public DownNodes(ClusterView cluster, GatewayView gateways)
    {
        this.cluster = cluster;

        // The findings about the controller and the speakers name their pods without the namespace.
        nodesByPod = (gateways.Pods ?? []).Select(pod => pod.Object).Concat(cluster.Snapshot.VipAgents.Items)
            .Select(pod => (Id: pod.Metadata.Key.ToObjectId("Pod"), Node: pod.Spec.NodeName))
            .Concat(cluster.Pods.Select(pod => (Id: new ObjectId("Pod", pod.Name), pod.Node)))
            .Concat(cluster.Pods.Select(pod => (Id: pod.Object.Metadata.Key.ToObjectId("Pod"), pod.Node)))
            .ToLookup(entry => entry.Id, entry => entry.Node);
        var usedNodes = nodesByPod.SelectMany(nodes => nodes).ToHashSet();
        var nodes = cluster.Health.Nodes.Values.Where(node => usedNodes.Contains(node.Name.Value) && IsDown(node))
            .OrderBy(node => node.Name).ToList();
        findingsByNode = nodes.ToDictionary(
            node => node.Name.Value, node => CreateFinding(node, isMerged: nodes.Count > MaxSeparateNodes));
    }

    public IReadOnlyCollection<Diagnostic> Findings => findingsByNode.Values;

    /// <summary>Returns the evidence that a node is down, and the nodes that have taken over its IPs.</summary>
    public static string Describe(ClusterView cluster, NodeName name)
    {
        var node = cluster.Health.Nodes[name];
        List<string> sentences =
        [
            node.State == ReportState.NodeDead
                ? "The other speakers cannot reach it."
                : "Its kubelet has stopped reporting.",
        ];

        // The node's last report still lists the IPs that it owned.
        var addresses = IpAddress.ParseDistinct(node.LastReport?.Layer2.Addresses.Select(entry => entry.Address) ?? [])
            .Select(cluster.Health.Addresses.GetValueOrDefault).OfType<AddressHealth>()
            .ToLookup(address => address.Layer2Nodes.IsEmpty ? null : NameList.Format(address.Layer2Nodes));
        foreach (var group in addresses.OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            var list = NameList.Format(group.Select(address => address.Address));
            sentences.Add(group.Key is { } owner ? $"{list} moved to {owner}." : $"No node has taken over {list}.");
        }

        return string.Join(' ', sentences);
    }

    /// <summary>Returns the finding about the node whose failure causes a finding, or null.</summary>
    public Diagnostic? FindCause(Diagnostic finding)
    {
        if (findingsByNode.Count == 0)
            return null;
        var subject = finding.Subject;
        var nodes = (subject.Kind, finding.Code) switch
        {
            ("Pod", _) => nodesByPod[subject],
            ("Node", nameof(HealthReason.NodeDead)) => [subject.Name],
            ("Service", nameof(HealthReason.NodeDead)) => GetEndpointNodes(subject).Where(HasFinding),
            ("Service", nameof(PlacementReason.NoEndpoints)) => GetEndpointNodes(subject),
            _ => [],
        };
        return nodes.All(HasFinding) && nodes.FirstOrDefault() is { } node ? findingsByNode[node] : null;
    }

    private bool HasFinding(string? node) => node is not null && findingsByNode.ContainsKey(node);

    private IEnumerable<string?> GetEndpointNodes(ObjectId service) =>
        from slice in cluster.ServicePods.GetSlices(new ObjectKey(service.Namespace, service.Name))
        from endpoint in slice.Endpoints ?? []
        select endpoint.NodeName;

    /// <summary>
    /// Returns whether the whole node has failed. A node that blocks ICMP also appears dead if only its speaker hangs,
    /// and a node whose kubelet has stopped can still respond to the other speakers.
    /// </summary>
    private bool IsDown(ObservedNode node)
    {
        var isKubeletSilent = node.Resource.Status.Conditions?.Any(
            condition => condition is { Type: ConditionTypes.Ready, Status: "Unknown" }) == true;
        if (node.State == ReportState.NodeDead)
            return node.IsKernelDead || isKubeletSilent;
        return isKubeletSilent && !cluster.Health.Nodes.Values.SelectMany(other => other.Report?.Membership.Peers ?? [])
            .Any(peer => peer.Node == node.Name.Value
                && peer is { Status: nameof(MemberStatus.Present) } or { Icmp: "Reachable" });
    }

    /// <summary>The failure of a node without a speaker is only a notice, unless it causes a problem.</summary>
    private Diagnostic CreateFinding(ObservedNode node, bool isMerged)
    {
        var finding = Finding.Create(
            node.Pod is null ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error, FindingReason.NodeDown,
            new ObjectId("Node", node.Name.Value), $"Node {node.Name} is down. {Describe(cluster, node.Name)}");
        return isMerged ? finding with { Cause = "The nodes are down" } : finding;
    }
}
