using System.Collections.Immutable;
using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests how the interfaces of the nodes a, b and c restrict layer 2 placement.</summary>
public sealed class SubnetPlacementTests
{
    private static readonly string[] NodeNames = ["a", "b", "c"];

    private readonly Planner planner = new(TimeSpan.Zero);

    [Theory]
    [InlineData("10.0.0.1", "", "eth0 10.9.0.0/24|eth0 10.9.0.0/24,eth1 10.0.0.0/24|eth0 10.9.0.0/24", "b")]
    [InlineData("fd00::1", "", "eth0 fd09::/64|eth0 fd00::/64|eth0 fd00::/64", "b c")]
    [InlineData("10.0.0.1 fd00::1", "", "eth0 10.0.0.0/24|eth0 fd00::/64|eth0 10.0.0.0/24 fd00::/64", "c")]
    [InlineData("10.0.0.1", "", "eth0 10.9.0.0/24|eth0|eth0 10.0.0.1/32", "a b c")]
    [InlineData("10.0.0.1", "", "?|eth0 10.0.0.0/24|eth0 10.9.0.0/24", "a b")]
    [InlineData("10.0.0.1", "eth1", "eth0 10.0.0.0/24|eth0 10.0.0.0/24,eth1|eth1", "b c")]
    [InlineData("10.0.0.1", "eth1", "?|eth0 10.0.0.0/24|eth0", "a")]
    public void Nodes_with_a_selected_interface_in_the_subnet_take_precedence(
        string addresses, string listedInterface, string interfaces, string expectedNodes)
    {
        Start(Service("web", addresses.Split(' ')), listedInterface, interfaces);

        var nodes = Explain().Where(node => node.Reason is NodeReason.Owner or NodeReason.Successor);
        Assert.Equal(expectedNodes.Split(' '), nodes.Select(node => node.Node.Value).Order());
        Assert.Contains(GetOwner(), expectedNodes.Split(' '));
    }

    [Fact]
    public void Explanation_names_the_missing_subnet_and_the_missing_interface()
    {
        Start(Service("web", "10.0.0.1"), "eth1", "eth1 10.0.0.0/24|eth1 10.9.0.0/24|eth0 10.0.0.0/24");

        Assert.Equal(
            [NodeReason.Owner, NodeReason.NotOnSubnet, NodeReason.NoListedInterface],
            Explain().Select(node => node.Reason));
    }

    [Fact]
    public void Service_has_no_node_after_the_last_node_with_the_listed_interface_is_removed()
    {
        Start(Service("web", "10.0.0.1"), "eth1", "eth1 10.0.0.0/24|eth0|eth0");

        Handle(new PlacementInput.NodeRemoved(new NodeName("a")));

        Assert.Null(GetOwner());
        Assert.Equal(PlacementReason.NoListedInterface, planner.Placements[Name("web")].Reason);
    }

    [Fact]
    public void Node_without_an_address_serves_a_local_Service_whose_pod_runs_only_there()
    {
        var service = Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local };
        Start(service, "", "eth1 10.0.0.0/24|eth1|eth1 10.0.0.0/24");

        Handle(Endpoints("web", "b"));

        Assert.Equal("b", GetOwner());
    }

    [Fact]
    public void Services_that_share_an_address_move_together_and_a_Node_update_keeps_the_interfaces()
    {
        Start(Service("web", "10.0.0.1"), "", "eth0 10.0.0.0/24|eth0|eth0");
        Handle(Observed(Service("dns", "10.0.0.1")), Endpoints("dns", "a"));

        Handle(ParseInterfaces("eth0|eth0|eth0 10.0.0.0/24"));
        Handle([.. NodeNames.Select(node => Observed(Node(node, "rack", "1")))]);

        Assert.All(planner.Placements.Values, placement => Assert.Equal("c", placement.Owner?.Value));
        Assert.Equal(2, Explain().Count(node => node.Reason == NodeReason.NotOnSubnet));
    }

    /// <summary>Parses one entry per node, each either <c>?</c> or a list of <c>NAME SUBNET...</c>.</summary>
    private static PlacementInput.InterfacesUpdated ParseInterfaces(string text) => new(
        NodeNames.Zip(text.Split('|')).Where(node => node.Second != "?").ToImmutableDictionary(
            node => new NodeName(node.First),
            node => new NodeInterfaces(node.Second.Split(',').Select(ParseInterface))));

    private static UsableInterface ParseInterface(string text)
    {
        var fields = text.Split(' ');
        return new UsableInterface(fields[0], [.. fields.Skip(1).Select(ParsePrefix)]);
    }

    private static Prefix ParsePrefix(string text)
    {
        Assert.True(Prefix.TryParse(text, out var prefix));
        return prefix;
    }

    private void Start(ServiceFacts service, string listedInterface, string interfaces)
    {
        var rule = new L2Rule("all") { Interfaces = listedInterface.Length == 0 ? [] : [listedInterface] };
        Handle(
        [
            ParseInterfaces(interfaces),
            Observed(DefaultConfiguration with { L2Rules = [rule] }),
            .. NodeNames.Select(node => Observed(Node(node))),
            .. NodeNames.Select(ReadyPod),
            Observed(service),
            Endpoints("web", NodeNames),
        ]);
    }

    private void Handle(params PlacementInput[] inputs) =>
        planner.Handle(inputs, At(0), new Outbox<ServicePlacement>());

    private string? GetOwner() => planner.Placements[Name("web")].Owner?.Value;

    private ImmutableArray<NodeVerdict> Explain() =>
        PlacementExplanation.Create(planner.ClusterState, Name("web"), planner.Placements[Name("web")].Owner).Nodes;
}
