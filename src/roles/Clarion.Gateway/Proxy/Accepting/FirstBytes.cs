using System.Buffers;
using System.Net.Sockets;

namespace Clarion.Gateway.Proxy.Accepting;

/// <summary>Looks at what a client says first, and leaves it for whoever goes on with the connection.</summary>
internal static class FirstBytes
{
    /// <summary>A ClientHello with large keys has 2,000; nobody needs more.</summary>
    private const int LengthMax = 16 * 1024;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(250));

    /// <summary>Whether what has come yet is enough to say what is asked.</summary>
    public delegate bool Reader<T>(ReadOnlySpan<byte> said, out T found);

    /// <exception cref="IOException">The client has gone, or says more than anybody needs.</exception>
    public static async Task<T> ReadAsync<T>(Socket client, Reader<T> read, CancellationToken cancellationToken)
    {
        // Those who say nothing cost no memory.
        await client.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None, cancellationToken);
        for (var looks = 0; ; looks++)
        {
            // Nor do those who say half of it.
            var buffer = ArrayPool<byte>.Shared.Rent(LengthMax);
            try
            {
                var length = await client.ReceiveAsync(
                    buffer.AsMemory(0, LengthMax), SocketFlags.Peek, cancellationToken);
                if (length == 0)
                    throw new IOException("the client has gone");
                if (read(buffer.AsSpan(0, length), out var found))
                    return found;
                if (length == LengthMax)
                    throw new IOException("the client says too much");
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }

            // The kernel tells that there is something, not that there is more.
            await Task.Delay(Backoff.Delay(looks), TimeProvider.System, cancellationToken);
        }
    }
}
