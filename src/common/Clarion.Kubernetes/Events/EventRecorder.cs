using System.Text;
using System.Text.Unicode;
using System.Threading.Channels;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Events;

/// <summary>
/// Writes Kubernetes Events in the background. Callers should record only state transitions. Identical Events are
/// aggregated with a count, and both each object and the whole process are rate-limited. If the queue is full, Events
/// are dropped, so callers never block.
/// </summary>
/// <param name="source">The reporting component, such as <c>metallb-controller</c>, and its node.</param>
public sealed class EventRecorder(KubernetesClient client, EventSource source, TimeProvider time, ILogger logger)
{
    /// <summary>Allows one Event for each of 1,000 Services while the API server is unavailable.</summary>
    public const int QueueCapacity = 1000;

    /// <summary>The maximum message size by Kubernetes convention.</summary>
    public const int MaxMessageBytes = 1024;

    private static readonly TimeSpan DrainPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly EventQueue queue = new(QueueCapacity);
    private readonly Channel<bool> signal = Channel.CreateBounded<bool>(1);
    private readonly EventRateLimiter rateLimiter = new(time);
    private readonly EventWriter writer = new(client, source, time, logger);
    private long droppedCount;

    /// <summary>Gets the number of Events that were dropped because of a full queue or the rate limit.</summary>
    public long DroppedCount => Volatile.Read(ref droppedCount);

    /// <summary>Queues an Event and returns immediately.</summary>
    /// <param name="involvedObject">
    /// The object that the Event concerns. Events for cluster-scoped objects are written to the <c>default</c>
    /// namespace.
    /// </param>
    /// <param name="message">The message. It is truncated to 1,024 bytes.</param>
    public void Record(ObjectReference involvedObject, EventSeverity severity, string reason, string message)
    {
        var content = new EventContent(
            involvedObject with { ResourceVersion = null }, severity, reason, Truncate(message));
        if (!queue.Add(new PendingEvent(content, involvedObject.ResourceVersion, time.GetUtcNow()))
            && Interlocked.Increment(ref droppedCount) == 1)
            logger.EventQueueFull(QueueCapacity);
        signal.Writer.TryWrite(true);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                while (queue.Take() is { } pending)
                    await WriteAsync(pending, cancellationToken);
                await signal.Reader.ReadAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
        }
    }

    /// <summary>Waits until all queued Events have been written or dropped, or until the timeout expires.</summary>
    public async Task DrainAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = Instant.Now(time) + timeout;
        while (!queue.IsDrained && Instant.Now(time) < deadline)
            await Task.Delay(DrainPollInterval, time, cancellationToken);
    }

    private async Task WriteAsync(PendingEvent pending, CancellationToken cancellationToken)
    {
        if (!rateLimiter.TryAcquire(pending.Content.InvolvedObject))
        {
            Interlocked.Add(ref droppedCount, pending.Count);
            return;
        }

        await Task.Delay(rateLimiter.ReserveWrite(), time, cancellationToken);
        await writer.WriteAsync(pending, cancellationToken);
    }

    private static string Truncate(string message)
    {
        if (Encoding.UTF8.GetByteCount(message) <= MaxMessageBytes)
            return message;
        Utf8.FromUtf16(message, stackalloc byte[MaxMessageBytes - 3], out var charCount, out _);
        return message[..charCount] + "…";
    }
}

/// <summary>The content of an Event. Events with equal content are aggregated.</summary>
/// <param name="InvolvedObject">
/// The object without its resourceVersion, so that Events about different versions are aggregated.
/// </param>
internal sealed record EventContent(
    ObjectReference InvolvedObject, EventSeverity Severity, string Reason, string Message);

/// <summary>A queued Event with its object's resourceVersion and the time when it last occurred.</summary>
internal sealed record PendingEvent(EventContent Content, string? ResourceVersion, DateTimeOffset Timestamp)
{
    /// <summary>The number of occurrences that were merged in the queue.</summary>
    public int Count { get; init; } = 1;

    public DateTimeOffset FirstTimestamp { get; init; } = Timestamp;
}

/// <summary>The <c>type</c> of a Kubernetes Event.</summary>
public enum EventSeverity
{
    Normal,
    Warning,
}
