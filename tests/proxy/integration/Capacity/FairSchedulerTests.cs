using System.Net;
using Clarion.Proxy.Capacity;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests the order in which expensive work runs outside the event loops.</summary>
public sealed class FairSchedulerTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public void Namespaces_take_turns_and_so_do_the_clients_of_a_namespace()
    {
        var scheduler = new FairScheduler();
        var order = new List<string>();
        for (var i = 0; i < 100; i++)
            scheduler.Enqueue($"noisy/route-{i}", IPAddress.Loopback, () => order.Add("attacker"));
        scheduler.Enqueue("noisy/route-0", IPAddress.Broadcast, () => order.Add("visitor"));
        scheduler.Enqueue("quiet/site", IPAddress.Loopback, () => order.Add("neighbor"));

        for (var i = 0; i < 102; i++)
            scheduler.Dequeue(out _).Invoke();

        Assert.Equal(["attacker", "neighbor", "visitor", .. Enumerable.Repeat("attacker", 99)], order);
    }

    [Fact]
    public async Task One_client_can_use_every_core_but_not_every_thread()
    {
        var timeout = TimeSpan.FromSeconds(20);
        var cancellation = Cancellation;
        var release = new TaskCompletionSource();
        using var started = new SemaphoreSlim(0);
        using var visited = new SemaphoreSlim(0);
        var cores = Environment.ProcessorCount;
        for (var i = 0; i < 3 * cores; i++)
            FairScheduler.Shared.Enqueue($"namespace-{i}/site", IPAddress.Broadcast, Block);
        try
        {
            await WaitForStartsAsync(cores);
            FairScheduler.Shared.Enqueue($"namespace-{cores}/site", IPAddress.Loopback, () => visited.Release());

            Assert.True(await visited.WaitAsync(timeout, cancellation));
            Assert.Equal(0, started.CurrentCount);
        }
        finally
        {
            release.SetResult();
            await WaitForStartsAsync(2 * cores);
        }

        void Block()
        {
            started.Release();
            ((IAsyncResult)release.Task).AsyncWaitHandle.WaitOne();
        }

        async Task WaitForStartsAsync(int count)
        {
            for (var i = 0; i < count; i++)
                Assert.True(await started.WaitAsync(timeout, cancellation));
        }
    }
}
