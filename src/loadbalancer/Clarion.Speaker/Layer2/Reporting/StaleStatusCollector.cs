using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Deletes the ServiceL2Status objects that a dead node has left behind. A speaker watches only its own objects, so it
/// looks for the others once after it has gained a Service.
/// </summary>
/// <param name="isOwned">Returns whether this node owns a Service at the moment.</param>
internal sealed class StaleStatusCollector(
    KubernetesClient client, Func<ServiceName, bool> isOwned, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>The number of Services in one request. Their names must fit into a URL of 8 kB.</summary>
    private const int MaxBatchSize = 100;

    /// <summary>
    /// How long another node has to delete its own object. Two speakers may briefly disagree about the owner, and the
    /// delay keeps them from deleting each other's objects.
    /// </summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan BatchInterval = TimeSpan.FromSeconds(2);
    private static readonly Backoff RetryBackoff = new(BatchInterval, TimeSpan.FromSeconds(30));

    private readonly ConcurrentDictionary<ServiceName, Instant> dueTimes = new();

    /// <summary>Schedules the search for a Service that this node has gained. Any thread may call it.</summary>
    public void Enqueue(ServiceName service) => dueTimes[service] = Instant.Now(time) + GracePeriod;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failureCount = 0;
        while (true)
        {
            await Task.Delay(RetryBackoff.GetDelay(failureCount), time, cancellationToken);
            var batch = TakeBatch(Instant.Now(time));
            if (batch.Count == 0)
                continue;
            var error = await CollectAsync(batch, cancellationToken);
            failureCount = error is null ? 0 : failureCount + 1;
            if (error is null)
                continue;
            if (failureCount == 1)
                Clarion.Speaker.Log.StatusWriteFailed(logger, batch[0], error.Message);
            batch.ForEach(Enqueue);
        }
    }

    private List<ServiceName> TakeBatch(Instant now)
    {
        var batch = new List<ServiceName>();
        foreach (var entry in dueTimes)
        {
            if (entry.Value <= now && dueTimes.TryRemove(entry) && isOwned(entry.Key))
                batch.Add(entry.Key);
            if (batch.Count == MaxBatchSize)
                break;
        }

        return batch;
    }

    private async Task<ApiError?> CollectAsync(List<ServiceName> services, CancellationToken cancellationToken)
    {
        var names = string.Join(',', services.Select(service => service.Name).Distinct());
        var nodeLabel = Labels.ToValue(options.Node.Value);
        var selector = $"{Labels.AnnouncingNode}!={nodeLabel},{Labels.AnnouncedServiceName} in ({names})";
        var query = new ListQuery(options.Namespace, selector) { AllowsStaleData = true };
        var result = await client.ListAsync(Kinds.ServiceL2Status, query, cancellationToken);
        if (!result.TryGet(out var list, out var error))
            return error;

        foreach (var status in list.Items)
        {
            if (FactsReader.GetServiceName(status) is not { } name || !services.Contains(name) || !isOwned(name))
                continue;
            var deletion = await client.DeleteAsync(
                Kinds.ServiceL2Status, status.Metadata.Key, status.Metadata.Uid, cancellationToken);
            if (deletion.Error is { Reason: not (ApiErrorReason.NotFound or ApiErrorReason.Conflict) } failure)
                error = failure;
        }

        return error;
    }
}
