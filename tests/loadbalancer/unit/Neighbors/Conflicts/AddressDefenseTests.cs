using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

/// <summary>Tests how this node defends a long-announced address when another host starts using it.</summary>
public sealed class AddressDefenseTests
{
    private static readonly IpAddress Address = TestHosts.ParseIp("10.9.0.200");
    private static readonly MacAddress ExternalHostMac = TestHosts.OtherMac;
    private static readonly AddressVerdict Contested = new(true, ExternalHostMac, false);

    private readonly SimulatedLink link = new();

    public AddressDefenseTests()
    {
        link.SetDesired(Address);
        link.Advance(60_000);
    }

    [Fact]
    public void Contested_address_is_kept_and_defended_once_the_host_is_identified()
    {
        UseAddressAsHost();
        link.Advance(1_100);

        Assert.Equal(Contested, link.GetVerdict(Address));
        Assert.True(link.GetVerdict(Address).IsDefended);
        // The detector first probes to identify the host, and then sends both forms of gratuitous ARP.
        Assert.Equal(2, link.DefenseTimes.Count);
    }

    [Fact]
    public void Address_is_defended_at_most_once_every_ten_seconds()
    {
        UseAddressAsHost();
        for (var i = 0; i < 6_000; i++)
        {
            link.Reply(Address, ExternalHostMac);
            link.Advance(10);
        }

        var times = link.DefenseTimes.Distinct().ToList();
        Assert.InRange(times.Count, 5, 6);
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, 10_000, 10_100));
        Assert.Equal(Contested, link.GetVerdict(Address));
    }

    [Fact]
    public void Final_defense_is_sent_after_the_host_leaves_and_probing_then_stops()
    {
        UseAddressAsHost();
        link.Advance(5_000);
        // keepalived repeats its announcement after five seconds.
        link.Reply(Address, ExternalHostMac);
        link.Owners.Remove(Address);
        link.Advance(5_000);
        Assert.Equal(Contested, link.GetVerdict(Address));

        link.Advance(15_000);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
        Assert.InRange(link.DefenseTimes[^1], 81_000, 82_000);

        var probeCount = link.Probes.Count;
        var defenseCount = link.DefenseTimes.Count;
        link.Advance(600_000);
        Assert.Equal((probeCount, defenseCount), (link.Probes.Count, link.DefenseTimes.Count));
    }

    [Fact]
    public void Defense_rate_limit_still_applies_when_the_host_returns_soon()
    {
        UseAddressAsHost();
        link.Owners.Remove(Address);
        link.Advance(20_100);
        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));

        UseAddressAsHost();
        link.Advance(60_000);

        var times = link.DefenseTimes.Distinct().ToList();
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.True(pair.Second - pair.First >= 10_000));
    }

    [Fact]
    public void Address_is_not_defended_against_another_cluster_node()
    {
        link.Reply(Address, SimulatedLink.NodeMac);
        link.Advance(60_000);

        Assert.Equal(AddressVerdict.Free, link.GetVerdict(Address));
        Assert.Empty(link.DefenseTimes);
    }

    [Fact]
    public void Address_is_not_defended_against_a_host_that_had_it_first()
    {
        var secondAddress = TestHosts.ParseIp("10.9.0.201");
        link.Owners[secondAddress] = ExternalHostMac;
        link.SetDesired(Address, secondAddress);
        link.Advance(60_000);

        Assert.Equal(new AddressVerdict(false, ExternalHostMac, false), link.GetVerdict(secondAddress));
        Assert.Empty(link.DefenseTimes);
    }

    [Theory]
    [InlineData("10.9.0.201")]
    [InlineData("2001:db8::201")]
    public void Forged_frames_never_block_an_address_in_service_however_they_are_timed(string text)
    {
        var address = TestHosts.ParseIp(text);
        link.SetDesired(address);
        link.Advance(60_000);

        // The attacker alternates between silence, which ends a defense, and bursts that also hit the probe rounds.
        var random = new Random(1);
        for (var burst = 0; burst < 200; burst++)
        {
            link.Owners.Remove(address);
            link.Advance(random.Next(25_000));
            link.Owners[address] = ExternalHostMac;
            link.Reply(address, ExternalHostMac);
            link.Advance(random.Next(3_000));
            Assert.True(link.GetVerdict(address).IsAllowed, $"Burst {burst} blocked the address.");
        }
    }

    /// <summary>Simulates the host configuring the address and announcing it.</summary>
    private void UseAddressAsHost()
    {
        link.Owners[Address] = ExternalHostMac;
        link.Reply(Address, ExternalHostMac);
    }
}
