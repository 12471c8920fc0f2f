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
    private readonly SocketOperation<int> operation;
    private Memory<byte> buffer;

    private DownloadSplicer(UpstreamSocket endpoint, ClientSocket client)
    {
        this.endpoint = endpoint;
        this.client = client;
        operation = new SocketOperation<int>(endpoint, TryRead);
    }

    /// <summary>The part of the last read that has already been sent to the client, in bytes.</summary>
    public int SentLength { get; private set; }

    /// <summary>Returns null unless data goes from an endpoint to a client, and the proxy terminates no TLS.</summary>
    /// <remarks>splice(2) has no flag that keeps it from waiting for a blocking socket.</remarks>
    public static DownloadSplicer? Create(Stream source, Stream destination) =>
        destination is ClientSocket { HasTls: false, Socket.Blocking: false } client
        && source is UpstreamSocket endpoint && endpoint.Loop == client.Loop
            ? new DownloadSplicer(endpoint, client)
            : null;

    /// <summary>Reads once when the endpoint may have data. No write to the client may be pending.</summary>
    /// <returns>
    /// The result of <see cref="LoopSocket.TryReceive(Span{byte})"/>. The first <see cref="SentLength"/> bytes are
    /// missing from the buffer.
    /// </returns>
    public ValueTask<int> ReadAsync(Memory<byte> room, CancellationToken cancellationToken)
    {
        buffer = room;
        endpoint.OnReadStarted();
        return operation.ReadAsync(cancellationToken);
    }

    private bool TryRead(out int length)
    {
        length = 0;
        SentLength = 0;
        if (SplicePipe.TryGet() is { } pipe)
        {
            length = endpoint.Fill(pipe, buffer.Length);
            SentLength = pipe.Drain(client, buffer.Span);
        }

        if (length == 0)
            length = endpoint.TryReceive(buffer.Span);
        buffer = default;
        return true;
    }
}
