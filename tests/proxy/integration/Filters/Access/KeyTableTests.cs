using System.Net;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests the tables of rate limits and connection limits while they are full.</summary>
public sealed class KeyTableTests
{
    private const uint Attacker = 1;

    private readonly ManualTime time = new();

    [Fact]
    public void Invented_keys_neither_reset_a_limit_nor_lock_out_other_networks()
    {
        var budget = new Quota(1_000_000);
        using var buckets = new TokenBuckets(1, TimeSpan.FromHours(1), 1, "a", budget, time);
        Assert.True(buckets.TryTake(new LimitedClient(0, Attacker), out _));
        for (var key = 1u; key < 3 * KeyTable.MaxKeys; key++)
            buckets.TryTake(new LimitedClient(key, Attacker), out _);

        Assert.Equal(KeyTable.MaxKeys, budget.Used);
        Assert.False(buckets.TryTake(new LimitedClient(0, Attacker), out _));
        Assert.False(buckets.TryTake(new LimitedClient(2 * KeyTable.MaxKeys, Attacker), out _));
        var others = Enumerable.Range(100_000, 20).Select(id => new LimitedClient((uint)id, (uint)id)).ToList();
        Assert.InRange(others.Count(client => buckets.TryTake(client, out _)), 10, 20);
        Assert.DoesNotContain(others, client => buckets.TryTake(client, out _));
    }

    [Fact]
    public void Client_gets_no_new_burst_when_the_table_has_room_again()
    {
        var budget = new Quota(1);
        using var buckets = new TokenBuckets(1, TimeSpan.FromHours(1), 1, "a", budget, time);
        Assert.True(budget.TryAcquireSlot("b"));
        Assert.True(buckets.TryTake(new LimitedClient(7, 7), out _));
        budget.ReleaseSlots("b");
        buckets.Sweep();
        Assert.False(buckets.TryTake(new LimitedClient(7, 7), out _));
    }

    [Fact]
    public void Namespace_cannot_take_the_whole_budget()
    {
        var budget = new Quota(100);
        Assert.Equal(50, Enumerable.Range(0, 200).Count(_ => budget.TryAcquireSlot("a")));
        Assert.Equal(25, Enumerable.Range(0, 200).Count(_ => budget.TryAcquireSlot("b")));
    }

    [Fact]
    public void Connection_limit_is_enforced_without_room_in_the_table()
    {
        using var counters = new ConcurrencyCounters("a", new Quota(0));
        var client = new LimitedClient(7, 7);
        var lease = counters.TryAcquire(client, 1);
        counters.Sweep();
        Assert.Null(counters.TryAcquire(client, 1));
        counters.Release(lease!.Value);
        Assert.NotNull(counters.TryAcquire(client, 1));
    }

    [Fact]
    public void Connection_limit_returns_an_entry_when_the_last_connection_of_its_client_ends()
    {
        var budget = new Quota(100);
        using var counters = new ConcurrencyCounters("a", budget);
        var first = counters.TryAcquire(new LimitedClient(7, 7), 2);
        var second = counters.TryAcquire(new LimitedClient(7, 7), 2);
        counters.Release(first!.Value);
        Assert.Equal(1, budget.Used);
        counters.Release(second!.Value);
        Assert.Equal(0, budget.Used);
    }

    [Theory]
    [InlineData("2001:db8::1", "2001:db8:0:ffff::1", true)]
    [InlineData("2001:db8::1", "2001:db8:1::1", false)]
    [InlineData("192.0.2.1", "192.0.2.2", false)]
    public void Clients_share_a_network_only_within_an_IPv6_site(string first, string second, bool isShared)
    {
        Assert.Equal(isShared, GetNetwork(first) == GetNetwork(second));

        static UInt128 GetNetwork(string address) =>
            LimitedClient.FromAddress(new ClientAddress(IPAddress.Parse(address))).Network;
    }

    [Fact]
    public void Full_buckets_and_removed_policies_return_their_entries()
    {
        using var dns = new DnsBackends(time, NullLogger.Instance);
        using var state = new AccessState(new AccessOptions(), dns, time, NullLogger.Instance);
        var rule = new RateLimitRule(1, TimeSpan.FromSeconds(1), 1, new LimitKey());
        var buckets = state.GetTokenBuckets("a/policy", 0, rule);
        buckets.TryTake(new LimitedClient(7, 7), out _);
        Assert.Equal(1, state.LimitKeys.Used);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(0, state.LimitKeys.Used);

        buckets.TryTake(new LimitedClient(7, 7), out _);
        state.RemoveUnused(new Dictionary<string, ProxyPolicy>());
        buckets.TryTake(new LimitedClient(8, 8), out _);
        Assert.Equal(0, state.LimitKeys.Used);
    }
}
