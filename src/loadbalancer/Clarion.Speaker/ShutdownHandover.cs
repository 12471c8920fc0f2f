using Clarion.Membership;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Lifecycle;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>
/// Hands this node's addresses over to other nodes before the speaker stops, for example when the node shuts down. If
/// the speaker is only being replaced, the addresses stay on the node, which keeps forwarding traffic.
/// </summary>
internal sealed class ShutdownHandover(IGossip gossip, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How long to wait for the handover. A takeover normally takes milliseconds, and the wait must end well within the
    /// pod's termination grace period of 10 s.
    /// </summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether another live speaker could take over.</summary>
    private bool HasOtherSpeakers => gossip.State.Members.Any(
        member => member.Value == MemberStatus.Present && member.Key != options.Node);

    /// <summary>Performs the handover if one is needed, and completes when it has finished or timed out.</summary>
    /// <param name="getOwnedCount">Returns the number of Services that this node owns.</param>
    public async Task RunAsync(StopReason reason, Func<int> getOwnedCount)
    {
        if (reason == StopReason.Restarting)
        {
            gossip.Post(new MembershipInput.AnnounceRestart());
            return;
        }

        if (!HasOtherSpeakers)
            return;
        if (getOwnedCount() is > 0 and var count)
            Log.HandingOver(logger, count);
        // A node without addresses leaves too, so that the other speakers do not select it for new ones.
        gossip.Post(new MembershipInput.Leave());
        var deadline = Instant.Now(time) + HandoverTimeout;
        while (getOwnedCount() > 0 && Instant.Now(time) < deadline)
            await Task.Delay(PollInterval, time, CancellationToken.None);
    }
}
