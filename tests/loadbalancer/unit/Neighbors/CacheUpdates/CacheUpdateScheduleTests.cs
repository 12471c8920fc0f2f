using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.CacheUpdates;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.CacheUpdates;

public sealed class CacheUpdateScheduleTests
{
    private static readonly InterfaceIndex Eth0 = new(2);
    private static readonly InterfaceIndex Eth1 = new(3);
    private static readonly IpAddress Gateway = ParseIp("10.9.0.254");
    private static readonly IpAddress First = ParseIp("10.8.0.0");
    private static readonly IpAddress Second = ParseIp("10.8.0.1");

    [Fact]
    public void Gateway_and_then_hosts_get_two_requests_each_after_the_quick_announcements()
    {
        var harness = Create(hostCount: 2);
        harness.Requesters.Add(new CacheUpdateTarget(Gateway, OtherMac));

        harness.Handle(Own(Eth0, 1));
        harness.Advance(600_000);

        Assert.Equal(
            [
                "350 10.9.0.254 ", $"560 10.7.0.0 {RequesterMac}", $"770 10.7.0.1 {RequesterMac}",
                "5770 10.9.0.254 ", $"5980 10.7.0.0 {RequesterMac}", $"6190 10.7.0.1 {RequesterMac}",
            ],
            harness.Sent.Select(sent => $"{sent.Millis} {sent.Frame.Target.Address} {sent.Frame.Target.Mac}"));
    }

    [Fact]
    public void Gateways_of_all_addresses_come_first_and_all_interfaces_share_five_frames_per_second()
    {
        var harness = Create(hostCount: 10);

        harness.Handle(Own(Eth0, 20));
        harness.Handle(Own(Eth1, 20));
        harness.Advance(600_000);

        Assert.Equal(2 * 40 * 11, harness.Sent.Count);
        Assert.All(harness.Sent.Take(40), sent => Assert.Equal(Gateway, sent.Frame.Target.Address));
        Assert.Equal(40, harness.Sent.Skip(40).Take(40).DistinctBy(sent => sent.Frame).Count(
            sent => sent.Frame.Target == harness.Requesters[0]));
        Assert.Equal(5, CountBusiestSecond(harness.Sent.Select(sent => sent.Millis)));
    }

    [Fact]
    public void Gateway_of_a_later_move_overtakes_the_hosts_of_an_earlier_move()
    {
        var harness = Create(hostCount: 256);
        harness.Handle(Own(Eth0, 1));
        harness.Advance(10_000);

        harness.Handle(new AnnouncementInput.AddressesChanged(Eth0, [Second], []));
        harness.Advance(560);

        Assert.Contains(
            new CacheUpdate(Eth0, Second, new CacheUpdateTarget(Gateway, null)),
            harness.Sent.Select(sent => sent.Frame));
    }

    [Fact]
    public void Requests_count_towards_the_announce_rate_and_wait_for_overdue_announcements()
    {
        var harness = Create(hostCount: 10, new AnnouncementPace { FramesPerSecond = 4 });

        harness.Handle(Own(Eth0, 5));
        harness.Advance(600_000);

        Assert.Equal(2 * 5 * 11, harness.Sent.Count);
        Assert.True(harness.Sent[0].Millis > harness.AnnouncedAt[^1]);
        var times = harness.Sent.Select(sent => sent.Millis).Concat(harness.AnnouncedAt).Order().ToList();
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.InRange(pair.Second - pair.First, 240, double.MaxValue));
    }

    [Fact]
    public void Refreshes_that_exceed_the_announce_rate_do_not_hold_back_the_requests()
    {
        var harness = Create(
            hostCount: 1, new AnnouncementPace { FramesPerSecond = 4, RefreshInterval = TimeSpan.FromSeconds(1) });

        harness.Handle(Own(Eth0, 5));
        harness.Advance(600_000);

        Assert.Equal(2 * 5 * 2, harness.Sent.Count);
    }

    [Fact]
    public void Burst_of_many_addresses_is_announced_before_the_first_request()
    {
        var harness = Create(hostCount: 0);

        harness.Handle(Own(Eth0, 3_000));
        harness.Advance(10_000);

        Assert.True(harness.Sent[0].Millis >= harness.AnnouncedAt[3_000 * 6]);
    }

    [Fact]
    public void Requests_stop_when_the_address_or_the_interface_is_lost_or_the_address_is_spread()
    {
        var harness = Create(hostCount: 10);
        harness.Handle(Own(Eth0, 3));
        harness.Handle(Own(Eth1, 3));
        harness.Advance(2_000);
        harness.Sent.Clear();

        harness.Handle(new AnnouncementInput.InterfaceLost(Eth1));
        harness.Handle(new AnnouncementInput.AddressesChanged(Eth0, [], [First]));
        harness.SpreadAddresses.Add(Second);
        harness.Advance(600_000);

        Assert.Equal(
            [(Eth0, ParseIp("10.8.0.2"))],
            harness.Sent.Select(sent => (sent.Frame.Interface, sent.Frame.Address)).Distinct());
    }

    [Fact]
    public void Address_that_has_not_moved_a_refresh_and_another_switch_port_cause_no_request()
    {
        var harness = Create(hostCount: 1, new AnnouncementPace { RefreshInterval = TimeSpan.FromSeconds(3) });

        harness.Handle(Own(Eth0, 1), hasMoved: false);
        harness.Handle(new AnnouncementInput.AddressesChanged(Eth0, [Second], []), hasMoved: false);
        harness.Advance(60_000);
        harness.Handle(Own(Eth0, 2) with { PathVersion = 1 });
        harness.Advance(60_000);

        Assert.Empty(harness.Sent);
    }

    [Fact]
    public void Dispute_and_changed_MAC_address_start_the_requests_again()
    {
        var harness = Create(hostCount: 1);
        harness.Handle(Own(Eth0, 1), hasMoved: false);

        for (var i = 0; i < 100; i++)
            harness.Handle(new AnnouncementInput.ConflictResolved(Eth0, [First]), hasMoved: false);
        harness.Advance(60_000);
        Assert.Equal(4, harness.Sent.Count);

        harness.Handle(Own(Eth0, 1) with { Mac = OtherMac });
        harness.Advance(60_000);
        Assert.Equal(8, harness.Sent.Count);
    }

    private static CacheUpdateHarness Create(int hostCount, AnnouncementPace? pace = null)
    {
        var harness = new CacheUpdateHarness(pace);
        harness.Gateways.Add(Gateway);
        harness.Requesters.AddRange(
            GetSequence(ParseIp("10.7.0.0"), hostCount).Select(host => new CacheUpdateTarget(host, RequesterMac)));
        return harness;
    }

    private static AnnouncementInput.AddressesOwned Own(InterfaceIndex index, int count) =>
        new(index, LocalMac, [.. GetSequence(First, count)]);

    private static IEnumerable<IpAddress> GetSequence(IpAddress first, int count) =>
        Enumerable.Range(0, count).Select(i => first with { Value = first.Value + (uint)i });

    private static int CountBusiestSecond(IEnumerable<double> millis)
    {
        var times = millis.ToList();
        return times.Max(start => times.Count(time => time >= start && time <= start + 1_000));
    }
}
