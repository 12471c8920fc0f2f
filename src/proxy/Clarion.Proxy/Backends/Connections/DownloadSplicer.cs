using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>Reads from an endpoint, and splices what the client accepts at once (<see cref="SplicePipe"/>).</summary>
/// <remarks>
/// Uploads are copied. Spliced packets keep their pages until they are acknowledged, so a client could occupy a page of
/// the kernel's memory with each byte.
/// </remarks>
internal sealed class DownloadSplicer
{
    private readonly UpstreamSocket endpoint;
    private readonly ClientSocket client;
    private readonly SocketOperation<(int Length, int SentLength)> operation;
    private Memory<byte> buffer;

    private DownloadSplicer(UpstreamSocket endpoint, ClientSocket client)
    {
        this.endpoint = endpoint;
        this.client = client;
        operation = new SocketOperation<(int Length, int SentLength)>(endpoint, TryRead);
    }

    /// <summary>Returns null unless the data goes from an endpoint to a client, and the proxy has no TLS.</summary>
    public static DownloadSplicer? Create(Stream source, Stream destination) =>
        source is UpstreamSocket endpoint && destination is ClientSocket { HasTls: false } client
        && endpoint.Loop == client.Loop
            ? new DownloadSplicer(endpoint, client)
            : null;

    /// <summary>Waits for data, like a read. No write to the client may be pending.</summary>
    /// <returns>
    /// The length, which is 0 at the end of the data, and the part that has been sent. The buffer lacks that part.
    /// </returns>
    public ValueTask<(int Length, int SentLength)> ReadAsync(Memory<byte> room, CancellationToken cancellationToken)
    {
        buffer = room;
        return operation.ReadAsync(cancellationToken);
    }

    private bool TryRead(out (int Length, int SentLength) result)
    {
        result = default;
        if (SplicePipe.TryGet() is { } pipe)
        {
            result.Length = endpoint.Fill(pipe, buffer.Length);
            result.SentLength = pipe.Drain(client, buffer.Span);
        }

        if (result.Length < buffer.Length)
        {
            var length = endpoint.TryReceive(buffer.Span[result.Length..]);
            if (length == LoopSocket.WouldBlock && result.Length == 0)
                return false;
            result.Length += Math.Max(length, 0);
        }

        buffer = default;
        return true;
    }
}
