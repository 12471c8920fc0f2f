using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Controller.Allocation;
using Clarion.Controller.StatusUpdates;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Pools;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Pools;

/// <summary>
/// Maintains the counters and conditions in the status of each IPAddressPool. It writes each pool at most once per
/// <see cref="Interval"/>, so a burst of allocations causes a single write.
/// </summary>
internal sealed class PoolStatusWriter(
    Informer<IPAddressPool> pools, Func<AllocationStatistics?> getStatistics, LeaderClient client, TimeProvider time,
    ILogger logger)
{
    /// <summary>The time between passes. The counters are informational, so this delay affects nothing else.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The number of consecutive failed writes for each pool, and the time of the next attempt.</summary>
    private readonly Dictionary<PoolName, (int Count, Instant Due)> failures = [];

    /// <summary>
    /// The last status written to each pool and the resulting resourceVersion. An older CRD prunes unknown fields, so
    /// without this record the same write would repeat forever.
    /// </summary>
    private readonly Dictionary<PoolName, (string? Version, IPAddressPoolStatus Status)> lastWrites = [];

    /// <summary>Updates outdated pool statuses until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            foreach (var pool in pools.Store.Objects)
            {
                var name = new PoolName(pool.Metadata.Name);
                if (getStatistics() is not { } statistics || GetDesiredStatus(name, pool, statistics) is not { } status)
                    continue;
                if (IsUpToDate(pool.Status, status) || WasAlreadyWritten(name, pool, status))
                    continue;
                if (client.IsLeader && failures.GetValueOrDefault(name).Due <= Instant.Now(time))
                    await WriteAsync(name, pool, status, cancellationToken);
            }
        }
    }

    private async Task WriteAsync(
        PoolName name, IPAddressPool pool, IPAddressPoolStatus status, CancellationToken cancellationToken)
    {
        var conditions = (status.Conditions ?? []).Select(condition => StatusPatch.WithTransitionTime(
            pool.Status?.Conditions?.FirstOrDefault(other => other.Type == condition.Type),
            condition, time.GetUtcNow()));
        var patch = Patch.Merge(new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = pool.Metadata.ResourceVersion },
            ["status"] = JsonSerializer.SerializeToNode(
                status with { Conditions = [.. conditions] }, ApiJson.Default.IPAddressPoolStatus),
        });
        if (await client.PatchAsync(
                Kinds.IPAddressPool, pool.Metadata.Key, patch with { Subresource = "status" }, cancellationToken)
            is not { } result)
            return;
        if (result.TryGet(out var updated, out var error))
        {
            lastWrites[name] = (updated.Metadata.ResourceVersion, status);
            failures.Remove(name);
        }
        else if (error.Reason != ApiErrorReason.Conflict) // After a conflict, the watch delivers the new version.
        {
            var previousFailures = failures.GetValueOrDefault(name).Count;
            failures[name] = (previousFailures + 1,
                Instant.Now(time) + TrackedService.Backoff.GetDelay(previousFailures));
            if (previousFailures == 0)
                Log.PoolStatusUpdateFailed(logger, name, error.Message);
        }
    }

    private bool WasAlreadyWritten(PoolName name, IPAddressPool pool, IPAddressPoolStatus status) =>
        lastWrites.TryGetValue(name, out var last)
        && last.Version == pool.Metadata.ResourceVersion && IsUpToDate(last.Status, status);

    /// <summary>
    /// Returns the desired status of a pool, or null if the configuration does not include the pool yet.
    /// </summary>
    private static IPAddressPoolStatus? GetDesiredStatus(
        PoolName name, IPAddressPool pool, AllocationStatistics statistics)
    {
        var validCondition = CreateValidCondition(name, statistics.Configuration);
        if (!statistics.Pools.TryGetValue(name, out var usage))
        {
            if (statistics.Configuration.StandbyPools.Any(standby => standby.Name == name))
                return new IPAddressPoolStatus { Conditions = [validCondition] };
            // A frozen pool has no usage data, so it keeps its last counters and only its Valid condition is updated.
            return statistics.Configuration.FrozenPools.Any(frozen => frozen.Name == name)
                ? (pool.Status ?? new IPAddressPoolStatus()) with { Conditions = [validCondition] } : null;
        }

        var isExhausted = usage.WaitingCount > 0;
        return new IPAddressPoolStatus()
        {
            AssignedIPv4 = usage.AssignedIPv4,
            AssignedIPv6 = usage.AssignedIPv6,
            AvailableIPv4 = usage.AvailableIPv4,
            AvailableIPv6 = usage.AvailableIPv6,
            PendingServices = usage.WaitingCount,
            Conditions =
            [
                validCondition,
                new Condition()
                {
                    Type = ConditionTypes.Exhausted,
                    Status = isExhausted ? "True" : "False",
                    Reason = isExhausted ? "ServicesPending" : "NoServicesPending",
                    Message = DescribeWaitingServices(usage.WaitingCount),
                },
            ],
        };
    }

    private static string DescribeWaitingServices(int count) => count switch
    {
        0 => "No Services are waiting for an address from this pool.",
        1 => "1 Service is waiting for an address from this pool. Add addresses to the pool.",
        _ => $"{count} Services are waiting for an address from this pool. Add addresses to the pool.",
    };

    private static Condition CreateValidCondition(PoolName pool, Configuration configuration)
    {
        var source = new ObjectId("IPAddressPool", pool.Value);
        var error = configuration.Errors.FirstOrDefault(error => error.Subject == source);
        var warning = configuration.Warnings.FirstOrDefault(warning => warning.Subject == source);
        if (error is not null)
        {
            return new Condition
            {
                Type = "Valid",
                Status = "False",
                Reason = error.Code,
                Message = DiagnosticText.Format(error, DiagnosticPrefix.Field),
            };
        }

        return new Condition
        {
            Type = "Valid",
            Status = "True",
            Reason = "Accepted",
            Message = warning is null ? "The pool is valid." : DiagnosticText.Format(warning, DiagnosticPrefix.Field),
        };
    }

    private static bool IsUpToDate(IPAddressPoolStatus? current, IPAddressPoolStatus desired) =>
        current is not null
        && (current with { Conditions = null }) == (desired with { Conditions = null })
        && (desired.Conditions ?? []).All(condition => (current.Conditions ?? []).Any(other =>
            other.Type == condition.Type && other.Status == condition.Status && other.Message == condition.Message));
}
