using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Testing.Routers;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests BFD on sessions with real routers. See also <see cref="InteroperationTests"/>.</summary>
public sealed partial class BfdTests
{
    /// <summary>
    /// The router addresses Echo packets to itself, and the node forwards them back (RFC 5881, section 4).
    /// </summary>
    [Fact]
    public async Task Node_kernel_forwards_BFD_echo_packets_back_to_the_router()
    {
        await using var node = await RoutedNode.StartAsync("frr", ["bfd"], """, "bfdProfile": "echo" """);
        var frr = (FrrRouter)node.Router;
        var cancellation = TestContext.Current.CancellationToken;
        await node.EnableForwardingAsync();
        await frr.RunVtyshAsync(
            cancellation, "configure terminal", "bfd", "profile echo", "echo-mode", "exit", "exit", "router bgp",
            "neighbor NODES bfd profile echo");
        await Wait.UntilAsync(
            async () =>
                EchoInputCountRegex().Match(await frr.RunVtyshAsync(cancellation, "show bfd peers counters json")) is
                { Success: true, Groups: [_, { Length: > 1 }] },
            () => frr.RunVtyshAsync(cancellation, "show bfd peers counters json"));
        await node.WaitForStatusAsync("Established 0 Up");
    }

    /// <summary>
    /// The default minimum TTL allows one intermediate router. This peer's packets appear to have crossed five routers,
    /// so the BFDProfile must lower the minimum.
    /// </summary>
    [Fact]
    public async Task Multihop_BFD_comes_up_when_the_TTL_meets_the_BFDProfile_minimum()
    {
        await using var node = await RoutedNode.StartAsync(
            "frr", ["bfd"], """, "ebgpMultiHop": true, "bfdProfile": "far" """);
        await node.SetBfdTtlAsync(250);
        await ((FrrRouter)node.Router).RunVtyshAsync(
            TestContext.Current.CancellationToken, "configure terminal", "router bgp",
            "neighbor NODES ebgp-multihop 9");
        await node.WaitForStatusAsync("Established 0 Up");
    }

    [Fact]
    public async Task Lowered_minimum_TTL_applies_to_a_running_BFD_session()
    {
        await using var node = await RoutedNode.StartAsync("frr", ["bfd", RoutedNode.Multihop], MultihopSpec("slow"));
        await node.WaitForStatusAsync("Established 0 Up");
        await node.EditPeerAsync(MultihopSpec("far"));
        await node.WaitForViewAsync("\"bfdDetectionMillis\":900");
        await node.RouterNode.RunShellAsync(
            "nft add table ip far; nft add chain ip far hop '{ type filter hook postrouting priority 0; }'; "
            + "nft add rule ip far hop ip daddr 10.9.0.2 udp dport 4784 ip ttl set 250");

        // Wait longer than the detection time.
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.Equal(0, node.Speaker.CountLines("lost"));

        static string MultihopSpec(string profile) => $$""", "ebgpMultiHop": true, "bfdProfile": "{{profile}}" """;
    }

    [Theory]
    [InlineData("frr", 3)]
    [InlineData("bird", 5)]
    public async Task Adding_and_changing_the_BFDProfile_keeps_the_BGP_session(string router, int multiplier)
    {
        await using var node = await RoutedNode.StartAsync(router, ["bfd"]);
        await node.WaitForStatusAsync("Established");

        foreach (var (profile, receiveMillis) in new[] { ("standard", 300), ("slow", 2_000), ("standard", 300) })
        {
            await node.EditPeerAsync($$""", "bfdProfile": "{{profile}}" """);
            await node.WaitForStatusAsync("Established 0 Up");
            await node.WaitForViewAsync($"\"bfdDetectionMillis\":{multiplier * receiveMillis}");
        }

        // Wait longer than the detection time.
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, TestContext.Current.CancellationToken);
        Assert.Equal(0, node.Speaker.CountLines("lost"));
    }

    [Fact]
    public async Task Session_view_reports_the_negotiated_parameters()
    {
        await using var node = await RoutedNode.StartAsync("frr", ["bfd", "secret"], """
            , "bfdProfile": "standard", "password": "secret", "holdTime": "9s", "enableGracefulRestart": true,
            "dualStackAddressFamily": true
            """.ReplaceLineEndings(" "));
        await node.WaitForStatusAsync("Established 0 Up");
        var view = new JsonObject();
        await Wait.UntilAsync(
            async () =>
            {
                await node.Speaker.WriteLineAsync("view");
                view = JsonNode.Parse((await node.Speaker.WaitForLineAsync("view "))["view ".Length..])!.AsObject();
                // Both sides start with slow timers, so wait for the negotiated detection time.
                return (int?)view["bfdDetectionMillis"] == 900;
            },
            () => Task.FromResult(view.ToString()));
        // A connection collision results in two OPEN messages (RFC 4271, section 6.8).
        Assert.InRange((int)view["messagesSent"]!["open"]!, 1, 2);
        Assert.InRange((int)view["messagesReceived"]!["open"]!, 1, 2);
        // The router closes a connection that arrives while it is still loading its configuration.
        foreach (var field in new[] { "since", "messagesSent", "messagesReceived", "lastError" })
            view.Remove(field);
        Assert.Equal(
            """
            {"peer":"router","address":"10.9.0.1:179","state":"Established",
            "local":{"address":"10.9.0.2","asn":64500,"routerId":"10.9.0.2"},
            "remote":{"address":"10.9.0.1","asn":64501,"routerId":"10.9.0.1"},
            "holdTimeSeconds":9,"keepaliveTimeSeconds":3,"families":["IPv4","IPv6"],
            "capabilities":["4-octet AS numbers","extended messages"],
            "nextHops":{"IPv4":"10.9.0.2","IPv6":"2001:db8::2"},"routesSent":0,"routesReceived":0,
            "restartTimeSeconds":120,"bfd":"Up","bfdIntervalMillis":300,"bfdDetectionMillis":900,"hasPassword":true}
            """.ReplaceLineEndings(""),
            view.ToJsonString());
    }

    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    public async Task BFD_comes_up_again_when_the_BGP_session_is_recreated_immediately(string router)
    {
        const string Spec = """, "bfdProfile": "standard" """;
        await using var node = await RoutedNode.StartAsync(router, ["bfd"], Spec);
        // The first connection attempt may fail because the router is still starting. Recreate the session to clear
        // that error from its status.
        await node.WaitForStatusAsync("Established 0 Up");
        await node.ConfigurePeerAsync(Spec);
        for (var i = 0; i < 5; i++)
        {
            await node.WaitForStatusAsync("Established 0 Up");
            // Wait one second, because the previous BFD session keeps signaling its shutdown to the router for that
            // long.
            await Task.Delay(
                TimeSpan.FromSeconds(1), TimeProvider.System, TestContext.Current.CancellationToken);
            Assert.Equal("Established 0 Up ", await node.WaitForStatusAsync("Established"));
            await node.ConfigurePeerAsync(i % 2 == 0 ? $"""{Spec}, "enableGracefulRestart": true""" : Spec);
        }
    }

    [GeneratedRegex("\"echo-packet-input\":([0-9]+)")]
    private static partial Regex EchoInputCountRegex();

    [Fact]
    public async Task Speaker_reports_BFD_that_never_comes_up()
    {
        await using var node = await RoutedNode.StartAsync("frr", [], """, "bfdProfile": "standard" """);
        await node.WaitForStatusAsync("Established 0 Down");
        await node.Speaker.WaitForLineAsync(
            "log Connections through router (10.9.0.1:179) may fail: BFD is configured and has not come up");
    }
}
