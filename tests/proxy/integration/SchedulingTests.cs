using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Cpu;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Listeners;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests which work leaves the socket threads, and the order in which it then runs.</summary>
public sealed class SchedulingTests : IDisposable
{
    private static readonly long TicksPerMillisecond = TimeProvider.System.TimestampFrequency / 1_000;

    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly MemoryBudget budget = new(long.MaxValue / 2, _ => { }, null);
    private readonly Pipe pipe = new();
    private readonly LagMonitor lag;
    private readonly CpuAccount account;
    private Task nextProbe = Task.CompletedTask;

    public SchedulingTests()
    {
        lag = new LagMonitor(() => nextProbe);
        // Accounts are shared by the whole process, so each test uses a different Gateway name.
        account = new CpuAccount($"test/{TestContext.Current.Test!.UniqueID}", IPAddress.Loopback, lag);
    }

    /// <summary>A time whose effects last however slowly the test runs.</summary>
    private static long InOneHour => TimeProvider.System.GetTimestamp() + (3_600_000 * TicksPerMillisecond);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static bool IsOnSchedulerThread => Thread.CurrentThread.Name == "Fair scheduler";

    public void Dispose()
    {
        socket.Dispose();
        budget.Dispose();
    }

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

    [Fact]
    public void Client_is_busy_only_while_it_uses_more_than_a_quarter_of_a_core()
    {
        // Start in the future, when the charges of other accounts in the same bucket have drained.
        var now = TimeProvider.System.GetTimestamp() + (36_000_000 * TicksPerMillisecond);
        UseOneMillisecond(periodMillis: 5);
        Assert.False(account.IsBusy(now));

        UseOneMillisecond(periodMillis: 1);
        Assert.True(account.IsBusy(now));
        Assert.False(account.IsBusy(now + (1_000 * TicksPerMillisecond)));

        void UseOneMillisecond(int periodMillis)
        {
            for (var i = 0; i < 1_000; i++)
            {
                now += periodMillis * TicksPerMillisecond;
                account.Add(TicksPerMillisecond, now);
            }
        }
    }

    [Fact]
    public async Task Loop_whose_reads_complete_immediately_moves_to_the_scheduler()
    {
        var pacer = new ReadPacer();
        for (var i = 1; i < ReadPacer.ReadsPerTurn; i++)
            Assert.True(pacer.PaceAsync(ValueTask.FromResult(i)).AsTask().IsCompleted);

        await AssertReachesSchedulerAsync(async () => await pacer.PaceAsync(ValueTask.FromResult(0)));
    }

    [Fact]
    public Task Every_read_of_a_TLS_handshake_moves_to_the_scheduler() => AssertReachesSchedulerAsync(
        async () => await new ReadPacer { IsInTlsHandshake = true }.PaceAsync(ValueTask.FromResult(0)));

    [Fact]
    public async Task Busy_client_takes_no_turns_while_the_proxy_has_spare_capacity()
    {
        var reader = await CreateReaderAsync(CancellationToken.None);
        var delayedReads = 0;

        for (var i = 0; i < 1_000; i++)
        {
            await SwitchToThreadPool();
            account.Add(1, InOneHour);
            var read = ReadAsync(reader);
            delayedReads += read.IsCompleted ? 0 : 1;
            await read;
        }

        await Task.Yield();
        Assert.Equal(0, delayedReads);
    }

    [Fact]
    public async Task Proxy_has_no_spare_capacity_from_a_late_probe_until_the_hold_time_ends()
    {
        await SwitchToThreadPool();
        var start = InOneHour;
        var probe = new TaskCompletionSource();
        nextProbe = probe.Task;

        Assert.True(HasSpareCapacityAt(0));
        Assert.True(HasSpareCapacityAt(19));
        Assert.False(HasSpareCapacityAt(21));
        Assert.False(HasSpareCapacityAt(1_000));
        probe.SetResult();
        Assert.False(HasSpareCapacityAt(1_249));
        Assert.True(HasSpareCapacityAt(1_251));

        bool HasSpareCapacityAt(int millis) => lag.HasSpareCapacity(start + (millis * TicksPerMillisecond));
    }

    [Fact]
    public async Task Thread_that_the_probe_does_not_reach_has_no_spare_capacity()
    {
        using var probe = new ThreadProbe();
        await FairScheduler.Shared.WaitForTurn(null);
        var probing = probe.RunAsync();
        var hasSpareCapacity = lag.HasSpareCapacity(InOneHour);
        await Task.Yield();

        await probing.WaitAsync(Cancellation);
        Assert.False(hasSpareCapacity);
    }

    [Fact]
    public async Task Input_of_a_busy_client_moves_to_the_scheduler_while_the_proxy_lags()
    {
        var reader = await CreateReaderAsync(CancellationToken.None);
        nextProbe = new TaskCompletionSource().Task;
        lag.HasSpareCapacity(InOneHour);
        lag.HasSpareCapacity(InOneHour + (1_000 * TicksPerMillisecond));

        await AssertReachesSchedulerAsync(() =>
        {
            account.Add(1, InOneHour);
            Assert.False(reader.TryRead(out _));
            return ReadAsync(reader);
        });
    }

    [Fact]
    public async Task Handshake_of_a_client_that_has_disconnected_is_not_computed()
    {
        var reader = await CreateReaderAsync(new CancellationToken(canceled: true));
        reader.IsInTlsHandshake = true;

        await Assert.ThrowsAsync<OperationCanceledException>(async () => await reader.ReadAsync(Cancellation));
        // Release the scheduler's thread, which other tests share.
        await Task.Yield();
    }

    private static ConfiguredTaskAwaitable SwitchToThreadPool() =>
        Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>Repeats a read until its continuation runs on a thread of the scheduler.</summary>
    /// <remarks>A turn can end before the caller awaits it. The caller then continues on its own thread.</remarks>
    private static Task AssertReachesSchedulerAsync(Func<Task> read) => Task.Run(
        async () =>
        {
            for (var i = 0; i < 100_000 && !IsOnSchedulerThread; i++)
                await read();
            var hasReachedScheduler = IsOnSchedulerThread;
            // Release the thread, which other tests share.
            await Task.Yield();
            Assert.True(hasReachedScheduler);
        },
        Cancellation);

    private static async Task ReadAsync(PipeReader reader) =>
        reader.AdvanceTo((await reader.ReadAsync(Cancellation)).Buffer.Start);

    private async Task<ScheduledPipeReader> CreateReaderAsync(CancellationToken closed)
    {
        socket.Connect(IPAddress.Loopback, 9);
        await pipe.Writer.WriteAsync(new byte[1], Cancellation);
        var connection = new ClientConnection(socket, budget, (_, _) => { });
        return new ScheduledPipeReader(pipe.Reader, connection, account, closed);
    }
}
