using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.Hosting.Http;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Streams;

/// <summary>
/// Proxies one UDP port (UDPRoute). All datagrams from one client address go to the same endpoint until the session has
/// been idle for a minute.
/// </summary>
internal sealed class DatagramProxy : IAsyncDisposable
{
    /// <summary>The session limit of a port is the proxy's connection limit divided by this value.</summary>
    private const int ConnectionsPerSession = 10;

    /// <summary>A client can have this many sessions per free slot, so it can never occupy all slots.</summary>
    private const int SessionsPerFreeSlot = 8;

    /// <summary>
    /// The session idle timeout. Most home routers expire a NAT mapping after 30 seconds to 3 minutes.
    /// </summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    private static readonly IPEndPoint AnyEndPoint = WildcardEndPoint.Create(0);

    private readonly int port;
    private readonly Func<ServedSnapshot> getSnapshot;
    private readonly Action onSessionOpened;
    private readonly CancellationTokenSource stopSource = new();
    private readonly LoopSocket listener;
    private readonly ConcurrentDictionary<SocketAddress, DatagramSession> sessions = new();
    private readonly Dictionary<IPAddress, int> sessionCountsByClient = [];
    private readonly ProxyCapacity capacity;
    private readonly int maxSessions;
    private readonly RequestStatistics statistics;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly Evictor evictor;
    private readonly Task loops;

    /// <summary>Ends all sessions after the port has lost its route. It is null while the port has a route.</summary>
    private ITimer? unroutedTimer;

