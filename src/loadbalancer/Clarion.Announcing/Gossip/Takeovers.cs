using Clarion.Membership;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Counts the addresses that this node has claimed, by cause. The speaker loop writes the values, and any thread may
/// read them.
/// </summary>
internal sealed class Takeovers
{
    private readonly long[] counts = new long[Enum.GetValues<TakeoverCause>().Length];
    private long lastFailoverTicks;

    /// <summary>
    /// The duration of the last failover to this node, from the dead node's last reply until this node started to
    /// announce its addresses. It is zero if there was no failover.
    /// </summary>
    public TimeSpan LastFailoverDuration => new(Volatile.Read(ref lastFailoverTicks));

    /// <summary>The dead nodes from which this node has taken addresses. Only the speaker loop may read it.</summary>
    public HashSet<NodeName> DeadOwners { get; } = [];

    /// <summary>The number of addresses claimed with the given cause.</summary>
    public long this[TakeoverCause cause] => Volatile.Read(ref counts[(int)cause]);

    /// <summary>Returns the cause of a takeover from a node with the given status.</summary>
    public static TakeoverCause GetCause(MemberStatus previousOwnerStatus) => previousOwnerStatus switch
    {
        MemberStatus.Gone => TakeoverCause.NodeGone,
        MemberStatus.SpeakerGone or MemberStatus.SpeakerUnheard => TakeoverCause.SpeakerGone,
        MemberStatus.Leaving => TakeoverCause.NodeLeft,
        _ => TakeoverCause.Other,
    };

    public void Increment(TakeoverCause cause) => Volatile.Write(ref counts[(int)cause], counts[(int)cause] + 1);

    public void RecordFailover(TimeSpan duration) => Volatile.Write(ref lastFailoverTicks, duration.Ticks);
}

/// <summary>Why this node claimed an address. The member names are metric label values.</summary>
internal enum TakeoverCause
{
    /// <summary>The address had no owner.</summary>
    New,

    /// <summary>The previous owner is dead.</summary>
    NodeGone,

    /// <summary>The previous owner node is alive, but its speaker is unreachable from all other speakers.</summary>
    SpeakerGone,

    /// <summary>The previous owner's speaker has left and handed over its addresses.</summary>
    NodeLeft,

    /// <summary>Any other cause, such as an owner that is no longer eligible or a preference for this node.</summary>
    Other,
}
