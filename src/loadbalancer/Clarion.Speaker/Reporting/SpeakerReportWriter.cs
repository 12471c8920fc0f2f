using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Reporting;

/// <summary>
/// Maintains this node's SpeakerReport. It writes the report when the content changes, and restores it if it is deleted
/// or modified. Nothing else in the speaker depends on it, so a missing CRD or permission causes only a warning.
/// </summary>
/// <param name="buildReport">
/// Returns the sections of the report, or null while the speaker has nothing to report yet. It is called about once per
/// second, from one loop.
/// </param>
internal sealed class SpeakerReportWriter(
    Func<SpeakerReport?> buildReport,
    Informer<Pod> speakerPods,
    KubernetesClient client,
    SpeakerOptions options,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>A write costs one token for this number of IPs, so that a large report is written less often.</summary>
    private const double AddressesPerToken = 2000;

    /// <summary>The minimum time between two writes, unless the status of a peer has changed.</summary>
    private static readonly TimeSpan MinWriteInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long the watch may lag behind a write before the stored report counts as modified.</summary>
    private static readonly TimeSpan WatchGracePeriod = TimeSpan.FromSeconds(5);

    /// <summary>How long after a change the stored report counts as stale, if a write has failed.</summary>
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(10);

    private static readonly Backoff RetryBackoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(30));

    private readonly ObjectKey key = new(options.Namespace, options.Node.Value);
    private readonly WriteBudget sizeBudget = new(burst: 15, MinWriteInterval);
    private readonly WriteBudget urgentBudget = new(burst: 10, TimeSpan.FromSeconds(5));
    private LoopSignal? signal;
    private WrittenReport? written;
    private int failureCount;
    private Instant? retryAt;
    private Instant? unwrittenSince;
    private bool isStale;

    /// <summary>Called when the stored report becomes stale or current again. It must not block.</summary>
    public required Action<bool> OnStalenessChanged { get; init; }

    /// <summary>Wakes the writer after a change that must be reported at once. Any thread may call it.</summary>
    public void Signal() => Volatile.Read(ref signal)?.Set();

    public Task RunAsync(CancellationToken cancellationToken)
    {
        var scope = new InformerScope(key.Namespace, FieldSelector: $"metadata.name={key.Name}");
        var reports = new Informer<SpeakerReport>(client, Kinds.SpeakerReport, scope, time, logger);
        reports.SetTransform(report => new SpeakerReport { Metadata = report.Metadata, Speaker = report.Speaker });
        return Supervisor.RunTogetherAsync(
            cancellationToken, reports.RunAsync, token => WriteLoopAsync(reports, token));
    }

    private async Task WriteLoopAsync(Informer<SpeakerReport> reports, CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(time);
        Volatile.Write(ref signal, loopSignal);

        // A container that restarts without API access leaves the report of its predecessor in place.
        var sync = reports.WaitForSyncAsync(cancellationToken);
        await Task.WhenAny(sync, Task.Delay(StaleAfter, time, cancellationToken));
        SetStale(!sync.IsCompleted);
        await sync;
        while (true)
        {
            var now = Instant.Now(time);
            var stored = reports.Store.Objects.FirstOrDefault();
            if (!(now < retryAt) && buildReport() is { } content)
            {
                var report = AddIdentity(content);
                var isDue = !IsOwnedByOtherSpeaker(stored, report) && IsWriteDue(report, stored, now);
                if (isDue)
                {
                    unwrittenSince ??= now;
                    var write = WriteAsync(report, stored, cancellationToken);
                    // A slow first attempt is no fault. The peers report the staleness, so each slow write would
                    // otherwise make them write too, without end.
                    await (failureCount == 0 ? write : WaitForRetryAsync(write));
                }

                if (!isDue || failureCount == 0)
                    unwrittenSince = null;
            }

            SetStale(Instant.Now(time) - unwrittenSince >= StaleAfter);
            var nextWriteAt = written?.Time + MinWriteInterval;
            await loopSignal.WaitAsync(nextWriteAt > now ? nextWriteAt : null, cancellationToken);
        }
    }

    /// <summary>Waits for a retry, and reports in the meantime if the stored report becomes stale.</summary>
    private async Task WaitForRetryAsync(Task write)
    {
        var untilStale = unwrittenSince!.Value + StaleAfter - Instant.Now(time);
        if (untilStale > TimeSpan.Zero)
            await write.WaitAsync(untilStale, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!write.IsCompleted)
            SetStale(true);
        await write;
    }

    private void SetStale(bool value)
    {
        if (value != isStale)
            OnStalenessChanged(value);
        isStale = value;
    }

    /// <summary>Adds the name and the pod. The pod owns the report, so the report is deleted with it.</summary>
    private SpeakerReport AddIdentity(SpeakerReport content)
    {
        var podUid = FindPod(options.Pod)?.Metadata.Uid;
        return content with
        {
            Metadata = new ObjectMeta
            {
                Name = key.Name,
                Namespace = key.Namespace,
                OwnerReferences = podUid is null
                    ? null
                    : [new OwnerReference { ApiVersion = "v1", Kind = "Pod", Name = options.Pod, Uid = podUid }],
            },
            Speaker = content.Speaker with { Pod = options.Pod, PodUid = podUid, Version = options.Version },
        };
    }

    /// <summary>
    /// Returns whether the report belongs to another speaker that runs on this node during a rolling update. That
    /// speaker keeps the report until it terminates, or until only this speaker is ready.
    /// </summary>
    private bool IsOwnedByOtherSpeaker(SpeakerReport? stored, SpeakerReport report)
    {
        if (stored is null || stored.Speaker.Pod == options.Pod
            || FindPod(stored.Speaker.Pod) is not { Metadata.DeletionTimestamp: null } other
            || other.Spec.NodeName != options.Node.Value)
            return false;
        var isOtherReady = (other.Status.Conditions ?? [])
            .Any(condition => condition is { Type: ConditionTypes.Ready, Status: ConditionTypes.True });
        var isTerminating = FindPod(options.Pod) is not { Metadata.DeletionTimestamp: null };
        return isOtherReady || isTerminating || report.Speaker.NotReadyReason is not null;
    }

    private bool IsWriteDue(SpeakerReport report, SpeakerReport? stored, Instant now)
    {
        if (written is null)
            return true;
        if (now >= urgentBudget.AvailableAt && !GetPeerStatuses(report).SequenceEqual(GetPeerStatuses(written.Report)))
        {
            urgentBudget.Spend(now);
            return true;
        }

        if (now < written.Time + MinWriteInterval || now < sizeBudget.AvailableAt)
            return false;
        var isModified = stored?.Metadata.ResourceVersion != written.ResourceVersion;
        if ((isModified && now >= written.Time + WatchGracePeriod) || !HasSameContent(report, written.Report))
            return true;
        written = written with { Report = report };
        return false;
    }

    /// <summary>
    /// Compares with the last write and not with the stored object, because an older CRD prunes newer fields.
    /// </summary>
    private static bool HasSameContent(SpeakerReport left, SpeakerReport right)
    {
        // The layer 2 section is large, and its builder returns the same instance while nothing changes.
        if (ReferenceEquals(left.Layer2, right.Layer2))
        {
            left = left with { Layer2 = new Layer2Section() };
            right = right with { Layer2 = left.Layer2 };
        }

        return JsonSerializer.SerializeToUtf8Bytes(left, ApiJson.Default.SpeakerReport).AsSpan()
            .SequenceEqual(JsonSerializer.SerializeToUtf8Bytes(right, ApiJson.Default.SpeakerReport));
    }

    private async Task WriteAsync(SpeakerReport report, SpeakerReport? stored, CancellationToken cancellationToken)
    {
        // The response to the last write is more recent than the watch, unless another client has written since.
        var isWatchLagging = failureCount == 0 && Instant.Now(time) < written?.Time + WatchGracePeriod;
        var version = isWatchLagging ? written!.ResourceVersion : stored?.Metadata.ResourceVersion;
        var versioned = report with { Metadata = report.Metadata with { ResourceVersion = version } };
        var result = version is null
            ? await client.CreateAsync(Kinds.SpeakerReport, report, cancellationToken)
            : await client.ReplaceAsync(Kinds.SpeakerReport, versioned, cancellationToken);
        if (result.TryGet(out var updated, out var error))
        {
            written = new WrittenReport(report, updated.Metadata.ResourceVersion, Instant.Now(time));
            if (written.Time >= sizeBudget.AvailableAt)
                sizeBudget.Spend(written.Time, report.Layer2.Addresses.Count / AddressesPerToken);
            failureCount = 0;
            return;
        }

        var isRace = error.Reason is ApiErrorReason.Conflict or ApiErrorReason.AlreadyExists or ApiErrorReason.NotFound;
        if (failureCount == 0 && !isRace)
            Log.ReportWriteFailed(logger, key.Name, error.Message);
        retryAt = Instant.Now(time) + RetryBackoff.GetDelay(failureCount);
        failureCount++;
    }

    private Pod? FindPod(string name) =>
        speakerPods.Store.TryGet(new ObjectKey(options.Namespace, name), out var pod) ? pod : null;

    private static IEnumerable<(string, string, bool)> GetPeerStatuses(SpeakerReport report) =>
        report.Membership.Peers.Select(peer => (peer.Node, peer.Status, peer.IsKernelDead));

    private sealed record WrittenReport(SpeakerReport Report, string? ResourceVersion, Instant Time);
}
