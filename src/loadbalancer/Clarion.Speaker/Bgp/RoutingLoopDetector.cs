using Clarion.Api.Reports;
using Clarion.Linux.Routes;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Detects packets that loop between this node and a router until their TTL expires. This happens to packets sent to a
/// port that no Service uses, unless <see cref="UnservedPortFilter"/> rejects them.
/// </summary>
internal sealed class RoutingLoopDetector
{
    /// <summary>
    /// The number of expired packets per interval that indicates a loop. A traceroute causes only a few.
    /// </summary>
    private const int ExpiredPacketThreshold = 20;

    /// <summary>
    /// The number of consecutive intervals that must reach the threshold. A burst is normal: when the router's ECMP
    /// paths change, the packets of existing connections reach nodes that have no conntrack entry for them.
    /// </summary>
    private const int RequiredIntervals = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);

    private long previousCount;
    private int intervalsWithLoops;

    /// <summary>The time when <see cref="Poll"/> is next due.</summary>
    public Instant NextPoll { get; private set; } = Instant.Zero;

    /// <summary>A warning with a suggested fix, or null if packets do not keep looping.</summary>
    public SessionProblem? Warning { get; private set; }

    public void Poll(Instant now)
    {
        if (now < NextPoll)
            return;
        var totalCount = ExpiredPackets.Count();
        var expiredSinceLastPoll = totalCount - previousCount;
        var isFirstPoll = NextPoll == Instant.Zero;
        var hasLoops = !isFirstPoll && expiredSinceLastPoll >= ExpiredPacketThreshold;
        intervalsWithLoops = hasLoops ? intervalsWithLoops + 1 : 0;
        Warning = null;
        if (intervalsWithLoops >= RequiredIntervals)
        {
            Warning = new SessionProblem(BgpProblemKind.RoutingLoop,
                "packets looped between this node and a router until their TTL expired, probably because they are "
                    + "addressed to ports that no Service uses",
                "Start the speakers with --drop-unserved.");
        }

        previousCount = totalCount;
        NextPoll = now + PollInterval;
    }
}
