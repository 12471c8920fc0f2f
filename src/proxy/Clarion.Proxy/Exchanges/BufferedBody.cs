using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Holds the start of a request body in memory. Capacity is acquired as the data arrives and is released as it is
/// sent, so neither an idle client nor a long upload reserves a whole buffer.
/// </summary>
internal sealed class BufferedBody(Exchange exchange, Quota quota)
{
    public const int SegmentBytes = 16 * 1024;

    private readonly Queue<byte[]> segments = new();

    /// <summary>The permits are separate, because an eviction must not remove data from a body that is sent.</summary>
    private readonly ConcurrentStack<Quota.Permit> permits = new();

    /// <summary>The part of the quota that the body holds, in bytes. It can be read on any thread.</summary>
    public int ChargedBytes => permits.Count * SegmentBytes;

    /// <summary>Copies the first <see cref="SegmentBytes"/> of the data, unless the quota is full.</summary>
    public bool TryAddSegment(ReadOnlySequence<byte> data)
    {
        if (!quota.TryAcquire(exchange.Owner, exchange.Backend, exchange.Client.Key, SegmentBytes, out var permit))
            return false;
        permits.Push(permit.ChargeTo(exchange.Downstream.Connection, SegmentBytes));
        segments.Enqueue(data.Slice(0, SegmentBytes).ToArray());
        return true;
    }

    /// <summary>Removes the oldest segment, and returns false if there is none.</summary>
    public bool TryTake([NotNullWhen(true)] out byte[]? segment)
    {
        if (permits.TryPop(out var permit))
            permit.Dispose();
        return segments.TryDequeue(out segment);
    }

    /// <summary>Returns all capacity to the quota. It can be called on any thread.</summary>
    public void ReleaseCapacity()
    {
        while (permits.TryPop(out var permit))
            permit.Dispose();
    }
}
