using System.Buffers;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Forwarding;

/// <summary>Records a request body, so that it can be sent again for a failover, a retry or a mirror.</summary>
/// <param name="charge">Accounts for the given number of bytes, or releases them if the number is negative.</param>
/// <param name="file">
/// The start of a body that the proxy has received completely, or null. With a file, only the last part of the body is
/// recorded, and <see cref="MaxLength"/> does not apply.
/// </param>
internal sealed class ReplayBuffer(Action<long> charge, BufferedBody? file = null) : IDisposable
{
    public const int MaxLength = 64 * 1024;

    /// <summary>Orders the decision for a retry and the upload, which can run on different threads.</summary>
    private readonly Lock gate = new();

    private byte[] buffer = [];
    private int length;
    private bool isReserved;

    /// <summary>The file whose content precedes <see cref="Bytes"/>, or null.</summary>
    public BufferedBody? File => file;

    public ReadOnlyMemory<byte> Bytes
    {
        get
        {
            lock (gate)
                return buffer.AsMemory(0, length);
        }
    }

    /// <summary>Whether the end of the body has been read.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether the recording was discarded, because the body is too long, invalid or not needed.</summary>
    public bool IsDiscarded { get; private set; }

    /// <summary>Ends the recording, and releases its memory and its file.</summary>
    public void Discard()
    {
        lock (gate)
        {
            IsDiscarded = true;
            length = 0;
            Resize(0);
        }

        file?.StopKeeping();
    }

    public void Dispose() => Discard();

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
        lock (gate)
        {
            IsComplete = isLast;
            var newLength = length + (int)data.Length;
            if (newLength > MaxLength && !isReserved && file is null)
                Discard();
            if (IsDiscarded)
                return;
            if (newLength > buffer.Length)
                Resize(Math.Max(newLength, Math.Min(2 * buffer.Length, MaxLength)));
            data.CopyTo(buffer.AsSpan(length));
            length = newLength;
        }
    }

    private void Resize(int size)
    {
        charge(size - buffer.Length);
        Array.Resize(ref buffer, size);
    }
}
