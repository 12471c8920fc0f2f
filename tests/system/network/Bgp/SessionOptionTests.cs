using Clarion.Api.Vocabulary;
using Clarion.Testing.Routers;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests the BGPPeer options that affect a session's packets, as observed by a router or the kernel.</summary>
public sealed class SessionOptionTests
{
    private const string Route = "203.0.113.1";

    [Trait("level", "full")]
    [Fact]
    public async Task TTL_security_drops_packets_from_distant_peers()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);
        await node.WaitForStatusAsync("Established");
        // Without a graceful restart, FRR uses TTL 255 for a dynamic neighbor even if TTL security is off.
        await node.Speaker.StopAsync();
        // Lower the TTL so that the packets appear to have crossed many hops.
        await node.RouterNode.RunShellAsync("nft 'add table inet far; add chain inet far out { type filter hook output "
            + "priority 0; }; add rule inet far out tcp sport 179 ip ttl set 64'");
        node.Annotate("ttl-security", "true");
        await node.ReplaceSpeakerAsync("");
        Assert.Contains(
            "a peer is more hops away than TTL security allows, or does not use TTL security; the peer did not respond",
            await node.WaitForStatusAsync("Active"), StringComparison.Ordinal);
        await node.RouterNode.RunShellAsync("nft delete table inet far");
        await node.WaitForStatusAsync("Established");
    }

    [Fact]
    public async Task Session_uses_the_address_of_the_source_interface()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);
        await node.Node.RunIpAsync("link add service type veth peer name unused");
        await node.Node.RunIpAsync("link set service up");
        await node.Node.RunIpAsync("address add 10.9.0.77/32 dev service");
        node.Annotate("source-interface", "service");
        await node.ReplaceSpeakerAsync("");
        await node.Speaker.WriteLineAsync($"routes {Route}/32");
        await node.WaitForRoutesAsync(true, Route, "10.9.0.77");
        node.Annotate("source-interface", "lo");
        await node.ReplaceSpeakerAsync("");
        Assert.Contains(
            "interface lo has no IPv4 address", await node.WaitForStatusAsync("Active"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Speaker_peers_with_the_default_gateway_when_the_peer_from_annotation_is_gateway()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);
        await node.Node.RunIpAsync("route add 0.0.0.0/1 via 10.9.0.1");
        node.Annotate("peer-from", "gateway");
        await node.ReplaceSpeakerAsync(""", "interface": "eth0" """);
        Assert.Contains("this node has no default route through eth0", await node.WaitForStatusAsync("Active"),
            StringComparison.Ordinal);
        await node.Node.RunIpAsync("route add default via 10.9.0.1");
        await node.Speaker.WriteLineAsync($"routes {Route}/32");
        await node.WaitForRoutesAsync(true, Route);
    }

    [Fact]
    public async Task Session_binds_to_the_VRF_device_and_marks_packets_as_CS6()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);
        // Route the peer through a dead end, so that only a socket bound to the device can reach it. Binding to a VRF
        // works like binding to any other interface.
        await node.Node.RunIpAsync("link add elsewhere type veth peer name unused");
        await node.Node.RunIpAsync("link set elsewhere up");
        await node.Node.RunIpAsync("route add 10.9.0.1/32 dev elsewhere");
        await node.ReplaceSpeakerAsync("");
        await node.WaitForStatusAsync("Active");
        await node.Node.RunShellAsync(
            "nft 'add table inet t; add chain inet t c { type filter hook output priority 0; };"
            + "add rule inet t c tcp dport 179 ip dscp != cs6 drop'");
        await node.ReplaceSpeakerAsync(""", "vrf": "eth0" """);
        await node.WaitForStatusAsync("Established");
    }

    [Fact]
    public async Task Session_error_names_a_VRF_that_does_not_exist()
    {
        await using var node = await RoutedNode.StartAsync("frr", []);

        await node.ReplaceSpeakerAsync(""", "vrf": "red" """);

        var status = await node.WaitForStatusAsync("Active");
        Assert.Contains("VRF or interface \"red\" does not exist on this node", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Session_stays_up_when_both_sides_change_the_password()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var firstSpeaker = lan.Node.StartHost("bgp");
        await using var secondSpeaker = lan.Client.StartHost("bgp");
        await EstablishSessionAsync(
            firstSpeaker, secondSpeaker, FormatPasswordField("old"), FormatPasswordField("old"));
        await firstSpeaker.WriteLineAsync($"follow {CreatePeerSpec(2, FormatPasswordField("new"))}");
        await secondSpeaker.WriteLineAsync($"follow {CreatePeerSpec(1, FormatPasswordField("new"))}");
        // Wait longer than the hold time. If only one side had changed its password, the session would be lost by then.
        await Task.Delay(TimeSpan.FromSeconds(11), TimeProvider.System, TestContext.Current.CancellationToken);
        await RoutedNode.WaitForStatusAsync(firstSpeaker, "Established");
        Assert.Equal(0, firstSpeaker.CountLines("lost"));
        Assert.Equal(0, secondSpeaker.CountLines("lost"));
        await firstSpeaker.WriteLineAsync($"follow {CreatePeerSpec(2, FormatPasswordField("newer"))}");
        await firstSpeaker.WaitForLineAsync(line => line.Contains("lost", StringComparison.Ordinal));
    }

    /// <summary>FRR closes the connection with the old key, so the speaker does not receive those segments.</summary>
    [Fact]
    public async Task Session_returns_before_the_hold_timer_expires_when_the_router_changes_its_password_last()
    {
        await using var node = await RoutedNode.StartAsync("frr", ["secret"], FormatPasswordField("secret"));
        await node.Speaker.WriteLineAsync($"routes {Route}/32");
        await node.WaitForRoutesAsync(true, Route);

        await node.EditPeerAsync(FormatPasswordField("new"));
        await node.WaitForStatusAsync("Established");
        await ((FrrRouter)node.Router).RunVtyshAsync(
            TestContext.Current.CancellationToken, "configure terminal", "router bgp", "neighbor NODES password new");

        await node.Speaker.WaitForLineAsync(line => line.Contains("lost", StringComparison.Ordinal));
        await node.WaitForStatusAsync("Established 1");
        await node.WaitForRoutesAsync(true, Route);
    }

    [Fact]
    public async Task Speaker_that_restarts_from_a_snapshot_leaves_newer_routes_on_the_router_until_it_has_synced()
    {
        const string Spec = """, "enableGracefulRestart": true""";
        await using var node = await RoutedNode.StartAsync("frr", [], Spec);
        await node.Speaker.WriteLineAsync("routes 198.51.100.2/32");
        await node.WaitForRoutesAsync(true, "198.51.100.2");
        await node.Speaker.WriteLineAsync("restart");
        await node.Speaker.StopAsync();

        await node.ReplaceSpeakerAsync(Spec, "snapshot true");
        foreach (var route in new[] { "198.51.100.3", "198.51.100.4" })
        {
            await node.Speaker.WriteLineAsync($"routes {route}/32");
            await node.WaitForRoutesAsync(true, route, "198.51.100.2");
        }

        await node.Speaker.WriteLineAsync("snapshot false");
        await node.Speaker.WriteLineAsync("routes 198.51.100.4/32");
        await node.WaitForRoutesAsync(false, "198.51.100.2");
    }

    [Fact]
    public async Task Speaker_warns_when_the_peer_does_not_accept_an_address_family()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var firstSpeaker = lan.Node.StartHost("bgp");
        await using var secondSpeaker = lan.Client.StartHost("bgp");
        await EstablishSessionAsync(firstSpeaker, secondSpeaker, """, "dualStackAddressFamily": true""", "");
        await firstSpeaker.WriteLineAsync($"routes {Route}/32 2001:db8:1::1/128");
        await firstSpeaker.WaitForLineAsync("log Connections through router (10.9.0.2:179) may fail: "
            + "the peer does not accept IPv6 routes. Activate IPv6 unicast for this node on the router.");
        await RoutedNode.WaitForStatusAsync(firstSpeaker, "Established 1");
    }

    [Fact]
    public async Task TTL_security_rejects_incoming_connections_from_distant_peers()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var firstSpeaker = lan.Node.StartHost("bgp");
        await using var secondSpeaker = lan.Client.StartHost("bgp");
        await firstSpeaker.WriteLineAsync($"annotate {Annotations.TtlSecurity} true");
        await EstablishSessionAsync(firstSpeaker, secondSpeaker, "", "");
        await lan.Client.RunShellAsync("nft 'add table inet far; add chain inet far out { type filter hook output "
            + "priority 0; }; add rule inet far out tcp dport 179 ip ttl set 64'");
        await secondSpeaker.WriteLineAsync($"peer {CreatePeerSpec(1, "")}");
        await Wait.UntilAsync(
            async () => (await RoutedNode.WaitForStatusAsync(secondSpeaker, "Active"))
                .Contains("closed the connection", StringComparison.Ordinal),
            () => RoutedNode.WaitForStatusAsync(secondSpeaker, ""));
        await lan.Client.RunShellAsync("nft delete table inet far");
        await RoutedNode.WaitForStatusAsync(secondSpeaker, "Established");
    }

    private static string FormatPasswordField(string password) => $$""", "password": "{{password}}" """;

    /// <summary>Establishes a session between two speakers. Each acts as the other's router.</summary>
    private static async Task EstablishSessionAsync(
        NamespacedProcess firstSpeaker, NamespacedProcess secondSpeaker, string firstOptions, string secondOptions)
    {
        await firstSpeaker.WriteLineAsync("listen 179");
        await firstSpeaker.WriteLineAsync($"peer {CreatePeerSpec(2, firstOptions)}");
        await secondSpeaker.WriteLineAsync($"peer {CreatePeerSpec(1, secondOptions)}");
        await RoutedNode.WaitForStatusAsync(firstSpeaker, "Established");
        await RoutedNode.WaitForStatusAsync(secondSpeaker, "Established");
    }

    private static string CreatePeerSpec(int peerNumber, string options) =>
        $$"""{"myASN": 64500, "peerASN": 64500, "holdTime": "9s", "connectTime": "1s", """
        + $$""" "routerID": "10.9.0.{{3 - peerNumber}}", "peerAddress": "10.9.0.{{peerNumber}}"{{options}}}""";
}
