using System.Buffers;
using System.Net.Sockets;
using Clarion.Proxy.Capacity.Cpu;

namespace Clarion.Proxy.Listeners;

/// <summary>Peeks at the first bytes of a connection without consuming them.</summary>
internal static class FirstBytes
{
    /// <summary>The peek limit, in bytes. A ClientHello with large key shares is about 2,000 bytes long.</summary>
    private const int MaxLength = 16 * 1024;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(250));

    /// <summary>Parses the bytes received so far. Returns false if more data is needed.</summary>
    public delegate bool Parser<T>(ReadOnlySpan<byte> received, out T result);

    /// <summary>Waits until enough data has arrived for the parser to return a result.</summary>
    /// <exception cref="IOException">The client disconnected, or the parser needs more than 16 KiB.</exception>
    public static async Task<T> PeekAsync<T>(Socket client, Parser<T> parse, CancellationToken cancellationToken)
    {
        // Wait with a zero-byte read, so that an idle connection holds no buffer.
        await client.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None, cancellationToken);
        for (var attempt = 0; ; attempt++)
        {
            // Rent the buffer per attempt, so that a slow client holds no buffer while it waits.
            var buffer = ArrayPool<byte>.Shared.Rent(MaxLength);
            try
            {
                var length = await client.ReceiveAsync(
                    buffer.AsMemory(0, MaxLength), SocketFlags.Peek, cancellationToken);
                if (length == 0)
                    throw new IOException("The client disconnected.");
                if (parse(buffer.AsSpan(0, length), out var result))
                    return result;
                if (length == MaxLength)
                    throw new IOException($"The protocol was not recognized within the first {MaxLength} bytes.");
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }

            // Poll, because the socket stays readable after a peek and does not signal that more data has arrived.
            await Task.Delay(Backoff.GetDelay(attempt), RealTime.Clock, cancellationToken);
        }
    }
}
