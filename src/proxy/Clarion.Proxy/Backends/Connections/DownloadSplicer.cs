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
    private readonly SocketOperation<Progress> operation;
    private Memory<byte> buffer;

    private DownloadSplicer(UpstreamSocket endpoint, ClientSocket client)
    {
        this.endpoint = endpoint;
        this.client = client;
        operation = new SocketOperation<Progress>(endpoint, TryRead);
    }

    /// <summary>Returns null unless data goes from an endpoint to a client, and the proxy terminates no TLS.</summary>
    /// <remarks>splice(2) has no flag that keeps it from waiting for a blocking socket.</remarks>
    public static DownloadSplicer? Create(Stream source, Stream destination) =>
        destination is ClientSocket { HasTls: false, Socket.Blocking: false } client
        && source is UpstreamSocket endpoint && endpoint.Loop == client.Loop
            ? new DownloadSplicer(endpoint, client)
            : null;

    /// <summary>Reads once when the endpoint may have data. No write to the client may be pending.</summary>
    public ValueTask<Progress> ReadAsync(Memory<byte> room, CancellationToken cancellationToken)
    {
        buffer = room;
        endpoint.OnReadStarted();
        return operation.ReadAsync(cancellationToken);
    }

    private bool TryRead(out Progress progress)
    {
        var length = 0;
        var sentLength = 0;
        if (SplicePipe.TryGet() is { } pipe)
        {
            length = endpoint.Fill(pipe, buffer.Length);
            sentLength = pipe.Drain(client, buffer.Span);
        }

        if (length == 0)
            length = endpoint.TryReceive(buffer.Span);
        buffer = default;
        progress = new Progress(length, sentLength);
        return true;
    }

    /// <summary>The result of one read.</summary>
    /// <param name="Length">The result of <see cref="LoopSocket.TryReceive(Span{byte})"/>.</param>
    /// <param name="SentLength">The bytes at the start that the client already has, and the buffer lacks.</param>
    internal readonly record struct Progress(int Length, int SentLength);
}
