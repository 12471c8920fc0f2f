using System.Buffers;
using System.Net;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Holds the start of a request body in a temporary file, which is written first and then read. Space is acquired as
/// the data arrives, so declaring a large body reserves nothing. Reads and writes must not overlap.
/// </summary>
/// <param name="owner">The NAMESPACE/NAME of the route.</param>
/// <param name="client">The client's key. See <see cref="ClientAddress.Key"/>.</param>
internal sealed class BufferedBody(DiskQuota quota, string owner, IPAddress client) : IDisposable
{
    /// <summary>The threads for all file operations, so that a slow disk delays only buffered uploads.</summary>
    private static readonly Lazy<FairScheduler> Scheduler =
        new(() => FairScheduler.Start(threadCount: 3, maxThreadsPerClient: 2));

    private SafeFileHandle? file;
    private long acquiredBytes;
    private long writtenBytes;
    private long readBytes;
    private volatile bool isKept;

    public bool HasUnreadData => readBytes < writtenBytes;

    /// <summary>Appends all of the data or none of it.</summary>
    /// <returns>The failure, or null on success.</returns>
    public Task<Failure?> AppendAsync(ReadOnlySequence<byte> data) => RunAsync(() => Append(data));

    /// <summary>Moves to the start, and keeps the file after the last read until <see cref="StopKeeping"/>.</summary>
    public void Rewind()
    {
        isKept = true;
        readBytes = 0;
    }

    /// <summary>Deletes the file as soon as it has been read.</summary>
    public void StopKeeping()
    {
        isKept = false;
        if (!HasUnreadData)
            Dispose();
    }

    /// <summary>Reads the next part and returns its length. The last read deletes a file that is not kept.</summary>
    /// <exception cref="InvalidDataException">The disk has lost the data.</exception>
    public Task<int> ReadAsync(Memory<byte> buffer) => RunAsync(() => Read(buffer.Span));

    /// <summary>Deletes the file in the background, because the kernel needs time to free a large one.</summary>
    public void Dispose()
    {
        if (acquiredBytes > 0)
            Scheduler.Value.Enqueue(owner, client, Close);
    }

    private async Task<T> RunAsync<T>(Func<T> operation)
    {
        await Scheduler.Value.WaitForTurn(owner, client);
        try
        {
            return operation();
        }
        finally
        {
            // The caller must not continue on the scheduler's thread.
            await Task.Yield();
        }
    }

    private Failure? Append(ReadOnlySequence<byte> data)
    {
        try
        {
            if (!quota.TryAcquire(owner, client, data.Length))
            {
                return Failure.BodyBufferFull.WithDetail(
                    $"The body's share of the disk ended at {writtenBytes} bytes, while all bodies held {quota.Used} "
                        + $"bytes. {DiskQuota.Advice}.");
            }

            acquiredBytes += data.Length;
            file ??= quota.Disk.CreateFile();
            RandomAccess.Write(file, [.. data], writtenBytes);
            writtenBytes += data.Length;
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Failure.BodyBufferFull.WithDetail(
                $"Cannot write a temporary file: {exception.Message.TrimEnd('.')}. Check that {Path.GetTempPath()} is "
                    + "writable and has free space.");
        }
    }

    private int Read(Span<byte> buffer)
    {
        // A failed write can have left a part of its data at the end of the file.
        var length = (int)Math.Min(buffer.Length, writtenBytes - readBytes);
        try
        {
            if (RandomAccess.Read(file!, buffer[..length], readBytes) < length)
                throw new EndOfStreamException();
        }
        catch (IOException exception)
        {
            throw new InvalidDataException($"Cannot read a buffered request body: {exception.Message}", exception);
        }

        readBytes += length;
        if (!HasUnreadData && !isKept)
            Close();
        return length;
    }

    private void Close()
    {
        // The kernel frees a file gradually. If that space still counted as used, BodyDisk would count it twice.
        quota.Release(owner, client, Interlocked.Exchange(ref acquiredBytes, 0));
        file?.Dispose();
    }
}
