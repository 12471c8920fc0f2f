using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Streams;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// An open client connection of any protocol, with the memory that it occupies and its requests in flight. It is
/// thread-safe.
/// </summary>
internal sealed class ClientConnection
{
    /// <summary>The charge of a connection that has ended. It stays negative whatever is charged later.</summary>
    private const long Released = long.MinValue / 2;

    /// <summary>The buffers per stream from which a connection has a backlog. An idle stream stays below it.</summary>
    private const int BacklogBytes = 48 * 1024;

    private static readonly AsyncLocal<ClientConnection?> CurrentConnection = new();

    private readonly Action<ClientConnection, string> onClosed;
    private readonly List<IRequestInFlight> requests = [];

    /// <summary>Guards the requests and the header meter.</summary>
    private readonly Lock gate = new();

    private long chargedBytes;
    private long bufferBytes;
    private string? closedReason;
    private volatile bool hasRequests;
    private bool hasServedRequest;
    private bool hasEnded;

    /// <param name="onClosed">Called with the <see cref="CloseReason"/> when the proxy closes the connection.</param>
    /// <exception cref="SocketException">The client has already disconnected.</exception>
    public ClientConnection(ClientSocket socket, MemoryBudget budget, Action<ClientConnection, string> onClosed)
    {
        Socket = socket;
        Budget = budget;
        this.onClosed = onClosed;
        Client = new ClientAddress(((IPEndPoint)socket.Socket.RemoteEndPoint!).Address);
        Headers = new HeaderMeter(this, gate);
    }

    /// <summary>
    /// The connection that the calling code serves. It is for callbacks that have no other way to find it, such as
    /// Kestrel's header decoder.
    /// </summary>
    public static ClientConnection? Current { get => CurrentConnection.Value; set => CurrentConnection.Value = value; }

    public ClientSocket Socket { get; }

    public MemoryBudget Budget { get; }

    public HeaderMeter Headers { get; }

    /// <summary>The remote address, or the client address from a trusted PROXY protocol header.</summary>
    public ClientAddress Client
    {
        get;
        set
        {
            field = value;
            UpdateFlow();
        }
    }

    /// <summary>The NAMESPACE/NAME of the route that the connection used last, or otherwise of its Gateway.</summary>
    public string Owner
    {
        get;
        set
        {
            if (ReferenceEquals(field, value))
                return;
            field = value;
            UpdateFlow();
        }
    } = "";

    /// <summary>The facts on which the connection was allowed, or null if it has not been checked yet.</summary>
    public ConnectionGrant? Grant { get; set; }

    /// <summary>The generation of the last snapshot that has allowed <see cref="Grant"/>.</summary>
    public long ReviewedGeneration { get; set; }

    /// <summary>Whether the connection has been admitted to a TCP or TLS backend.</summary>
    public bool IsRelayed => RelayBytes > 0;

    /// <summary>The part of the request budget that a relayed connection holds, in bytes.</summary>
    public long RelayBytes { get; set; }

    /// <summary>The rule and the backend of a relayed connection, or null if it has none.</summary>
    public RelayRoute? RelayRoute { get; set; }

    /// <summary>
    /// The time at which the connection was accepted or its last request ended, in <see cref="TimeProvider"/> timestamp
    /// ticks. Incomplete headers do not change it.
    /// </summary>
    public long WaitingSince { get; set; }

    /// <summary>The memory that the connection occupies, in bytes.</summary>
    public long ChargedBytes => Math.Max(0, Volatile.Read(ref chargedBytes));

    /// <summary>The part of <see cref="ChargedBytes"/> that is for data in transit.</summary>
    public long BufferBytes => Volatile.Read(ref bufferBytes);

    /// <summary>The <see cref="CloseReason"/>, or null if the proxy has not closed the connection.</summary>
    public string? ClosedReason => Volatile.Read(ref closedReason);

    /// <summary>Whether any request is in flight. It takes no lock, so it can be read under Kestrel's locks.</summary>
    public bool HasRequests => hasRequests;

    /// <summary>Whether the connection has served a request and is now idle, with no backlog.</summary>
    public bool IsKeptAlive => hasServedRequest && BufferBytes < BacklogBytes && !HasRequests;

    /// <summary>Adds bytes to the connection and to the budget, or releases them if the number is negative.</summary>
    public void Charge(long bytes)
    {
        if (Interlocked.Add(ref chargedBytes, bytes) >= 0)
            Budget.Charge(bytes);
    }

    /// <summary>Charges or releases a buffer for data in transit. See <see cref="Charge"/>.</summary>
    public void ChargeBuffer(long bytes)
    {
        AddBufferBytes(bytes);
        Charge(bytes);
    }

    /// <summary>Adds memory that is already charged to <see cref="BufferBytes"/>, or removes it.</summary>
    public void AddBufferBytes(long bytes) => Interlocked.Add(ref bufferBytes, bytes);

