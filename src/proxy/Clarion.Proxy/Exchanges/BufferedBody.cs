using System.Buffers;
using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Holds the start of a request body in memory. Capacity is acquired as the data arrives and is released as it is
/// sent, so neither an idle client nor a long upload reserves a whole buffer.
/// </summary>
internal sealed class BufferedBody(Exchange exchange, Quota quota) : IDisposable
{
    private const int SegmentBytes = 16 * 1024;

    private readonly Queue<(byte[] Bytes, Quota.Permit Permit)> segments = new();

    /// <summary>The unused end of the last segment.</summary>
    private Memory<byte> free;

    /// <summary>The number of bytes that have been added and not taken.</summary>
    public int Length => (segments.Count * SegmentBytes) - free.Length;

    /// <summary>Whether the end of the body has been added.</summary>
    public bool IsComplete { get; set; }

    /// <returns>False if there is no capacity for the data. The buffer is then unusable.</returns>
    public bool TryAdd(ReadOnlySequence<byte> data)
    {
        while (!data.IsEmpty)
        {
            if (free.IsEmpty && !TryAddSegment())
                return false;
            var count = (int)Math.Min(data.Length, free.Length);
            data.Slice(0, count).CopyTo(free.Span);
            data = data.Slice(count);
            free = free[count..];
        }

        return true;
    }

    /// <summary>Removes and returns the oldest segment. The buffer must not be empty.</summary>
    public ReadOnlySequence<byte> Take()
    {
        var count = Math.Min(Length, SegmentBytes);
        var (bytes, permit) = segments.Dequeue();
        permit.Dispose();
        if (segments.Count == 0)
            free = default;
        return new ReadOnlySequence<byte>(bytes, 0, count);
    }

    public void Dispose()
    {
        while (segments.Count > 0)
            Take();
    }

    private bool TryAddSegment()
    {
        var owner = exchange.Rule!.Route;
        if (!quota.TryAcquire(owner, exchange.Backend, exchange.Client.Key, SegmentBytes, out var permit))
            return false;
        var bytes = new byte[SegmentBytes];
        segments.Enqueue((bytes, permit.ChargeTo(exchange.Downstream.Connection, SegmentBytes)));
        free = bytes;
        return true;
    }
}
