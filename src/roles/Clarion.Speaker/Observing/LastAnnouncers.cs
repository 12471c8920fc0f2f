using Clarion.Inputs;
using Clarion.Placement.Cluster;

namespace Clarion.Speaker.Observing;

/// <summary>
/// Which node announced which address when this speaker started, as the ServiceL2Statuses say: where all speakers are
/// restarted at once no claim tells.
/// </summary>
internal sealed class LastAnnouncers(ClusterInformers informers, NodeName self, TimeProvider time)
{
    /// <summary>
    /// Where no claims are heard, nodes decide by what the API server says, which notices within this time that one is
    /// dead.
    /// </summary>
    private static readonly TimeSpan TimeWithoutClaims = TimeSpan.FromMinutes(1);

    /// <summary>When <see cref="Forget"/> is due; null: never.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>Adds them to the first inputs.</summary>
    /// <param name="inputs">The Services among them are looked at.</param>
    /// <param name="hearsSpeakers">Whether any other speaker is heard.</param>
    /// <param name="now">The present.</param>
    public void Recall(List<PlacementInput> inputs, bool hearsSpeakers, Instant now)
    {
        NextDeadline = now + TimeWithoutClaims;
        var statuses = informers.Layer2Statuses.Store.Objects;
        // Others that run and are not heard, behind a firewall or MetalLB's, go by rank.
        var last = hearsSpeakers || !HasReadyOther() ? statuses
            : statuses.Where(status => status.Status?.Node == self.Value);
        inputs.Add(FactsReader.Announcers(inputs, last) with { AreRestarting = true });
    }

    /// <summary>Goes by rank, too, if still nobody is heard.</summary>
    public void Forget(List<PlacementInput> inputs, bool hearsSpeakers, Instant now)
    {
        if (!(NextDeadline <= now))
            return;
        NextDeadline = null;
        if (!hearsSpeakers)
            inputs.Add(new PlacementInput.AnnouncersSeen(ImmutableDictionary<IpAddress, NodeName>.Empty));
    }

    private bool HasReadyOther() => informers.SpeakerPods.Store.Objects.Any(
        pod => FactsReader.Read(pod, time.GetUtcNow()) is { IsReady: true } facts && facts.Node != self);
}