    /// <summary>Releases all charges and ignores later ones. Call it when the connection has ended.</summary>
    /// <remarks>
    /// Requests outlive an HTTP/2 connection that ends with a protocol error, and each of them keeps the headers of all
    /// streams in memory. The release is therefore deferred until the last request has ended.
    /// </remarks>
    public void ReleaseCharges()
    {
        lock (gate)
        {
            hasEnded = true;
            if (requests.Count > 0)
                return;
        }

        Budget.Charge(-Math.Max(0, Interlocked.Exchange(ref chargedBytes, Released)));
    }

    /// <summary>Closes the connection immediately.</summary>
    /// <param name="reason">The <see cref="CloseReason"/>. Only the first reason is reported.</param>
    public void Close(string reason)
    {
        if (Interlocked.CompareExchange(ref closedReason, reason, null) is not null)
            return;
        onClosed(this, reason);
        // A reset discards the kernel's buffers, and the client cannot mistake it for the end of the data.
        Socket.Reset();
    }

    /// <param name="isNewStream">Whether Kestrel had no pooled stream for the request.</param>
    /// <returns>The number of requests in flight, including this one.</returns>
    public int AddRequest(IRequestInFlight request, bool isNewStream)
    {
        lock (gate)
        {
            requests.Add(request);
            hasRequests = true;
            Headers.OnRequestStarted(request.HeaderBytes, requests.Count, isNewStream);
            return requests.Count;
        }
    }

    public void RemoveRequest(IRequestInFlight request)
    {
        WaitingSince = request.Transfer.LastActivity;
        hasServedRequest = true;
        lock (gate)
        {
            requests.Remove(request);
            hasRequests = requests.Count > 0;
            if (request.EvictedBytes > 0)
                Budget.Charge(-request.EvictedBytes);
            if (hasEnded)
                ReleaseCharges();
        }
    }

    public IRequestInFlight[] GetRequests()
    {
        lock (gate)
            return [.. requests];
    }

    /// <summary>Describes the connection for an eviction. It is as protected as its most protected request.</summary>
    /// <param name="reason">The <see cref="CloseReason"/> for an eviction.</param>
    public Holder ToHolder(long size, string reason, TimeProvider time)
    {
        var current = GetRequests();
        var state = IsRelayed ? HolderState.Established : HolderState.WaitingForClient;
        var delay = time.GetElapsedTime(WaitingSince);
        if (current.Length > 0)
        {
            state = current.Max(request => request.State);
            delay = current.Max(request => request.Transfer.Delay);
        }

        // A stream with a backlog holds more than it was admitted with, because one of its peers has stalled.
        var hasBacklog = BufferBytes >= BacklogBytes * Math.Max(1, current.Length);
        var hasWaitingRequest = current.Any(request => request.State == HolderState.WaitingForClient);
        if (state == HolderState.Established && hasBacklog && !hasWaitingRequest)
        {
            state = HolderState.WaitingForClient;
            delay = IsRelayed ? GetIdleTime() : delay;
        }

        return new Holder(Client.Key, Owner, state, size, delay, () => Close(reason))
        {
            HasNoRequest = current.Length == 0,
        };
    }

    /// <summary>Releases the capacity of one request immediately, and resets the request soon afterwards.</summary>
    /// <remarks>
    /// The request keeps its buffers until it ends. Their charge moves from the connection to the budget, so that it
    /// counts toward <see cref="MemoryBudget.IsExhausted"/> but does not make the connection the next victim.
    /// </remarks>
    public void Evict(IRequestInFlight request)
    {
        lock (gate)
        {
            if (!requests.Contains(request))
                return;
            var bytes = request.ChargedBytes;
            request.ReleaseCapacity();
            request.EvictedBytes += bytes;
            Budget.Charge(bytes);
        }

        // An abort can run the rest of the request, which must not delay the newcomer that needs the capacity.
        ThreadPool.UnsafeQueueUserWorkItem(Abort, request, preferLocal: false);

        void Abort(IRequestInFlight victim)
        {
            lock (gate)
            {
                if (requests.Contains(victim))
                    victim.Abort(Failure.Evicted);
            }
        }
    }

    /// <summary>Calls an action for each request in flight. Kestrel does not reuse its context meanwhile.</summary>
    public void VisitRequests(Action<IRequestInFlight> visit)
    {
        lock (gate)
        {
            // An action that aborts a request can end other requests on the same thread.
            foreach (var request in requests.ToArray().Where(requests.Contains))
                visit(request);
        }
    }

    /// <summary>Expires old header charges, unless a stream that may still hold the headers is open.</summary>
    /// <param name="period">The time since the previous call.</param>
    public void ExpireHeaders(TimeSpan period)
    {
        lock (gate)
            Headers.Expire(hasOldRequest: requests.Count > 0 && requests[0].Elapsed >= period);
    }

    /// <summary>Returns the time since data was last sent or received, which the kernel records.</summary>
    public TimeSpan GetIdleTime() => TcpInfo.Read(Socket.Socket).IdleTime;

    /// <summary>Makes the connection share its CPU time with the client's other connections in the namespace.</summary>
    private void UpdateFlow() => Socket.Flow =
        HashCode.Combine(Client.Key, string.GetHashCode(Quota.GetNamespace(Owner), StringComparison.Ordinal));
}
