using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>
/// Tests traffic to ports that no Service uses. A client is behind a router that forwards 203.0.113.1 and 2001:db8:2::1
/// to a node, and the node's default route points back to the router. Port 80 is translated to a pod by DNAT, as
/// kube-proxy would do.
/// </summary>
public sealed partial class UnservedPortTests : IAsyncLifetime
{
    private const string BothPrefixes = "203.0.113.1/32 2001:db8:2::1/128";
    private const string EnableForwarding = "echo 1 > /proc/sys/net/ipv4/ip_forward; "
        + "echo 1 > /proc/sys/net/ipv6/conf/all/forwarding";

    private LabLan lan = null!;
    private LabNode remoteClient = null!;
    private LabNode pod = null!;

    private LabNode Router => lan.Node;

    private LabNode Node => lan.Client;

    public async ValueTask InitializeAsync()
    {
        lan = await LabLan.CreateAsync();
        remoteClient = await lan.AddMachineAsync("far");
        pod = await lan.AddMachineAsync("pod");
        await Router.ConnectAsync("eth1", "02:00:00:00:01:01", remoteClient, "eth0", "02:00:00:00:01:02");
        await Node.ConnectAsync("eth1", "02:00:00:00:02:01", pod, "eth0", "02:00:00:00:02:02");
        await Router.RunShellAsync($"{EnableForwarding}; ip address add 10.1.0.1/24 dev eth1; "
            + "ip address add 2001:db8:1::1/64 dev eth1 nodad; ip route add 203.0.113.1 via 10.9.0.2; "
            + "ip route add 2001:db8:2::1 via 2001:db8::2");
        await Node.RunShellAsync($"{EnableForwarding}; ip address add 10.2.0.1/24 dev eth1; "
            + "ip address add 2001:db8:3::1/64 dev eth1 nodad; ip route add default via 10.9.0.1; "
            + "ip route add default via 2001:db8::1; nft 'table inet proxy { chain in { "
            + "type nat hook prerouting priority dstnat; ip daddr 203.0.113.1 tcp dport 80 dnat ip to 10.2.0.2:8080; "
            + "ip6 daddr 2001:db8:2::1 tcp dport 80 dnat ip6 to [2001:db8:3::2]:8080; }; }'");
        await remoteClient.RunShellAsync(
            "ip address add 10.1.0.2/24 dev eth0; ip address add 2001:db8:1::2/64 dev eth0 nodad; "
            + "ip route add default via 10.1.0.1; ip route add default via 2001:db8:1::1");
        await pod.RunShellAsync("ip address add 10.2.0.2/24 dev eth0; ip address add 2001:db8:3::2/64 dev eth0 nodad; "
            + "ip route add default via 10.2.0.1; ip route add default via 2001:db8:3::1");
    }

