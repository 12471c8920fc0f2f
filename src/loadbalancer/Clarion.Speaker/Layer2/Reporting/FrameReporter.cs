using Clarion.Announcing.Layer2.Responders;
using Clarion.Neighbors.Frames;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Logs one warning for each kind of invalid frame and one for dropped frames. The metrics count every occurrence.
/// </summary>
internal sealed class FrameReporter(ILogger logger)
{
    /// <summary>How long a dropped frame stays in the speaker's report.</summary>
    private static readonly TimeSpan DropLifetime = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The reasons that must not be logged. A reason is added after its first warning. The initial entries are normal
    /// on a healthy link, except for <c>SenderHasOurAddress</c>, which conflict detection reports.
    /// </summary>
    private readonly HashSet<DropReason> suppressedReasons =
    [
        DropReason.FromOurselves, DropReason.NotForThisInterface, DropReason.NotOwned, DropReason.NotArpRequest,
        DropReason.WrongIcmpType, DropReason.SenderHasOurAddress,
    ];

    private long droppedCount;
    private Instant? lastDropAt;

    /// <summary>Whether frames were dropped recently. Any thread may read it.</summary>
    public bool IsDropping
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    public void Report(UnansweredFrames frames, Instant now)
    {
        foreach (var (reason, _) in frames.ByReason)
        {
            if (suppressedReasons.Add(reason))
                Log.InvalidFrames(logger, reason.ToString());
        }

        var previousCount = droppedCount;
        droppedCount = frames.DroppedCount;
        if (droppedCount > previousCount)
        {
            if (lastDropAt is null)
                Log.FramesDropped(logger);
            lastDropAt = now;
        }

        IsDropping = now - lastDropAt < DropLifetime;
    }
}
