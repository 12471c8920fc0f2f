using System.Buffers;
using System.Net.Sockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Copies bytes between two connections in both directions. A half-close is propagated for its direction only, and an
/// error resets both connections.
/// </summary>
internal static class StreamRelay
{
    private const int BufferLength = 64 * 1024;

    /// <returns>The error that ended the data from the endpoint, or null if the endpoint caused no error.</returns>
    public static async Task<Failure?> RunAsync(StreamEnd client, StreamEnd endpoint)
    {
        var isAborted = false;
        Failure? failure = null;
        ClientConnection.Current?.SetAbortAction(Abort);
        Task[] copies = [ForwardAsync(client, endpoint), ForwardAsync(endpoint, client)];
        // After an error in one direction, reset both connections to unblock the other direction.
        if (await Task.WhenAny(copies) is { IsFaulted: true })
            Abort();
        await Task.WhenAll(copies).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (copies.Any(task => task.IsFaulted))
            Abort();
        return failure;

        async Task ForwardAsync(StreamEnd source, StreamEnd destination)
        {
            try
            {
                await CopyAsync(source.Stream, destination.Stream, endpoint.Stream, null, CancellationToken.None);
            }
            // A failed write is not reported, because it also occurs after the endpoint has closed normally.
            catch (UpstreamException exception) when (source == endpoint && !Volatile.Read(ref isAborted))
            {
                failure = exception.Failure;
                throw;
            }

            await destination.ShutdownSendAsync();
        }

        void Abort()
        {
            Volatile.Write(ref isAborted, true);
            client.Abort();
            endpoint.Abort();
        }
    }

    /// <summary>Copies until the source stream ends.</summary>
    /// <param name="endpoint">The stream to the endpoint, which is either the source or the destination.</param>
    /// <param name="transfer">The progress of an upgraded request, or null for a relayed connection.</param>
    /// <exception cref="UpstreamException">The stream to the endpoint failed.</exception>
    public static async Task CopyAsync(
        Stream source,
        Stream destination,
        Stream endpoint,
        ClientTransfer? transfer,
        CancellationToken cancellationToken)
    {
        var connection = ClientConnection.Current;
        var current = source;
        try
        {
            while (true)
            {
                // Wait with a zero-byte read, so that an idle connection holds no buffer.
                _ = await source.ReadAsync(Memory<byte>.Empty, cancellationToken);
                var buffer = ArrayPool<byte>.Shared.Rent(BufferLength);
                connection?.ChargeBuffer(BufferLength);
                try
                {
                    int length;
                    do
                    {
                        length = await source.ReadAsync(buffer, cancellationToken);
                        if (length == 0)
                            return;
                        transfer?.OnActivity();
                        current = destination;
                        await destination.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
                        // An HTTP/2 stream to an endpoint holds data back until it is flushed.
                        await destination.FlushAsync(cancellationToken);
                        current = source;
                    }
                    // A full buffer suggests that more data follows, so keep it.
                    while (length == BufferLength);
                }
                finally
                {
                    connection?.ChargeBuffer(-BufferLength);
                    ArrayPool<byte>.Shared.Return(buffer);
                }
            }
        }
        catch (Exception exception) when (current == endpoint && !cancellationToken.IsCancellationRequested
            && exception is IOException or SocketException or ObjectDisposedException)
        {
            throw new UpstreamException(Failure.FromException(exception));
        }
    }
}
