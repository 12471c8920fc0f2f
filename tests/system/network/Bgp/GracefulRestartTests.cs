using Clarion.Primitives;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Bgp;

/// <summary>
/// Tests how the default graceful restart affects a node's route on each router. The tests print the durations that
/// docs/concepts/bgp.md quotes.
/// </summary>
public sealed class GracefulRestartTests
{
    private const string Route = "203.0.113.1";

    /// <summary>Overrides the short <c>connectTime</c> of <see cref="RoutedNode"/>.</summary>
    private const string Defaults = """, "connectTime": null""";

    private const string ShortHoldTime = Defaults + """, "holdTime": "9s" """;

    private static readonly string[] Daemons = ["frr", "bird", "gobgp", "openbgpd"];

    /// <summary>The timeout is shorter than the default hold time and than a restart time of 120 s.</summary>
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(60);

    public static TheoryData<string> Routers => [.. Daemons];

    /// <summary>Some routers reject a static neighbor for a few seconds after its session has ended.</summary>
    public static MatrixTheoryData<string, bool> RoutersAndNeighborKinds => new(Daemons, [false, true]);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(RoutersAndNeighborKinds))]
    public async Task Route_stays_while_the_speaker_is_replaced_and_is_removed_when_it_leaves(
        string router, bool isStaticNeighbor)
    {
        await using var node = await StartAsync(router, Defaults, isStaticNeighbor ? [RoutedNode.StaticNeighbor] : []);

        await AssertRouteStaysAsync(node, "Upgrade: the session returned", async () =>
        {
            await node.Speaker.WriteLineAsync("restart");
            await node.Speaker.StopAsync();
            await node.ReplaceSpeakerAsync(Defaults, $"routes {Route}/32");
            await node.WaitForStatusAsync("Established 1");
        });

        await node.Speaker.StopAsync();
        var duration = await MeasureRemovalAsync(node, "Shutdown");
        Assert.True(duration < TimeSpan.FromSeconds(10), "the router waited for the restart time");
    }

    [Theory]
    [MemberData(nameof(Routers))]
    public async Task Lowered_hold_time_keeps_the_route_and_applies_when_the_node_loses_power(string router)
    {
        await using var node = await StartAsync(router);

        await AssertRouteStaysAsync(node, "Edit: the session returned", async () =>
        {
            await node.EditPeerAsync(ShortHoldTime);
            await node.WaitForViewAsync("\"holdTimeSeconds\":9,");
            await node.WaitForStatusAsync("Established 1");
        });

        await MeasurePowerLossAsync(node);
    }

    [Theory]
    [MemberData(nameof(Routers))]
    public async Task Route_is_removed_when_a_node_without_graceful_restart_loses_power(string router)
    {
        await using var node = await StartAsync(router, $"""{ShortHoldTime}, "enableGracefulRestart": false""");

        await MeasurePowerLossAsync(node);
    }

    [Theory]
    [MemberData(nameof(Routers))]
    public async Task Route_is_removed_when_no_speaker_returns_within_the_restart_time(string router)
    {
        await using var node = await StartAsync(router);

        await node.Speaker.WriteLineAsync("restart");
        await node.Speaker.StopAsync();

        Assert.True(await HasRouteAsync(node));
        await MeasureRemovalAsync(node, "No successor");
    }

    private static async Task<RoutedNode> StartAsync(string router, string spec = Defaults, params string[] options)
    {
        var node = await RoutedNode.StartAsync(router, options, spec);
        await node.Speaker.WriteLineAsync($"routes {Route}/32");
        await node.WaitForRoutesAsync(true, Route);
        return node;
    }

    private static async Task<bool> HasRouteAsync(RoutedNode node) =>
        (await node.Router.ShowRoutesAsync(Cancellation)).Contains(Route, StringComparison.Ordinal);

    /// <summary>Reads the router's table continuously while an action runs, and once afterward.</summary>
    private static async Task AssertRouteStaysAsync(RoutedNode node, string label, Func<Task> action)
    {
        var start = Instant.Now(TimeProvider.System);
        var running = action();
        var hasStayed = true;
        while (!running.IsCompleted)
            hasStayed &= await HasRouteAsync(node);
        await running;
        PrintDuration(label, start);
        Assert.True(hasStayed && await HasRouteAsync(node), "the router dropped the route");
    }

    /// <summary>Drops all of the node's packets. The link stays up, as it does behind a switch.</summary>
    private static async Task MeasurePowerLossAsync(RoutedNode node)
    {
        await node.Node.RunShellAsync(
            "nft 'add table inet off; add chain inet off in { type filter hook input priority 0; policy drop; }; "
            + "add chain inet off out { type filter hook output priority 0; policy drop; }'");
        await MeasureRemovalAsync(node, "Power loss");
    }

    private static async Task<TimeSpan> MeasureRemovalAsync(RoutedNode node, string label)
    {
        var start = Instant.Now(TimeProvider.System);
        await Eventually.WaitUntilAsync(
            "the router has removed the route", RemovalTimeout, async _ => !await HasRouteAsync(node), Cancellation);
        return PrintDuration($"{label}: the route was removed", start);
    }

    private static TimeSpan PrintDuration(string label, Instant start)
    {
        var duration = Instant.Now(TimeProvider.System) - start;
        TestContext.Current.TestOutputHelper!.WriteLine($"{label} after {duration.TotalSeconds:F1} s");
        return duration;
    }
}
