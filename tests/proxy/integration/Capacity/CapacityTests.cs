using System.Net;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Filters.Content;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests the arithmetic of the proxy's capacity limits.</summary>
public sealed class CapacityTests
{
    private const int Capacity = 1_000;

    [Theory]
    [InlineData(false, false, 708)]
    [InlineData(false, true, 825)]
    [InlineData(true, true, 903)]
    public void One_namespace_cannot_fill_the_capacity(bool hasManyBackends, bool hasManyClients, int expected)
    {
        var quota = new Quota(Capacity);
        var admitted = Enumerable.Range(1, 2 * Capacity).Count(request =>
        {
            var backend = hasManyBackends ? $"{request}" : "a";
            var client = new IPAddress(hasManyClients ? request : 1);
            return quota.TryAcquire("noisy/a", backend, client, 1, out _);
        });
        Assert.InRange(admitted, expected - 5, expected + 5);
        Assert.True(quota.TryAcquire("quiet/a", "b", IPAddress.Loopback, 1, out _));
    }

    [Fact]
    public void One_IPv6_prefix_cannot_fill_the_capacity_across_namespaces()
    {
        var quota = new Quota(Capacity);
        var admitted = Enumerable.Range(1, 2 * Capacity)
            .Count(i => quota.TryAcquire($"{i}/a", "a", GetKey($"2001:db8::{i}:0:0:1"), 1, out _));
        Assert.InRange(admitted, 820, 830);
        Assert.True(quota.TryAcquire("1/a", "a", GetKey("2001:db8:0:1::1"), 1, out _));

        static IPAddress GetKey(string address) => new ClientAddress(IPAddress.Parse(address)).Key;
    }

    /// <summary>The sizes are those of requests and of encoders with the chart's default memory limit.</summary>
    [Theory]
    [InlineData(192, MemoryCosts.Request)]
    [InlineData(48, BodyEncoder.MemoryBytes)]
    public void Client_that_uses_several_namespaces_cannot_lock_out_the_other_clients_of_a_site(
        long capacityMebibytes, int bytes)
    {
        var quota = new Quota(capacityMebibytes * 1024 * 1024);
        var attacker = IPAddress.Parse("192.0.2.1");
        foreach (var owner in (string[])["victim/www", "a/www", "b/www", "c/www", "d/www"])
        {
            while (quota.TryAcquire(owner, "web", attacker, bytes, out _))
                continue;
        }

        Assert.True(quota.TryAcquire("victim/www", "web", IPAddress.Loopback, bytes, out _));
        Assert.True(quota.TryAcquire("quiet/www", "web", IPAddress.Parse("192.0.2.2"), bytes, out _));
    }

    [Fact]
    public void One_address_gets_almost_as_much_capacity_as_sixteen()
    {
        Assert.InRange(CountAdmitted(addresses: 1), CountAdmitted(addresses: 16) * 0.85, Capacity);
        Assert.InRange(CountAdmitted(addresses: 1, isTrustedProxy: true), CountAdmitted(addresses: 16), Capacity);

        static int CountAdmitted(int addresses, bool isTrustedProxy = false)
        {
            var quota = new Quota(Capacity);
            return Enumerable.Range(0, Capacity).Count(i => quota.TryAcquire(
                "a/www", "web", new IPAddress(i % addresses), 1, out _, isTrustedProxy: isTrustedProxy));
        }
    }

    [Fact]
    public void Concurrent_permits_return_all_capacity_and_all_shares()
    {
        var quota = new Quota(Capacity);
        var expected = FillAndRelease();

        Parallel.For(0, 200, _ => FillAndRelease());

        Assert.Equal(0, quota.Used);
        Assert.Equal(expected, FillAndRelease());

        int FillAndRelease()
        {
            var permits = new List<Quota.Permit>();
            while (quota.TryAcquire("a/www", "web", IPAddress.Loopback, 1, out var permit))
                permits.Add(permit);
            permits.ForEach(permit => permit.Dispose());
            return permits.Count;
        }
    }

