using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Transport.Kestrel;

/// <summary>Presents a client's socket to Kestrel as a cleartext connection.</summary>
internal sealed class SocketConnection : ConnectionContext, IDuplexPipe, IMemoryPoolFeature
{
    private readonly ClientSocket socket;
    private readonly SocketPipeReader input;
    private readonly SocketPipeWriter output;

    /// <param name="pool">The source of all buffers, including those of Kestrel's HTTP/2 streams.</param>
    /// <param name="mask">The mask for the request lines of HTTP/1.x, which becomes a feature, or null.</param>
    public SocketConnection(ClientSocket socket, MemoryPool<byte> pool, bool isHttp2, RequestLineMask? mask = null)
    {
        this.socket = socket;
        // Like nginx, the proxy abandons the requests of a client that half-closes its connection.
        socket.DisconnectEvents = SocketEvents.HungUp | SocketEvents.Failed;
        input = new SocketPipeReader(socket, pool) { Mask = mask };
        output = new SocketPipeWriter(socket, pool) { IsHttp2 = isHttp2 };
        MemoryPool = pool;
        Transport = this;
        ConnectionClosed = socket.Disconnected;
        Features.Set<IMemoryPoolFeature>(this);
        Features.Set(mask);
    }

    public bool IsHttp2 => output.IsHttp2;

    /// <summary>
    /// Returns whether an abort must end only Kestrel's input, because all responses are complete. Kestrel aborts an
    /// HTTP/1.1 connection if the rest of an unread body takes more than five seconds.
    /// </summary>
    public Func<bool> CanLingerAfterAbort { get; init; } = () => false;

    public PipeReader Input => input;

    public PipeWriter Output => output;

    public MemoryPool<byte> MemoryPool { get; }

    public override IDuplexPipe Transport { get; set; }

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override string ConnectionId { get; set; } = "";

    public override IDictionary<object, object?> Items { get => field ??= new ConnectionItems(); set; }

    /// <summary>Sends the remaining output and then the end of the data.</summary>
    public async Task FinishAsync()
    {
        try
        {
            if (!(await output.DrainAsync()).IsCompleted)
                await socket.FinishAsync();
        }
        catch (IOException)
        {
            // The client has not waited for the end.
        }
    }

    /// <param name="abortReason">The error, or null if the client has disconnected.</param>
    public override void Abort(ConnectionAbortedException? abortReason)
    {
        if (abortReason is null)
            socket.Dispose();
        else if (CanLingerAfterAbort())
            input.Abort();
        else
            socket.Reset();
    }

    public override ValueTask DisposeAsync()
    {
        socket.Dispose();
        return base.DisposeAsync();
    }
}
