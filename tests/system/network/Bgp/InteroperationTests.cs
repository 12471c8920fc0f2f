using System.Text.RegularExpressions;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>
/// Tests BGP against the routers in docs/guides/bgp-routers.md, using the example configurations from that page.
/// </summary>
public sealed class InteroperationTests
{
    /// <summary>
    /// The trait name. Each trait value is a row title in the interoperability table in docs/guides/bgp-routers.md.
    /// </summary>
    public const string Feature = "feature";

    private const string Ipv4Address = "203.0.113.1";
    private const string Ipv6Address = "2001:db8:1::1";

    [Trait(Feature, "IPv4 and IPv6 on one session, communities")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Router_receives_IPv4_and_IPv6_routes_with_communities_and_withdrawals(string router)
    {
        await using var node = await RoutedNode.StartAsync(router, [], """, "dualStackAddressFamily": true""");
        await node.Speaker.WriteLineAsync("communities 65000:100 large:65000:1:2");
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32 {Ipv6Address}/128");
        await node.WaitForStatusAsync("Established 2");
        await node.WaitForRoutesAsync(true, Ipv4Address, Ipv6Address, "65000", "100");
        if (router == "exabgp")
            return;
        await node.Speaker.WriteLineAsync($"routes {Ipv6Address}/128");
        await node.WaitForRoutesAsync(false, Ipv4Address);
        await node.WaitForRoutesAsync(true, Ipv6Address);
        var log = await node.Router.ReadLogAsync(TestContext.Current.CancellationToken);
        Assert.DoesNotMatch(node.Router.ErrorLogPattern, log);
        // Verify that the pattern does match when the router logs an error.
        await node.ReplaceSpeakerAsync(""", "myASN": 64999""");
        await Wait.UntilAsync(
            async () => Regex.IsMatch(
                log = await node.Router.ReadLogAsync(TestContext.Current.CancellationToken),
                node.Router.ErrorLogPattern),
            () => Task.FromResult($"the router did not log an error for the wrong AS number:\n{log}"));
    }

    [Trait(Feature, "Session over IPv6 with a password")]
    [Theory]
    [InlineData("frr", "Up", "secret", "bfd")]
    [InlineData("bird", "Up", "secret", "bfd")]
    [InlineData("gobgp", "", "secret", RoutedNode.StaticNeighbor)]
    [InlineData("openbgpd", "", "secret", RoutedNode.StaticNeighbor)]
    [InlineData("exabgp", "", "secret")]
    public async Task Session_over_IPv6_supports_both_families_TCP_MD5_and_BFD(
        string router, string expectedBfdState, params string[] options)
    {
        await using var node = await RoutedNode.StartAsync(
            router, [RoutedNode.OverIpv6, .. options],
            """, "password": "secret", "dualStackAddressFamily": true"""
                + (expectedBfdState.Length > 0 ? """, "bfdProfile": "standard" """ : ""));
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32 {Ipv6Address}/128");
        await node.WaitForStatusAsync($"Established 2 {expectedBfdState}");
        await node.WaitForRoutesAsync(true, Ipv4Address, Ipv6Address, "2001:db8::2");
    }

    [Fact]
    public async Task Router_receives_the_MED_and_the_prepended_AS_path()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);
        await node.Speaker.WriteLineAsync("worse 4294967295 2");
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, "\"metric\":4294967295", "\"string\":\"64500 64500 64500\"");
    }

    [Trait(Feature, "ECMP across several nodes")]
    [Theory]
    [InlineData("frr", 25, 75)]
    [InlineData("bird", 1, 1)]
    public async Task Router_installs_weighted_ECMP_if_supported_and_equal_weights_otherwise(
        string router, int firstWeight, int secondWeight)
    {
        await using var node = await RoutedNode.StartAsync(router, []);
        await using var secondSpeaker = await node.AddNodeAsync();
        foreach (var (speaker, weight) in new[] { (node.Speaker, 1), (secondSpeaker, 3) })
        {
            await speaker.WriteLineAsync($"weight {weight}");
            await speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        }

        var routes = "";
        await Wait.UntilAsync(
            async () =>
            {
                routes = await node.RouterNode.RunIpAsync($"route show {Ipv4Address}");
                return routes.Contains($"via 10.9.0.2 dev eth0 weight {firstWeight} ", StringComparison.Ordinal)
                    && routes.Contains($"via 10.9.0.3 dev eth0 weight {secondWeight} ", StringComparison.Ordinal);
            },
            () => Task.FromResult(routes));
    }

    [Trait(Feature, "TCP MD5 password")]
    [Trait("level", "full")]
    [Theory]
    [InlineData("frr", "secret")]
    [InlineData("bird", "secret")]
    [InlineData("gobgp", "secret", RoutedNode.StaticNeighbor)]
    [InlineData("openbgpd", "secret", RoutedNode.StaticNeighbor)]
    [InlineData("exabgp", "secret")]
    public async Task Session_is_established_only_when_the_TCP_MD5_passwords_match(
        string router, params string[] options)
    {
        await using var node = await RoutedNode.StartAsync(router, options, """, "password": "wrong" """);
        Assert.Contains("the peer did not respond", await node.WaitForStatusAsync("Active"), StringComparison.Ordinal);
        await node.ReplaceSpeakerAsync(""", "password": "secret" """);
        await node.WaitForStatusAsync("Established");
    }

    [Trait(Feature, "BFD with eBGP and iBGP")]
    [Theory]
    [InlineData("frr", 64500)]
    [InlineData("bird", 64500)]
    [InlineData("frr", 64501)]
    [InlineData("bird", 64501)]
    public async Task BFD_closes_the_session_when_the_speaker_stops_responding(string router, long nodeAsn)
    {
        await using var node = await RoutedNode.StartAsync(
            router, ["bfd"], """, "bfdProfile": "standard" """, (nodeAsn, 64501));
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForStatusAsync("Established 1 Up");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        node.Speaker.Pause();
        await node.WaitForRoutesAsync(false, Ipv4Address);
        node.Speaker.Resume();
        await node.WaitForStatusAsync("Established 1 Up");
        await node.WaitForRoutesAsync(true, Ipv4Address);
    }

    [Trait(Feature, "Graceful restart of the speaker")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    public async Task Graceful_restart_retains_routes_and_removes_those_not_advertised_again(
        string router)
    {
        const string Spec = ", \"enableGracefulRestart\": true";
        await using var node = await RoutedNode.StartAsync(router, [], Spec);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32 203.0.113.2/32");
        await node.WaitForRoutesAsync(true, Ipv4Address, "203.0.113.2");
        await node.Speaker.WriteLineAsync("restart");
        await node.Speaker.StopAsync();
        await node.WaitForRoutesAsync(true, Ipv4Address, "203.0.113.2");
        await node.ReplaceSpeakerAsync(Spec);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(false, "203.0.113.2");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.Speaker.StopAsync();
        await node.WaitForRoutesAsync(false, Ipv4Address);
    }

    [Trait(Feature, "iBGP, 4-byte AS numbers")]
    [Theory]
    [InlineData("frr", 64501, 64501)]
    [InlineData("bird", 64501, 64501)]
    [InlineData("gobgp", 64501, 64501)]
    [InlineData("openbgpd", 64501, 64501)]
    [InlineData("exabgp", 64501, 64501)]
    [InlineData("frr", 4_200_000_000, 4_200_000_001)]
    [InlineData("bird", 4_200_000_000, 4_200_000_001)]
    [InlineData("gobgp", 4_200_000_000, 4_200_000_001)]
    [InlineData("openbgpd", 4_200_000_000, 4_200_000_001)]
    [InlineData("exabgp", 4_200_000_000, 4_200_000_001)]
    public async Task Session_is_established_with_iBGP_and_with_4_byte_AS_numbers(
        string router, long nodeAsn, long routerAsn)
    {
        await using var node = await RoutedNode.StartAsync(router, [], "", (nodeAsn, routerAsn));
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForStatusAsync("Established 1");
        await node.WaitForRoutesAsync(true, Ipv4Address);
    }

    [Trait(Feature, "Router-initiated session (`--bgp-listen`)")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Session_is_established_when_the_router_initiates_the_connection(string router)
    {
        // Nothing listens on this port, so the node's outgoing connection attempts fail.
        await using var node =
            await RoutedNode.StartAsync(router, [RoutedNode.RouterInitiates], """, "peerPort": 1179""");
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.WaitForStatusAsync("Established 1");
    }

    [Trait(Feature, "Connection collision")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Session_is_established_when_both_sides_connect(string router)
    {
        await using var node = await RoutedNode.StartAsync(router, [RoutedNode.RouterInitiates]);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        for (var i = 0; i < 3; i++)
        {
            await node.WaitForRoutesAsync(true, Ipv4Address);
            await node.WaitForStatusAsync("Established 1");
            await node.StartRouterAsync();
        }
    }

    [Trait(Feature, "Multihop eBGP (`ebgpMultiHop`)")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Multihop_session_is_established_through_an_intermediate_router(string router)
    {
        await using var node = await RoutedNode.StartAsync(
            router, [RoutedNode.Multihop], """, "ebgpMultiHop": true""");
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.WaitForStatusAsync("Established 1");
    }

    [Trait(Feature, "Unnumbered session (`interface`)")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    public async Task Unnumbered_session_is_established_over_link_local_addresses(string router)
    {
        await using var node = await RoutedNode.StartAsync(
            router, ["interface", "bfd"], """, "interface": "eth0", "bfdProfile": "standard" """);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32 {Ipv6Address}/128");
        await node.WaitForStatusAsync("Established 2 Up");
        await node.WaitForRoutesAsync(true, Ipv4Address, Ipv6Address, "fe80:");
        // The router installs a route in the kernel after adding it to its BGP table.
        await Wait.UntilAsync(
            async () => (await node.RouterNode.RunIpAsync($"route show {Ipv4Address}"))
                .Contains("via inet6 fe80::ff:fe00:2", StringComparison.Ordinal),
            () => node.RouterNode.RunIpAsync("route show"));
    }

    [Trait(Feature, "10,000 routes")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Router_receives_ten_thousand_routes(string router)
    {
        await using var node = await RoutedNode.StartAsync(router, []);
        await node.Speaker.WriteLineAsync("many 10000");
        await node.WaitForStatusAsync("Established 10000");
        await node.WaitForRoutesAsync(true, "203.0.39.15");
    }

    [Trait(Feature, "Hold timer expiry")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Routes_are_removed_when_the_hold_timer_expires_and_return_when_the_speaker_resumes(string router)
    {
        await using var node = await RoutedNode.StartAsync(router, [], """, "holdTime": "3s" """);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        node.Speaker.Pause();
        // ExaBGP reports session events but has no routing table.
        await (router == "exabgp"
            ? node.WaitForRoutesAsync(true, "Hold timer expired")
            : node.WaitForRoutesAsync(false, Ipv4Address));
        node.Speaker.Resume();
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.WaitForStatusAsync("Established 1");
    }

    [Trait(Feature, "Session shutdown by the router, with a reason")]
    [Theory]
    [InlineData("frr", "")]
    [InlineData("bird", ": \"maintenance\"")]
    [InlineData("gobgp", ": \"maintenance\"")]
    [InlineData("openbgpd", ": \"maintenance\"")]
    [InlineData("exabgp", ": \"Administrative Reset\"")]
    public async Task Speaker_logs_the_shutdown_reason_and_reconnects_when_the_router_resets_the_session(
        string router, string reason)
    {
        await using var node = await RoutedNode.StartAsync(router, []);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.Router.ResetAsync("10.9.0.2", TestContext.Current.CancellationToken);
        Assert.EndsWith(
            $"the peer closed the session: administrative reset{reason}", await node.Speaker.WaitForLineAsync(
                "log BGP session with router (10.9.0.1:179) lost: "), StringComparison.Ordinal);
        await node.WaitForStatusAsync("Established 1");
        await node.WaitForRoutesAsync(true, Ipv4Address);
    }

    [Trait(Feature, "Router restart")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Speaker_advertises_routes_again_when_the_router_restarts(string router)
    {
        await using var node = await RoutedNode.StartAsync(router, []);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.StartRouterAsync();
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.WaitForStatusAsync("Established 1");
    }

    [Trait(Feature, "Route refresh")]
    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("openbgpd")]
    [InlineData("exabgp")]
    public async Task Speaker_handles_a_route_refresh_request(string router)
    {
        await using var node = await RoutedNode.StartAsync(router, []);
        await node.Speaker.WriteLineAsync($"routes {Ipv4Address}/32");
        await node.WaitForRoutesAsync(true, Ipv4Address);
        await node.Router.RequestRouteRefreshAsync("10.9.0.2", TestContext.Current.CancellationToken);
        await Wait.UntilAsync(
            async () =>
            {
                await node.Speaker.WriteLineAsync("asked");
                return await node.Speaker.WaitForLineAsync("asked ") != "asked 0";
            },
            () => Task.FromResult("the speaker received no ROUTE-REFRESH message"));
        await node.WaitForStatusAsync("Established 1");
        await node.WaitForRoutesAsync(true, Ipv4Address);
    }
}
