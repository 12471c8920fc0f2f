using System.Collections.Immutable;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Announcing;

/// <summary>Tests taking over many addresses at once. Each address is announced and probed for conflicts.</summary>
public sealed class TakeoverTests
{
    private static readonly InterfaceIndex[] Interfaces = [new(2), new(3)];

    private readonly List<int> frameMillis = [];
    private readonly Dictionary<(InterfaceIndex, IpAddress), int> firstFrameMillis = [];

    [Fact]
    public void Takeover_of_2500_addresses_sends_every_first_frame_within_600_ms()
    {
        TakeOver(2_500, framesPerSecond: null);

        Assert.Equal(2 * 2_500, firstFrameMillis.Count);
        Assert.InRange(firstFrameMillis.Values.Max(), 480, 600);
    }

    [Fact]
    public void Pacing_limits_the_announcements_and_probes_of_all_interfaces_together()
    {
        TakeOver(10, framesPerSecond: 10);

        Assert.Equal(2 * 10 * (12 + 1), frameMillis.Count);
        Assert.All(frameMillis.Zip(frameMillis.Skip(10)), pair => Assert.True(pair.Second - pair.First >= 990));
        Assert.Equal(frameMillis.Take(2 * 10), firstFrameMillis.Values);
    }

    private void TakeOver(int count, int? framesPerSecond)
    {
        ImmutableArray<IpAddress> addresses =
            [.. Enumerable.Range(0, count).Select(i => new IpAddress(IpFamily.IPv4, (uint)(0x0a09_0000 + i)))];
        var schedule = new AnnouncementSchedule(new AnnouncementPace { FramesPerSecond = framesPerSecond });
        var detector = new ConflictDetector(new ConflictContext(), schedule.SharedPacer);
        var announcements = new Outbox<Announcement>();
        foreach (var index in Interfaces)
        {
            foreach (var address in addresses)
                detector.SetAddress(index, address, isNew: false);
            schedule.Handle(new AnnouncementInput.AddressesChanged(index, addresses, []), Instant.Zero, announcements);
        }

        for (var millis = 0; millis < 30_000; millis++)
        {
            var now = Instant.Zero + TimeSpan.FromMilliseconds(millis);
            schedule.EmitFirstFrames(now, announcements);
            detector.OnDeadline(now);
            schedule.OnDeadline(now, announcements);
            foreach (var announcement in announcements.Items)
                firstFrameMillis.TryAdd((announcement.Interface, announcement.Address), millis);
            frameMillis.AddRange(Enumerable.Repeat(millis, announcements.Count + detector.Probes.Count));
            announcements.Clear();
            detector.Probes.Clear();
        }
    }
}
