using Clarion.Inputs;
using Clarion.Membership;
using Clarion.Placement.Cluster;

namespace Clarion.Speaker.Observers;

/// <summary>
/// Restores the previous owner of each address from the ServiceL2Status objects when the speaker starts. This is needed
/// when all speakers restart at once, because no gossip claims survive.
/// </summary>
internal sealed class PreviousAnnouncers(ClusterInformers informers, NodeName self, TimeProvider time)
{
    /// <summary>
    /// How long the previous owners remain in effect if gossip reaches no other speaker. Without gossip, nodes rely on
    /// the API server, which detects a dead node within this time.
    /// </summary>
    private static readonly TimeSpan TimeoutWithoutGossip = TimeSpan.FromMinutes(1);

    /// <summary>When to call <see cref="Expire"/>, or null if no timer is running.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>Adds the previous owners to the first batch of inputs.</summary>
    /// <param name="inputs">The first batch. The addresses are taken from the Services in it.</param>
    /// <param name="hasDiscoveredSpeakers">Whether gossip reaches any other speaker.</param>
    /// <param name="now">The current time.</param>
    public void Restore(List<PlacementInput> inputs, bool hasDiscoveredSpeakers, Instant now)
    {
        NextDeadline = now + TimeoutWithoutGossip;
        var statuses = informers.StartupOwners.TakeStatuses().Concat(informers.Layer2Statuses.Store.Objects);
        // Speakers that are running but do not gossip with this one (MetalLB's, or those behind a firewall) choose
        // owners by rank alone. Ignore their statuses so that this node reaches the same result.
        var trustsOtherNodes = hasDiscoveredSpeakers || !HasOtherReadySpeaker();
        var trustedStatuses = statuses.Where(status => trustsOtherNodes || status.Status?.Node == self.Value);
        var announcers = FactsReader.ReadAnnouncers(inputs, trustedStatuses).Announcers;
        if (trustsOtherNodes && informers.StartupOwners.Restored is { } restored)
            announcers = announcers.SetItems(restored);
        inputs.Add(new PlacementInput.AnnouncersUpdated(announcers) { AreRestarting = true });
    }

    /// <summary>
    /// Discards the previous owners if the timeout has expired and gossip still reaches no other speaker. This node
    /// then chooses owners by rank alone.
    /// </summary>
    public void Expire(List<PlacementInput> inputs, MembershipState membership, Instant now)
    {
        if (!(NextDeadline <= now))
            return;

        // A node that does not even reply to pings may be cut off from the clients, so it must not get IPs by rank.
        if (membership.Members.ContainsValue(MemberStatus.Unheard))
        {
            NextDeadline = now + TimeoutWithoutGossip;
            return;
        }

        NextDeadline = null;
        if (!membership.HasDiscoveredSpeakers)
            inputs.Add(new PlacementInput.AnnouncersUpdated(SnapshotDictionary<IpAddress, NodeName>.Empty));
    }

    private bool HasOtherReadySpeaker() => informers.SpeakerPods.Store.Objects.Any(
        pod => FactsReader.Read(pod, time.GetUtcNow()) is { IsReady: true } facts && facts.Node != self);
}
