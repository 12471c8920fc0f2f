using Clarion.Neighbors.Announcing;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Announcing;

/// <summary>Runs an announcement schedule in virtual time and records every frame that it sends.</summary>
internal sealed class ScheduleHarness(AnnouncementPace pace)
{
    private readonly AnnouncementSchedule schedule = new(pace);
    private readonly Outbox<Announcement> outbox = new();

    /// <summary>The frames sent, each with its time in milliseconds since the start.</summary>
    public List<(double Millis, Announcement Frame)> Sent { get; } = [];

    public Instant Now { get; private set; } = new(1_000_000_000_000);

    public Instant? NextDeadline => schedule.NextDeadline;

    private Instant Start { get; } = new(1_000_000_000_000);

    public void SetOwned(InterfaceIndex index, MacAddress mac, params IpAddress[] addresses) => Handle(
        new AnnouncementInput.AddressesOwned(index, mac, [.. addresses]));

    public void ReportDisputed(InterfaceIndex index, params IpAddress[] addresses) => Handle(
        new AnnouncementInput.ConflictResolved(index, [.. addresses]));

    public void RemoveInterface(InterfaceIndex index) => Handle(new AnnouncementInput.InterfaceLost(index));

    /// <summary>Advances the clock and handles every deadline on time.</summary>
    public void Advance(double millis)
    {
        var end = Now + TimeSpan.FromMilliseconds(millis);
        while (schedule.NextDeadline is { } deadline && deadline <= end)
        {
            Now = deadline > Now ? deadline : Now;
            var sentCountBefore = Sent.Count;
            schedule.OnDeadline(Now, outbox);
            DrainOutbox();
            // A deadline that sends nothing would make this loop run forever.
            Assert.NotEqual(sentCountBefore, Sent.Count);
        }

        Now = end;
    }

    /// <summary>Advances the clock without handling deadlines, to simulate a stalled loop.</summary>
    public void Stall(double millis) => Now += TimeSpan.FromMilliseconds(millis);

    public void FireDeadline()
    {
        schedule.OnDeadline(Now, outbox);
        DrainOutbox();
    }

    private void Handle(AnnouncementInput input)
    {
        schedule.Handle(input, Now, outbox);
        DrainOutbox();
    }

    private void DrainOutbox()
    {
        foreach (var frame in outbox.Items)
            Sent.Add(((Now - Start).TotalMilliseconds, frame));
        outbox.Clear();
    }
}
