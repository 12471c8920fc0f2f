using System.Buffers;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>Records a request body of up to 64 KiB, so that it can be sent again for a retry or a mirror.</summary>
internal sealed class ReplayBuffer
{
    public const int MaxLength = 64 * 1024;

    private readonly ArrayBufferWriter<byte> bytes = new();

    /// <summary>Orders the decision for a retry and the upload, which can run on different threads.</summary>
    private readonly Lock gate = new();

    private bool isReserved;

    public ReadOnlyMemory<byte> Bytes => bytes.WrittenMemory;

    /// <summary>Whether the end of the body has been read.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether the recording was discarded, because the body is too long or invalid.</summary>
    public bool IsDiscarded { get; private set; }

    public void Discard()
    {
        lock (gate)
            IsDiscarded = true;
    }

    /// <summary>Suspends the limit until <see cref="EndReservation"/>. The upload must be stopped meanwhile.</summary>
    /// <returns>False if the recording was already discarded.</returns>
    public bool TryReserve()
    {
        lock (gate)
            return isReserved = !IsDiscarded;
    }

    public void EndReservation()
    {
        lock (gate)
            isReserved = false;
    }

    public void Add(ReadOnlySequence<byte> data, bool isLast)
    {
        IsComplete = isLast;
        lock (gate)
            IsDiscarded |= !isReserved && bytes.WrittenCount + data.Length > MaxLength;
        if (IsDiscarded)
        {
            bytes.Clear();
            return;
        }

        foreach (var segment in data)
            bytes.Write(segment.Span);
    }
}
