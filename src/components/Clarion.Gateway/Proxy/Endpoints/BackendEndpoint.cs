using Clarion.Gateway.Proxy.Http1;

namespace Clarion.Gateway.Proxy.Endpoints;

/// <summary>
/// A backend endpoint with its load and its outlier ejection state, which persist across snapshots. An endpoint is
/// ejected after a connect failure or five consecutive failed requests.
/// </summary>
/// <param name="address">The IP address and port, such as <c>10.0.0.1:80</c> or <c>[fd00::1]:80</c>.</param>
internal sealed class BackendEndpoint(string address)
{
    /// <summary>How long an ejected endpoint is avoided while other endpoints are available.</summary>
    private static readonly TimeSpan EjectionDuration = TimeSpan.FromSeconds(5);

    /// <summary>The number of consecutive failed requests that ejects an endpoint.</summary>
    private const int MaxConsecutiveFailures = 5;

    private int consecutiveFailures;
    private int activeCount;
    private long unreachableAt;
    private long ejectedAt;

    public string Address => address;

    /// <summary>The idle connections for HTTP/1.1 requests.</summary>
    public Http1Pool ConnectionPool { get; } = new();

    /// <summary>The number of requests and connections in progress.</summary>
    public int ActiveCount => Volatile.Read(ref activeCount);

    /// <summary>Whether load balancing avoids the endpoint.</summary>
    public bool IsEjected => IsUnreachable || IsWithinEjectionDuration(Volatile.Read(ref ejectedAt));

    /// <summary>
    /// Whether a connection attempt failed recently. A persistent session moves only if its endpoint is unreachable.
    /// Ejection is not enough, because any client can cause one by sending requests that make the endpoint fail.
    /// </summary>
    public bool IsUnreachable => IsWithinEjectionDuration(Volatile.Read(ref unreachableAt));

    /// <summary>
    /// The connect timeout. It is normally short, because a healthy endpoint replies to a SYN immediately. An endpoint
    /// that is marked unreachable is a last resort and may be distant or overloaded, so its timeout allows for a SYN
    /// retransmission.
    /// </summary>
    public TimeSpan ConnectTimeout => TimeSpan.FromMilliseconds(IsUnreachable ? 1_500 : 250);

    public void BeginRequest() => Interlocked.Increment(ref activeCount);

    public void EndRequest(bool hasFailed = false)
    {
        Interlocked.Decrement(ref activeCount);
        if (!hasFailed)
            Volatile.Write(ref consecutiveFailures, 0);
        else if (Interlocked.Increment(ref consecutiveFailures) >= MaxConsecutiveFailures)
            Volatile.Write(ref ejectedAt, TimeProvider.System.GetTimestamp());
    }

    public void MarkUnreachable() => Volatile.Write(ref unreachableAt, TimeProvider.System.GetTimestamp());

    private static bool IsWithinEjectionDuration(long timestamp) =>
        timestamp != 0 && TimeProvider.System.GetElapsedTime(timestamp) < EjectionDuration;
}