    /// <param name="getSnapshot">Returns the active snapshot.</param>
    /// <param name="onSessionOpened">Runs before the first datagram of a session is forwarded.</param>
    /// <param name="capacity">The capacity that the sessions share with other ports. Each uses one socket.</param>
    /// <param name="statistics">The metrics for evicted and rejected sessions, and for failed endpoints.</param>
    /// <exception cref="SocketException">The port is in use.</exception>
    public DatagramProxy(
        int port,
        Func<ServedSnapshot> getSnapshot,
        Action onSessionOpened,
        ProxyCapacity capacity,
        RequestStatistics statistics,
        TimeProvider time, ILogger logger)
    {
        this.port = port;
        this.getSnapshot = getSnapshot;
        this.onSessionOpened = onSessionOpened;
        this.capacity = capacity;
        maxSessions = capacity.Limits.MaxConnections / ConnectionsPerSession;
        this.statistics = statistics;
        this.time = time;
        this.logger = logger;
        evictor = new Evictor(
            () => sessions.Select(entry => ToHolder(entry.Value)),
            (holders, amount, _) => EvictionPolicy.ChooseWaiting(holders, amount));
        var socket = new Socket(SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            socket.Bind(WildcardEndPoint.Create(port));
        }
        catch
        {
            socket.Dispose();
            stopSource.Dispose();
            throw;
        }

        listener = new LoopSocket(socket, EventLoop.Next()) { Flow = HashCode.Combine(port), IsListener = true };
        loops = Task.WhenAll(ReceiveAsync(), SweepAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await loops;
        unroutedTimer?.Dispose();
        await listener.CloseAndWaitAsync();
        foreach (var session in sessions.Values)
            session.Dispose();
        stopSource.Dispose();
    }

    /// <summary>
    /// Ends the sessions that the active snapshot no longer allows. If the port has no route, the other sessions end
    /// after <see cref="ClientConnections.GracePeriod"/>. Calls must not overlap.
    /// </summary>
    public void CloseRevokedSessions()
    {
        foreach (var (_, session) in sessions)
            CloseIfRevoked(session);
        if (getSnapshot().FindPort(port, isUdp: true)?.Table.FindStream("") is null)
        {
            unroutedTimer ??= time.CreateTimer(
                _ => CloseUnroutedSessions(), null, ClientConnections.GracePeriod, Timeout.InfiniteTimeSpan);
        }
        else
        {
            unroutedTimer?.Dispose();
            unroutedTimer = null;
        }
    }

    private void CloseUnroutedSessions()
    {
        foreach (var (_, session) in sessions)
        {
            Close(session);
            statistics.CountError(CloseReason.RouteRemoved);
        }
    }

    private void CloseIfRevoked(DatagramSession session)
    {
        var snapshot = getSnapshot();
        var isAllowed = snapshot.FindPort(port, isUdp: true) is var (gateway, table)
            && gateway.Gateway == session.Gateway
            && SourceRanges.IsAllowed(gateway.AllowedSources, session.Source)
            && snapshot.GetPolicy(gateway, table.FindListener(""), table.FindRouteStream("", session.Route)?.Policies)
                .AllowsClient(session.Source);
        if (isAllowed || !sessions.TryRemove(KeyValuePair.Create(session.Client, session)))
            return;
        session.Dispose();
        statistics.CountError(CloseReason.AccessRevoked);
    }

    private async Task ReceiveAsync()
    {
        var buffer = new byte[DatagramSession.MaxDatagramLength];
        var sender = new SocketAddress(listener.Socket.AddressFamily);
        var receive = new SocketOperation<int>(
            listener, (out length) => (length = listener.TryReceiveFrom(buffer, sender)) != LoopSocket.WouldBlock);
        while (!stopSource.IsCancellationRequested)
        {
            try
            {
                var length = await receive.ReadAsync(stopSource.Token);
                var session = GetOrCreateSession(sender, out var resolution);
                if (resolution is not null)
                {
                    // The kernel queues further datagrams meanwhile.
                    await resolution.WaitAsync(stopSource.Token);
                    session = GetOrCreateSession(sender, out _);
                }

                session?.Send(buffer.AsSpan(0, length));
            }
            catch (IOException)
            {
                // An earlier datagram could not be delivered. The error does not affect the next datagram.
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <param name="resolution">The pending first DNS query of the port's only backend, or null.</param>
    private DatagramSession? GetOrCreateSession(SocketAddress sender, out Task? resolution)
    {
        resolution = null;
        var snapshot = getSnapshot();
        if (sessions.TryGetValue(sender, out var existing) && !existing.HasFailed
            && snapshot.GetEndpoints(existing.Backend).Contains(existing.Endpoint))
            return existing;
        var source = ((IPEndPoint)AnyEndPoint.Create(sender)).Address;
        if (snapshot.FindPort(port, isUdp: true) is not var (gateway, table) || table.FindStream("") is not { } rule)
            return null;
        if (!SourceRanges.IsAllowed(gateway.AllowedSources, source)
            || !snapshot.GetPolicy(gateway, table.FindListener(""), rule.Policies).AllowsClient(source))
            return null;
        if (WeightedPicker.Choose(rule.Backends) is not { Name: { } backend })
        {
            Report(rule.Route, null, Failure.InvalidBackend);
            return null;
        }

        if (ChooseEndpoint(snapshot.GetEndpoints(backend), rule, backend, out resolution) is not { } endpoint)
            return null;
        if (existing is not null)
            Close(existing);
        var key = new ClientAddress(source).Key;
        if (!TryAdmit(rule.Route.Text, backend, key, out var permit))
            return null;
        var client = new SocketAddress(sender.Family, sender.Size);
        sender.Buffer.Span[..sender.Size].CopyTo(client.Buffer.Span);
        DatagramSession session;
        try
        {
            session = new DatagramSession(
                listener.Socket, client, backend, endpoint, HashCode.Combine(key), logger,
                failure => Report(rule.Route, endpoint.Address, failure))
            {
                Gateway = gateway.Gateway,
                Route = rule.Route,
                Source = source,
                OnClosed = () => Release(key, permit),
            };
        }
        catch (SocketException exception)
        {
            Release(key, permit);
            Report(rule.Route, endpoint.Address, Failure.FromConnectError(exception));
            return null;
        }

        sessions[client] = session;
        onSessionOpened();
        // A snapshot that was activated in the meantime has not been checked against this session.
        CloseIfRevoked(session);
        return session;
    }

    /// <summary>Returns an endpoint, or null. With several backends, a slow name must not stall the others.</summary>
    private BackendEndpoint? ChooseEndpoint(EndpointPool pool, StreamRule rule, BackendId backend, out Task? resolution)
    {
        resolution = pool.Resolution.IsCompleted || rule.Backends.Count > 1 ? null : pool.Resolution;
        if (resolution is not null)
            return null;
        var endpoint = pool.Choose();
        if (endpoint is null)
            Report(rule.Route, null, pool.DescribeEmpty(backend));
        return endpoint;
    }

    /// <param name="endpoint">The address of the endpoint, or null if none was selected.</param>
    private void Report(RouteId route, string? endpoint, Failure failure)
    {
        var key = new FailureKey(route.Kind ?? "UDPRoute", route.Text, "", failure.Cause);
        statistics.Failures.Record(logger, key, endpoint, failure.Detail);
    }

    /// <summary>Acquires capacity for a new session, and evicts other sessions if necessary.</summary>
    private bool TryAdmit(string route, BackendId backend, IPAddress client, out Quota.Permit permit)
    {
        permit = default;
        int clientSessions;
        lock (sessionCountsByClient)
            clientSessions = sessionCountsByClient.GetValueOrDefault(client);
        var quota = capacity.UdpSessions;
        var isPortFull = clientSessions >= SessionsPerFreeSlot * (maxSessions - sessions.Count);
        if (isPortFull || !quota.TryAcquire(route, backend, client, MemoryCosts.Request, out permit))
        {
            statistics.CountError("too_many_sessions");
            capacity.ReportShedding("too_many_sessions", client, route);
            if (!evictor.TryEvictBatch()
                || !quota.TryAcquire(route, backend, client, MemoryCosts.Request, out permit))
                return false;
        }

        lock (sessionCountsByClient)
            sessionCountsByClient[client] = sessionCountsByClient.GetValueOrDefault(client) + 1;
        return true;
    }

    private void Release(IPAddress client, Quota.Permit permit)
    {
        permit.Dispose();
        lock (sessionCountsByClient)
        {
            if (--sessionCountsByClient[client] == 0)
                sessionCountsByClient.Remove(client);
        }
    }

    /// <summary>A spoofed client never becomes established, because the attacker receives no replies.</summary>
    private Holder ToHolder(DatagramSession session) => new Holder(
        new ClientAddress(session.Source).Key,
        session.Route.Text,
        session.IsEstablished ? HolderState.Established : HolderState.WaitingForClient,
        Size: 1,
        session.IdleTime,
        () => Close(session));

    private void Close(DatagramSession session)
    {
        if (sessions.TryRemove(KeyValuePair.Create(session.Client, session)))
            session.Dispose();
    }

    /// <summary>Periodically closes idle sessions.</summary>
    private async Task SweepAsync()
    {
        while (!stopSource.IsCancellationRequested)
        {
            await Task.Delay(IdleTimeout / 4, time, stopSource.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (_, session) in sessions)
            {
                if (session.IdleTime >= IdleTimeout)
                    Close(session);
            }
        }
    }
}
