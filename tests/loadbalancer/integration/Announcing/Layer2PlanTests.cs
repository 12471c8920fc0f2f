using Clarion.Announcing.Layer2;
using Clarion.Linux.Links;
using Clarion.Neighbors.Interfaces;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Announcing;

/// <summary>Tests the plan for interface types that the test machine's kernel may lack.</summary>
public sealed class Layer2PlanTests
{
    /// <summary>A bridge in a VRF, on a VLAN, on a bond. The bridge also has the ports of a pod and a VM.</summary>
    private static readonly Link[] Links =
    [
        CreateLink(2, "eth0", "", master: 4),
        CreateLink(3, "eth1", "", master: 4),
        CreateLink(4, "bond0", "bond"),
        CreateLink(5, "bond0.20", "vlan", master: 6) with { Parent = new InterfaceIndex(4) },
        CreateLink(6, "br20", "bridge", master: 7),
        CreateLink(7, "red", "vrf") with { Flags = LinkFlags.Up | LinkFlags.Running | LinkFlags.NoArp },
        CreateLink(8, "veth1234", "veth", master: 6),
        CreateLink(9, "vnet0", "tun", master: 6),
        CreateLink(10, "eth2", ""),
    ];

    [Fact]
    public void VRF_member_is_usable_but_bond_and_bridge_members_are_not() =>
        Assert.Equal(["bond0", "br20", "eth2"], CreatePlan(Links).Interfaces.Select(plan => plan.Name));

    [Theory]
    [InlineData("eth1", "bond0 br20")]
    [InlineData("bond0", "bond0 br20")]
    [InlineData("bond0.20", "br20")]
    [InlineData("veth1234", "")]
    [InlineData("vnet0", "")]
    public void Path_change_reaches_exactly_the_interfaces_above_an_uplink(string changedLink, string expected)
    {
        var before = CreatePlan(Links);

        var after = CreatePlan(Links.Select(link => link.Name == changedLink ? link with { PathEpoch = 1 } : link));

        var changed = before.Interfaces.Zip(after.Interfaces)
            .Where(pair => pair.First.PathVersion != pair.Second.PathVersion);
        Assert.Equal(expected, string.Join(' ', changed.Select(pair => pair.First.Name)));
    }

    private static Layer2Plan CreatePlan(IEnumerable<Link> links) =>
        Layer2Plan.Create(new LinkSnapshot([.. links]), InterfaceExclusion.Default);

    private static Link CreateLink(int index, string name, string kind, int? master = null) => new()
    {
        Index = new InterfaceIndex(index),
        Name = name,
        Kind = kind,
        Mac = new MacAddress(0x0200_0000_0001),
        Flags = LinkFlags.Up | LinkFlags.Running,
        Master = master is { } value ? new InterfaceIndex(value) : null,
    };
}
