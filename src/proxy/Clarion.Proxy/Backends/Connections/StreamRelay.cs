using System.Buffers;
using System.Net.Security;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Copies bytes between two connections in both directions. A half-close is propagated for its direction only, and an
/// error resets both connections.
/// </summary>
internal static class StreamRelay
{
    private const int SmallBufferLength = 8 * 1024;
    private const int LargeBufferLength = 64 * 1024;

    /// <param name="stream">The endpoint's socket, or a TLS stream on top of it.</param>
    /// <returns>The error that ended the data from the endpoint, or null if the endpoint caused no error.</returns>
    public static async Task<Failure?> RunAsync(
        ClientSocket client, UpstreamSocket endpoint, Stream stream, ClientTransfer transfer)
    {
        Failure? failure = null;
        // Nothing uses the client's socket while the relay waits for a stalled endpoint.
        using var registration = client.Disconnected.Register(endpoint.Reset);
        await Task.WhenAll(ForwardAsync(client, stream, endpoint), ForwardAsync(stream, client, client));
        return failure;

        async Task ForwardAsync(Stream source, Stream destination, LoopSocket destinationSocket)
        {
            try
            {
                await CopyAsync(source, destination, stream, transfer, CancellationToken.None);
                if (destination is SslStream encrypted)
                    await encrypted.ShutdownAsync();
                await destinationSocket.ShutdownSendAsync();
            }
            catch (Exception exception) when (exception is IOException or InvalidOperationException)
            {
                // A failed write is not reported, because it also occurs after the endpoint has closed normally.
                if (exception is UpstreamException upstream && source == stream && !client.IsClosed)
                    failure = upstream.Failure;
                // The resets unblock the other direction.
                client.Reset();
                endpoint.Reset();
            }
        }
    }

    /// <summary>Copies until the source stream ends.</summary>
    /// <param name="endpoint">The stream to the endpoint, which is either the source or the destination.</param>
    /// <param name="transfer">The progress of the upgraded request or the relayed connection.</param>
    /// <exception cref="UpstreamException">The stream to the endpoint failed.</exception>
    public static async Task CopyAsync(
        Stream source,
        Stream destination,
        Stream endpoint,
        ClientTransfer transfer,
        CancellationToken cancellationToken)
    {
        var connection = ClientConnection.Current;
        var splicer = DownloadSplicer.Create(source, destination);
        var current = source;
        try
        {
            var length = 0;
            var isBulk = false;
            while (true)
            {
                // Wait with a zero-byte read, so that an idle connection holds no buffer. Such a read can complete
                // without data, so only a bulk transfer gets a large buffer.
                if (length < LargeBufferLength)
                    _ = await source.ReadAsync(Memory<byte>.Empty, cancellationToken);
                var buffer = ArrayPool<byte>.Shared.Rent(isBulk ? LargeBufferLength : SmallBufferLength);
                var backlog = 0;
                connection?.Charge(buffer.Length);
                try
                {
                    var sentLength = 0;
                    if (isBulk && splicer is not null)
                        (length, sentLength) = await splicer.ReadAsync(buffer, cancellationToken);
                    else
                        length = await source.ReadAsync(buffer, cancellationToken);
                    if (length == 0)
                        return;
                    if (length == LoopSocket.WouldBlock)
                        continue;
                    isBulk = length >= SmallBufferLength;
                    transfer.OnActivity();
                    backlog = buffer.Length;
                    connection?.AddBufferBytes(backlog);
                    current = destination;
                    if (sentLength < length)
                        await destination.WriteAsync(buffer.AsMemory(sentLength..length), cancellationToken);
                    // An HTTP/2 stream to an endpoint holds data back until it is flushed.
                    await destination.FlushAsync(cancellationToken);
                    current = source;
                    if (source == endpoint)
                        transfer.ResponseBytes += length;
                    else
                        transfer.RelayedUploadBytes += length;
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
            && exception is IOException or ObjectDisposedException)
        {
            throw new UpstreamException(Failure.FromException(exception));
        }
    }
}