    [Fact]
    public async Task Canceled_and_failed_tasks_return_their_places_in_the_queue()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var queue = new NamespaceQueue(slotsPerNamespace: 1, totalSlots: 1, maxWaiting: 1);
        var result = new TaskCompletionSource<int>();
        using var abortSource = new CancellationTokenSource();
        var running = queue.RunAsync("a", () => result.Task, cancellation);
        var canceled = queue.RunAsync("a", () => Task.FromResult(1), abortSource.Token);
        Assert.Null(await queue.RunAsync("a", () => Task.FromResult(2), cancellation));

        await abortSource.CancelAsync();
        Assert.Null(await canceled);
        var next = queue.RunAsync("a", () => Task.FromResult(3), cancellation);
        result.SetException(new IOException());

        await Assert.ThrowsAsync<IOException>(() => running);
        Assert.Equal(3, await next);
    }

    [Fact]
    public void Counter_keeps_a_small_change_on_its_core_and_bounds_the_error()
    {
        const int Limit = 192 << 20;
        const int Total = 10_000 * MemoryCosts.Request;
        var counter = new PerCoreCounter(Limit);
        counter.Add(MemoryCosts.Request);
        Assert.Equal(0, counter.Estimate);

        Parallel.For(1, 10_000, _ => counter.Add(MemoryCosts.Request));

        Assert.Equal(Total, counter.Sum);
        Assert.InRange(counter.Estimate, Total - (Limit / 64), Total);
    }

    [Fact]
    public async Task Eviction_continues_while_the_statistics_file_cannot_be_opened()
    {
        await using var lockedFile = new FileStream(
            Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, bufferSize: 0,
            FileOptions.DeleteOnClose);
        var evicted = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var budget = new MemoryBudget(1_600, bytes => evicted.TrySetResult(bytes), lockedFile.Name);
        budget.Charge(2_000);
        Assert.Equal(1_500, await evicted.Task.WaitAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(new long[] { 40, 120, 121, 50, 120, 121 }, "..x..x")]
    [InlineData(new long[] { 150, 150, 160, 161, 140, 151 }, "x..x.x")]
    public void Garbage_is_collected_once_it_could_displace_the_budget(long[] mebibytes, string collections)
    {
        var limit = new GarbageLimit(availableBytes: 240 << 20, budgetBytes: 80 << 20);
        var results = mebibytes.Select(size => limit.IsCollectionDue(size << 20) ? 'x' : '.');
        Assert.Equal(collections, string.Concat(results));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(130, 20)]
    [InlineData(230, 40)]
    public void Memory_that_survives_a_collection_takes_up_to_half_of_the_budget(long mebibytes, long reduction)
    {
        var limit = new GarbageLimit(availableBytes: 240 << 20, budgetBytes: 80 << 20);
        Assert.True(limit.IsCollectionDue(235 << 20));
        Assert.False(limit.IsCollectionDue(mebibytes << 20));
        Assert.Equal(reduction << 20, limit.BudgetReductionBytes);

        // New garbage must not shrink the budget further, because streams were admitted against it.
        Assert.False(limit.IsCollectionDue((mebibytes + 10) << 20));
        Assert.Equal(reduction << 20, limit.BudgetReductionBytes);
    }

    [Fact]
    public async Task New_connections_cause_a_sample_although_the_charges_do_not_grow()
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "sock 2000\n", TestContext.Current.CancellationToken);
            var evicted = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
            using var budget = new MemoryBudget(1_600, bytes => evicted.TrySetResult(bytes), file);
            for (var i = 0; i < 16; i++)
                budget.OnAccepted();
            await evicted.Task.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Socket_buffers_of_the_cgroup_count_toward_the_memory_budget()
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "anon 5000\nsock 1500\n", TestContext.Current.CancellationToken);
            var evicted = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
            using var budget = new MemoryBudget(1_600, bytes => evicted.TrySetResult(bytes), file);
            budget.Charge(500);
            // The limit without the headroom is 1,500, and the charges are a quarter of the total.
            Assert.Equal(375, await evicted.Task.WaitAsync(TestContext.Current.CancellationToken));
        }
        finally
        {
            File.Delete(file);
        }
    }
}
