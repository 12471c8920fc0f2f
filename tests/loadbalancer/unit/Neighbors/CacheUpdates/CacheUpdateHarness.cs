using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.CacheUpdates;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.CacheUpdates;

/// <summary>Runs the announcements and cache updates in virtual time, in the same order as the announcer.</summary>
internal sealed class CacheUpdateHarness : ICacheUpdateTargets
{
    private static readonly Instant Start = new(1_000_000_000_000);

    private readonly AnnouncementSchedule announcements;
    private readonly CacheUpdateSchedule updates;
    private readonly Outbox<Announcement> outbox = new();
    private Instant now = Start;

    public CacheUpdateHarness(AnnouncementPace? pace = null)
    {
        announcements = new AnnouncementSchedule(pace ?? new AnnouncementPace());
        updates = new CacheUpdateSchedule(announcements, this);
    }

    public List<IpAddress> Gateways { get; } = [];

    /// <summary>The requesters of every address.</summary>
    public List<CacheUpdateTarget> Requesters { get; } = [];

    public HashSet<IpAddress> SpreadAddresses { get; } = [];

    /// <summary>The cache updates, each with its time in milliseconds since the start.</summary>
    public List<(double Millis, CacheUpdate Frame)> Sent { get; } = [];

    /// <summary>The time of each announcement in milliseconds since the start.</summary>
    public List<double> AnnouncedAt { get; } = [];

    public bool MayUpdate(InterfaceIndex index, IpAddress address) => !SpreadAddresses.Contains(address);

    public IReadOnlyList<IpAddress> GetGateways(InterfaceIndex index, IpAddress address) => Gateways;

    public IEnumerable<CacheUpdateTarget> GetRequesters(InterfaceIndex index, IpAddress address) => Requesters;

    public void Handle(AnnouncementInput input, bool hasMoved = true)
    {
        announcements.Handle(input, now, outbox);
        updates.Handle(input, _ => hasMoved, now);
        RecordAnnouncements();
    }

    /// <summary>Advances the clock and handles every deadline on time.</summary>
    public void Advance(double millis)
    {
        var end = now + TimeSpan.FromMilliseconds(millis);
        var idleIterations = 0;
        while (Instant.Earliest(announcements.NextDeadline, updates.GetNextDeadline(now)) is { } next && next <= end)
        {
            idleIterations = next > now ? 0 : idleIterations + 1;
            Assert.True(idleIterations < 5, "The loop spins.");
            now = next > now ? next : now;
            announcements.EmitFirstFrames(now, outbox);
            if (updates.OnDeadline(now) is { } update)
                Sent.Add(((now - Start).TotalMilliseconds, update));
            announcements.OnDeadline(now, outbox);
            RecordAnnouncements();
        }

        now = end;
    }

    private void RecordAnnouncements()
    {
        AnnouncedAt.AddRange(Enumerable.Repeat((now - Start).TotalMilliseconds, outbox.Count));
        outbox.Clear();
    }
}
