using Clarion.Neighbors.Announcing;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Announcing;

public sealed class AnnouncementScheduleTests
{
    private static readonly InterfaceIndex Eth0 = new(2);
    private static readonly InterfaceIndex Eth1 = new(3);
    private static readonly double[] RoundTimesMillis = [0, 100, 300, 1_100, 2_200, 4_400];

    [Fact]
    public void IPv4_address_is_announced_six_times_with_an_ARP_request_and_reply()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv4);
        harness.Advance(60_000);
        Assert.Equal(
            RoundTimesMillis.SelectMany(millis => new[]
            {
                (millis, new Announcement(Eth0, OwnedIPv4, AnnouncementKind.ArpRequest)),
                (millis, new Announcement(Eth0, OwnedIPv4, AnnouncementKind.ArpReply)),
            }),
            harness.Sent);
        Assert.Null(harness.NextDeadline);
    }

    [Fact]
    public void IPv6_address_is_announced_six_times()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(60_000);
        Assert.Equal(
            RoundTimesMillis.Select(millis =>
                (millis, new Announcement(Eth0, OwnedIPv6, AnnouncementKind.NeighborAdvertisement))),
            harness.Sent);
    }

    [Fact]
    public void Repeated_ownership_input_sends_nothing_after_the_announcements_finish()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv4);
        harness.Advance(60_000);
        var sentCount = harness.Sent.Count;
        for (var i = 0; i < 100; i++)
            harness.SetOwned(Eth0, LocalMac, OwnedIPv4);
        harness.Advance(60_000);
        Assert.Equal(sentCount, harness.Sent.Count);
    }

    [Fact]
    public void Repeated_ownership_input_does_not_change_a_running_schedule()
    {
        var baseline = new ScheduleHarness(new AnnouncementPace());
        var repeated = new ScheduleHarness(new AnnouncementPace());
        baseline.SetOwned(Eth0, LocalMac, OwnedIPv4);
        baseline.Advance(10_000);
        for (var i = 0; i < 1_000; i++)
        {
            repeated.SetOwned(Eth0, LocalMac, OwnedIPv4);
            repeated.Advance(10);
        }

        Assert.Equal(baseline.Sent, repeated.Sent);
    }

    [Fact]
    public void Removed_address_stops_immediately_while_others_continue()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv4, OwnedIPv6);
        harness.Advance(200);
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(60_000);
        Assert.Equal([0, 0, 100, 100], GetSendTimes(harness, OwnedIPv4));
        Assert.Equal(RoundTimesMillis, GetSendTimes(harness, OwnedIPv6));
    }

    [Fact]
    public void Address_is_announced_again_when_it_is_added_back()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(1_000);
        harness.SetOwned(Eth0, LocalMac);
        harness.Advance(1_000);
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(60_000);
        Assert.Equal(
            [0, 100, 300, .. RoundTimesMillis.Select(millis => millis + 2_000)], GetSendTimes(harness, OwnedIPv6));
    }

    [Fact]
    public void Addresses_are_announced_again_when_the_MAC_address_changes()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(2_000);
        harness.SetOwned(Eth0, OtherMac, OwnedIPv6);
        harness.Advance(60_000);
        Assert.Equal(
            [0, 100, 300, 1_100, .. RoundTimesMillis.Select(millis => millis + 2_000)],
            GetSendTimes(harness, OwnedIPv6));
    }

    [Fact]
    public void Addresses_are_announced_again_when_the_link_comes_back()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(50);
        harness.RemoveInterface(Eth0);
        harness.Advance(950);
        Assert.Null(harness.NextDeadline);
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(60_000);
        Assert.Equal([0, .. RoundTimesMillis.Select(millis => millis + 1_000)], GetSendTimes(harness, OwnedIPv6));
    }

    [Fact]
    public void Disputed_address_is_announced_again_only_after_its_schedule_has_finished()
    {
        var harness = new ScheduleHarness(new AnnouncementPace() { RefreshInterval = TimeSpan.FromSeconds(60) });
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(1_000);
        harness.ReportDisputed(Eth0, OwnedIPv6, OwnedIPv4);
        harness.Advance(9_000);
        harness.ReportDisputed(Eth0, OwnedIPv6, OwnedIPv4);
        harness.Advance(70_000);
        double[] expected = [.. RoundTimesMillis, .. RoundTimesMillis.Select(millis => millis + 10_000), 74_400];
        Assert.Equal(expected, harness.Sent.Select(entry => entry.Millis));
    }

    [Fact]
    public void Interfaces_have_independent_schedules()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Advance(1_000);
        harness.SetOwned(Eth1, OtherMac, OwnedIPv6);
        harness.Advance(60_000);
        Assert.Equal(RoundTimesMillis, GetSendTimes(harness, OwnedIPv6, Eth0));
        Assert.Equal(RoundTimesMillis.Select(millis => millis + 1_000), GetSendTimes(harness, OwnedIPv6, Eth1));
    }

    [Fact]
    public void Refresh_repeats_the_announcement_while_the_address_is_owned()
    {
        var harness = new ScheduleHarness(new AnnouncementPace() { RefreshInterval = TimeSpan.FromSeconds(60) });
        harness.SetOwned(Eth0, LocalMac, OwnedIPv4);
        harness.Advance(185_000);
        harness.SetOwned(Eth0, LocalMac);
        harness.Advance(600_000);
        double[] rounds = [.. RoundTimesMillis, 64_400, 124_400, 184_400];
        Assert.Equal(rounds.SelectMany(millis => new[] { millis, millis }), GetSendTimes(harness, OwnedIPv4));
    }

    [Fact]
    public void Stalled_loop_does_not_skip_or_shift_rounds()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, OwnedIPv6);
        harness.Stall(250);
        harness.FireDeadline();
        harness.Advance(60_000);
        Assert.Equal([0, 250, 300, 1_100, 2_200, 4_400], GetSendTimes(harness, OwnedIPv6));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(100_001)]
    public void Schedule_rejects_a_rate_out_of_range(int rate) => Assert.Throws<ArgumentOutOfRangeException>(
        () => new AnnouncementSchedule(new AnnouncementPace() { FramesPerSecond = rate }));

    [Fact]
    public void Schedule_rejects_a_zero_refresh_interval() => Assert.Throws<ArgumentOutOfRangeException>(
        () => new AnnouncementSchedule(new AnnouncementPace() { RefreshInterval = TimeSpan.Zero }));

    private static IEnumerable<double> GetSendTimes(ScheduleHarness harness, IpAddress address) =>
        harness.Sent.Where(entry => entry.Frame.Address == address).Select(entry => entry.Millis);

    private static IEnumerable<double> GetSendTimes(ScheduleHarness harness, IpAddress address, InterfaceIndex index) =>
        harness.Sent.Where(entry => (entry.Frame.Address, entry.Frame.Interface) == (address, index))
            .Select(entry => entry.Millis);
}
