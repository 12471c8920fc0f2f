using System.Net;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Filters.Content;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests the arithmetic of the proxy's capacity limits.</summary>
public sealed class CapacityTests
{
    private const int Capacity = 1_000;

    [Theory]
    [InlineData(false, false, 667)]
    [InlineData(false, true, 800)]
    [InlineData(true, true, 889)]
    public void One_namespace_cannot_fill_the_capacity(bool hasManyBackends, bool hasManyClients, int expected)
    {
        var limiter = new RequestLimiter(Capacity);
        var admitted = Enumerable.Range(1, 2 * Capacity).Count(request =>
        {
            var backend = hasManyBackends ? $"{request}" : "a";
            var client = new IPAddress(hasManyClients ? request : 1);
            return limiter.TryAcquire("noisy/a", backend, client, 1, out _);
        });
        Assert.InRange(admitted, expected - 5, expected + 5);
        Assert.True(limiter.TryAcquire("quiet/a", "b", IPAddress.Loopback, 1, out _));
    }

    [Fact]
    public void One_IPv6_prefix_cannot_fill_the_capacity_across_namespaces()
    {
        var limiter = new RequestLimiter(Capacity);
        var admitted = Enumerable.Range(1, 2 * Capacity)
            .Count(i => limiter.TryAcquire($"{i}/a", "a", GetKey($"2001:db8::{i}:0:0:1"), 1, out _));
        Assert.InRange(admitted, 795, 805);
        Assert.True(limiter.TryAcquire("1/a", "a", GetKey("2001:db8:0:1::1"), 1, out _));

        static IPAddress GetKey(string address) => new ClientAddress(IPAddress.Parse(address)).Key;
    }

    /// <summary>The sizes are those of requests and of encoders with the chart's default memory limit.</summary>
    [Theory]
    [InlineData(192, MemoryCosts.Request)]
    [InlineData(48, BodyEncoder.MemoryBytes)]
    public void Client_that_uses_several_namespaces_cannot_lock_out_the_other_clients_of_a_site(
        long capacityMebibytes, int bytes)
    {
        var limiter = new RequestLimiter(capacityMebibytes * 1024 * 1024);
        var attacker = IPAddress.Parse("192.0.2.1");
        foreach (var owner in (string[])["victim/www", "a/www", "b/www", "c/www", "d/www"])
        {
            while (limiter.TryAcquire(owner, "web", attacker, bytes, out _))
                continue;
        }

        Assert.True(limiter.TryAcquire("victim/www", "web", IPAddress.Loopback, bytes, out _));
        Assert.True(limiter.TryAcquire("quiet/www", "web", IPAddress.Parse("192.0.2.2"), bytes, out _));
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
