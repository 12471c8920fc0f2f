using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Tracks open client connections and enforces the connection limit, the memory budget and the idle timeout.
/// </summary>
internal sealed class ClientConnections : IDisposable
{
    /// <summary>The deadline for every wait of a request or a connection that has no other timeout.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(1);

    /// <summary>
    /// The time that requests, WebSockets and connections get to finish, from the start of the shutdown or from the
    /// removal of their route.
    /// </summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The interval of the idle check and of <see cref="HeaderMeter.Expire"/>. It is at least Kestrel's request header
    /// timeout, so that an incomplete header block stays charged until Kestrel drops it.
    /// </summary>
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ClientConnection, bool> connections = new();
    private readonly Evictor evictor;
    private readonly TimeProvider time;
    private readonly Action<string, IPAddress, string> onRequestEvicted;
    private readonly int limit;
    private readonly Action<ClientConnection, string> onClosed;
    private readonly ITimer timer;

    /// <summary>The number of connections, without those that the proxy has closed and that are still ending.</summary>
    private int openCount;

    /// <param name="onClosed">Called with the <see cref="CloseReason"/> when the proxy closes a connection.</param>
    /// <param name="onRequestEvicted">Called with the reason, the client and the owner of an evicted request.</param>
    public ClientConnections(
        ProxyLimits limits,
        TimeProvider time,
        Action<ClientConnection, string> onClosed,
        Action<string, IPAddress, string> onRequestEvicted)
    {
        this.time = time;
        this.onRequestEvicted = onRequestEvicted;
        evictor = new Evictor(
            () => Open.Select(GetSlotHolder), (holders, amount, _) => EvictionPolicy.Choose(holders, amount));
        limit = limits.MaxConnections;
        this.onClosed = (connection, reason) =>
        {
            if (connections.TryUpdate(connection, false, true))
                Interlocked.Decrement(ref openCount);
            onClosed(connection, reason);
        };
        Budget = new MemoryBudget(limits.MemoryBytes, FreeMemory, limits.CgroupStatisticsFile);
        timer = time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    public MemoryBudget Budget { get; }

    /// <inheritdoc cref="openCount"/>
    public int Count => Volatile.Read(ref openCount);

    /// <summary>All connections, including those that the proxy has closed and that are still ending.</summary>
    public IEnumerable<ClientConnection> All => connections.Select(entry => entry.Key);

    private IEnumerable<ClientConnection> Open => All.Where(connection => connection.ClosedReason is null);

    public void Dispose()
    {
        timer.Dispose();
        Budget.Dispose();
    }

    /// <summary>Registers a connection, and evicts other connections if the limit is exceeded.</summary>
    /// <exception cref="SocketException">The client has already disconnected.</exception>
    public ClientConnection Add(ClientSocket client)
    {
        var connection = new ClientConnection(client, Budget, onClosed) { WaitingSince = time.GetTimestamp() };
        connection.Charge(MemoryCosts.Connection);
        Budget.OnAccepted();
        connections[connection] = true;
        if (Interlocked.Increment(ref openCount) > limit)
            evictor.TryMakeRoom(() => Count <= limit);
        return connection;
    }

    /// <summary>Unregisters a connection that has ended, and releases its memory.</summary>
    public void Remove(ClientConnection connection)
    {
        if (connections.TryRemove(connection, out var isCounted) && isCounted)
            Interlocked.Decrement(ref openCount);
        connection.ReleaseCharges();
    }

    /// <summary>Closes some connections, because the process has no file descriptor left.</summary>
    public void FreeFileDescriptors() => evictor.TryEvictBatch();

    /// <summary>Lists the requests in flight as holders of the request budget.</summary>
    /// <param name="reason">The reason that is reported for an eviction.</param>
    public IEnumerable<Holder> GetRequestHolders(string reason) =>
        All.SelectMany(connection => GetRequestHolders(connection, reason));

    /// <summary>Lists the relayed connections as holders of the request budget.</summary>
    public IEnumerable<Holder> GetRelayHolders(string reason) =>
        from connection in Open
        where connection.IsRelayed
        select new Holder(
            connection.Client.Key, connection.Owner, HolderState.Established, connection.RelayBytes, TimeSpan.Zero,
            () => connection.Close(reason))
        {
            IsTrustedProxy = connection.Client.IsTrustedProxy,
        };

    private static void AbortIfIdle(IRequestInFlight request)
    {
        var idleTime = request.Transfer.IdleTime;
        if (request.Transfer.IsBlocked)
        {
            if (idleTime >= request.Transfer.SendTimeout)
                request.Abort(Failure.SendTimeout);
            return;
        }

        // A timeout of the route gets one interval to end the request with a response.
        if (idleTime >= IdleTimeout && !request.AllowsWait(idleTime - SweepInterval))
            request.Abort(Failure.IdleTimeout);
    }

    private IEnumerable<Holder> GetRequestHolders(ClientConnection connection, string reason)
    {
        foreach (var request in connection.GetRequests())
        {
            yield return new Holder(
                request.Client.Key, request.Owner, request.State, request.AdmittedBytes, request.Transfer.Delay, Evict)
            {
                IsTrustedProxy = request.Client.IsTrustedProxy,
            };

            void Evict()
            {
                connection.Evict(request);
                onRequestEvicted(reason, request.Client.Value, request.Owner);
            }
        }
    }

    /// <summary>
    /// Describes a connection for the connection limit. A keep-alive connection counts as stalled, because its client
    /// only has to reconnect. As in nginx, this rule does not apply to memory, of which stalled transfers hold more.
    /// </summary>
    private Holder GetSlotHolder(ClientConnection connection)
    {
        var holder = connection.ToHolder(1, CloseReason.TooManyConnections, time);
        return connection.IsKeptAlive ? holder with { Delay = holder.Delay + Holder.StallDelay } : holder;
    }

    /// <summary>
    /// Lists a connection as a holder of memory. If an HTTP/2 connection also carries better protected requests, its
    /// waiting requests are separate holders, and its buffers are attributed to them.
    /// </summary>
    private IEnumerable<Holder> GetMemoryHolders(ClientConnection connection)
    {
        const string Reason = CloseReason.OutOfMemory;
        var whole = connection.ToHolder(connection.ChargedBytes, Reason, time);
        if (whole.State == HolderState.WaitingForClient)
            return [whole];
        var waiting = GetRequestHolders(connection, Reason)
            .Where(holder => holder.State == HolderState.WaitingForClient)
            .ToList();
        var bufferShare = connection.BufferBytes / Math.Max(1, waiting.Count);
        waiting = waiting.ConvertAll(holder => holder with { Size = holder.Size + bufferShare });
        return [.. waiting, whole with { Size = whole.Size - EvictionPolicy.Sum(waiting) }];
    }

    private void FreeMemory(long targetBytes)
    {
        // Compute the excess from the same reading as the holders, because memory is released concurrently.
        var holders = Open.SelectMany(GetMemoryHolders).ToList();
        foreach (var victim in EvictionPolicy.Choose(holders, EvictionPolicy.Sum(holders) - targetBytes))
            victim.Evict();
    }

    private void Sweep()
    {
        foreach (var connection in Open)
        {
            connection.ExpireHeaders(SweepInterval);
            if (connection.HasRequests)
                connection.VisitRequests(AbortIfIdle);
            else if (connection.GetIdleTime() >= IdleTimeout)
                connection.Close(CloseReason.Silence);
        }
    }
}
