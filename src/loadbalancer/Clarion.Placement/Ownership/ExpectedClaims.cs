using Clarion.Membership;
using Clarion.Model.Services;
using Clarion.Placement.Layer2;

namespace Clarion.Placement.Ownership;

/// <summary>
/// Tracks the groups that are placed on another node but not yet claimed by that node. A node that misses the timeout
/// is skipped until some node claims the group, because its speaker may be starting or may have a different view of the
/// cluster.
/// </summary>
/// <remarks>Groups are keyed by their first Service.</remarks>
internal sealed class ExpectedClaims(NodeName self, MembershipTiming timing)
{
    /// <summary>How many times longer than this node the chosen node may take for the same update.</summary>
    private const int SlowNodeFactor = 3;

    /// <summary>
    /// How long to wait for a claim. A claim takes milliseconds, but the chosen node may learn of a Service later than
    /// this node.
    /// </summary>
    private static readonly TimeSpan ClaimTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The additional wait while this node is overloaded, because the chosen node probably is too.</summary>
    private static readonly TimeSpan OverloadGracePeriod = TimeSpan.FromSeconds(8);

    /// <summary>
    /// The claim timeout in a failover. All nodes detect a failure within one probe round, and the rest of the time
    /// covers one retransmission of the claim.
    /// </summary>
    private readonly TimeSpan failoverClaimTimeout = timing.PingInterval * 5;

    private readonly Dictionary<ServiceName, (NodeName Node, Instant Deadline)> expected = [];
    private readonly Dictionary<ServiceName, ImmutableHashSet<NodeName>> skippedNodes = [];
    private readonly List<ServiceName> startedInUpdate = [];

    /// <summary>When <see cref="Expire"/> is due. The time may be early if a claim has arrived in between.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <inheritdoc cref="MembershipState.IsOverloaded"/>
    public bool IsOverloaded { get; set; }

    public void BeginUpdate() => startedInUpdate.Clear();

    /// <inheritdoc cref="IpOwnership.RecordUpdateDuration"/>
    public void RecordUpdateDuration(TimeSpan duration)
    {
        var extension = TimeSpan.FromTicks(
            Math.Min(duration.Ticks * SlowNodeFactor, (duration + OverloadGracePeriod).Ticks));
        foreach (var service in startedInUpdate)
        {
            if (expected.TryGetValue(service, out var claim))
                expected[service] = (claim.Node, claim.Deadline + extension);
        }
    }

    /// <summary>Starts or cancels the timeout for a group. Choosing the same node again does not restart it.</summary>
    public void OnGroupPlaced(GroupEligibility eligibility, NodeName? chosenNode, bool isReceivingClaims, Instant now)
    {
        if (eligibility.Included.Count == 0)
            return;

        var service = eligibility.Included[0].Service.Name;
        if (chosenNode == eligibility.Owner)
        {
            Remove(service);
            return;
        }

        if (!isReceivingClaims || chosenNode is not { } node || node == self)
        {
            expected.Remove(service);
            return;
        }

        if (expected.TryGetValue(service, out var current) && current.Node == node)
            return;

        var isFailover = eligibility.Owner is null && !eligibility.IsUnclaimed;
        var deadline = now + (isFailover ? failoverClaimTimeout : ClaimTimeout);
        if (IsOverloaded)
            deadline += OverloadGracePeriod;
        expected[service] = (node, deadline);
        startedInUpdate.Add(service);
        NextDeadline = Instant.Earliest(NextDeadline, deadline);
    }

    /// <summary>Forgets a group that was claimed or deleted.</summary>
    public void Remove(ServiceName service)
    {
        expected.Remove(service);
        skippedNodes.Remove(service);
    }

    /// <summary>Stops waiting for all claims. Nodes that were already skipped stay skipped.</summary>
    public void CancelTimeouts() => expected.Clear();

    /// <summary>Skips each node that missed its timeout, and returns the Services that need another node.</summary>
    public IReadOnlyCollection<ServiceName> Expire(Instant now)
    {
        if (NextDeadline is not { } due || now < due)
            return [];

        var overdue = expected.Where(entry => entry.Value.Deadline <= now).ToList();
        foreach (var (service, (node, _)) in overdue)
        {
            expected.Remove(service);
            skippedNodes[service] = skippedNodes.GetValueOrDefault(service, []).Add(node);
        }

        NextDeadline = expected.Values.Min(claim => (Instant?)claim.Deadline);
        return [.. overdue.Select(entry => entry.Key)];
    }

    /// <summary>Removes the skipped nodes from the candidates. Starts over if no eligible node would remain.</summary>
    public ImmutableSortedSet<NodeName> FilterCandidates(
        GroupEligibility eligibility, ImmutableSortedSet<NodeName> candidates)
    {
        if (eligibility.Included.Count == 0)
            return candidates;

        var service = eligibility.Included[0].Service.Name;
        if (!skippedNodes.TryGetValue(service, out var skipped))
            return candidates;

        var remaining = candidates.Except(skipped);
        if (eligibility.Group.Eligible.Any(eligible => remaining.Contains(eligible.Node)))
            return remaining;

        skippedNodes.Remove(service);
        return candidates;
    }
}
