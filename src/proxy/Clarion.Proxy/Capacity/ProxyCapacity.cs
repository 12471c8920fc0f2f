using System.Collections.Concurrent;
using System.Net;
using Clarion.Proxy.Telemetry;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Divides the proxy's capacity, and reports the load that it sheds in metrics and in the log. It is thread-safe.
/// </summary>
/// <remarks>Work that a response can do without has its own quota, so that it never displaces a request.</remarks>
internal sealed partial class ProxyCapacity : IDisposable
{
    private const string TooManyRequests = "too_many_requests";
    private const string BodyBufferFull = "body_buffer_full";

    /// <summary>The minimum time between two log lines with the same reason.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, long> lastLogTimestamps = new(StringComparer.Ordinal);
    private readonly RequestStatistics statistics;
    private readonly TimeProvider time;
    private readonly ILogger logger;

    public ProxyCapacity(ProxyLimits limits, RequestStatistics statistics, TimeProvider time, ILogger logger)
    {
        this.statistics = statistics;
        this.time = time;
        this.logger = logger;
        Limits = limits;
        Connections = new ClientConnections(limits, time, OnConnectionClosed, ReportShedding);
        Requests = CreateQuota(
            limits.RequestBytes,
            TooManyRequests,
            new Evictor(
                () => Connections.GetRequestHolders(TooManyRequests)
                    .Concat(Connections.GetRelayHolders(TooManyRequests)),
                (holders, amount, newcomer) => EvictionPolicy.ChooseFor(newcomer!, holders, amount)));
        Mirrors = CreateQuota(limits.RequestBytes / 8, "too_many_mirrored_requests");
        Encoders = CreateQuota(limits.RequestBytes / 4, "too_many_encoders");
        Pages = CreateQuota(limits.RequestBytes / 8, "too_many_page_requests");
        Bodies = new DiskQuota(limits.Disk);
        var udpSessionBytes = limits.RequestBytes / 4;
        UdpSessions = new Quota(udpSessionBytes);
        statistics.Capacity.GetLimits =
            () => new BudgetSizes(Connections.Budget.Limit, limits.RequestBytes, udpSessionBytes);
        statistics.Capacity.GetUsage =
            () => new BudgetSizes(Connections.Budget.UsedBytes, Requests.Used, UdpSessions.Used);
    }

    public ProxyLimits Limits { get; }

    public ClientConnections Connections { get; }

    /// <summary>The memory for requests and relayed connections in flight to backends.</summary>
    public Quota Requests { get; }

    /// <summary>The disk space for buffered request bodies.</summary>
    public DiskQuota Bodies { get; }

    /// <summary>The memory for mirrored requests.</summary>
    public Quota Mirrors { get; }

    /// <summary>The memory for compressing responses.</summary>
    public Quota Encoders { get; }

    /// <summary>The memory for error pages and direct responses that are fetched from a backend.</summary>
    public Quota Pages { get; }

    /// <summary>
    /// The memory for UDP sessions. Their source addresses can be spoofed, so the share of one client does not
    /// bound them, and they must not displace requests.
    /// </summary>
    public Quota UdpSessions { get; }

    /// <summary>Acquires a part of <see cref="Requests"/>. See <see cref="Quota.TryAcquire"/>.</summary>
    /// <param name="isStream">Whether the work is a relayed connection or an upgraded request.</param>
    public bool TryAdmit(
        string owner, BackendId? backend, ClientAddress client, long bytes, bool isStream, out Quota.Permit permit) =>
        Requests.TryAcquire(
            owner, backend, client.Key, bytes, out permit, isStream ? Limits.StreamHeadroomBytes : 0,
            client.IsTrustedProxy);

    /// <summary>Returns <see cref="ProxyLimits.GetMinimumCharge"/> for the current memory budget.</summary>
    public long GetMinimumCharge(long memoryBytes) => Limits.GetMinimumCharge(memoryBytes, Connections.Budget.Limit);

    /// <summary>Counts a connection that was closed before it was served.</summary>
    public void CountClosed(string reason) => statistics.CountError(reason);

    public void Dispose() => Connections.Dispose();

    [LoggerMessage(1530, LogLevel.Warning,
        "The proxy is at its capacity and sheds load ({Reason}), most recently from client {Client} for {Owner}. If "
        + "the traffic is legitimate and its backend is responding, raise {Limit}")]
    private static partial void LogShedding(
        ILogger logger, string reason, IPAddress client, string owner, string limit);

    [LoggerMessage(1536, LogLevel.Warning, "A request body from client {Client} for {Owner} was not buffered: {Cause}")]
    private static partial void LogUnbufferedBody(ILogger logger, IPAddress client, string owner, string cause);

    private Quota CreateQuota(long bytes, string sheddingReason, Evictor? evictor = null) =>
        new Quota(bytes, (client, owner) => ReportShedding(sheddingReason, client, owner), evictor);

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
        if (IsLogDue(reason))
        {
            var usedBytes = Connections.Budget.UsedBytes + Connections.Budget.ReductionBytes;
            var limit = Limits.DescribeLimitToRaise(reason, usedBytes, Connections.Count);
            LogShedding(logger, reason, client, owner, limit);
        }
    }

    /// <summary>Counts a body that did not fit on the disk, and logs it unless one was logged recently.</summary>
    public void ReportUnbufferedBody(IPAddress client, string owner, string cause)
    {
        statistics.Capacity.CountShedding(BodyBufferFull);
        if (IsLogDue(BodyBufferFull))
            LogUnbufferedBody(logger, client, owner, cause);
    }

    private bool IsLogDue(string reason)
    {
        var now = time.GetTimestamp();
        return lastLogTimestamps.TryGetValue(reason, out var last)
            ? time.GetElapsedTime(last, now) >= LogInterval && lastLogTimestamps.TryUpdate(reason, now, last)
            : lastLogTimestamps.TryAdd(reason, now);
    }
}
