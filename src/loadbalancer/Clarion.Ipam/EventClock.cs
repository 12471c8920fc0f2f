namespace Clarion.Ipam;

/// <summary>Passes the time of the event that the <see cref="Allocator"/> is processing to its helpers.</summary>
internal sealed class EventClock
{
    public Instant Now { get; set; }
}
