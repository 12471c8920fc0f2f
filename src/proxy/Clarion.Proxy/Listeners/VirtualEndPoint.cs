using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Clarion.Proxy.Listeners;

/// <summary>
/// An in-memory listener that passes already accepted connections to Kestrel. There is one listener per protocol.
/// </summary>
internal sealed class VirtualEndPoint(string protocol) : EndPoint, IConnectionListener
{
    /// <summary>
    /// The queue limit. Kestrel accepts immediately, so connections queue only when the CPU is saturated.
    /// </summary>
    private const int MaxQueuedConnections = 1_024;

    private readonly Channel<ConnectionContext> connections = Channel.CreateBounded<ConnectionContext>(
        new BoundedChannelOptions(MaxQueuedConnections) { AllowSynchronousContinuations = true });

    EndPoint IConnectionListener.EndPoint => this;

    public ValueTask HandOverAsync(ConnectionContext connection, CancellationToken cancellationToken) =>
        connections.Writer.WriteAsync(connection, cancellationToken);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await connections.Reader.WaitToReadAsync(cancellationToken) && connections.Reader.TryRead(out var next)
            ? next : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        connections.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => UnbindAsync();

    public override string ToString() => protocol;
}
