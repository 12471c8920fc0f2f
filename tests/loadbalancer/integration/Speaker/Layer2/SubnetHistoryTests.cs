using Clarion.Api.Reports;
using Clarion.Primitives;
using Clarion.Speaker.Layer2.Reporting;

namespace Clarion.Tests.Integration.Speaker.Layer2;

public sealed class SubnetHistoryTests
{
    private readonly SubnetHistory history = new();

    [Fact]
    public void Interface_keeps_its_subnets_only_while_it_has_no_carrier()
    {
        Assert.Empty(Report(hasCarrier: true, "192.0.2.11/24", "2001:db8::1/64"));
        Assert.Equal(["2001:db8::/64"], Report(hasCarrier: false, "192.0.2.11/24"));
        Assert.Equal(["192.0.2.0/24", "2001:db8::/64"], Report(hasCarrier: false));
        Assert.Empty(Report(hasCarrier: true));
    }

    [Fact]
    public void Renumbered_interface_forgets_its_old_subnet()
    {
        Report(hasCarrier: true, "192.0.2.11/24");
        Report(hasCarrier: true, "203.0.113.11/24");

        Assert.Equal(["203.0.113.0/24"], Report(hasCarrier: false));
    }

    [Fact]
    public void Subnet_is_lost_only_while_the_node_announces_an_IP_in_it()
    {
        Assert.Empty(FindLost("192.0.2.100", "192.0.2.11/24", "2001:db8::1/64"));
        Assert.Equal(["192.0.2.0/24"], FindLost("192.0.2.100"));
        Assert.Equal(["192.0.2.0/24"], FindLost("192.0.2.100", "203.0.113.11/24"));
        Assert.Empty(FindLost("192.0.2.100", "192.0.2.11/23"));
        Assert.Empty(FindLost("203.0.113.100"));
        Assert.Empty(FindLost("192.0.2.100"));
    }

    [Fact]
    public void Subnet_is_not_lost_for_an_IP_that_the_node_has_never_announced_in_it()
    {
        FindLost("192.0.2.100", "192.0.2.11/24");

        Assert.Empty(FindLost("192.0.2.101"));
    }

    private IReadOnlyList<string> FindLost(string announced, params string[] addresses)
    {
        var item = new HostInterface { Name = "eth1", HasCarrier = true, Addresses = addresses };
        var section = new HostSection { Interfaces = [item] };
        return history.AddLostSubnets(section, [IpAddress.ParseOrThrow(announced)]).LostSubnets;
    }

    private IReadOnlyList<string> Report(bool hasCarrier, params string[] addresses)
    {
        var item = new HostInterface { Name = "eth1", HasCarrier = hasCarrier, Addresses = addresses };
        return history.AddLostSubnets(new HostSection { Interfaces = [item] }, []).Interfaces[0].OnLinkPrefixes;
    }
}
