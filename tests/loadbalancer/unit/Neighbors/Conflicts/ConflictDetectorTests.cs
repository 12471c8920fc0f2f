using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

public sealed class ConflictDetectorTests
{
    private static readonly IpAddress Address = TestHosts.ParseIp("10.9.0.200");
    private static readonly MacAddress ExternalHostMac = TestHosts.OtherMac;

    [Fact]
    public void Address_is_free_after_three_unanswered_probes_in_12_ms()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);

        link.Advance(11.9);
        Assert.True(link.GetVerdict(Address).IsPending);
        link.Advance(0.1);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));

        link.Advance(600_000);
        Assert.Equal([(0, Address), (4, Address), (8, Address)], link.Probes);
    }

    [Fact]
    public void Late_probes_get_the_full_reply_timeout_after_a_stall()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);

        link.Stall(20);
        Assert.True(link.GetVerdict(Address).IsPending);
        link.Advance(7.9);
        Assert.True(link.GetVerdict(Address).IsPending);
        link.Advance(0.1);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void Address_is_blocked_until_the_external_host_stops_replying()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = ExternalHostMac;
        link.SetDesired(Address);

        link.Advance(1_200);
        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
        link.Advance(600_000);
        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));

        link.Owners.Remove(Address);
        link.Advance(3_000);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Theory]
    [InlineData("10.8.0.0", true, false, 0)]
    [InlineData("10.8.0.0", false, false, 0)]
    [InlineData("2001:db8::", true, false, 0)]
    [InlineData("10.8.0.0", true, true, 2)]
    public void Many_conflicts_cause_little_traffic_and_end_soon_after_the_release(
        string first, bool areNew, bool ignoresUnicast, int broadcastsPerSecond)
    {
        var link = new SimulatedLink { IgnoresUnicast = ignoresUnicast };
        var start = TestHosts.ParseIp(first);
        IpAddress[] addresses =
            [.. Enumerable.Range(1, 200).Select(i => start with { Value = start.Value + (uint)(2 * i) })];
        foreach (var address in addresses)
            link.Owners[address] = ExternalHostMac;
        link.SetDesired(addresses, areNew ? [] : addresses);
        link.Advance(20_000);
        var initialBroadcasts = link.BroadcastCount;
        link.Probes.Clear();

        link.Advance(1_000_000);

        Assert.InRange(link.Probes.Count, 1, 4_010);
        Assert.InRange(link.BroadcastCount - initialBroadcasts, 0, broadcastsPerSecond * 1_005);
        Assert.Empty(link.DefenseTimes);
        Assert.All(addresses, address => Assert.Equal(ExternalHostMac, link.GetVerdict(address).ConflictingMac));
        link.Owners.Clear();
        link.Advance(10_000);
        Assert.All(addresses, address => Assert.Equal(AddressVerdict.Free, link.GetVerdict(address)));
    }

    [Fact]
    public void Blocked_address_is_allowed_as_soon_as_it_is_no_longer_new()
    {
        var link = new SimulatedLink { IgnoresUnicast = true };
        link.Owners[Address] = ExternalHostMac;
        link.SetDesired(Address);
        link.Advance(60_000);
        Assert.False(link.GetVerdict(Address).IsAllowed);

        link.SetDesired([Address], alreadyAnnounced: [Address]);

        Assert.Equal(new AddressVerdict(true, ExternalHostMac, false), link.GetVerdict(Address));
    }

    [Fact]
    public void Address_becomes_free_when_another_node_stops_replying_during_probing()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = SimulatedLink.NodeMac;
        link.SetDesired(Address);

        link.Advance(30);
        Assert.True(link.GetVerdict(Address).IsPending);
        link.Owners.Remove(Address);
        link.Advance(50);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(500)]
    [InlineData(1_400)]
    [InlineData(8_000)]
    public void Slow_node_never_blocks_an_address(int delayMillis)
    {
        var link = new SimulatedLink();
        link.Owners[Address] = SimulatedLink.NodeMac;
        link.SetDesired(Address);
        link.ReplyDelay = TimeSpan.FromMilliseconds(delayMillis);

        for (var i = 0; i < 3_000; i++)
        {
            link.Advance(10);
            Assert.False(link.GetVerdict(Address) is { ConflictingMac: not null, IsConflictWithNode: false });
        }

        Assert.True(link.GetVerdict(Address).IsAllowed);
    }

    [Fact]
    public void Node_that_keeps_replying_blocks_the_address_for_about_a_second()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = SimulatedLink.NodeMac;
        link.SetDesired(Address);

        link.Advance(990);
        Assert.True(link.GetVerdict(Address).IsPending);
        link.Advance(700);
        Assert.Equal(new AddressVerdict(true, SimulatedLink.NodeMac, true), link.GetVerdict(Address));

        link.Owners.Remove(Address);
        link.Advance(60_000);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void External_host_blocks_the_address_even_when_a_node_also_replies()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = ExternalHostMac;
        link.SetDesired(Address);
        link.Reply(Address, SimulatedLink.NodeMac);

        link.Advance(1_200);

        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
    }

    [Fact]
    public void Proxy_ARP_router_is_not_a_conflict()
    {
        var link = new SimulatedLink { ProxyArpRouter = ExternalHostMac };
        link.SetDesired(Address);

        link.Advance(40);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void Proxy_need_not_reply_for_the_network_and_broadcast_addresses()
    {
        var link = new SimulatedLink();
        for (var i = 1; i <= 6; i++)
            link.Owners[TestHosts.ParseIp($"10.7.0.{i}")] = ExternalHostMac;
        var address = TestHosts.ParseIp("10.7.0.5");
        link.SetDesired(address);

        link.Advance(5_000);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(address));
    }

    [Fact]
    public void Conflict_in_a_large_cluster_with_pacing_does_not_hold_up_another_address()
    {
        var link = new SimulatedLink(framesPerSecond: 10, nodeCount: 500);
        link.Owners[Address] = ExternalHostMac;
        link.SetDesired(Address);
        link.Advance(100);
        var other = TestHosts.ParseIp("10.9.0.205");

        link.SetDesired(Address, other);
        link.Advance(2_000);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(other));
    }

    [Fact]
    public void Cost_of_a_new_address_does_not_grow_with_the_number_of_addresses()
    {
        Assert.InRange(MeasureAllocatedBytes(10_000), 1, 2 * MeasureAllocatedBytes(100));

        static long MeasureAllocatedBytes(uint existingCount)
        {
            var detector = new ConflictDetector(new ConflictContext());
            var now = Instant.Zero;
            var before = 0L;
            for (var i = 0u; i <= existingCount; i++)
            {
                detector.Probes.Clear();
                detector.Changes.Clear();
                before = GC.GetAllocatedBytesForCurrentThread();
                detector.SetAddress(SimulatedLink.Index, Address with { Value = Address.Value + i }, isNew: true);
                for (; detector.NextDeadline is not null; now += TimeSpan.FromMilliseconds(4))
                    detector.OnDeadline(now);
            }

            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Equal((3, 1), (detector.Probes.Count, detector.Changes.Count));
            return allocated;
        }
    }

    [Fact]
    public void Previously_announced_address_stays_allowed_after_a_failover_or_restart()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = ExternalHostMac;
        link.SetDesired([Address], alreadyAnnounced: [Address]);

        link.Advance(1_000);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
        for (var i = 0; i < 600; i++)
        {
            link.Advance(100);
            Assert.Equal(new AddressVerdict(true, ExternalHostMac, false), link.GetVerdict(Address));
        }
    }

    [Fact]
    public void Late_reply_blocks_the_address_when_a_new_probe_confirms_it()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(900);
        link.Owners[Address] = ExternalHostMac;
        link.Reply(Address, ExternalHostMac);

        link.Advance(1_100);

        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
    }

    /// <summary>keepalived repeats its gratuitous ARP shortly after it has taken an address.</summary>
    [Theory]
    [InlineData(60, 990)]
    [InlineData(900, 300)]
    public void Late_reply_blocks_the_address_even_if_the_host_announces_it_before_the_new_probe(
        int replyMillis, int announcementDelayMillis)
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(replyMillis);
        link.Owners[Address] = ExternalHostMac;
        link.Reply(Address, ExternalHostMac);
        link.Advance(announcementDelayMillis);
        link.Reply(Address, ExternalHostMac);

        link.Advance(1_100);

        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
    }

    [Fact]
    public void Single_late_reply_does_not_block_the_address()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(900);
        link.Reply(Address, ExternalHostMac);

        for (var i = 0; i < 200; i++)
        {
            Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
            link.Advance(50);
        }
    }

    [Fact]
    public void Late_reply_from_a_proxy_ARP_router_does_not_block_the_address()
    {
        var link = new SimulatedLink { ProxyArpRouter = ExternalHostMac, ReplyDelay = TimeSpan.FromMilliseconds(800) };
        link.SetDesired(Address);

        for (var i = 0; i < 200; i++)
        {
            link.Advance(50);
            Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
        }
    }

    [Fact]
    public void All_addresses_are_probed_once_within_the_rate_limit_before_any_repeat()
    {
        var link = new SimulatedLink(framesPerSecond: 1_000);
        IpAddress[] addresses = [.. Enumerable.Range(0, 500).Select(i => new IpAddress(IpFamily.IPv4, (uint)i + 1))];
        link.SetDesired(addresses);

        link.Advance(1_510);

        Assert.Equal(addresses, link.Probes.Take(500).Select(probe => probe.Address));
        Assert.All(addresses, address => Assert.Equal(AddressVerdict.Free, link.GetVerdict(address)));
        Assert.InRange(link.Probes.Count(probe => probe.Millis <= 510), 500, 521);
    }

    [Fact]
    public void Verdict_is_reset_when_the_address_or_interface_is_removed()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(50);

        link.SetDesired();
        Assert.True(link.GetVerdict(Address).IsPending);
        link.SetDesired(Address);
        link.Advance(50);
        link.RemoveInterface();
        Assert.True(link.GetVerdict(Address).IsPending);
        link.SetDesired(Address);

        Assert.Equal(7, link.Probes.Count);
    }

    [Fact]
    public void Node_stays_recognized_when_later_replies_for_its_node_IP_are_lost()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = SimulatedLink.NodeMac;
        link.SetDesired(Address);
        link.Advance(60_000);
        link.Owners.Remove(SimulatedLink.NodeAddress);
        var second = TestHosts.ParseIp("10.9.0.220");
        link.Owners[second] = SimulatedLink.NodeMac;

        link.SetDesired(second);
        link.Advance(2_000);

        Assert.Equal(new AddressVerdict(true, SimulatedLink.NodeMac, true), link.GetVerdict(second));
    }
}
