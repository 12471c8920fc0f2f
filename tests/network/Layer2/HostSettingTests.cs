using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

public sealed class HostSettingTests
{
    [Fact]
    public async Task Settings_of_the_node_that_spoil_layer_2_are_found()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", lan.Client, "eth1", "02:00:00:00:01:02");
        await lan.Node.ShellAsync("for i in all eth0 eth1; do echo 0 > /proc/sys/net/ipv4/conf/$i/rp_filter; done");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        Assert.Equal("settings ", await speaker.AskAsync("settings"));

        await lan.Node.ShellAsync("echo 1 > /proc/sys/net/ipv4/conf/eth1/rp_filter; "
            + "ip address add 10.9.0.200/32 dev eth1");

        Assert.Equal(
            "settings ReversePathStrict rp_filter=1 on eth1; AddressOnInterface 10.9.0.200 is on eth1",
            await speaker.AskAsync("settings"));
    }
}
