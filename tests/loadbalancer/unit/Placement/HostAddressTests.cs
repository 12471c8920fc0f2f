using Clarion.Model.Hosts;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests the placement of an IP that is also the address of a node.</summary>
public sealed class HostAddressTests
{
    private readonly Planner planner = new(Planner.DefaultOrphanGrace);
    private readonly Outbox<ServicePlacement> outbox = new();

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "a")]
    public void Node_announces_its_own_address_whenever_it_is_eligible(string host, string other)
    {
        var address = new HostAddress(IpAddress.ParseOrThrow("10.0.0.1"), host, HostAddressKind.Protected);
        Start(DefaultConfiguration with { HostAddresses = [address with { Node = new NodeName(host) }] });
        Assert.Equal(host, GetOwner());
        var explanation = PlacementExplanation.Create(planner.ClusterState, Name("s"), new NodeName(host));
        Assert.Equal(NodeReason.AddressOfOtherNode, explanation.Nodes[1].Reason);

        Handle(Observed(Node(host) with { IsExcluded = true }));
        Assert.Equal(other, GetOwner());

        Handle(Observed(Node(host)));
        Assert.Equal(host, GetOwner());
    }

    private void Start(Configuration configuration) => Handle(
        Observed(Node("a")), Observed(Node("b")), ReadyPod("a"), ReadyPod("b"), Observed(configuration),
        Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"),
        Observed(Service("other", "10.0.0.2")), Endpoints("other", "a"));

    private void Handle(params PlacementInput[] inputs) => planner.Handle(inputs, Instant.Zero, outbox);

    private string? GetOwner() => planner.Placements[Name("s")].Owner?.Value;
}
