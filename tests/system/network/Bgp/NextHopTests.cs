using Clarion.Testing.Routers;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests the choice of the next hop on an interface that has several addresses.</summary>
public sealed class NextHopTests
{
    private const string DualStack = """, "dualStackAddressFamily": true""";
    private const string Ipv4Route = "203.0.113.1/32";
    private const string Ipv6Route = "2001:db8:10::1/128";

    [Fact]
    public async Task Next_hop_is_a_stable_address_then_the_InternalIP_then_the_override()
    {
        await using var node = await RoutedNode.StartAsync("frr", [], DualStack);
        await node.Node.RunShellAsync("ip address add 2001:db7::2/64 dev eth0 nodad preferred_lft 0; "
            + "ip address add 2001:db7:1::2/128 dev eth0 nodad");
        await ReconnectAsync(node);
        await WaitForNextHopAsync(node, Ipv6Route, "2001:db8::2");

        await node.Node.RunShellAsync(
            "ip address add 2001:db8::7/64 dev eth0 nodad; ip address add 10.9.0.7/24 dev eth0");
        await node.Speaker.WriteLineAsync("internal 10.9.0.7 2001:db8::7");
        await ReconnectAsync(node);
        await WaitForNextHopAsync(node, Ipv4Route, "10.9.0.7");
        await WaitForNextHopAsync(node, Ipv6Route, "2001:db8::7");
        await node.Speaker.WriteLineAsync("view");
        Assert.Contains(
            """nextHops":{"IPv4":"10.9.0.7","IPv6":"2001:db8::7"}""", await node.Speaker.WaitForLineAsync("view "),
            StringComparison.Ordinal);

        node.Annotate("next-hop", "10.9.0.9,2001:db9::9");
        await ReconnectAsync(node);
        await node.Speaker.WaitForLineAsync("log Connections through router (10.9.0.1:179) may fail: next hop "
            + "2001:db9::9 is not on the link to the peer");
        await WaitForNextHopAsync(node, Ipv4Route, "10.9.0.9");
    }

    private static async Task ReconnectAsync(RoutedNode node)
    {
        await node.ConfigurePeerAsync(DualStack);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Route} {Ipv6Route}");
    }

    private static async Task WaitForNextHopAsync(RoutedNode node, string prefix, string expected)
    {
        IReadOnlyList<string> nextHops = [];
        await Wait.UntilAsync(
            async () =>
            {
                nextHops = await ((FrrRouter)node.Router).GetNextHopsAsync(
                    prefix, TestContext.Current.CancellationToken);
                return nextHops.SequenceEqual([expected]);
            },
            () => Task.FromResult($"expected {prefix} via {expected}, but got [{string.Join(", ", nextHops)}]"));
    }
}
