using System.Buffers;

namespace Clarion.Primitives;

/// <summary>
/// Contiguous bytes that are appended at the end and consumed from the start. After <see cref="Trim"/>, an empty queue
/// holds no memory. It is not thread-safe.
/// </summary>
/// <remarks>
/// A queue that still has data when its connection ends is left to the garbage collector. A late reader therefore never
/// sees the data of another connection.
/// </remarks>
public sealed class ByteQueue(MemoryPool<byte> pool)
{
    /// <summary>The least room for a receive. The pool rounds it up to 4 KiB.</summary>
    private const int SmallReceiveLength = 2 * 1024;

    /// <summary>The least room for a receive in a bulk transfer. The pool rounds it up to 64 KiB.</summary>
    private const int LargeReceiveLength = 48 * 1024;

    private IMemoryOwner<byte>? lease;
    private Memory<byte> memory;
    private int start;
    private int end;
    private bool isBulk;

    public int Length => end - start;

    public bool HoldsMemory => lease is not null;

    /// <summary>The bytes that have not been consumed. <see cref="GetMemory"/> can move them.</summary>
    public ReadOnlyMemory<byte> Data => memory[start..end];

    /// <summary>Returns all the room after the data, which is at least the given length.</summary>
    public Memory<byte> GetMemory(int minLength)
    {
        if (memory.Length - end >= minLength)
            return memory[end..];
        var data = Data;
        var previous = lease;
        if (data.Length + minLength > memory.Length)
        {
            lease = pool.Rent(data.Length + minLength);
            memory = lease.Memory;
        }

        data.CopyTo(memory);
        start = 0;
        end = data.Length;
        if (lease != previous)
            previous?.Dispose();
        return memory[end..];
    }

    /// <summary>Appends bytes that were written to the result of <see cref="GetMemory"/>.</summary>
    public void Advance(int length) => end += length;

    public void Consume(int length) => start += length;

    /// <summary>Appends what a function receives, and returns its result.</summary>
    /// <param name="receive">Fills a buffer, and returns the number of bytes if it is positive.</param>
    public int Receive(Func<Span<byte>, int> receive)
    {
        var length = receive(GetMemory(isBulk ? LargeReceiveLength : SmallReceiveLength).Span);
        if (length > 0)
        {
            isBulk = length >= 2 * SmallReceiveLength;
            Advance(length);
        }

        Trim();
        return length;
    }

    /// <summary>Returns the memory to the pool if the queue is empty.</summary>
    public void Trim()
    {
        if (Length > 0)
            return;
        lease?.Dispose();
        lease = null;
        memory = default;
        start = 0;
        end = 0;
    }
}
