using System.Buffers;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Listeners;

/// <summary>Peeks at the first bytes of a connection without consuming them.</summary>
internal static class FirstBytes
{
    /// <summary>The peek limit, in bytes. A ClientHello with large key shares is about 2,000 bytes long.</summary>
    private const int MaxLength = 16 * 1024;

    /// <summary>Parses the bytes received so far. Returns false if more data is needed.</summary>
    public delegate bool Parser<T>(ReadOnlySpan<byte> received, out T result);

    /// <summary>Waits until enough data has arrived for the parser to return a result.</summary>
    /// <exception cref="IOException">The client disconnected, or the parser needs more than 16 KiB.</exception>
    public static ValueTask<T> PeekAsync<T>(LoopSocket client, Parser<T> parse, CancellationToken cancellationToken) =>
        new SocketOperation<T>(client, (out result) => TryPeek(client, parse, out result)).ReadAsync(cancellationToken);

    private static bool TryPeek<T>(LoopSocket client, Parser<T> parse, out T result)
    {
        result = default!;
        // Each attempt has its own buffer, so that a slow client holds none while it waits.
        using var buffer = MemoryPool<byte>.Shared.Rent(MaxLength);
        var received = buffer.Memory.Span[..MaxLength];
        var length = client.TryPeek(received);
        if (length == LoopSocket.WouldBlock)
            return false;
        if (length > 0 && parse(received[..length], out result))
            return true;
        if (length == 0 || client.SeenEvents.HasFlag(SocketEvents.HungUp))
            throw new IOException("The client disconnected.");
        if (length == MaxLength)
            throw new IOException($"The protocol was not recognized within the first {MaxLength} bytes.");
        return false;
    }
}
