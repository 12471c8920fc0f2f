using Clarion.Api.Core;
using Clarion.Ipam.Outcomes;

namespace Clarion.Controller.StatusUpdates;

/// <summary>Tracks a Service's latest version, its desired allocation and this controller's last write to it.</summary>
internal sealed class TrackedService(Service initial)
{
    /// <summary>The delay between writes that fail or are reverted.</summary>
    public static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    /// <summary>
    /// If the same outcome must be written again within this time, another controller is assumed to have reverted it.
    /// </summary>
    private static readonly TimeSpan RevertWindow = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The resourceVersions that this controller's writes have superseded. The watch may still deliver them.
    /// </summary>
    private string?[] supersededVersions = [];
    private AllocationOutcome? lastWrittenOutcome;
    private Instant lastWriteTime;

    /// <summary>
    /// Gets the latest version from the watch or, while the watch lags behind, from the response to the last write.
    /// </summary>
    public Service Latest { get; private set; } = initial;

    /// <summary>
    /// Gets or sets the desired allocation. It is null until the allocator has processed the Service.
    /// </summary>
    public AllocationOutcome? Outcome { get; set; }

    public StatusConflictDetector Conflicts { get; private set; } = new(initial);

    public NewAddressTracker NewAddresses { get; private set; } = new(initial);

    /// <summary>Gets the time before which the next write must not start, or null if there is no backoff.</summary>
    public Instant? BackoffUntil { get; private set; }

    /// <summary>Gets the number of consecutive writes that another controller reverted.</summary>
    public int RevertCount { get; private set; }

    public void OnServiceUpdated(Service service)
    {
        if (supersededVersions.Contains(service.Metadata.ResourceVersion))
            return;
        supersededVersions = [];
        Latest = service;
    }

    /// <summary>
    /// Forgets the IPs that this controller has written, when it leaves the Service to Cilium. If it writes the same
    /// IPs later, they are new, and their absence until then is no conflict.
    /// </summary>
    public void ForgetAddresses()
    {
        var withoutConditions = Latest with { Status = Latest.Status with { Conditions = null } };
        Conflicts = new StatusConflictDetector(withoutConditions);
        NewAddresses = new NewAddressTracker(withoutConditions);
    }

    /// <summary>Records a successful write.</summary>
    public void OnWriteSucceeded(ServiceStatusWrite write, Service updated, Instant now)
    {
        lastWrittenOutcome = write.Outcome;
        lastWriteTime = now;
        Conflicts.OnWritten(write.Desired.Ingress);
        BackoffUntil = null;
        var version = write.Service.Metadata.ResourceVersion;
        if (Latest.Metadata.ResourceVersion == version)
        {
            supersededVersions = [.. supersededVersions, version];
            Latest = updated;
        }
    }

    /// <summary>
    /// Updates the backoff for a Service whose status is out of date, and returns whether the write must wait because
    /// another controller reverted the last one. Without a backoff, two controllers would overwrite each other as fast
    /// as the API server allows.
    /// </summary>
    /// <param name="startedBackoff">True if this call started the backoff.</param>
    public bool ShouldBackOff(Instant now, out bool startedBackoff)
    {
        var isOutsideRevertWindow = now - lastWriteTime >= RevertWindow;
        if (isOutsideRevertWindow && BackoffUntil is null)
            RevertCount = 0;
        if (lastWrittenOutcome != Outcome)
            BackoffUntil = null;
        startedBackoff = lastWrittenOutcome == Outcome && BackoffUntil is null && !isOutsideRevertWindow;
        if (startedBackoff)
            BackoffUntil = now + Backoff.GetDelay(RevertCount++);
        return now < BackoffUntil;
    }

    /// <summary>
    /// Clears the write history when this controller changes the desired status. Otherwise, the next write would look
    /// as if another controller had reverted the last one.
    /// </summary>
    public void ResetWriteHistory()
    {
        lastWrittenOutcome = null;
        BackoffUntil = null;
        RevertCount = 0;
    }
}
