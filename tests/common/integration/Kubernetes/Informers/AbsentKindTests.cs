using Clarion.Api;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>
/// Verifies how informers poll for a missing CRD. They must poll rarely enough for a thousand nodes, but still notice a
/// new CRD quickly.
/// </summary>
public sealed class AbsentKindTests : IAsyncDisposable
{
    private const int WatchFailedEventId = 1010;

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();
    private readonly CapturingLogger log = new();
    private readonly CancellationTokenSource stop = new();

    /// <summary>Produces the same sequence as the client's jitter.</summary>
    private readonly Jitter expectedJitter = new(1);
    private readonly KubernetesClient client;
    private Task runTask = Task.CompletedTask;

    public AbsentKindTests() => client = server.CreateClient(time);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Informer_logs_a_missing_CRD_once_and_retries_with_exponential_backoff()
    {
        int[] backoffSeconds = [1, 2, 4, 8, 10, 10];
        foreach (var _ in backoffSeconds)
            server.Then(404, "404 page not found");
        var informer = new Informer<IPAddressPool>(client, Kinds.IPAddressPool, InformerScope.All, time, log);
        runTask = informer.RunAsync(stop.Token);
        foreach (var seconds in backoffSeconds)
            time.Advance(await WaitForBackoffAsync(seconds));
        Assert.False(informer.IsSynced);
        Assert.Contains(
            "install the CustomResourceDefinition ipaddresspools.metallb.io",
            informer.ErrorMessage,
            StringComparison.Ordinal);
        var message = Assert.Single(log.GetMessages(WatchFailedEventId));
        Assert.StartsWith(
            "Cannot watch ipaddresspools.metallb.io, retrying: cannot watch ipaddresspools (metallb.io)",
            message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiting_informers_retry_immediately_when_another_CRD_appears()
    {
        for (var request = 0; request < 4; request++)
            server.Then(404, "404 page not found");
        var pools = new Informer<IPAddressPool>(client, Kinds.IPAddressPool, InformerScope.All, time, log);
        runTask = pools.RunAsync(stop.Token);
        time.Advance(await WaitForBackoffAsync(1));
        time.Advance(await WaitForBackoffAsync(2));
        await WaitForBackoffAsync(4);

        server.Then(new ScriptedStream().WriteInitialEventsEnd(4)).Then(new ScriptedStream().WriteInitialEventsEnd(4));
        var advertisements = new Informer<L2Advertisement>(client, Kinds.L2Advertisement, InformerScope.All, time, log);
        runTask = Task.WhenAll(runTask, advertisements.RunAsync(stop.Token));
        time.Advance(await WaitForBackoffAsync(1));
        await advertisements.WaitForSyncAsync(Cancellation);
        await pools.WaitForSyncAsync(Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await runTask;
        stop.Dispose();
        await client.DisposeAsync();
        server.Dispose();
        log.Dispose();
    }

    /// <summary>
    /// Waits until a request has failed and the informer has started its backoff of <c>maxSeconds</c> minus jitter.
    /// Returns how far to advance the clock.
    /// </summary>
    private async Task<TimeSpan> WaitForBackoffAsync(int maxSeconds)
    {
        await server.WaitForRequestAsync(Cancellation);
        expectedJitter.Next();
        var backoff = TimeSpan.FromSeconds(maxSeconds) * (1 - (expectedJitter.Next() / 2));
        // The clock must stop exactly at the timer, because the next backoff can start before Advance returns.
        var wholeMilliseconds = TimeSpan.FromMilliseconds((long)backoff.TotalMilliseconds);
        await time.WaitForTimerAsync(span => span == wholeMilliseconds, Cancellation);
        return wholeMilliseconds;
    }
}
