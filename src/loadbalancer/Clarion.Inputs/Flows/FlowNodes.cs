using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Flows.Planning;

namespace Clarion.Inputs.Flows;

/// <summary>
/// Converts Nodes to inputs for stable flow planning. Each speaker reports its node-local state as a condition on its
/// ConfigurationState.
/// </summary>
public sealed class FlowNodes(IReadOnlyList<Pod> speakers, IEnumerable<ConfigurationState> states)
{
    public const string OptionName = "--stable-flows";

    /// <summary>The message of a working speaker's condition. Speakers without path probes leave it empty.</summary>
    private const string ProbeSupportMessage = "The speaker acknowledges path probes.";

    private readonly EligibilityOptions eligibility = EligibilityOptions.FromPods(speakers);
    private readonly ILookup<string?, Pod> podsByNode = speakers.ToLookup(pod => pod.Spec.NodeName);

    private readonly ILookup<string?, Condition?> conditionsByNode = states.ToLookup(
        state => state.Metadata.Labels?.GetValueOrDefault(Labels.NodeName),
        state => FindCondition(state.Status?.Conditions));

    /// <summary>Finds the StableFlows condition of a Service or a ConfigurationState.</summary>
    public static Condition? FindCondition(IReadOnlyList<Condition>? candidates) =>
        candidates?.FirstOrDefault(condition => condition.Type == ConditionTypes.StableFlows);

    /// <summary>Creates the condition that a speaker publishes in its ConfigurationState.</summary>
    public static Condition CreateCondition(NodeFlowReport report) => new()
    {
        Type = ConditionTypes.StableFlows,
        Status = report.Reason == FlowReason.Stable ? ConditionTypes.True : "False",
        Reason = FlowReasons.Catalog[report.Reason].Code,
        Message = report.Reason == FlowReason.Stable ? ProbeSupportMessage : report.Detail,
    };

    public static IReadOnlyList<IpAddress> GetInternalAddresses(Node node) => IpAddress.ParseDistinct(
        (node.Status.Addresses ?? [])
            .Where(address => address.Type == NodeAddress.InternalIP)
            .Select(address => address.Address));

    /// <summary>Returns the Ready nodes whose speaker pod is ready or restarting, sorted by name.</summary>
    public IReadOnlyList<FlowNode> GetRunningNodes(IEnumerable<Node> nodes) =>
    [
        .. nodes.Where(HasReadyOrRestartingSpeaker)
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .Select(Read),
    ];

    /// <summary>Returns the Ready nodes that have no speaker pod.</summary>
    public IEnumerable<FlowNode> GetNodesWithoutSpeaker(IEnumerable<Node> nodes) => nodes
        .Where(node => !podsByNode.Contains(node.Metadata.Name) && IsReady(node))
        .Select(node => new FlowNode(
            new NodeName(node.Metadata.Name), [], new NodeFlowReport(FlowReason.PodsWithoutSpeaker)));

    /// <summary>Returns all Ready nodes, with or without a speaker, sorted by name.</summary>
    public IReadOnlyList<FlowNode> GetReadyNodes(IReadOnlyList<Node> nodes) =>
    [
        .. GetNodesWithoutSpeaker(nodes).UnionBy(nodes.Where(IsReady).Select(Read), node => node.Name)
            .OrderBy(node => node.Name),
    ];

    public bool IsReady(Node node) => FactsReader.Read(node, eligibility).IsReady;

    public bool HasReadySpeaker(Node node) =>
        IsReady(node) && podsByNode[node.Metadata.Name].Any(pod => FactsReader.Read(pod, default) is { IsReady: true });

    /// <summary>Returns whether a node is ready and has a speaker that is ready or restarting.</summary>
    public bool HasReadyOrRestartingSpeaker(Node node) => IsReady(node) && podsByNode[node.Metadata.Name].Any(
        pod => FactsReader.Read(pod, default) is { IsReady: true } or { WasReady: true });

    /// <summary>
    /// Returns whether a node has a non-terminating speaker pod that runs without <c>--stable-flows</c>.
    /// </summary>
    public bool IsStableFlowsDisabledOn(string node) =>
        podsByNode[node].Any(
            pod => pod.Metadata.DeletionTimestamp is null && !ComponentContainer.HasFlag(pod, OptionName));

    public FlowNode Read(Node node) =>
        new(new NodeName(node.Metadata.Name), GetInternalAddresses(node), GetReport(node.Metadata.Name))
        {
            IsDrained = FactsReader.Read(node, eligibility) is { IsExcluded: true } or { IsCordoned: true },
            HasReadySpeaker = HasReadySpeaker(node),
        };

    private NodeFlowReport GetReport(string node)
    {
        if (IsStableFlowsDisabledOn(node))
            return new NodeFlowReport(FlowReason.NotEnabled);

        // The ConfigurationState is deleted with its pod, but the node's rules stay in place for the next pod.
        if (conditionsByNode[node].FirstOrDefault() is not { } condition)
            return new NodeFlowReport(FlowReason.Stable);

        return NodeFlowReport.Parse(condition.Reason, condition.Message);
    }
}
