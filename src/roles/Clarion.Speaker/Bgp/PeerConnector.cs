using System.Collections.Concurrent;
using System.Net.Sockets;
using Clarion.Bgp.Session;
using Clarion.Linux.Streams;
using Clarion.Model.Peers;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Connects to a peer wherever it is found, and takes the connections that the peer makes. The session's loop owns it.
/// </summary>
/// <param name="listener">Null: routers do not connect to this node.</param>
/// <param name="notify">Called from any thread; must not block.</param>
internal sealed class PeerConnector(Peer peer, PeerListener? listener, Action notify) : IDisposable
{
    /// <summary>Connections of the peer that nobody has looked at yet.</summary>
    private const int IncomingMax = 4;

    private readonly ConcurrentQueue<Socket> incoming = new();
    private readonly IPeerSearch? search = peer.Interface is not { } name ? null
        : peer.IsGateway ? new GatewaySearch(name) : new RouterDiscovery(name);

    private TcpTarget? target;
    private ConnectionAttempt? attempt;
    private bool needsAttempt;
    private int lastConnection;

    /// <summary>When <see cref="Look"/> is due; null: never, for itself.</summary>
    public Instant? NextLook => search?.NextLook;

    /// <summary>Why there is nobody to connect to; null: there is.</summary>
    public string? Problem => search?.Problem;

    /// <summary>Finds the peer.</summary>
    public void Look(DesiredSession wanted, Instant now)
    {
        search?.Look(now);
        target = (search is null ? wanted.Peer.Address : search.Peer) is { } address ? wanted.TargetAt(address) : null;
        if (target is not null)
            listener?.Expect(target, Accept);
        Begin();
    }

    /// <summary>Gives up an attempt that is under way, and begins another one once the peer has been found.</summary>
    public void Connect()
    {
        GiveUp();
        needsAttempt = true;
        Begin();
    }

    public void GiveUp()
    {
        attempt?.Dispose();
        (attempt, needsAttempt) = (null, false);
    }

    /// <summary>Adds the connections that there are since the last time, and tells the machine of them.</summary>
    public void Drain(List<PeerConnection> connections, PeerMachine machine, Instant now, Outbox<PeerOutput> outbox)
    {
        void Add(Socket socket, TcpTarget end, bool isIncoming)
        {
            connections.Add(new(++lastConnection, socket, end, notify));
            machine.Handle(new PeerInput.Connected(lastConnection, isIncoming), now, outbox);
        }

        if (attempt is { IsDone: true } done)
        {
            attempt = null;
            if (done.Take(out var problem) is { } socket)
                Add(socket, done.Target, false);
            else
                machine.Handle(new PeerInput.ConnectFailed(problem), now, outbox);
        }

        while (target is not null && incoming.TryDequeue(out var socket))
        {
            // The port may have been open before it had the peer's key.
            RoutingSocket.Protect(socket, target);
            Add(socket, target, true);
        }
    }

    public void Dispose()
    {
        GiveUp();
        listener?.Forget(Accept);
        search?.Dispose();
        while (incoming.TryDequeue(out var socket))
            socket.Dispose();
    }

    private void Begin()
    {
        if (needsAttempt && target is not null)
            (attempt, needsAttempt) = (new(target, notify), false);
    }

    /// <summary>Takes a connection that the peer has made; from any thread.</summary>
    private void Accept(Socket socket)
    {
        if (incoming.Count >= IncomingMax)
            socket.Dispose();
        else
            incoming.Enqueue(socket);
        notify();
    }
}
