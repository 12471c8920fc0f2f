using Clarion.Api.Views;
using Clarion.Placement.Layer2;

namespace Clarion.Speaker;

/// <summary>
/// The most recent placement decisions that involved this node. The speaker loop is the only writer, and any thread can
/// read.
/// </summary>
internal sealed class DecisionLog(TimeProvider time)
{
    /// <summary>
    /// The number of decisions kept. This covers the last few minutes on a busy node and takes a few kilobytes.
    /// </summary>
    public const int Capacity = 64;

    private ImmutableArray<DecisionView> entries = [];

    /// <summary>The recorded decisions, newest first.</summary>
    public ImmutableArray<DecisionView> Entries =>
        ImmutableInterlocked.InterlockedCompareExchange(ref entries, [], []);

    /// <summary>Records that this node gained or lost a Service.</summary>
    public void Add(ServicePlacement placement)
    {
        var decision = new DecisionView
        {
            Time = time.GetUtcNow(),
            Service = placement.Service.ToString(),
            Owner = placement.Owner?.Value,
            Reason = placement.Reason.ToString(),
        };
        ImmutableInterlocked.InterlockedExchange(ref entries, [decision, .. entries.Take(Capacity - 1)]);
    }
}
