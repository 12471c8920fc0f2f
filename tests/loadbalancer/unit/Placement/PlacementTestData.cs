using System.Collections.Immutable;
using Clarion.Model.Advertisements;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Primitives;
using Clarion.Primitives.Selectors;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Concise builders for the cluster state and inputs in placement tests.</summary>
internal static class PlacementTestData
{
    public static ServiceName Name(string name) => new("default", name);

    public static ServiceFacts Service(string name, params string[] addresses) =>
        new ServiceFacts(Name(name), [.. addresses.Select(IpAddress.ParseOrThrow)]);

    public static PlacementInput Observed(ServiceFacts service) => new PlacementInput.ServiceUpdated(service);

    public static PlacementInput Observed(NodeFacts node) => new PlacementInput.NodeUpdated(node);

    public static PlacementInput Observed(Configuration configuration) =>
        new PlacementInput.ConfigurationUpdated(configuration);

    public static PlacementInput Endpoints(string service, params string[] nodes) =>
        new PlacementInput.EndpointsUpdated(
            new EndpointFacts(
                Name(service), $"{service}-1", true, [.. nodes.Select(node => new NodeName(node)).Order()]));

    /// <summary>
    /// Creates endpoints for the Service <c>web</c>: a terminating endpoint on one node and ready endpoints on the
    /// others.
    /// </summary>
    public static PlacementInput.EndpointsUpdated TerminatingEndpoints(
        string terminatingNode, params string[] readyNodes) => new(
        new EndpointFacts(Name("web"), "web-1", true,
            [.. readyNodes.Append(terminatingNode).Select(node => new NodeName(node)).Order()])
        {
            ReadyCounts =
                [.. readyNodes.Append(terminatingNode).Order().Select(node => node == terminatingNode ? 0 : 1)],
        });

    /// <summary>Creates <see cref="TerminatingEndpoints"/> whose terminating endpoint refuses connections.</summary>
    public static PlacementInput.EndpointsUpdated RefusingEndpoints(string node, params string[] readyNodes) =>
        new(TerminatingEndpoints(node, readyNodes).Endpoints with { NodeWithClosedListeners = new NodeName(node) });

    public static NodeFacts Node(string name) => new(new NodeName(name));

    public static NodeFacts Node(string name, string label, string value) =>
        new NodeFacts(new NodeName(name)) { Labels = Labels(label, value) };

    public static LabelSet Labels(string label, string value) =>
        LabelSet.From([new KeyValuePair<string, string>(label, value)]);

    public static Selector MatchLabel(string label, string value) =>
        new Selector([new Requirement(label, SelectorOperator.In, [value])]);

    public static PlacementInput ReadyPod(string node) =>
        new PlacementInput.SpeakerPodUpdated(new SpeakerPodFacts($"speaker-{node}", new NodeName(node), true));

    public static PlacementInput UnreadyPod(string node, bool wasReady = false, double sinceSeconds = 0) =>
        new PlacementInput.SpeakerPodUpdated(new SpeakerPodFacts($"speaker-{node}", new NodeName(node), false)
        {
            WasReady = wasReady,
            TimeSinceTransition = TimeSpan.FromSeconds(sinceSeconds),
        });

    public static AddressPool Pool(string name, params string[] ranges) => new(new PoolName(name),
        [.. ranges.Select(range => range.Split('-').Select(IpAddress.ParseOrThrow).ToArray())
            .Select(bounds => new IpRange(bounds[0], bounds[^1]))]);

    public static Configuration CreateConfiguration(AddressPool pool, params ImmutableArray<L2Rule> rules) =>
        new Configuration() { Pools = [pool], L2Rules = rules };

    /// <summary>
    /// Gets a configuration with one pool that contains all test addresses and is announced from all nodes.
    /// </summary>
    public static Configuration DefaultConfiguration { get; } = CreateConfiguration(
        Pool("first", "10.0.0.0-10.255.255.255", "fd00::-fd00::ffff"), new L2Rule("all"));

    public static Instant At(double seconds) => Instant.Zero + TimeSpan.FromSeconds(seconds);
}
