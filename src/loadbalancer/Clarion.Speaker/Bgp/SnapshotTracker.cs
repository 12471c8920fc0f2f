using Clarion.Kubernetes.Informers;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Tracks whether the speaker still works from the snapshot that it restored during an API server outage. The BGP loop
/// owns the tracker.
/// </summary>
/// <param name="informers">The informers that the routes are computed from.</param>
internal sealed class SnapshotTracker(IReadOnlyList<IInformer> informers)
{
    /// <summary>The time that the listed objects may take to pass through the speaker loop into a plan.</summary>
    private static readonly TimeSpan PlanningDelay = TimeSpan.FromSeconds(2);

    private Instant? currentAt;

    /// <summary>Whether the plan may lack objects that the API server has.</summary>
    public bool IsFromSnapshot { get; private set; }

    /// <summary>
    /// Updates <see cref="IsFromSnapshot"/> and returns whether it changed. Call this once a plan exists.
    /// </summary>
    public bool Update(Instant now)
    {
        var previous = IsFromSnapshot;
        if (informers.Any(informer => informer.ListCount == 0 && !informer.IsCrdMissing))
            IsFromSnapshot = true;
        else if (IsFromSnapshot)
            currentAt ??= now + PlanningDelay;
        if (currentAt <= now)
            IsFromSnapshot = false;
        return IsFromSnapshot != previous;
    }
}
