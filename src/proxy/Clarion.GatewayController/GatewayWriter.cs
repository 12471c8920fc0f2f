using System.Collections.Concurrent;
using Clarion.Api.Meta;
using Clarion.GatewayController.Ingresses;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Kubernetes.LeaderElection;
using Clarion.Translation.Results;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>
/// Writes the translation result to the API server: a Service and EndpointSlices for each Gateway, and the status of
/// each object. Objects that are up to date are not written.
/// </summary>
internal sealed class GatewayWriter(
    KubernetesClient client,
    LeaderElector elector,
    GatewayInformers informers,
    TranslationLoop translation,
    ProxyMonitor proxies,
    TimeProvider time,
    ILogger logger)
{
    private static readonly Backoff Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    /// <summary>
    /// The delay that batches rapid changes into one write, for example changes to a listener's route count.
    /// </summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(50);

    private readonly ExposureReconciler exposure = new(client, informers);
    private readonly IngressExposureReconciler ingressExposure = new(client, informers);
    private LoopSignal[] activeSignals = [];

    /// <summary>
    /// The last iteration time of whichever write loop ran least recently, or null while this replica is not the
    /// leader.
    /// </summary>
    public Instant? LastIteration =>
        Volatile.Read(ref activeSignals).Select(signal => (Instant?)signal.LastIteration).Min();

    /// <summary>
    /// Runs for one leadership term. Statuses have a separate loop, so that thousands of their writes cannot delay
    /// endpoint updates.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var exposureSignal = new LoopSignal(time);
        using var statusSignal = new LoopSignal(time);
        using var statuses = new StatusReconciler(client, informers);
        using var ingressStatuses = new IngressStatusReconciler(client, informers.Ingress.Ingresses);
        translation.OnChange = () =>
        {
            exposureSignal.Set();
            statusSignal.Set();
        };
        translation.IsLeader = true;
        Volatile.Write(ref activeSignals, [exposureSignal, statusSignal]);
        try
        {
            await Supervisor.RunTogetherAsync(
                cancellationToken,
                proxies.RunAsync,
                token => IngressEventScheduler.RunAsync(client, translation, proxies, time, logger, token),
                token => RunWriteLoopAsync(
                    exposureSignal, informers.WatchExposure,
                    desired => exposure.GetWrites(desired, translation.Slices)
                        .Concat(ingressExposure.GetWrites(desired, translation.Slices)),
                    translation.SetWriteErrors, token),
                token => RunWriteLoopAsync(
                    statusSignal, informers.WatchStatuses,
                    desired => statuses.GetWrites(desired, proxies.Health, time.GetUtcNow())
                        .Concat(ingressStatuses.GetWrites(desired.Ingresses)),
                    onPassEnded: null, token));
        }
        finally
        {
            Volatile.Write(ref activeSignals, []);
            translation.SetWriteErrors([]);
            translation.IsLeader = false;
        }
    }

    /// <param name="watch">Subscribes to the changes that require a pass even without a new result.</param>
    /// <param name="onPassEnded">Receives the last error of each failing write.</param>
    private async Task RunWriteLoopAsync(
        LoopSignal signal, Func<Action, ChangeDetector> watch, Func<TranslationResult, IEnumerable<ApiWrite>> getWrites,
        Action<ConcurrentDictionary<(string Kind, ObjectKey Key), ApiError>>? onPassEnded,
        CancellationToken cancellationToken)
    {
        ConcurrentDictionary<(string Kind, ObjectKey Key), ApiError> writeErrors = [];
        using var changes = watch(signal.Set);
        var scheduler = new WriteScheduler(
            (write, token) => TryWriteAsync(write, writeErrors, token), writeErrors, time);
        TranslationResult? lastWrittenResult = null;
        ProxyHealth? lastHealth = null;
        Instant? retryAt = null;
        var failures = 0;
        while (true)
        {
            // The loop wakes at every tick, so a slow write needs no signal.
            if (await scheduler.CollectSlowWritesAsync() is { } slowResult)
            {
                onPassEnded?.Invoke(writeErrors);
                retryAt = Instant.Earliest(retryAt, ScheduleNextPass(slowResult));
            }

            var hasChanged = changes.ConsumeChanges();
            var health = proxies.Health;
            hasChanged |= !ReferenceEquals(health, lastHealth);
            lastHealth = health;
            if (translation.LeaderResult is { } current
                && (hasChanged || !ReferenceEquals(current, lastWrittenResult) || retryAt <= Instant.Now(time)))
            {
                var pass = scheduler.RunPassAsync(getWrites(current), cancellationToken);
                var result = await signal.WaitWithHeartbeatAsync(pass, cancellationToken);
                onPassEnded?.Invoke(writeErrors);
                retryAt = ScheduleNextPass(result);
                lastWrittenResult = current;
            }

            await signal.WaitAsync(retryAt, cancellationToken);
            await Task.Delay(DebounceInterval, time, cancellationToken);
        }

        Instant? ScheduleNextPass(WritePassResult result)
        {
            if (result == WritePassResult.NeedsRetry)
                return Instant.Now(time) + Backoff.GetDelay(failures++);
            if (result != WritePassResult.Pending)
                failures = 0;
            return result == WritePassResult.Interrupted ? Instant.Now(time) : null;
        }
    }

    /// <returns>False if the write must be retried.</returns>
    private async Task<bool> TryWriteAsync(
        ApiWrite write, ConcurrentDictionary<(string Kind, ObjectKey Key), ApiError> writeErrors,
        CancellationToken cancellationToken)
    {
        // Check the lease before every write: nothing else stops a former leader from writing.
        if (!elector.IsLeader)
            return false;
        var key = (write.Kind, write.Key);
        var error = await write.Send(cancellationToken);

        // These errors mean that the cache is stale. The watch event that follows triggers another pass.
        if (error is null
            || error.Reason is ApiErrorReason.Conflict or ApiErrorReason.NotFound or ApiErrorReason.AlreadyExists)
        {
            writeErrors.TryRemove(key, out _);
            return true;
        }

        if (writeErrors.GetValueOrDefault(key)?.Message != error.Message)
            Log.WriteFailed(logger, write.Kind, write.Key.ToString(), error.Message);
        writeErrors[key] = error;
        return false;
    }
}
