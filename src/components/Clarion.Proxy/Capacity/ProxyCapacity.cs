using System.Collections.Concurrent;
using System.Net;
using Clarion.Proxy.Telemetry;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Admits work to backends, and reports the load that the proxy sheds in metrics and in the log. It is thread-safe.
/// </summary>
internal sealed partial class ProxyCapacity : IDisposable
{
    /// <summary>Mirrored requests get this fraction of <see cref="ProxyLimits.RequestBytes"/> in addition.</summary>
    private const int MirrorDivisor = 8;

    /// <summary>UDP sessions get this fraction of <see cref="ProxyLimits.RequestBytes"/> in addition.</summary>
    private const int UdpSessionDivisor = 4;

    /// <summary>The minimum time between two log lines with the same reason.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, long> lastLogTimestamps = new(StringComparer.Ordinal);
    private readonly RequestStatistics statistics;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly RequestLimiter limiter;

    public ProxyCapacity(ProxyLimits limits, RequestStatistics statistics, TimeProvider time, ILogger logger)
    {
        this.statistics = statistics;
        this.time = time;
        this.logger = logger;
        Limits = limits;
        limiter = new RequestLimiter(limits.RequestBytes);
        Mirrors = new RequestLimiter(limits.RequestBytes / MirrorDivisor);
        UdpSessions = new RequestLimiter(UdpSessionLimitBytes);
        Connections = new ClientConnections(limits, time, OnConnectionClosed);
        statistics.Capacity.Limits = new BudgetSizes(limits.MemoryBytes, limits.RequestBytes, UdpSessionLimitBytes);
        statistics.Capacity.GetUsage =
            () => new BudgetSizes(Connections.Budget.UsedBytes, UsedRequestBytes, UdpSessions.UsedBytes);
    }

    public ProxyLimits Limits { get; }

    public ClientConnections Connections { get; }

    /// <summary>A separate limiter for mirrored requests, so that copies never displace real requests.</summary>
    public RequestLimiter Mirrors { get; }

    /// <summary>
    /// A separate limiter for UDP sessions. Their source addresses can be spoofed, so the share of one client does not
    /// bound them, and they must not displace requests.
    /// </summary>
    public RequestLimiter UdpSessions { get; }

    /// <summary>The capacity of <see cref="UdpSessions"/>, in bytes.</summary>
    public long UdpSessionLimitBytes => Limits.RequestBytes / UdpSessionDivisor;

    /// <summary>The part of <see cref="ProxyLimits.RequestBytes"/> that is in use.</summary>
    public long UsedRequestBytes => limiter.UsedBytes;

    /// <summary>Calls <see cref="RequestLimiter.TryAcquire"/>, and reports a rejection.</summary>
    public bool TryAcquire(string owner, string? backend, IPAddress client, long bytes, out Permit permit)
    {
        if (limiter.TryAcquire(owner, backend, client, bytes, out permit))
            return true;
        ReportShedding("too_many_requests", client, owner);
        return false;
    }

    public void Release(in Permit permit) => limiter.Release(permit);

    public void Dispose() => Connections.Dispose();

    [LoggerMessage(1530, LogLevel.Warning,
        "The proxy is at its capacity and sheds load ({Reason}), most recently from client {Client} for {Owner}. If "
        + "the traffic is legitimate and its backend is responding, raise the proxy's memory limit")]
    private static partial void LogShedding(ILogger logger, string reason, IPAddress client, string owner);

    private void OnConnectionClosed(ClientConnection connection, string reason)
    {
        statistics.CountError(reason);
        if (reason is CloseReason.OutOfMemory or CloseReason.TooManyConnections)
            ReportShedding(reason, connection.Client.Value, connection.Owner);
    }

    /// <summary>Counts rejected or closed work, and logs it unless the reason was logged recently.</summary>
    public void ReportShedding(string reason, IPAddress client, string owner)
    {
        statistics.Capacity.CountShedding(reason);
        var now = time.GetTimestamp();
        var isDue = lastLogTimestamps.TryGetValue(reason, out var last)
            ? time.GetElapsedTime(last, now) >= LogInterval
                && lastLogTimestamps.TryUpdate(reason, now, last)
            : lastLogTimestamps.TryAdd(reason, now);
        if (isDue)
            LogShedding(logger, reason, client, owner);
    }
}
