using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Model.Validation;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Finds out why no node can announce IPs. Unlike the verdict of an IP, this needs no Service.</summary>
internal static class NodeFindings
{
    private const string ExcludedFix =
        $"Run \"clarion undrain NODE\" to remove the label {Labels.ExcludeFromLoadBalancers}, which kubeadm sets on "
        + "control-plane nodes, or set the Helm value speaker.ignoreExcludeLB=true.";

    public static readonly ObjectId Speakers = new("DaemonSet", "speaker");

    /// <summary>Returns one error for each cause, or nothing if a node can announce or none has to.</summary>
    public static IEnumerable<Diagnostic> Find(ClusterView cluster)
    {
        if (IsAllocationOnly(cluster))
            return [];
        if (!cluster.Pods.Any(pod => pod.IsSpeaker))
        {
            var finding = Finding.Create(DiagnosticSeverity.Error, FindingReason.NoSpeakers, Speakers, null);
            return [PodCauses.AddCreationFailure(finding, "speaker", cluster.Snapshot.CreationFailures)];
        }

        // An observed announcement outranks the obstacles below.
        if (cluster.Health.Addresses.Values.Any(address => address.IsAnnounced))
            return [];
        var nodesByObstacle = cluster.Nodes.Where(node => cluster.FindSpeaker(node.Name.Value) is not null)
            .ToLookup(node => FindObstacle(cluster, node), node => node.Name);
        return nodesByObstacle.Contains(null)
            ? []
            : nodesByObstacle.Select(nodes => Describe(cluster, nodes.Key!.Value, [.. nodes]));
    }

    /// <summary>Returns whether the operator has stated that another program announces every pool.</summary>
    public static bool IsAllocationOnly(ClusterView cluster) =>
        cluster.Configuration is { L2Rules.IsEmpty: true, BgpRules.IsEmpty: true, Pools: { IsEmpty: false } pools }
        && pools.All(pool => pool.Acknowledged.Contains(nameof(ValidationReason.UnannouncedPool)));

    private static NodeReason? FindObstacle(ClusterView cluster, NodeFacts node) => node switch
    {
        { IsNetworkUnavailable: true } => NodeReason.NodeNetworkUnavailable,
        { IsExcluded: true } => NodeReason.NodeLabeledExcludeBalancers,
        { IsOutOfService: true } => NodeReason.NodeOutOfService,
        { IsCordoned: true } => NodeReason.NodeCordoned,
        _ when !node.IsReady || !cluster.FindSpeaker(node.Name.Value)!.IsReady => NodeReason.SpeakerNotReady,
        _ when IsUnselected(cluster, node) => NodeReason.NotSelected,
        _ => null,
    };

    /// <summary>Returns whether there are advertisements, and none of them selects the node.</summary>
    private static bool IsUnselected(ClusterView cluster, NodeFacts node)
    {
        var configuration = cluster.Configuration;
        return cluster.Snapshot.IsComplete
            && configuration.L2Rules.Length + configuration.BgpRules.Length > 0
            && !configuration.L2Rules.Any(rule => rule.SelectsNode(node.Labels))
            && !configuration.BgpRules.Any(rule => rule.SelectsNode(node.Labels));
    }

    private static Diagnostic Describe(ClusterView cluster, NodeReason obstacle, List<NodeName> nodes)
    {
        var reason = NodeReasons.Catalog[obstacle];
        var cause = obstacle == NodeReason.NotSelected ? "No advertisement selects the node." : reason.Sentence;
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.NoNodeCanAnnounce, Speakers,
            $"No node can announce IPs. On {NameList.FormatNodes(nodes)}: {cause}");
        finding = finding with
        {
            Fix = obstacle == NodeReason.NodeLabeledExcludeBalancers ? ExcludedFix : reason.Remedy,
        };
        return obstacle switch
        {
            NodeReason.SpeakerNotReady => finding with { Related = new ObjectId("Pod", "") },
            NodeReason.NotSelected => finding with
            {
                Related = ConfigurationFindings.GetId(ConfigurationFindings.GetAdvertisements(cluster)[0]),
            },
            _ => finding with { Related = new ObjectId("Node", nodes[0].Value), Cause = finding.Detail },
        };
    }
}
