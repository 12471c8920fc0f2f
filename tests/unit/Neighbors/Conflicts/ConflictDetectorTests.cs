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
        link.Advance(3.9);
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

        link.Advance(100);
        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
        link.Advance(600_000);
        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));

        link.Owners.Remove(Address);
        link.Advance(60_100);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void External_host_is_probed_with_exponential_backoff_up_to_one_minute()
    {
        var link = new SimulatedLink();
        link.Owners[Address] = ExternalHostMac;
        link.SetDesired(Address);

        link.Advance(300_000);

        var rounds = link.Probes.Where(probe => probe.Address == Address).Chunk(3).Select(round => round[0].Millis);
        var pausesInSeconds = rounds.Zip(rounds.Skip(1), (previous, next) => Math.Round((next - previous) / 1_000));
        Assert.Equal([1, 2, 4, 8, 16, 32, 60, 60, 60], pausesInSeconds);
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
        link.Advance(40);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void Node_is_recognized_by_its_announced_addresses_when_it_ignores_probes_for_its_node_IP()
    {
        var link = new SimulatedLink();
        link.Owners.Remove(SimulatedLink.NodeAddress);
        link.Owners[Address] = SimulatedLink.NodeMac;
        link.AnnouncedByNodes.Add(Address);
        link.SetDesired(Address);

        link.Advance(30);
        link.Owners.Remove(Address);
        link.Advance(40);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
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
        link.Owners[Address] = SimulatedLink.NodeMac;
        link.SetDesired(Address);
        link.Reply(Address, ExternalHostMac);

        link.Advance(100);

        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
    }

    [Fact]
    public void Proxy_ARP_router_is_not_a_conflict()
    {
        var link = new SimulatedLink { ProxyArpRouter = ExternalHostMac };
        link.SetDesired(Address);

        link.Advance(30);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void Previously_announced_address_is_defended_after_a_failover_or_restart()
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

        Assert.NotEmpty(link.DefenseTimes);
    }

    [Fact]
    public void Late_reply_blocks_the_address_when_a_new_probe_confirms_it()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(2_900);
        link.Owners[Address] = ExternalHostMac;
        link.Reply(Address, ExternalHostMac);

        link.Advance(1_100);

        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(Address));
    }

    [Fact]
    public void Single_late_reply_does_not_block_the_address()
    {
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(2_900);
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
        var link = new SimulatedLink();
        link.SetDesired(Address);
        link.Advance(500);
        link.Reply(Address, ExternalHostMac);
        link.Advance(700);
        link.Reply(NeighborClassifier.ProxyArpTestAddress, ExternalHostMac);
        link.ProxyArpRouter = ExternalHostMac;

        link.Advance(60_000);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
    }

    [Fact]
    public void All_addresses_are_probed_once_within_the_rate_limit_before_any_repeat()
    {
        var link = new SimulatedLink(framesPerSecond: 1_000);
        IpAddress[] addresses = [.. Enumerable.Range(0, 500).Select(i => new IpAddress(IpFamily.IPv4, (uint)i + 1))];
        link.SetDesired(addresses);

        link.Advance(510);

        Assert.Equal(addresses, link.Probes.Take(500).Select(probe => probe.Address));
        Assert.All(addresses, address => Assert.Equal(AddressVerdict.Free, link.GetVerdict(address)));
        Assert.InRange(link.Probes.Count, 500, 521);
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
}
