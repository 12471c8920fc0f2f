using Clarion.Proxy.Backends;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.HealthChecks;

/// <summary>Checks all endpoints of one target in rounds, and logs the changes.</summary>
/// <param name="getSnapshot">Returns the active snapshot.</param>
internal sealed partial class HealthCheckLoop(
    HealthCheckTarget target, NamespaceQueue queue, Func<ServedSnapshot> getSnapshot, TimeProvider time, ILogger logger)
    : IDisposable
{
    /// <summary>The limit on the concurrent checks of one namespace.</summary>
    public const int SlotsPerNamespace = 16;

    /// <summary>The minimum time for which a check holds its slot, which allows 160 checks per second.</summary>
    private static readonly TimeSpan MinHoldTime = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(1);

    /// <summary>The minimum time between two log lines, because an endpoint can flap in every round.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource stopSource = new();
    private int loggedUnhealthyCount;
    private long? loggedAt;

    public BackendHealth Health { get; } = new(target.Rule);

    /// <summary>Creates the queue that all loops share. Each loop limits its own waiting checks.</summary>
    public static NamespaceQueue CreateQueue() =>
        new NamespaceQueue(SlotsPerNamespace, totalSlots: 256, maxWaiting: int.MaxValue);

    public void Start()
    {
        var stopToken = stopSource.Token;
        _ = Task.Run(() => RunAsync(stopToken), CancellationToken.None);
    }

    public void Dispose()
    {
        stopSource.Cancel();
        stopSource.Dispose();
    }

    private async Task RunAsync(CancellationToken stopToken)
    {
        var interval = TimeSpan.FromTicks(Math.Clamp(target.Rule.Interval.Ticks, MinInterval.Ticks, MaxInterval.Ticks));
        try
        {
            while (true)
            {
                await RunRoundAsync(stopToken);
                await Task.Delay(interval, time, stopToken);
            }
        }
        catch (OperationCanceledException) when (stopToken.IsCancellationRequested)
        {
            // No route uses the check anymore.
        }
    }

    private async Task RunRoundAsync(CancellationToken stopToken)
    {
        var pool = getSnapshot().GetEndpoints(target.Backend);
        await pool.Resolution.WaitAsync(stopToken);
        var options = new ParallelOptions { MaxDegreeOfParallelism = SlotsPerNamespace, CancellationToken = stopToken };
        await Parallel.ForEachAsync(pool.Endpoints, options, async (endpoint, token) =>
            await queue.RunAsync(target.Namespace, () => ProbeAsync(endpoint.Address), token));
        Health.RemoveMissing(pool);
        LogChange(pool.Endpoints.Length);
    }

    /// <returns>True if the check has succeeded.</returns>
    private async Task<bool> ProbeAsync(string address)
    {
        var hold = Task.Delay(MinHoldTime, time);
        var failure = await HealthProbe.RunAsync(target, getSnapshot(), address, time);
        // A lack of sockets in the proxy is no evidence about the endpoint.
        if (failure?.Side != FaultSide.Proxy)
            Health.Record(address, failure);
        await hold;
        return failure is null;
    }

    private void LogChange(int endpointCount)
    {
        var count = Health.UnhealthyCount;
        var isThrottled = loggedAt is { } last && time.GetElapsedTime(last) < LogInterval;
        if (count == loggedUnhealthyCount || isThrottled)
            return;
        loggedUnhealthyCount = count;
        loggedAt = time.GetTimestamp();
        if (count == 0)
        {
            LogHealthy(logger, target.Backend.Text, target.Namespace);
            return;
        }

        var (endpoint, failure) = Health.LastFailure!.Value;
        var detail = FailureLog.ToPrintable(failure.Detail);
        LogUnhealthy(
            logger, count, endpointCount, target.Backend.Text, target.Namespace, endpoint, failure.Cause, detail);
    }

    [LoggerMessage(1553, LogLevel.Warning,
        "{Count} of {Total} endpoints of backend {Backend} are unhealthy for routes in namespace {Namespace}. "
        + "Endpoint {Endpoint} failed its health check with cause {Cause}: {Detail}")]
    private static partial void LogUnhealthy(
        ILogger logger, int count, int total, string backend, string @namespace, string endpoint, string cause,
        string detail);

    [LoggerMessage(1554, LogLevel.Information,
        "All endpoints of backend {Backend} are healthy again for routes in namespace {Namespace}")]
    private static partial void LogHealthy(ILogger logger, string backend, string @namespace);
}
