using Clarion.Neighbors.Interfaces;

namespace Clarion.Tests.Unit.Neighbors.Interfaces;

public sealed class HostSettingsTests
{
    [Theory]
    [InlineData("eth0 1 2 2", true, "")]
    [InlineData("eth0 0 2 2", true,
        "StrictArpDisabled kube-proxy runs in IPVS mode without strictARP (eth0 has arp_ignore=0 and arp_announce=2), "
        + "so the node replies to ARP requests for every load balancer IP")]
    [InlineData("eth0 1 0 2", true,
        "StrictArpDisabled kube-proxy runs in IPVS mode without strictARP (eth0 has arp_ignore=1 and arp_announce=0), "
        + "so the node replies to ARP requests for every load balancer IP")]
    [InlineData("eth0 0 0 2", false, "")]
    [InlineData("eth0 0 0 1", false, "")]
    [InlineData("eth0 0 0 0;eth1 0 0 2", false, "")]
    public void Host_settings_that_break_layer_2_are_detected(string uplinks, bool usesIpvs, string expected)
    {
        var problems = new HostSettings([.. uplinks.Split(';').Select(ParseUplink)], usesIpvs).FindProblems();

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
