using Clarion.Neighbors.Announcing;
using Clarion.Primitives;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Announcing;

public sealed class AnnouncementPaceTests
{
    private static readonly InterfaceIndex Eth0 = new(2);

    [Fact]
    public void Every_address_is_announced_once_before_any_is_repeated()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        var addresses = CreateAddresses(2_500);
        harness.SetOwned(Eth0, LocalMac, addresses);
        harness.Advance(60_000);
        var firstFrames = harness.Sent.Take(2_500).ToList();
        Assert.Equal(addresses, firstFrames.Select(sent => sent.Frame.Address));
        Assert.All(firstFrames, sent => Assert.Equal(AnnouncementKind.ArpRequest, sent.Frame.Kind));
        // The initial burst is 10 ms worth of frames. After that, the rate is 5,000 frames per second.
        Assert.Equal(489.8, firstFrames[^1].Millis, tolerance: 0.1);
        Assert.Equal(2_500 * 12, harness.Sent.Count);
    }

    [Fact]
    public void New_address_is_announced_ahead_of_pending_repeats()
    {
        var harness = new ScheduleHarness(new AnnouncementPace());
        harness.SetOwned(Eth0, LocalMac, CreateAddresses(2_500));
        harness.Advance(1_000);
        harness.SetOwned(Eth0, LocalMac, [.. CreateAddresses(2_500), UnownedIPv6]);
        harness.Advance(1);
        Assert.Contains(harness.Sent, sent => sent.Frame.Address == UnownedIPv6 && sent.Millis <= 1_000.2);
    }

    [Fact]
    public void Frames_per_second_never_exceed_the_rate_plus_the_burst() => Prop.ForAll(
        Gen.Choose(1, 20_000).ToArbitrary(),
        Gen.Choose(1, 400).ToArbitrary(),
        (rate, count) =>
        {
            var harness = new ScheduleHarness(new AnnouncementPace() { FramesPerSecond = rate });
            harness.SetOwned(Eth0, LocalMac, CreateAddresses(count));
            harness.Advance(10_000);
            var times = harness.Sent.Select(sent => sent.Millis).ToArray();
            var burst = 1 + (rate / 100);
            for (int windowStart = 0, windowEnd = 0; windowEnd < times.Length; windowEnd++)
            {
                while (times[windowEnd] - times[windowStart] > 1_000)
                    windowStart++;
                Assert.InRange(windowEnd - windowStart + 1, 1, rate + burst + 1);
            }
        }).Verify();

    [Fact]
    public void Every_address_gets_all_of_its_frames_in_order() => Prop.ForAll(
        Gen.Choose(50, 5_000).ToArbitrary(),
        Gen.Choose(1, 60).ToArbitrary(),
        (rate, count) =>
        {
            var harness = new ScheduleHarness(new AnnouncementPace() { FramesPerSecond = rate });
            harness.SetOwned(Eth0, LocalMac, CreateAddresses(count));
            harness.Advance(60_000);
            Assert.All(harness.Sent.GroupBy(sent => sent.Frame.Address), frames => Assert.Equal(
                Enumerable.Range(0, 12)
                    .Select(i => i % 2 == 0 ? AnnouncementKind.ArpRequest : AnnouncementKind.ArpReply),
                frames.Select(sent => sent.Frame.Kind)));
            Assert.Equal(count * 12, harness.Sent.Count);
        }).Verify();

    private static IpAddress[] CreateAddresses(int count) =>
        [.. Enumerable.Range(0, count).Select(i => OwnedIPv4 with { Value = OwnedIPv4.Value + (uint)i })];
}
