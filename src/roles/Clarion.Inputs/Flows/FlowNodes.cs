using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Flows.Planning;

namespace Clarion.Inputs.Flows;

/// <summary>
/// Nodes as what stable flows are planned from. What only a speaker can know of its node, it tells the others in a
/// condition of its ConfigurationState.
/// </summary>
public sealed class FlowNodes(IReadOnlyList<Pod> speakers, IEnumerable<ConfigurationState> states)
{
    public const string Option = "--stable-flows";

    private readonly EligibilityOptions eligibility = EligibilityOptions.Of(speakers);
    private readonly ILookup<string?, Pod> pods = speakers.ToLookup(pod => pod.Spec.NodeName);

    private readonly ILookup<string?, Condition?> conditions = states.ToLookup(
        state => state.Metadata.Labels?.GetValueOrDefault(Labels.NodeName), state => Find(state.Status?.Conditions));

    /// <summary>The condition about stable flows, of a Service or a ConfigurationState.</summary>
    public static Condition? Find(IReadOnlyList<Condition>? all) =>
        all?.FirstOrDefault(condition => condition.Type == ConditionTypes.StableFlows);

    public static Condition ConditionOf(FlowReason reason, string message) => new()
    {
        Type = ConditionTypes.StableFlows,
        Status = reason == FlowReason.Stable ? ConditionTypes.True : "False",
        Reason = FlowReasons.Catalogue[reason].Code,
        Message = message,
    };

    public static Condition ConditionOf(NodeReport report) => ConditionOf(report.Reason, report.Detail);

    public static IReadOnlyList<IpAddress> AddressesOf(Node node) => IpAddress.ParseDistinct(
        (node.Status.Addresses ?? []).Where(each => each.Type == NodeAddress.InternalIP).Select(each => each.Address));

    /// <summary>Those that live and have a speaker as far as the API server knows, by name.</summary>
    public IReadOnlyList<FlowNode> Running(IEnumerable<Node> nodes) =>
        [.. nodes.Where(HasHadSpeaker).OrderBy(node => node.Metadata.Name, StringComparer.Ordinal).Select(Read)];

    public bool IsReady(Node node) => FactsReader.Read(node, eligibility).IsReady;

    public bool HasSpeaker(Node node) =>
        IsReady(node) && pods[node.Metadata.Name].Any(pod => FactsReader.Read(pod, default) is { IsReady: true });

    /// <summary>Also one that is being restarted.</summary>
    public bool HasHadSpeaker(Node node) => IsReady(node) && pods[node.Metadata.Name].Any(
        pod => FactsReader.Read(pod, default) is { IsReady: true } or { WasReady: true });

    /// <summary>Whether the speaker that stays on a node runs without the option.</summary>
    public bool IsTurnedOff(string node) =>
        pods[node].Any(pod => pod.Metadata.DeletionTimestamp is null && !RoleContainer.HasFlag(pod, Option));

    public FlowNode Read(Node node) => new(new(node.Metadata.Name), AddressesOf(node), ReportOf(node.Metadata.Name))
    {
        IsDrained = FactsReader.Read(node, eligibility) is { IsExcluded: true } or { IsCordoned: true },
    };

    private NodeReport ReportOf(string node) => conditions[node].FirstOrDefault() switch
    {
        _ when IsTurnedOff(node) => new(FlowReason.NotEnabled),
        // The object goes with its pod, and the rules stay for the next one.
        null => new(FlowReason.Stable),
        var said => new(
            Enum.TryParse<FlowReason>(said.Reason, out var reason) && Enum.IsDefined(reason)
                ? reason : FlowReason.RulesRefused,
            said.Message ?? ""),
    };
}
