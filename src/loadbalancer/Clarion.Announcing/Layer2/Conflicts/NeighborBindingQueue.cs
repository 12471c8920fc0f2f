using System.Threading.Channels;
using Clarion.Neighbors.Conflicts;

namespace Clarion.Announcing.Layer2.Conflicts;

/// <summary>Passes the IP-to-MAC bindings that the responder thread observes to the announcer loop.</summary>
/// <param name="onEnqueued">Called on the responder thread after a binding is queued. It must not block.</param>
internal sealed class NeighborBindingQueue(Action onEnqueued)
{
    /// <summary>
    /// The queue limit, large enough for all nodes of a large cluster to reply at once. If a reply is dropped, a later
    /// probe triggers another one.
    /// </summary>
    private const int Capacity = 4_096;

    private readonly Channel<NeighborBinding> bindings = Channel.CreateBounded<NeighborBinding>(
        new BoundedChannelOptions(Capacity) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    private bool isExpectingReplies;

    /// <summary>
    /// Whether a probe may still get a reply. While this is <c>false</c>, only bindings for announced addresses are
    /// queued. Otherwise the default gateway's frequent replies to the failure detector's probes would keep
    /// waking the loop.
    /// </summary>
    public bool IsExpectingReplies
    {
        get => Volatile.Read(ref isExpectingReplies);
        set => Volatile.Write(ref isExpectingReplies, value);
    }

    public void Enqueue(in NeighborBinding binding)
    {
        if (bindings.Writer.TryWrite(binding))
            onEnqueued();
    }

    public bool TryDequeue(out NeighborBinding binding) => bindings.Reader.TryRead(out binding);
}