    [Theory]
    [InlineData("203.0.113.1", "IpForwDatagrams", SocketError.HostUnreachable)]
    [InlineData("2001:db8:2::1", "Ip6OutForwDatagrams", SocketError.NetworkUnreachable)]
    public async Task Packet_to_an_unserved_port_loops_unless_the_speaker_rejects_it(
        string address, string counter, SocketError expectedError)
    {
        await ConnectAsync(address, 81);
        var forwardedCount = await ReadCounterAsync(counter);
        Assert.InRange(forwardedCount, 30, 100);

        await using var speaker = Node.StartHost("bgp");
        await speaker.WriteLineAsync($"refuse {BothPrefixes}");
        await speaker.WaitForLineAsync("refused");

        Assert.Equal(expectedError, await ConnectAsync(address, 81));
        Assert.Equal(forwardedCount, await ReadCounterAsync(counter));
        var target = IPAddress.Parse(address);
        using var server = await pod.OpenSocketAsync(target);
        server.Bind(new IPEndPoint(
            server.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, 8080));
        server.Listen();
        Assert.Equal(SocketError.Success, await ConnectAsync(address, 80));
        Assert.Contains("via", await Node.RunIpAsync($"route get {address}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Speaker_suggests_drop_unserved_only_if_packets_keep_looping()
    {
        await using var speaker = Node.StartHost("bgp");
        var hasWarnings = new List<bool>();
        for (var interval = 0; interval < 4; interval++)
        {
            await remoteClient.RunShellAsync("for i in {1..60}; do echo > /dev/udp/203.0.113.1/81; done");
            await speaker.WriteLineAsync("looping");
            var line = await speaker.WaitForLineAsync("looping");
            hasWarnings.Add(line.Contains("Start the speakers with --drop-unserved", StringComparison.Ordinal));
        }

        Assert.Equal([false, false, false, true], hasWarnings);
    }

    [Fact]
    public async Task Speaker_adopts_and_removes_the_routes_left_by_a_killed_speaker()
    {
        const string OverlappingLanPrefixes = "10.9.0.0/24 10.9.0.77/32 10.0.0.0/8";
        await using (var killed = Node.StartHost("bgp"))
        {
            await killed.WriteLineAsync($"refuse {BothPrefixes} 198.51.100.0/24 {OverlappingLanPrefixes}");
            await killed.WaitForLineAsync("refused");
        }

        Assert.Equal(
            "unreachable 198.51.100.0/24|unreachable 203.0.113.1|unreachable 2001:db8:2::1|179|179",
            await ListRoutesAndRulesAsync());
        await using var speaker = Node.StartHost("bgp");
        await speaker.WriteLineAsync("refuse 203.0.113.1/32 203.0.113.2/32");
        await speaker.WaitForLineAsync("refused");
        Assert.Equal("unreachable 203.0.113.1|unreachable 203.0.113.2|179", await ListRoutesAndRulesAsync());
        await speaker.WriteLineAsync("refuse");
        await speaker.WaitForLineAsync("refused");
        Assert.Equal("", await ListRoutesAndRulesAsync());
    }

    [Fact]
    public async Task Speaker_logs_an_error_when_NET_ADMIN_is_missing()
    {
        await using var speaker = Node.StartHost("bgp", "setpriv --bounding-set -net_admin --inh-caps -net_admin");
        await speaker.WriteLineAsync($"refuse {BothPrefixes}");
        Assert.Equal(
            "log --drop-unserved has no effect: cannot change routing rules and routes: EPERM. The capability "
            + "NET_ADMIN is missing: run as uid 0 with securityContext.capabilities.add [\"NET_ADMIN\"]",
            await speaker.WaitForLineAsync("log "));
        await speaker.WaitForLineAsync("refused");
        Assert.Equal("", await ListRoutesAndRulesAsync());
    }

    public ValueTask DisposeAsync() => lan.DisposeAsync();

    /// <summary>Connects from the client and returns the result of the attempt.</summary>
    private async Task<SocketError> ConnectAsync(string address, int port)
    {
        var target = IPAddress.Parse(address);
        using var socket = await remoteClient.OpenSocketAsync(target);
        try
        {
            await socket.ConnectAsync(target, port, TestContext.Current.CancellationToken).AsTask().WaitAsync(
                Wait.DefaultTimeout, TestContext.Current.CancellationToken);
            return SocketError.Success;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode;
        }
    }

    /// <summary>Reads one of the node's kernel network counters.</summary>
    private async Task<int> ReadCounterAsync(string counter) => int.Parse(
        CounterValueRegex().Match((await Node.RunAsync($"nstat -asz {counter}")).Output).Groups[1].Value, null);

    /// <summary>Lists the routes and routing rules that <c>--drop-unserved</c> installs, separated by "|".</summary>
    private async Task<string> ListRoutesAndRulesAsync()
    {
        var routes = await Node.RunAsync("ip route show table 17900");
        var routes6 = await Node.RunAsync("ip -6 route show table 17900");
        var rules = await Node.RunIpAsync("rule") + await Node.RunIpAsync("-6 rule");
        return string.Join(
            '|', RouteOrRuleRegex().Matches(routes.Output + routes6.Output + rules).Select(match => match.Value));
    }

    [GeneratedRegex(@"Datagrams\s+(\d+)")]
    private static partial Regex CounterValueRegex();

    [GeneratedRegex(@"^(unreachable \S+|179(?=:\tnot from all iif lo lookup 17900))", RegexOptions.Multiline)]
    private static partial Regex RouteOrRuleRegex();
}
