using Clarion.Neighbors.Frames;

namespace Clarion.Announcing.Layer2.Responders;

/// <summary>
/// Counts the frames that got no reply, by reason. The responder thread writes the counters, and any thread may read
/// them.
/// </summary>
public sealed class UnansweredFrames
{
    private static readonly DropReason[] Reasons = Enum.GetValues<DropReason>();

    private readonly long[] counts = new long[Reasons.Length];
    private long droppedCount;

    /// <summary>
    /// The number of frames that the kernel dropped because they arrived faster than they could be processed.
    /// </summary>
    public long DroppedCount => Volatile.Read(ref droppedCount);

    /// <summary>The count for each reason that has occurred at least once.</summary>
    public IEnumerable<(DropReason Reason, long Count)> ByReason =>
        Reasons.Select(reason => (Reason: reason, Count: Volatile.Read(ref counts[(int)reason])))
            .Where(entry => entry.Count > 0);

    internal void Increment(DropReason reason) => Volatile.Write(ref counts[(int)reason], counts[(int)reason] + 1);

    internal void AddDropped(long count) => Volatile.Write(ref droppedCount, droppedCount + count);
}
