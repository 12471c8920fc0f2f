using System.Diagnostics.Metrics;
using System.Net;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Distribution.Client;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Memory;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy;

/// <summary>
/// The Gateway data plane. It serves the routing snapshots that it receives from a gateway controller, and keeps
/// serving the last one while no controller is reachable. It has no access to the API server.
/// </summary>
public sealed partial class GatewayProxy : IDisposable
{
    private readonly DnsEndPoint controller;
    private readonly string credentialsDirectory;
    private readonly Stream accessLogOutput;
    private readonly TimeProvider time;
    private readonly RecentMessages logger;
    private readonly RequestStatistics statistics;
    private readonly SnapshotCache cache;
    private readonly HeapTrimmer heap;
    private volatile ProxyServer? activeServer;
    private volatile RoutingSnapshot? activeSnapshot;
    private volatile string? notReadyReason = "waiting for the first snapshot from a controller";

    /// <param name="controller">The address of the gateway controllers.</param>
    /// <param name="credentialsDirectory">
    /// The directory with the mutual TLS credentials. See <see cref="ProxyTrust.CreateClientOptions"/>.
    /// </param>
    /// <param name="snapshotFile">The file that keeps the last snapshot across restarts, or null to keep none.</param>
    /// <param name="accessLogOutput">The stream that gets a line for every request, unless the log is off.</param>
    public GatewayProxy(
        DnsEndPoint controller, string credentialsDirectory, string? snapshotFile, Stream accessLogOutput,
        TimeProvider time, ILogger logger)
    {
        this.controller = controller;
        this.credentialsDirectory = credentialsDirectory;
        this.accessLogOutput = accessLogOutput;
        this.time = time;
        this.logger = new RecentMessages(logger, time);
        statistics = new RequestStatistics(time);
        cache = new SnapshotCache(snapshotFile, this.logger);
        heap = new HeapTrimmer(time);
    }

    /// <summary>The maximum duration of a graceful shutdown.</summary>
    public static TimeSpan TerminationTimeout => ClientConnections.GracePeriod + TimeSpan.FromSeconds(5);

    /// <summary>
    /// The reason why the proxy is not ready, or null if it is ready. One open port is enough, so that the failure of
    /// one Gateway's port cannot take the proxy out of service for the others.
    /// </summary>
    public string? NotReadyReason => notReadyReason;

    /// <summary>
    /// The part of the disk that buffered request bodies leave free, from 0 to 100, or null for the next default
    /// eviction threshold.
    /// </summary>
    public int? MinFreeDiskPercent { get; init; }

    public AccessLogSettings AccessLogSettings { get; init; } = new();

    public Meter Meter => statistics.Meter;

    /// <summary>The handler that serves the recent failures and traffic to the CLI.</summary>
    public RequestDelegate FailuresHandler =>
        new FailuresEndpoint(statistics, credentialsDirectory, () => activeServer?.DnsBackends.FindUnresolved())
        {
            FindProviderProblems = () => activeServer?.FindProviderProblems(),
            FindContactedProviders = () => activeServer?.FindContactedProviders(),
            GetMessages = logger.ToList,
        }.HandleAsync;

    public void Dispose() => statistics.Dispose();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var limits = ProxyLimits.CreateForProcess();
        var maxBodyBytes = BodyDisk.GetMaxBytes(Path.GetTempPath(), limits.MemoryBytes);
        limits = limits with { Disk = new BodyDisk(MinFreeDiskPercent, maxBodyBytes) };
        using var accessLog = AccessLogSettings.Format == AccessLogFormat.Off
            ? null
            : new AccessLog(accessLogOutput, AccessLogSettings, statistics, logger);
        await using var server = new ProxyServer(logger, statistics, time, accessLog, limits);
        activeServer = server;
        // The host name of a pod is the pod's name.
        var client = new SnapshotClient(
            new ControllerConnector(controller, credentialsDirectory, time), Environment.MachineName, time, logger);
        if (await cache.RestoreAsync(cancellationToken) is { } savedSnapshot)
            await TryApplyAsync(server, client, () => ActivateAsync(server, savedSnapshot));

        // Snapshots apply until the last connection has ended, so that a terminating proxy enforces new policies.
        await Supervisor.RunTogetherAsync(
            CancellationToken.None,
            token => Supervisor.RunAsync("snapshots", ReceiveSnapshotsAsync, time, logger, token),
            token => Supervisor.RunAsync("traffic", stop => SampleTrafficAsync(accessLog, stop), time, logger, token),
            _ => ShutDownOnRequestAsync(server, cancellationToken));

        Task ReceiveSnapshotsAsync(CancellationToken token) =>
            client.RunAsync(change => OnMessageAsync(server, client, change), token);
    }

    [LoggerMessage(1500, LogLevel.Information, "Loaded the first snapshot: {Ports} Gateway ports")]
    private static partial void LogFirstSnapshotLoaded(ILogger logger, int ports);

    private async Task SampleTrafficAsync(AccessLog? accessLog, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(SiteTrafficView.Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            statistics.Sites.Sample(activeSnapshot?.Ports ?? []);
            accessLog?.ReportDroppedLines();
        }
    }

    private async Task ShutDownOnRequestAsync(ProxyServer server, CancellationToken shutdown)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, time, shutdown)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        using var drainSource = new CancellationTokenSource(ClientConnections.GracePeriod, time);
        await server.DrainAsync();
        await server.StopAsync(drainSource.Token);
    }

    /// <param name="change">The change, or null for a heartbeat, which retries the ports that failed to open.</param>
    private Task<bool> OnMessageAsync(ProxyServer server, SnapshotClient client, SnapshotChange? change)
    {
        // The pause must not delay a change.
        if (change is null)
            heap.TrimIfDue(cache.PartCount);
        return TryApplyAsync(
            server, client,
            change is null ? server.ReconcilePortsAsync : () => ActivateAsync(server, cache.Apply(change)));
    }

    /// <summary>
    /// Applies an update and reports the result. After a failure, the previous snapshot stays active and the cache is
    /// cleared, so that the controller sends a full snapshot next.
    /// </summary>
    private async Task<bool> TryApplyAsync(ProxyServer server, SnapshotClient client, Func<Task> apply)
    {
        try
        {
            await apply();
        }
        catch (Exception exception)
        {
            client.Reject(exception);
            cache.Clear();
            return false;
        }

        if (activeSnapshot is not null)
            notReadyReason = server.NoListenerReason;
        client.Acknowledge(cache.Version, [.. server.Errors, .. cache.Errors]);
        return true;
    }

    private async Task ActivateAsync(ProxyServer server, RoutingSnapshot snapshot)
    {
        await server.ApplySnapshotAsync(snapshot);
        if (activeSnapshot is null)
            LogFirstSnapshotLoaded(logger, snapshot.Ports.Count);
        activeSnapshot = snapshot;
    }
}
