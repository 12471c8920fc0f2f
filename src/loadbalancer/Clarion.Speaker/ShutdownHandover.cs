using Clarion.Api.Core;
using Clarion.Inputs;
using Clarion.Kubernetes.Informers;
using Clarion.Membership;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Lifecycle;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>
/// Hands this node's addresses over to other nodes before the speaker stops, unless its successor is already running.
/// Waiting for a pod that has yet to start could cost a gap in ARP replies, and then the connections as well.
/// </summary>
internal sealed class ShutdownHandover(
    IGossip gossip, Informer<Pod> speakerPods, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How long to wait for the handover. A takeover normally takes milliseconds, and the wait must end well within the
    /// pod's termination grace period of 10 s.
    /// </summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long the pod cache gets to show a successor, or the deletion of all other speakers.</summary>
    private static readonly TimeSpan PodUpdateTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether another live speaker could take over.</summary>
    private bool HasOtherSpeakers => gossip.State.Members.Any(
        member => member.Value == MemberStatus.Present && member.Key != options.Node);

    /// <summary>Returns whether the addresses must move. The speaker keeps announcing in the meantime.</summary>
    public async Task<bool> IsNeededAsync(StopReason reason) =>
        reason == StopReason.Leaving || !await WaitUntilAsync(ShouldKeepAddresses, PodUpdateTimeout);

    /// <summary>Performs the handover, and completes when it has finished or timed out.</summary>
    /// <param name="getOwnedCount">Returns the number of Services that this node owns.</param>
    public async Task RunAsync(Func<int> getOwnedCount)
    {
        if (!HasOtherSpeakers)
            return;
        if (getOwnedCount() is > 0 and var count)
            Log.HandingOver(logger, count);
        // A node without addresses leaves too, so that the other speakers do not select it for new ones.
        gossip.Post(new MembershipInput.Leave());
        await WaitUntilAsync(() => getOwnedCount() == 0, HandoverTimeout);
    }

    /// <summary>Returns whether this node has another Ready speaker, or no node has one that keeps running.</summary>
    private bool ShouldKeepAddresses()
    {
        var remaining = speakerPods.Store.Objects
            .Where(pod => pod.Metadata.Name != options.Pod && pod.Metadata.DeletionTimestamp is null)
            .Where(pod => FactsReader.Read(pod, time.GetUtcNow()) is { IsReady: true })
            .ToList();
        return remaining.Count == 0 || remaining.Exists(pod => pod.Spec.NodeName == options.Node.Value);
    }

    /// <returns>False after a timeout.</returns>
    private async Task<bool> WaitUntilAsync(Func<bool> condition, TimeSpan timeout)
    {
        var deadline = Instant.Now(time) + timeout;
        while (!condition())
        {
            if (Instant.Now(time) >= deadline)
                return false;
            await Task.Delay(PollInterval, time, CancellationToken.None);
        }

        return true;
    }
}
