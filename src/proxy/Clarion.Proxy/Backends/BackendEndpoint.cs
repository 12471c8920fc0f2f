using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Backends;

/// <summary>
/// A backend endpoint with its load and its outlier ejection state, which persist across snapshots. An endpoint is
/// ejected after a connect failure, or after five consecutive failed requests while most other endpoints work.
/// </summary>
/// <param name="address">The IP address and port, such as <c>10.0.0.1:80</c> or <c>[fd00::1]:80</c>.</param>
/// <param name="pool">The pool of the backend that the endpoint belongs to.</param>
internal sealed class BackendEndpoint(string address, EndpointPool pool, TimeProvider time)
{
    /// <summary>How long an ejected endpoint is avoided while other endpoints are available.</summary>
    private static readonly TimeSpan EjectionDuration = TimeSpan.FromSeconds(5);

    /// <summary>The number of consecutive failed requests that ejects an endpoint.</summary>
    private const int MaxConsecutiveFailures = 5;

    /// <summary>The timestamp of an event that has not happened.</summary>
    private const long Never = long.MinValue;

    /// <summary>How long an endpoint can ignore all SYNs before it counts as silent rather than busy.</summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(7);

    /// <summary>The time after which an unanswered SYN no longer indicates that the endpoint is silent.</summary>
    private static readonly TimeSpan SilenceMemory = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();

    /// <summary>The timestamp of the last unanswered packet, or null if a connection has succeeded since.</summary>
    private long? lastUnansweredAt;

    /// <summary>The timestamp from which the endpoint counts as silent, unless a connection succeeds.</summary>
    private long silentFrom;

    private int consecutiveFailures;
    private int activeCount;
    private int http2WebSocketCount;
    private long unreachableAt = Never;
    private long failedAt = Never;

    public string Address => address;

    /// <summary>The clock for the ejection and for the timeouts of connections to the endpoint.</summary>
    public TimeProvider Time => time;

    /// <summary>The idle connections for HTTP/1.1 requests.</summary>
    public Http1Pool ConnectionPool { get; } = new();

    /// <summary>
    /// The idle connections of routes with <c>reuseConnections: Always</c>. They are separate, so that a stray body on
    /// one of them cannot reach a route that has not accepted this risk.
    /// </summary>
    public Http1Pool AlwaysReusedPool => LazyInitializer.EnsureInitialized(ref field, () => new Http1Pool());

    /// <summary>The number of requests and connections in progress.</summary>
    public int ActiveCount => Volatile.Read(ref activeCount);

    /// <summary>
    /// Whether all requests in progress are established WebSockets over HTTP/2. The .NET client does not reveal which
    /// connection carries a request, so such a connection counts as a stream only if this is true.
    /// </summary>
    public bool HasOnlyHttp2WebSockets => Volatile.Read(ref http2WebSocketCount) is > 0 and var count
        && count >= ActiveCount;

    /// <summary>Whether load balancing avoids the endpoint.</summary>
    public bool IsEjected => IsUnreachable
        || (HasFailedRecently && consecutiveFailures >= MaxConsecutiveFailures && !pool.HasCommonFailures);

    /// <summary>
    /// Whether a connection attempt failed recently. A persistent session moves only if its endpoint is unreachable.
    /// Ejection is not enough, because the endpoint may fail only the requests of other clients.
    /// </summary>
    public bool IsUnreachable => IsWithinEjectionDuration(Volatile.Read(ref unreachableAt));

    /// <summary>
    /// Whether the endpoint is no longer among the ready endpoints of its backend. It can still be alive, for example
    /// during a graceful shutdown.
    /// </summary>
    public bool IsRemoved => pool.Find(address) is null;

    /// <summary>The last failed attempt to open a connection, or null if there was none.</summary>
    public ConnectFailure? LastConnectFailure { get; private set; }

    private bool HasFailedRecently => IsWithinEjectionDuration(Volatile.Read(ref failedAt));

    public void BeginRequest() => Interlocked.Increment(ref activeCount);

    public void EndRequest() => Interlocked.Decrement(ref activeCount);

    public void RecordResponse() => Volatile.Write(ref consecutiveFailures, 0);

    public void RecordFailure()
    {
        Interlocked.Increment(ref consecutiveFailures);
        Volatile.Write(ref failedAt, time.GetTimestamp());
        var endpoints = pool.Endpoints;
        pool.HasCommonFailures = 2 * endpoints.Count(endpoint => endpoint.HasFailedRecently) > endpoints.Length;
    }

    public void BeginHttp2WebSocket() => Interlocked.Increment(ref http2WebSocketCount);

    public void EndHttp2WebSocket() => Interlocked.Decrement(ref http2WebSocketCount);

    /// <summary>Ejects the endpoint after a failed TCP or TLS handshake.</summary>
    /// <param name="wasLastResort">Whether the attempt used the long connect timeout.</param>
    public void MarkUnreachable(Failure failure, bool wasLastResort)
    {
        var now = time.GetTimestamp();
        LastConnectFailure = new ConnectFailure(failure, now, wasLastResort);
        Volatile.Write(ref unreachableAt, now);
    }

    /// <summary>Ejects the endpoint after it has stopped acknowledging packets on an established connection.</summary>
    public void MarkSilent()
    {
        var now = time.GetTimestamp();
        Volatile.Write(ref unreachableAt, now);
        lock (gate)
        {
            lastUnansweredAt = now;
            silentFrom = now;
        }
    }

    public void OnConnected()
    {
        lock (gate)
            lastUnansweredAt = null;
    }

    /// <summary>Records a SYN that received no reply.</summary>
    /// <returns>True if the endpoint is silent, or false if it may only be busy.</returns>
    public bool OnSynTimeout()
    {
        var now = time.GetTimestamp();
        lock (gate)
        {
            if (lastUnansweredAt is not { } previous || time.GetElapsedTime(previous, now) > SilenceMemory)
                silentFrom = now + (long)(SilenceTimeout.TotalSeconds * time.TimestampFrequency);
            lastUnansweredAt = now;
            return now >= silentFrom;
        }
    }

    private bool IsWithinEjectionDuration(long timestamp) =>
        timestamp != Never && time.GetElapsedTime(timestamp) < EjectionDuration;
}

/// <summary>A failed attempt to open a connection to an endpoint.</summary>
/// <param name="Timestamp">The time of the failure, in <see cref="TimeProvider"/> timestamp ticks.</param>
/// <param name="WasLastResort">Whether the attempt used the long connect timeout.</param>
internal sealed record ConnectFailure(Failure Failure, long Timestamp, bool WasLastResort);
