using Clarion.Api;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>How informers wait for CRDs: seldom enough for a thousand nodes, and yet there soon.</summary>
public sealed class AbsentKindTests : IAsyncDisposable
{
    private const int NotFollowing = 1010;

    /// <summary>Delays are cut to whole milliseconds.</summary>
    private static readonly TimeSpan Grain = TimeSpan.FromMilliseconds(1);

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();
    private readonly LogRecord log = new();
    private readonly CancellationTokenSource stop = new();

    /// <summary>The same as the client's.</summary>
    private readonly Jitter expectedJitter = new(1);
    private readonly KubernetesClient client;
    private Task running = Task.CompletedTask;

    public AbsentKindTests() => client = server.Client(time);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_kind_that_is_not_installed_is_said_once_and_asked_for_ever_more_seldom()
    {
        int[] waits = [1, 2, 4, 8, 10, 10];
        foreach (var _ in waits)
            server.Then(404, "404 page not found");
        var informer = new Informer<IPAddressPool>(client, Kinds.IPAddressPool, InformerScope.All, time, log);
        running = informer.RunAsync(stop.Token);
        foreach (var seconds in waits)
            time.Advance(await AbsentAsync(seconds));
        Assert.False(informer.IsSynced);
        Assert.Contains(
            "install the CustomResourceDefinition ipaddresspools.metallb.io",
            informer.Problem,
            StringComparison.Ordinal);
        var said = Assert.Single(log.Texts(NotFollowing));
        Assert.StartsWith(
            "Cannot watch ipaddresspools.metallb.io, retrying: cannot watch ipaddresspools (metallb.io)",
            said,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_kind_that_comes_brings_those_that_are_waited_for_at_once()
    {
        for (var request = 0; request < 4; request++)
            server.Then(404, "404 page not found");
        var pools = new Informer<IPAddressPool>(client, Kinds.IPAddressPool, InformerScope.All, time, log);
        running = pools.RunAsync(stop.Token);
        time.Advance(await AbsentAsync(1));
        time.Advance(await AbsentAsync(2));
        await AbsentAsync(4);

        server.Then(new ScriptedStream().InitialEnd(4)).Then(new ScriptedStream().InitialEnd(4));
        var others = new Informer<L2Advertisement>(client, Kinds.L2Advertisement, InformerScope.All, time, log);
        running = Task.WhenAll(running, others.RunAsync(stop.Token));
        time.Advance(await AbsentAsync(1));
        await others.WaitForSyncAsync(Cancel);
        await pools.WaitForSyncAsync(Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await running;
        stop.Dispose();
        await client.DisposeAsync();
        server.Dispose();
        log.Dispose();
    }

    /// <summary>Waits until a kind was asked for in vain, and will be again after so long, less jitter.</summary>
    private async Task<TimeSpan> AbsentAsync(int secondsMax)
    {
        await server.ArrivedAsync(Cancel);
        expectedJitter.Next();
        var wait = TimeSpan.FromSeconds(secondsMax) * (1 - (expectedJitter.Next() / 2));
        // The wait may have begun while the clock was still being moved, by up to two grains.
        await time.WhenWaitingForAsync(span => (span - wait).Duration() < 3 * Grain, Cancel);
        return wait + Grain;
    }
}
