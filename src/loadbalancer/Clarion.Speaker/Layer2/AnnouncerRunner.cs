using Clarion.Announcing.Layer2;
using Clarion.Hosting.Loops;
using Clarion.Neighbors.Interfaces;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2;

/// <summary>
/// Starts the announcer once both the addresses and the excluded interfaces are known. When the excluded interfaces
/// change, it replaces the announcer with a new one that has the same addresses.
/// </summary>
internal sealed class AnnouncerRunner(
    AnnouncerFactory factory,
    Action<SnapshotDictionary<IpAddress, AnnouncementOutcome>> onOutcome,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>How long a new announcer may take to apply its first addresses, which can be thousands.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private LoopSignal? signal;
    private InterfaceExclusion? desiredExclusion;
    private IAnnouncer? currentAnnouncer;
    private long createdAtNanoseconds;
    private SnapshotDictionary<IpAddress, AnnouncedAddress>? desired;

    /// <summary>Why the announcer is not ready, or <c>null</c> if it is ready.</summary>
    public string? NotReadyReason => Volatile.Read(ref currentAnnouncer) is { } announcer
        ? announcer.NotReadyReason : "waiting for the list of excluded interfaces";

    /// <summary>A snapshot of the announcer's state.</summary>
    public AnnouncerView View => Volatile.Read(ref currentAnnouncer)?.View ?? AnnouncerView.Empty;

    /// <summary>
    /// Whether at least one interface is in use. It is also <c>true</c> until the announcer has started, because a lost
    /// link moves all addresses to other nodes.
    /// </summary>
    public bool HasLink
    {
        get
        {
            if (Volatile.Read(ref currentAnnouncer)?.View is not { } view)
                return true;
            return ReferenceEquals(view, AnnouncerView.Empty)
                ? Instant.Now(time) < CreatedAt + StartTimeout
                : !view.Interfaces.IsEmpty;
        }
    }

    private Instant CreatedAt => new(Volatile.Read(ref createdAtNanoseconds));

    /// <summary>Whether the list of excluded interfaces has been set.</summary>
    public bool HasExclusion => Volatile.Read(ref desiredExclusion) is not null;

    /// <summary>
    /// The later of the announcer's creation time and its last loop iteration, or <c>null</c> while there is no
    /// announcer.
    /// </summary>
    public Instant? LastIteration
    {
        get
        {
            var createdAt = CreatedAt;
            if (Volatile.Read(ref currentAnnouncer)?.LastIteration is not { } last)
                return null;
            return last > createdAt ? last : createdAt;
        }
    }

    /// <summary>
    /// Sets the excluded interfaces. The first call allows the announcer to start, and an unchanged value has no
    /// effect.
    /// </summary>
    public void SetExclusion(InterfaceExclusion exclusion)
    {
        Volatile.Write(ref desiredExclusion, exclusion);
        Volatile.Read(ref signal)?.Set();
    }

    /// <summary>Replaces the complete set of addresses to announce.</summary>
    public void Announce(SnapshotDictionary<IpAddress, AnnouncedAddress> addresses)
    {
        // No announcer exists before the first list. The loop creates one and passes the list to it.
        if (Interlocked.Exchange(ref desired, addresses) is null)
            Volatile.Read(ref signal)?.Set();
        else
            Volatile.Read(ref currentAnnouncer)?.Announce(addresses);
    }

    /// <summary>
    /// Calls <see cref="IAnnouncer.Reannounce"/> on the current announcer, if any. A new announcer announces every
    /// address anyway.
    /// </summary>
    public void Reannounce(ImmutableArray<IpAddress> addresses) =>
        Volatile.Read(ref currentAnnouncer)?.Reannounce(addresses);

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(time);
        Volatile.Write(ref signal, loopSignal);
        var exclusion = await WaitForExclusionChangeAsync(null, loopSignal, cancellationToken);
        while (true)
        {
            var announcer = factory(exclusion, onOutcome);
            Volatile.Write(ref createdAtNanoseconds, Instant.Now(time).Nanoseconds);
            Volatile.Write(ref currentAnnouncer, announcer);
            AnnounceLatest(announcer);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var announcerTask = Supervisor.RunAsync(
                "announcer", announcer.RunAsync, time, logger, stop.Token);
            try
            {
                exclusion = await WaitForExclusionChangeAsync(exclusion, loopSignal, cancellationToken);
            }
            finally
            {
                await stop.CancelAsync();
                await announcerTask;
            }
        }
    }

    /// <summary>
    /// Passes the latest addresses to a new announcer. It retries if they change meanwhile, because a concurrent
    /// <see cref="Announce"/> call may have delivered the newer list first.
    /// </summary>
    private void AnnounceLatest(IAnnouncer announcer)
    {
        SnapshotDictionary<IpAddress, AnnouncedAddress>? snapshot;
        do
        {
            snapshot = Volatile.Read(ref desired);
            announcer.Announce(snapshot!);
        }
        while (snapshot != Volatile.Read(ref desired));
    }

    private async Task<InterfaceExclusion> WaitForExclusionChangeAsync(
        InterfaceExclusion? currentExclusion, LoopSignal loopSignal, CancellationToken cancellationToken)
    {
        while (true)
        {
            // An announcer starts with its complete set of addresses, so wait for them too.
            if (Volatile.Read(ref desiredExclusion) is { } exclusion && !exclusion.Equals(currentExclusion)
                && Volatile.Read(ref desired) is not null)
                return exclusion;
            await loopSignal.WaitAsync(null, cancellationToken);
        }
    }
}
