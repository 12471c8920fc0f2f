namespace Clarion.Tests.Network.Bgp;

/// <summary>Tests what each router does with a node's route after a crash, with and without graceful restart.</summary>
public sealed class GracefulRestartTests
{
    private const string Route = "203.0.113.1";

    /// <summary>Overrides the short <c>connectTime</c> of <see cref="RoutedNode"/>.</summary>
    private const string Defaults = """, "connectTime": null""";

    private const string GracefulRestart = Defaults + """, "enableGracefulRestart": true""";

    private static readonly string[] Daemons = ["frr", "bird", "gobgp", "openbgpd"];

    public static TheoryData<string> Routers => [.. Daemons];

    /// <summary>Some routers reject a static neighbor for a few seconds after its session has ended.</summary>
    public static MatrixTheoryData<string, bool> RoutersAndNeighborKinds => new(Daemons, [false, true]);

    [Theory]
    [MemberData(nameof(RoutersAndNeighborKinds))]
    public async Task Graceful_restart_keeps_the_route_after_a_crash_and_not_after_a_shutdown(
        string router, bool isStaticNeighbor)
    {
        await using var node =
            await StartAsync(router, GracefulRestart, isStaticNeighbor ? [RoutedNode.StaticNeighbor] : []);

        await node.AssertRouteStaysAsync(Route, async () =>
        {
            await node.ReplaceSpeakerAsync(GracefulRestart, $"routes {Route}/32");
            await node.WaitForStatusAsync("Established 1");
        });

        await node.Speaker.StopAsync();
        await node.WaitForRoutesAsync(false, Route);
    }

    [Theory]
    [MemberData(nameof(Routers))]
    public async Task Graceful_restart_keeps_the_route_when_the_hold_time_changes(string router)
    {
        await using var node = await StartAsync(router, GracefulRestart);

        await node.AssertRouteStaysAsync(Route, async () =>
        {
            await node.EditPeerAsync(GracefulRestart + """, "holdTime": "9s" """);
            await node.WaitForViewAsync("\"holdTimeSeconds\":9,");
            await node.WaitForStatusAsync("Established 1");
        });
    }

    [Theory]
    [MemberData(nameof(Routers))]
    public async Task Route_is_removed_by_default_when_the_speaker_is_killed(string router)
    {
        await using var node = await StartAsync(router, Defaults);

        await node.ReplaceSpeakerAsync(Defaults + """, "peerPort": 1""");

        await node.WaitForRoutesAsync(false, Route);
    }

    [Theory]
    [MemberData(nameof(Routers))]
    public async Task Route_is_removed_by_default_after_the_hold_time_when_the_node_loses_power(string router)
    {
        await using var node = await StartAsync(router, Defaults + """, "holdTime": "6s" """);

        // The link stays up, as it does behind a switch.
        await node.Node.RunShellAsync(
            "nft 'add table inet off; add chain inet off in { type filter hook input priority 0; policy drop; }; "
            + "add chain inet off out { type filter hook output priority 0; policy drop; }'");

        await node.WaitForRoutesAsync(false, Route);
    }

    private static async Task<RoutedNode> StartAsync(string router, string spec, params string[] options)
    {
        var node = await RoutedNode.StartAsync(router, options, spec);
        await node.Speaker.WriteLineAsync($"routes {Route}/32");
        await node.WaitForRoutesAsync(true, Route);
        return node;
    }
}
