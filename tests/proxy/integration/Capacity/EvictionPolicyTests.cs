using System.Net;
using Clarion.Proxy.Capacity;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests the order in which the holders of a full budget are evicted.</summary>
public sealed class EvictionPolicyTests
{
    [Fact]
    public void Waiting_holders_are_evicted_before_the_streams_of_the_same_client()
    {
        var streams = Create(70, HolderState.Established, "a/www", client: 1);
        var waiting = Create(30, HolderState.WaitingForClient, "a/www", client: 1);

        AssertVictims(10, waiting, EvictionPolicy.Choose([.. streams, .. waiting], 10));
    }

    [Fact]
    public void Newcomer_evicts_neither_streams_nor_the_last_waiting_holders()
    {
        var streams = Create(100, HolderState.Established, "a/www");
        var busy = Create(45, HolderState.Busy, "a/www");
        var waiting = Create(15, HolderState.WaitingForClient, "b/www");

        AssertVictims(5, waiting, EvictionPolicy.ChooseWaiting([.. streams, .. busy, .. waiting], 50));
    }

    [Fact]
    public void Hung_backend_displaces_only_stalled_transfers_of_other_namespaces()
    {
        var hung = Create(100, HolderState.Busy, "a/www", delaySeconds: 50);
        var working = Create(45, HolderState.WaitingForClient, "b/www");
        var stalled = Create(15, HolderState.WaitingForClient, "b/www", delaySeconds: 9);
        var newcomer = new Newcomer("a", NamespaceShare: 0.6, ClientShare: 0);

        AssertVictims(5, stalled, EvictionPolicy.ChooseFor(newcomer, [.. hung, .. working, .. stalled], 50));
    }

    [Fact]
    public void Slowest_transfers_of_the_largest_holder_are_evicted_first()
    {
        var small = Create(10, HolderState.WaitingForClient, "a/www", delaySeconds: 50);
        var fast = Create(20, HolderState.WaitingForClient, "b/www", delaySeconds: 1);
        var slow = Create(20, HolderState.WaitingForClient, "b/www", delaySeconds: 9);

        AssertVictims(10, slow, EvictionPolicy.ChooseWaiting([.. small, .. fast, .. slow], 10));
    }

    [Fact]
    public void Burst_of_new_connections_is_kept_while_slower_holders_are_spread_over_many_sites()
    {
        var burst = Create(40, HolderState.WaitingForClient, "a/front");
        var stalled = Enumerable.Range(0, 12)
            .SelectMany(site => Create(5, HolderState.WaitingForClient, $"n{site}/www", delaySeconds: 1)).ToList();

        AssertVictims(10, stalled, EvictionPolicy.Choose([.. burst, .. stalled], 10));
    }

    [Fact]
    public void Handshake_behind_a_tunnel_is_kept_although_a_flood_of_rejected_connections_is_newer()
    {
        var streams = Create(1_200, HolderState.Established, "a/www", client: 1);
        var visitors = Create(4, HolderState.WaitingForClient, "shared/front", client: 1, delaySeconds: 2);
        var flood = Enumerable.Range(0, 4)
            .SelectMany(site => Create(20, HolderState.WaitingForClient, $"n{site}/www", client: 1, delaySeconds: 1))
            .ToList();
        var newest = Create(50, HolderState.WaitingForClient, "n0/www", client: 1);

        AssertVictims(42, flood, EvictionPolicy.Choose([.. streams, .. visitors, .. flood, .. newest], 42));
    }

    [Fact]
    public void Small_group_is_spared_even_if_most_of_the_tier_is_evicted()
    {
        var attack = Enumerable.Range(1, 12).SelectMany(site =>
            Create(2 * site, HolderState.WaitingForClient, $"n{site}/www", client: site, delaySeconds: site)).ToList();
        var visitor = Create(1, HolderState.WaitingForClient, "b/www", client: 999, delaySeconds: 60);

        AssertVictims(120, attack, EvictionPolicy.Choose([.. attack, .. visitor], 120));
    }

    [Fact]
    public void Office_behind_NAT_is_kept_while_the_clients_of_a_distributed_attack_are_slower()
    {
        var office = Create(30, HolderState.WaitingForClient, "a/www", client: 9_999, delaySeconds: 5);
        var slow = Create(970, HolderState.WaitingForClient, "a/www", delaySeconds: 9);
        var fast = Create(1_000, HolderState.WaitingForClient, "a/www");

        AssertVictims(62, slow, EvictionPolicy.Choose([.. office, .. slow, .. fast], 62));
    }

