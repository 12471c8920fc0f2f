using System.Buffers;
using Clarion.Gateway.Proxy.Connections;

namespace Clarion.Gateway.Proxy.Streams;

/// <summary>
/// Copies bytes between two connections in both directions. A half-close is propagated for its direction only, and an
/// error resets both connections.
/// </summary>
internal static class StreamRelay
{
    private const int BufferLength = 64 * 1024;

    public static async Task RunAsync(StreamEnd client, StreamEnd endpoint)
    {
        ClientConnection.Current?.SetAbortAction(Abort);
        Task[] copies = [CopyAsync(client, endpoint), CopyAsync(endpoint, client)];
        // After an error in one direction, reset both connections to unblock the other direction.
        if (await Task.WhenAny(copies) is { IsFaulted: true })
            Abort();
        await Task.WhenAll(copies).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (copies.Any(task => task.IsFaulted))
            Abort();

        void Abort()
        {
            client.Abort();
            endpoint.Abort();
        }
    }

    private static async Task CopyAsync(StreamEnd source, StreamEnd destination)
    {
        await CopyAsync(source.Stream, destination.Stream, CancellationToken.None);
        await destination.ShutdownSendAsync();
    }

    /// <summary>Copies until the source stream ends.</summary>
    public static async Task CopyAsync(Stream source, Stream destination, CancellationToken cancellationToken)
    {
        var connection = ClientConnection.Current;
        while (true)
        {
            // Wait with a zero-byte read, so that an idle connection holds no buffer.
            _ = await source.ReadAsync(Memory<byte>.Empty, cancellationToken);
            var buffer = ArrayPool<byte>.Shared.Rent(BufferLength);
            connection?.Charge(BufferLength);
            try
            {
                int length;
                do
                {
                    length = await source.ReadAsync(buffer, cancellationToken);
                    if (length == 0)
                        return;
                    await destination.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
                    // An HTTP/2 stream to an endpoint holds data back until it is flushed.
                    await destination.FlushAsync(cancellationToken);
                }
                // A large read suggests that more data follows, so keep the buffer.
                while (length > BufferLength / 4);
            }
            finally
            {
                connection?.Charge(-BufferLength);
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }
    }
}
