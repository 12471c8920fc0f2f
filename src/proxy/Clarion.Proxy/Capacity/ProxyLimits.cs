using System.Globalization;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Capacity;

/// <summary>The capacity of one proxy.</summary>
/// <param name="MaxConnections">The limit on client connections.</param>
/// <param name="MemoryBytes">
/// The memory budget for all traffic, in bytes. It includes native TLS memory and kernel socket buffers.
/// </param>
/// <param name="RequestBytes">The part of the budget for requests in flight. See <see cref="Quota"/>.</param>
internal sealed record ProxyLimits(int MaxConnections, long MemoryBytes, long RequestBytes)
{
    /// <summary>The upper bound for the default connection limit.</summary>
    private const int MaxDefaultConnections = 100_000;

    /// <summary>The largest part of <see cref="MemoryBytes"/> that is for requests.</summary>
    private const double RequestFraction = 0.4;

    /// <summary>The memory for the runtime, the configuration and the pools of idle buffers, in bytes.</summary>
    private const long BaseBytes = 128 << 20;

    /// <summary>The budget's part of the remaining memory. The rest is for garbage and the additional quotas.</summary>
    private const double BudgetFraction = 0.55;

    /// <summary>The divisor that derives <see cref="IdleUpstreamBytes"/> from <see cref="RequestBytes"/>.</summary>
    private const int IdleUpstreamDivisor = 4;

    /// <summary>The part of the memory and of the connections that a full request budget corresponds to.</summary>
    /// <remarks>The rest is for the two reserves of <see cref="EvictionPolicy"/>.</remarks>
    private const double AdmittedFraction = 0.875;

    /// <summary>
    /// The part of the request budget that a new WebSocket or relayed connection must leave free, in bytes. Such
    /// streams are rarely evicted, so they could otherwise lock out all ordinary requests.
    /// </summary>
    public long StreamHeadroomBytes => RequestBytes / 16;

    /// <summary>
    /// The limit on the idle HTTP/1.1 connections to all endpoints, in bytes. It is in addition to the memory budget,
    /// and it keeps those connections below an eighth of the file descriptors.
    /// </summary>
    public long IdleUpstreamBytes => RequestBytes / IdleUpstreamDivisor;

    /// <summary>
    /// The <c>memory.stat</c> file of the container's cgroup (version 2), which reports the size of the kernel's socket
    /// buffers and of the private memory, or null if the container has no such memory limit.
    /// </summary>
    public string? CgroupStatisticsFile { get; init; }

    /// <summary>The disk for buffered request bodies.</summary>
    public BodyDisk Disk { get; init; } = new();

    /// <summary>The only loop for client connections, or null to use all loops.</summary>
    public EventLoop? Loop { get; init; }

    /// <summary>Derives the limits from the container's memory limit and the file descriptor limit.</summary>
    public static ProxyLimits CreateForProcess()
    {
        // The runtime reports 75% of the cgroup's memory limit, or the node's memory if there is no limit.
        var containerBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 3 * 4;
        var memoryBytes = (long)(Math.Max(containerBytes - BaseBytes, containerBytes / 2) * BudgetFraction);
        return Create(memoryBytes, GetFileDescriptorLimit()) with { CgroupStatisticsFile = FindCgroupStatisticsFile() };
    }

    /// <summary>
    /// Gives a third of the file descriptors to client connections, and a third to requests, which can each need an
    /// upstream connection or a file for the body. A request has both only while it sends that file. The rest is for
    /// this overlap, UDP sessions, mirrored requests, listeners and idle upstream connections.
    /// </summary>
    public static ProxyLimits Create(long memoryBytes, int fileDescriptors) => new(
        Math.Min(MaxDefaultConnections, fileDescriptors / 3),
        memoryBytes,
        Math.Min((long)(memoryBytes * RequestFraction), (long)fileDescriptors / 3 * MemoryCosts.Request));

    /// <summary>
    /// Returns the least part of the request budget for work that keeps a connection open. With this charge, the
    /// request budget fills up before the memory and the connections do, so a newcomer is rejected before an
    /// established stream would have to be evicted.
    /// </summary>
    /// <param name="memoryBytes">The memory of the work and of its connection.</param>
    /// <param name="budgetBytes">The current memory budget, which can be less than <see cref="MemoryBytes"/>.</param>
    public long GetMinimumCharge(long memoryBytes, long budgetBytes) =>
        (long)(RequestBytes * Math.Max((double)memoryBytes / budgetBytes, 1.0 / MaxConnections) / AdmittedFraction);

    /// <summary>Returns what an operator has to raise if the proxy sheds load for a reason.</summary>
    /// <param name="usedBytes">The part of <see cref="MemoryBytes"/> that is not available.</param>
    /// <param name="connectionCount">The number of client connections.</param>
    public string DescribeLimitToRaise(string sheddingReason, long usedBytes, int connectionCount)
    {
        var memoryUse = (double)usedBytes / MemoryBytes;
        var connectionUse = (double)connectionCount / MaxConnections;
        var hasFilesForRequests = RequestBytes >= (long)(MemoryBytes * RequestFraction);
        var lacksMemory = sheddingReason switch
        {
            CloseReason.OutOfMemory => true,
            CloseReason.TooManyConnections => false,
            // The other quotas derive from both limits. See Create and GetMinimumCharge.
            _ => Math.Max(memoryUse, connectionUse) > 0.5 ? memoryUse > connectionUse : hasFilesForRequests,
        };
        if (lacksMemory)
            return "the proxy's memory limit";
        return MaxConnections < MaxDefaultConnections
            ? "the proxy's open file limit (RLIMIT_NOFILE) in the container runtime"
            : "the number of proxies";
    }

    private static string? FindCgroupStatisticsFile()
    {
        // Without a cgroup namespace, this directory is the root cgroup, which has no limit file.
        const string LimitFile = "/sys/fs/cgroup/memory.max";
        var hasLimit = File.Exists(LimitFile) && File.ReadAllText(LimitFile).Trim() != "max";
        return hasLimit ? "/sys/fs/cgroup/memory.stat" : null;
    }

    private static int GetFileDescriptorLimit()
    {
        var line = File.ReadLines("/proc/self/limits")
            .First(line => line.StartsWith("Max open files", StringComparison.Ordinal));
        var softLimit = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[3];
        return int.TryParse(softLimit, CultureInfo.InvariantCulture, out var limit) ? limit : int.MaxValue;
    }
}
