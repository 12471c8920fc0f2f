using Clarion.Announcing.Gossip;
using Clarion.Membership;
using Clarion.Placement.Ownership;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Posts the decisions of <see cref="IpOwnership"/> to the gossip thread and records the takeover metrics. The speaker
/// loop owns the publisher.
/// </summary>
internal sealed class ClaimPublisher(IGossip gossip, ILogger logger)
{
    /// <summary>
    /// The claims that the gossip thread has not applied yet. Each update repeats them until then, but they count once.
    /// </summary>
    private readonly HashSet<ClaimedAddress> pendingClaims = [];

    /// <summary>When the dead owner last replied, or null if no failover is in progress.</summary>
    private Instant? failoverStartedAt;

    /// <summary>Publishes the changes without waiting for the gossip thread.</summary>
    /// <param name="changes">The result of an update.</param>
    /// <param name="membership">The state that the update was based on.</param>
    /// <param name="owners">The claims that the update was based on.</param>
    public void Publish(
        OwnershipChanges changes, MembershipState membership, SnapshotDictionary<IpAddress, NodeName> owners)
    {
        foreach (var request in changes.GetRequests())
            gossip.Post(request);
        foreach (var claim in changes.Claimed)
        {
            if (pendingClaims.Add(claim))
                RecordClaim(claim, membership);
        }

        pendingClaims.RemoveWhere(claim => GetOwner(owners, claim.Address) != claim.PreviousOwner);
        foreach (var (addresses, destination) in changes.Transferred)
            Log.TransferringAfterHandoverTimeout(logger, addresses.Length, addresses[0], destination);
    }

    /// <summary>Ends the failover measurement, if any. Call this after passing the new plan to the announcer.</summary>
    public void OnAnnounced(Instant now)
    {
        if (failoverStartedAt is { } startedAt)
            gossip.Statistics.Takeovers.RecordFailover(now - startedAt);
        failoverStartedAt = null;
    }

    private static NodeName? GetOwner(SnapshotDictionary<IpAddress, NodeName> owners, IpAddress address) =>
        owners.TryGetValue(address, out var owner) ? owner : null;

    private void RecordClaim(ClaimedAddress claim, MembershipState membership)
    {
        var statistics = gossip.Statistics;
        if (claim.PreviousOwner is not { } previousOwner)
        {
            statistics.Takeovers.Increment(TakeoverCause.New);
            return;
        }

        var status = membership.Members.GetValueOrDefault(previousOwner);
        statistics.Takeovers.Increment(Takeovers.GetCause(status));
        if (status != MemberStatus.Gone)
            return;

        failoverStartedAt ??= statistics.Pings.GetValueOrDefault(previousOwner)?.LastContactBeforeFailure;
        if (membership.Phase == MembershipPhase.Connected)
            statistics.Takeovers.DeadOwners.Add(previousOwner);
    }
}
