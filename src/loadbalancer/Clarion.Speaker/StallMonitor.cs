using Clarion.Hosting.Loops;
using Clarion.Membership;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Layer2;

namespace Clarion.Speaker;

/// <summary>
/// Detects that the planning loop, the announcer or the responder thread hangs while the rest of the process runs. The
/// gossip thread then sends no heartbeats, so other nodes take over as they do from a hung process.
/// </summary>
/// <param name="getLastPlanIteration">Returns when the planning loop last iterated, or null before its start.</param>
internal sealed class StallMonitor(
    Func<Instant?> getLastPlanIteration, Layer2Protocol layer2, IGossip gossip, NodeName self, TimeProvider time)
{
    /// <summary>Each of the loops iterates or reports progress at least once per second.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMilliseconds(2_500);

    /// <summary>Returns whether any of the loops is stalled. Any thread may call it.</summary>
    public bool IsStalled() =>
        Instant.Now(time) - Instant.Earliest(getLastPlanIteration(), layer2.LastIteration) > StallTimeout;

    /// <summary>Withdraws the addresses that other nodes take over while the planning loop cannot do so.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var wasStalled = false;
        while (true)
        {
            await Task.Delay(LoopSignal.GetTimeUntilTick(time), time, cancellationToken);
            var isStalled = IsStalled();
            if (isStalled || wasStalled)
                layer2.AnnounceExcept(address => isStalled && IsClaimedByOtherNode(address));
            wasStalled = isStalled;
        }
    }

    private bool IsClaimedByOtherNode(IpAddress address) =>
        gossip.Owners.TryGetValue(address, out var owner) && owner != self
        && gossip.State.Members.GetValueOrDefault(owner) is MemberStatus.Present or MemberStatus.Unknown;
}
