using Clarion.Membership;

namespace Clarion.Placement.Readiness;

/// <summary>The readiness state of one node. <see cref="ReadyNodes"/> owns it.</summary>
internal sealed class NodeReadiness
{
    private Instant graceDeadline = new(long.MinValue);

    public bool Exists { get; set; }

    /// <summary>Whether the Node object's Ready condition is True.</summary>
    public bool IsReady { get; set; }

    /// <summary>Whether the node is currently in the set of ready nodes.</summary>
    public bool IsMember { get; set; }

    /// <summary>The node's membership status from gossip.</summary>
    public MemberStatus Status { get; set; }

    /// <summary>Whether gossip shows that other nodes must take over the node's addresses.</summary>
    public bool IsDeadOrLeaving => Status is MemberStatus.Gone or MemberStatus.SpeakerGone or MemberStatus.Leaving;

    public HashSet<string> ReadyPods { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether this entry holds no information and can be removed.</summary>
    public bool IsRemovable => !Exists && !IsMember && Status == MemberStatus.Unknown && ReadyPods.Count == 0;

    public void ExtendGrace(Instant until) => graceDeadline = until > graceDeadline ? until : graceDeadline;

    /// <summary>
    /// Ends the grace period. After that, only a Ready pod makes <see cref="HasSpeaker"/> true again.
    /// </summary>
    public void EndGrace() => graceDeadline = new Instant(long.MinValue);

    /// <summary>Returns whether the node's speaker is Ready or within its grace period.</summary>
    public bool HasSpeaker(Instant now) => ReadyPods.Count > 0 || graceDeadline > now;

    /// <summary>Returns when the grace period ends, or null if the node does not depend on one.</summary>
    public Instant? GetGraceDeadline(Instant now) => ReadyPods.Count == 0 && graceDeadline > now ? graceDeadline : null;
}
