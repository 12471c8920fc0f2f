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
    private const int SmallBufferLength = 8 * 1024;
    private const int LargeBufferLength = 64 * 1024;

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
            var length = 0;
            while (true)
            {
                // Wait with a zero-byte read, so that an idle connection holds no buffer. Such a read can complete
                // without data, so only a bulk transfer gets a large buffer.
                if (length < LargeBufferLength)
                    _ = await source.ReadAsync(Memory<byte>.Empty, cancellationToken);
                var buffer =
                    ArrayPool<byte>.Shared.Rent(length < SmallBufferLength ? SmallBufferLength : LargeBufferLength);
                var backlog = 0;
                connection?.Charge(buffer.Length);
                try
                {
                    length = await source.ReadAsync(buffer, cancellationToken);
                    if (length == 0)
                        return;
                    transfer?.OnActivity();
                    backlog = buffer.Length;
                    connection?.AddBufferBytes(backlog);
                    current = destination;
                    await destination.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
                    // An HTTP/2 stream to an endpoint holds data back until it is flushed.
                    await destination.FlushAsync(cancellationToken);
                    current = source;
                }
                finally
                {
                    connection?.AddBufferBytes(-backlog);
                    connection?.Charge(-buffer.Length);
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
