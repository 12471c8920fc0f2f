using Clarion.Neighbors.Interfaces;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Interfaces;

public sealed class HostSettingsTests
{
    private static readonly IpAddress AnnouncedAddress = TestHosts.ParseIp("10.9.0.200");

    [Theory]
    [InlineData("eth0 1 2 2", "kube-ipvs0 10.9.0.200", "")]
    [InlineData("eth0 0 2 2", "kube-ipvs0 10.9.0.200",
        "StrictArpDisabled kube-proxy runs in IPVS mode without strictARP (eth0 has arp_ignore=0 and arp_announce=2), "
        + "so the node replies to ARP requests for every load balancer IP")]
    [InlineData("eth0 1 0 2", "kube-ipvs0 10.9.0.201",
        "StrictArpDisabled kube-proxy runs in IPVS mode without strictARP (eth0 has arp_ignore=1 and arp_announce=0), "
        + "so the node replies to ARP requests for every load balancer IP")]
    [InlineData("eth0 0 0 2", "eth0 10.9.0.1", "")]
    [InlineData("eth0 0 0 1", "eth0 10.9.0.1", "")]
    [InlineData("eth0 0 0 0;eth1 0 0 2", "eth0 10.9.0.1", "")]
    [InlineData("eth0 0 0 2", "eth0 10.9.0.200",
        "AddressOnInterface Load balancer IP 10.9.0.200 is configured on eth0, so the node replies for it even when "
        + "another node announces it")]
    public void Host_settings_that_break_layer_2_are_detected(
        string uplinks, string interfaceAndAddress, string expected)
    {
        var fields = interfaceAndAddress.Split(' ');
        var settings = new HostSettings(
            [.. uplinks.Split(';').Select(ParseUplink)], [(fields[0], TestHosts.ParseIp(fields[1]))]);

        var problems = settings.FindProblems(new HashSet<IpAddress> { AnnouncedAddress });

        Assert.Equal(expected, string.Join(';', problems.Select(problem => $"{problem.Code} {problem.Detail}")));
    }

    /// <summary>Parses <c>NAME ARP_IGNORE ARP_ANNOUNCE RP_FILTER</c>.</summary>
    private static UplinkSettings ParseUplink(string text)
    {
        var fields = text.Split(' ');
        return new UplinkSettings(
            fields[0], int.Parse(fields[1], null), int.Parse(fields[2], null), int.Parse(fields[3], null));
    }
}
