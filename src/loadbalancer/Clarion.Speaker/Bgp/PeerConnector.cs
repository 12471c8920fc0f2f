using System.Collections.Concurrent;
using System.Net.Sockets;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Linux.Streams;
using Clarion.Model.Peers;
using Clarion.Speaker.Bgp.Handover;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Opens connections to a peer's configured or discovered address and accepts the peer's incoming connections. The
/// session's loop owns the connector.
/// </summary>
/// <param name="listener">The listener for incoming connections, or null if the speaker does not listen.</param>
/// <param name="readAddresses">Reads the node's current addresses.</param>
/// <param name="notify">Wakes the owner. It is called on any thread and must not block.</param>
internal sealed class PeerConnector(
    PeerDefinition peer, PeerListener? listener, Func<LocalAddresses> readAddresses, Action notify) : IDisposable
{
    /// <summary>The maximum number of accepted connections that may wait for the session's loop.</summary>
    private const int MaxPendingConnections = 4;

    private readonly ConcurrentQueue<Socket> incomingSockets = new();
    private readonly IPeerDiscovery? discovery = CreateDiscovery(peer);

    private TcpTarget? target;
    private ConnectionAttempt? attempt;
    private bool needsAttempt;
    private string? sourceError;
    private bool shouldUseKernelSource;
    private int lastConnectionId;

    public OtherDaemonMonitor OtherDaemons { get; } = new();

    /// <summary>The source and peer address of the last connection attempt, or null before the first one.</summary>
    public (IpAddress Source, IpAddress Peer)? LastAttempt { get; private set; }

    /// <summary>The time when <see cref="Poll"/> is next due, or null if nothing is polled.</summary>
    public Instant? NextPoll => Instant.Earliest(discovery?.NextPoll, OtherDaemons.NextPoll);

    /// <summary>The reason why the peer's address could not be discovered, or null if there is no error.</summary>
    public string? DiscoveryError => discovery?.Error;

    /// <summary>
    /// Resolves the peer's address, registers it with the listener and starts a pending connection attempt.
    /// </summary>
    public void Poll(DesiredSession desired, Instant now)
    {
        discovery?.Poll(now);
        var peerAddress = discovery is null ? desired.Peer.Address : discovery.PeerAddress;
        target = peerAddress is { } address ? desired.CreateTcpTarget(address) : null;
        if (target is not null)
            listener?.Register(target, Accept);
        StartPendingAttempt();
    }

    /// <summary>Cancels any attempt in progress and starts a new one as soon as the peer's address is known.</summary>
    public void Connect()
    {
        CancelAttempt();
        needsAttempt = true;
        StartPendingAttempt();
    }

    /// <summary>Creates the connection for a session that the previous speaker has handed over.</summary>
    public PeerConnection Resume(InheritedSession inherited, DesiredSession desired)
    {
        var state = inherited.State;
        var remote = desired.CreateTcpTarget(state.PeerAddress) with { Md5Key = state.Password?.Value };
        // The previous speaker may have shortened the timeout while it waited for a changed password to work.
        BgpSocketOptions.SetUserTimeout(inherited.Socket, remote.UserTimeout);
        lastConnectionId++;
        var connection = new PeerConnection(lastConnectionId, inherited.Socket, remote, notify);
        connection.Resume(state.UnreadBytes.AsSpan());
        return connection;
    }

    public void OnEstablished(PeerConnection connection)
    {
        shouldUseKernelSource = false;
        OtherDaemons.OnEstablished(connection.Target, connection.Local);
    }

    public void CancelAttempt()
    {
        attempt?.Dispose();
        attempt = null;
        needsAttempt = false;
        sourceError = null;
    }

    /// <summary>
    /// Adds new outgoing and incoming connections to the list. Reports these connections and any failed attempt to the
    /// state machine.
    /// </summary>
    public void CollectConnections(
        List<PeerConnection> connections, PeerStateMachine machine, Instant now, Outbox<PeerOutput> outbox)
    {
        void Add(Socket socket, TcpTarget remote, bool isIncoming)
        {
            lastConnectionId++;
            connections.Add(new PeerConnection(lastConnectionId, socket, remote, notify));
            machine.Handle(new PeerInput.Connected(lastConnectionId, isIncoming), now, outbox);
        }

        if (OtherDaemons.Poll(now))
            machine.Handle(new PeerInput.RetryNow(), now, outbox);
        if (sourceError is not null)
            machine.Handle(new PeerInput.ConnectFailed(sourceError), now, outbox);
        sourceError = null;
        if (attempt is { IsCompleted: true } completed)
        {
            attempt = null;
            if (completed.GetResult(out var error) is { } socket)
                Add(socket, completed.Target, false);
            else
                machine.Handle(new PeerInput.ConnectFailed(error), now, outbox);
        }

        while (target is not null && incomingSockets.TryDequeue(out var socket))
        {
            // The listener may have accepted the connection before the peer's TCP MD5 key was installed.
            BgpSocketOptions.Apply(socket, target);
            Add(socket, target, true);
        }
    }

    public void Dispose()
    {
        CancelAttempt();
        listener?.Unregister(Accept);
        discovery?.Dispose();
        OtherDaemons.Dispose();
        while (incomingSockets.TryDequeue(out var socket))
            socket.Dispose();
    }

    private static IPeerDiscovery? CreateDiscovery(PeerDefinition peer)
    {
        if (peer.Interface is not { } interfaceName)
            return null;
        return peer.IsGateway ? new DefaultGatewayDiscovery(interfaceName) : new RouterDiscovery(interfaceName);
    }

    private void StartPendingAttempt()
    {
        if (!needsAttempt || target is null)
            return;
        needsAttempt = false;
        var source = SelectSource(target);
        if (source is { } address)
        {
            LastAttempt = (address, target.Address);
            OtherDaemons.OnConnecting(target, address);
        }
        else if (target.SourceInterface is { } name)
        {
            sourceError = $"interface {name} has no {target.Address.Family} address; add one, or correct the "
                + "BGPPeer's source-interface";
            notify();
            return;
        }

        attempt = new ConnectionAttempt(target with { Source = source }, notify);
    }

    /// <summary>Returns the source address for an outgoing connection, or null if there is none.</summary>
    private IpAddress? SelectSource(TcpTarget remote)
    {
        if (remote.SourceInterface is { } name)
            return readAddresses().SelectSource(name, remote.Address);
        if (remote.Source is not null)
            return remote.Source;
        if (TcpConnector.FindDefaultSource(remote) is not { } kernelChoice)
            return null;
        // The router may accept only an address that looks unstable, so failed attempts alternate between the two.
        var source = shouldUseKernelSource ? kernelChoice : readAddresses().SelectSource(kernelChoice, remote.Address);
        shouldUseKernelSource = !shouldUseKernelSource;
        return source;
    }

    /// <summary>Queues an incoming connection from the peer. Any thread may call this method.</summary>
    private void Accept(Socket socket)
    {
        if (incomingSockets.Count >= MaxPendingConnections)
            socket.Dispose();
        else
            incomingSockets.Enqueue(socket);
        notify();
    }
}