    [Fact]
    public void Stalled_backend_of_many_clients_is_blamed_instead_of_the_largest_client()
    {
        var stalled = Create(700, HolderState.Busy, "a/www", delaySeconds: 5);
        var longPolls = Create(200, HolderState.Busy, "b/www", client: 999, delaySeconds: 60);

        AssertVictims(28, stalled, EvictionPolicy.Choose([.. stalled, .. longPolls], 28));
    }

    [Fact]
    public void Client_that_attacks_many_sites_is_blamed_instead_of_the_largest_site()
    {
        var attack = Enumerable.Range(0, 12)
            .SelectMany(site => Create(60, HolderState.Busy, $"n{site}/www", client: 999, delaySeconds: 5)).ToList();
        var longPolls = Create(200, HolderState.Busy, "b/www", delaySeconds: 60);

        AssertVictims(28, attack, EvictionPolicy.Choose([.. attack, .. longPolls], 28));
    }

    [Fact]
    public void Visitor_of_a_full_site_displaces_the_idlest_streams_of_its_largest_client()
    {
        var users = Create(300, HolderState.Established, "a/www", delaySeconds: 900);
        var active = Create(100, HolderState.Established, "a/www", client: 999);
        var idle = Create(100, HolderState.Established, "a/www", client: 999, delaySeconds: 60);
        var visitor = new Newcomer("a", NamespaceShare: 0.8, ClientShare: 0);

        AssertVictims(16, idle, EvictionPolicy.ChooseFor(visitor, [.. users, .. active, .. idle], 16));
    }

    [Fact]
    public void Streams_are_safe_from_large_clients_and_other_namespaces_and_behind_a_trusted_proxy()
    {
        var streams = Create(500, HolderState.Established, "a/www", client: 999);
        var visitor = new Newcomer("a", NamespaceShare: 0.8, ClientShare: 0);

        Assert.Empty(EvictionPolicy.ChooseFor(visitor with { ClientShare = 0.1 }, streams, 16));
        Assert.Empty(EvictionPolicy.ChooseFor(visitor with { Namespace = "b" }, streams, 16));
        Assert.Empty(EvictionPolicy.ChooseFor(visitor, streams.ConvertAll(s => s with { IsTrustedProxy = true }), 16));
        Assert.Empty(EvictionPolicy.ChooseFor(visitor, Create(500, HolderState.Established, "a/www"), 16));
    }

    [Fact]
    public void Streams_that_have_grown_displace_neither_new_clients_nor_small_streams()
    {
        var site = Create(60, HolderState.Established, "quiet/www");
        var grown = Create(6, HolderState.Established, "noisy/www").ConvertAll(holder => holder with { Size = 5 });
        var waiting = Create(5, HolderState.WaitingForClient, "a/front");
        var busy = Create(5, HolderState.Busy, "a/www");

        AssertVictims(2, grown, EvictionPolicy.Choose([.. site, .. grown, .. waiting, .. busy], 10));
    }

    [Theory]
    [InlineData(1, 9_990)]
    [InlineData(2_000, 0)]
    public void Trickle_after_a_fast_start_counts_as_delay(int bytesPerSecond, int delayMillis)
    {
        var time = new ManualTime();
        var transfer = new ClientTransfer(time, time.GetTimestamp());
        transfer.OnTransferred(1_000_000);

        for (var second = 0; second < 10; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            transfer.OnTransferred(bytesPerSecond);
        }

        Assert.Equal(TimeSpan.FromMilliseconds(delayMillis), transfer.Delay);
    }

    /// <param name="client">The address of all holders, or null to give each a different one.</param>
    private static List<Holder> Create(
        int count, HolderState state, string owner, int? client = null, int delaySeconds = 0) =>
    [
        .. Enumerable.Range(1, count).Select(i => new Holder(
            new IPAddress(client ?? i), owner, state, Size: 1, TimeSpan.FromSeconds(delaySeconds),
            () => Assert.Fail($"Choosing holder {i} must not evict it."))),
    ];

    private static void AssertVictims(int count, List<Holder> expectedGroup, List<Holder> victims)
    {
        Assert.Equal(count, victims.Count);
        Assert.Empty(victims.Except(expectedGroup));
    }
}
