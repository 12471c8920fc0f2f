using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Events;

/// <summary>
/// Writes one Event at a time. It creates the Event or increments the count of an identical earlier one.
/// </summary>
internal sealed class EventWriter(KubernetesClient client, EventSource source, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The number of Events remembered for aggregation. After eviction, a repeat creates a new Event.
    /// </summary>
    private const int MaxCachedEvents = 4096;

    /// <summary>
    /// Limits retries to about 30 s. The Event is then dropped, so that it does not block the queue any longer.
    /// </summary>
    private const int MaxAttempts = 10;

    /// <summary>
    /// An Event name has at most 253 characters, and its suffix uses 17 of them: a dot and 16 digits.
    /// </summary>
    private const int MaxObjectNameLength = 253 - 17;

    private readonly LruCache<EventContent, (ObjectKey Key, int Count)> recentEvents = new(MaxCachedEvents);
    private long lastSuffix;
    private ApiErrorReason? lastFailure;

    /// <summary>
    /// Writes an Event with retries. A failure is logged unless the previous Event failed for the same reason.
    /// </summary>
    public async Task WriteAsync(PendingEvent pending, CancellationToken cancellationToken)
    {
        // All attempts use the same name, so that a retry after a lost response does not create a second Event.
        var newEvent = CreateEvent(pending);
        var error = await TryWriteAsync(pending, newEvent, cancellationToken);
        for (var attempt = 0; error is { IsTransient: true } && attempt + 1 < MaxAttempts; attempt++)
        {
            await Task.Delay(error.GetRetryDelay(attempt, client.Jitter.Next()), time, cancellationToken);
            error = await TryWriteAsync(pending, newEvent, cancellationToken);
        }

        if (error is not null && error.Reason != lastFailure)
            logger.EventWriteFailed(pending.Content.Reason, pending.Content.InvolvedObject.Name, error.Message);
        lastFailure = error?.Reason;
    }

    private async Task<ApiError?> TryWriteAsync(
        PendingEvent pending, Event newEvent, CancellationToken cancellationToken)
    {
        if (recentEvents.TryGet(pending.Content, out var previous))
        {
            var patch = CreateCountPatch(previous.Count + pending.Count, pending.Timestamp);
            var patchResult = await client.PatchAsync(Kinds.Event, previous.Key, patch, cancellationToken);
            if (patchResult.IsSuccess)
                recentEvents.Set(pending.Content, (previous.Key, previous.Count + pending.Count));
            if (patchResult.Error?.Reason != ApiErrorReason.NotFound)
                return patchResult.Error;
            recentEvents.Remove(pending.Content);
        }

        var createResult = await client.CreateAsync(Kinds.Event, newEvent, cancellationToken);
        if (createResult.Error is { Reason: not ApiErrorReason.AlreadyExists } error)
            return error;
        recentEvents.Set(pending.Content, (newEvent.Metadata.Key, pending.Count));
        return null;
    }

    private static Patch CreateCountPatch(int count, DateTimeOffset timestamp) => Patch.Merge(new JsonObject
    {
        ["count"] = count,
        ["lastTimestamp"] = timestamp.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
    });

    private Event CreateEvent(PendingEvent pending)
    {
        var (involvedObject, severity, reason, message) = pending.Content;
        var ns = string.IsNullOrEmpty(involvedObject.Namespace) ? "default" : involvedObject.Namespace;
        lastSuffix = Math.Max(lastSuffix + 1, pending.Timestamp.UtcTicks);
        var name = involvedObject.Name.Length > MaxObjectNameLength
            ? involvedObject.Name[..MaxObjectNameLength]
            : involvedObject.Name;
        return new Event()
        {
            Metadata = new ObjectMeta() { Namespace = ns, Name = $"{name}.{lastSuffix:x16}" },
            InvolvedObject = involvedObject with { ResourceVersion = pending.ResourceVersion },
            Reason = reason,
            Message = message,
            Type = severity.ToString(),
            Source = source,
            Count = pending.Count,
            FirstTimestamp = pending.FirstTimestamp,
            LastTimestamp = pending.Timestamp,
            ReportingComponent = source.Component,
            ReportingInstance = source.Host,
        };
    }
}
