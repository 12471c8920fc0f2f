using System.Text.RegularExpressions;
using Clarion.Bfd;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests that real routers do not notice when a speaker hands its session to the next one.</summary>
public sealed partial class HandoverTests
{
    private const string Kept = "203.0.113.1";
    private const string KeptIpv6 = "2001:db8:10::1";
    private const string Obsolete = "203.0.113.2";
    private const string Added = "203.0.113.3";

    private const string Bfd = """, "bfdProfile": "standard" """;

    /// <summary>The router closes the session within the test if the new speaker sends no keepalives.</summary>
    private const string ShortHoldTime = """, "holdTime": "6s", "dualStackAddressFamily": true""";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Trait("level", "full")]
    [Theory]
    [InlineData("frr", "secret", "bfd")]
    [InlineData("bird", "secret", "bfd")]
    [InlineData("gobgp", "secret", RoutedNode.StaticNeighbor)]
    [InlineData("openbgpd", "secret", RoutedNode.StaticNeighbor)]
    public Task Rollouts_keep_the_session_with_TCP_MD5_and_BFD(string router, params string[] options) =>
        AssertRolloutsKeepTheSessionAsync(router, options);

    [Theory]
    [InlineData("frr")]
    [InlineData("bird")]
    [InlineData("gobgp")]
    [InlineData("openbgpd")]
    [InlineData("frr", "secret", "bfd", RoutedNode.OverIpv6)]
    [InlineData("frr", "secret", RoutedNode.RouterInitiates)]
    public Task Rollouts_keep_other_kinds_of_sessions(string router, params string[] options) =>
        AssertRolloutsKeepTheSessionAsync(router, options);

    [Fact]
    public async Task BFD_detects_a_failure_of_the_new_speaker()
    {
        await using var node = await RoutedNode.StartAsync("frr", ["bfd", RoutedNode.HandsOver], Bfd);
        await node.WaitForStatusAsync("Established 0 Up");
        await node.RollOutAsync(Bfd, $"routes {Kept}/32");
        await node.WaitForRoutesAsync(true, Kept);

        node.Speaker.Pause();

        await node.WaitForRoutesAsync(false, Kept);
        node.Speaker.Resume();
        await node.WaitForStatusAsync("Established 1 Up");
    }

    [Fact]
    public async Task New_speaker_without_a_BFD_profile_shuts_the_inherited_BFD_session_down()
    {
        await using var node = await RoutedNode.StartAsync("frr", ["bfd", RoutedNode.HandsOver], Bfd);
        await node.WaitForStatusAsync("Established 0 Up");
        await CountBfdPacketsAsync(node, $"== {(int)BfdState.AdminDown}");

        await node.RollOutAsync("", $"routes {Kept}/32");

        await Wait.UntilAsync(() => HasCountedBfdPacketsAsync(node), () => Task.FromResult("no AdminDown arrived"));
        await node.WaitForRoutesAsync(true, Kept);
    }

    private static async Task AssertRolloutsKeepTheSessionAsync(string router, string[] options)
    {
        var hasBfd = options.Contains("bfd");
        var password = options.Contains("secret") ? """, "password": "secret" """ : "";
        var spec = ShortHoldTime + password + (hasBfd ? Bfd : "");
        var bfdState = hasBfd ? "Up" : "";
        await using var node = await RoutedNode.StartAsync(router, [RoutedNode.HandsOver, .. options], spec);
        await node.Speaker.WriteLineAsync($"routes {Kept}/32 {KeptIpv6}/128 {Obsolete}/32");
        await node.WaitForRoutesAsync(true, Kept, KeptIpv6, Obsolete);
        await node.WaitForStatusAsync($"Established 3 {bfdState}");
        if (hasBfd)
            await node.WaitForViewAsync($"\"bfdDetectionMillis\":{(router == "bird" ? 1500 : 900)}");
        var connection = await GetConnectionAsync(node);
        await CountBfdPacketsAsync(node, $"!= {(int)BfdState.Up}");

        await node.AssertRouteStaysAsync(Kept, async () =>
        {
            await node.RollOutAsync(spec, $"routes {Kept}/32 {KeptIpv6}/128 {Obsolete}/32");
            await node.RollOutAsync(spec, $"routes {Kept}/32 {KeptIpv6}/128 {Added}/32");
            await Task.Delay(TimeSpan.FromSeconds(7), TimeProvider.System, Cancellation);
        });

        await node.WaitForRoutesAsync(true, Kept, KeptIpv6, Added);
        await node.WaitForRoutesAsync(false, Obsolete);
        await node.WaitForStatusAsync($"Established 3 {bfdState}");
        Assert.Equal(connection, await GetConnectionAsync(node));
        Assert.False(await HasCountedBfdPacketsAsync(node));
        await node.Speaker.StopAsync();
        await node.WaitForRoutesAsync(false, Kept);
    }

    /// <summary>Counts the packets in both directions. The state is in the first two bits of the second byte.</summary>
    private static Task CountBfdPacketsAsync(RoutedNode node, string stateCondition) => node.RouterNode.RunShellAsync(
        "nft add table inet bfd; nft add counter inet bfd changes; for hook in input output; do "
        + "nft add chain inet bfd on_$hook \"{ type filter hook $hook priority 0; }\"; "
        + $"nft add rule inet bfd on_$hook udp dport 3784 @th,72,2 {stateCondition} counter name changes; done");

    private static async Task<bool> HasCountedBfdPacketsAsync(RoutedNode node) =>
        !(await node.RouterNode.RunAsync("nft list counter inet bfd changes")).Output.Contains("packets 0 ");

    /// <summary>Returns the addresses and ports of the router's only BGP connection.</summary>
    private static async Task<string> GetConnectionAsync(RoutedNode node)
    {
        var (_, output) = await node.RouterNode.RunAsync("ss -Htn state established");
        return Assert.Single(BgpConnectionRegex().Matches(output)).Value;
    }

    [GeneratedRegex(@"\S+:179 +\S+|\S+:\d+ +\S+:179\b")]
    private static partial Regex BgpConnectionRegex();
}
