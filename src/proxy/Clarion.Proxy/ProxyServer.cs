using System.Collections.Concurrent;
using System.Net.Sockets;
using Clarion.Api.Views;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Filters;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.HealthChecks;
using Clarion.Proxy.Listeners;
using Clarion.Proxy.Requests;
using Clarion.Proxy.Streams;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Proxy.Transport;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Tls;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy;

/// <summary>
/// Serves the active routing snapshot, and opens and closes ports as the snapshot changes. The loop that receives
/// snapshots owns this object. Only <see cref="DrainAsync"/> and <see cref="StopAsync"/> can run next to that loop.
/// </summary>
internal sealed class ProxyServer : IAsyncDisposable
{
    /// <summary>
    /// The time without a new TCP connection or UDP session that ends <see cref="DrainAsync"/>. kube-proxy syncs once
    /// per second.
    /// </summary>
    public static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(3);

    /// <summary>The time after which <see cref="DrainAsync"/> ends although connections still arrive.</summary>
    public static readonly TimeSpan MaxDrainDelay = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The default size limit for request headers. It is generous, because some sites use large cookies.
    /// </summary>
    private const int DefaultMaxHeaderBytes = 64 * 1024;

    private readonly CertificateCache certificates = new();
    private readonly BackendCache backends;
    private readonly HealthChecker healthChecker;
    private readonly ConcurrentDictionary<(int Port, bool IsUdp), IAsyncDisposable> listeners = [];
    private readonly List<ProxyError> listenErrors = [];
    private readonly StreamProxy streams;
    private readonly TlsAcceptor tls;
    private readonly RequestStatistics statistics;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly KestrelErrorListener errorListener;
    private readonly StepFailureListener stepFailures;
    private readonly AccessState access;
    private readonly UnroutedTraffic unrouted;
    private readonly HttpProxy proxy;
    private readonly ConnectionDispatcher dispatcher;

    /// <summary>One server per header size limit, because Kestrel cannot apply that limit per connection.</summary>
    private readonly ConcurrentDictionary<int, HttpServer> servers = new();

    /// <summary>Protects <see cref="isStopped"/>, so that no port is opened after the stop.</summary>
    private readonly Lock stopLock = new();

    private ServedSnapshot currentSnapshot;
    private bool isStopped;
    private volatile bool hasNewConnection;

    /// <param name="statistics">The metrics to update.</param>
    /// <param name="accessLog">The log that gets a line for every request, or null.</param>
    /// <param name="limits">The capacity, or null to derive it from the limits of the process.</param>
    /// <param name="accessOptions">The environment of the access controls, or null for the defaults.</param>
    public ProxyServer(
        ILogger logger, RequestStatistics statistics, TimeProvider time, AccessLog? accessLog = null,
        ProxyLimits? limits = null, AccessOptions? accessOptions = null)
    {
        TlsDefaults.Enable();
        // Otherwise the window of an HTTP/2 response could grow from MemoryCosts.Http2Response to 16 MiB.
        AppContext.SetSwitch("System.Net.SocketsHttpHandler.Http2FlowControl.DisableDynamicWindowSizing", true);
        this.statistics = statistics;
        this.time = time;
        this.logger = logger;
        DnsBackends = new DnsBackends(time, logger);
        backends = new BackendCache(time, DnsBackends);
        healthChecker = new HealthChecker(GetSnapshot, statistics, time, logger);
        errorListener = new KestrelErrorListener(statistics.CountError);
        Capacity = new ProxyCapacity(limits ?? ProxyLimits.CreateForProcess(), statistics, time, logger);
        var loops = Capacity.Limits.Loop is { } onlyLoop ? [onlyLoop] : EventLoop.All;
        stepFailures = new StepFailureListener(loops, statistics.CountError, time, logger);
        streams = new StreamProxy(Capacity, statistics, logger, accessLog);
        tls = new TlsAcceptor(GetSnapshot, time, logger, statistics.CountError);
        currentSnapshot = new ServedSnapshot(RoutingSnapshot.Empty, certificates, backends);
        var mirrors = new RequestMirrors(Capacity, statistics.Failures, time, logger);
        access = new AccessState(accessOptions ?? new AccessOptions(), DnsBackends, time, logger, GetSnapshot);
        unrouted = new UnroutedTraffic(Capacity.Connections, GetSnapshot, time);
        var recorder = new RequestRecorder(statistics, logger, accessLog);
        proxy = new HttpProxy(GetSnapshot, Capacity, mirrors, access, time, recorder);
        dispatcher = new ConnectionDispatcher(
            GetSnapshot, port => servers[GetMaxHeaderBytes(port)], streams, tls, Capacity, access, time);
    }

    public DnsBackends DnsBackends { get; }

    public FilterPipeline Filters => proxy.Filters;

    public ProxyCapacity Capacity { get; }

    /// <summary>The ports, certificates, key sets and identity providers that are not in effect.</summary>
    public IEnumerable<ProxyError> Errors =>
        currentSnapshot.Errors.Concat(listenErrors).Concat(access.FindErrors(currentSnapshot));

    /// <summary>The first error if the active snapshot has ports and none of them is open, or null.</summary>
    public string? NoListenerReason => listeners.IsEmpty ? listenErrors.FirstOrDefault()?.Message : null;

    /// <summary>Returns the problems of the identity providers. Any thread can call this method.</summary>
    public List<ProviderProblemView> FindProviderProblems() => [.. access.Providers.FindProblems(GetSnapshot())];

    /// <inheritdoc cref="ProxyFailuresView.ContactedProviders"/>
    public List<string> FindContactedProviders() => [.. access.Providers.FindContacted()];

    /// <summary>Activates a snapshot for all new requests and connections.</summary>
    public async Task ApplySnapshotAsync(RoutingSnapshot snapshot)
    {
        foreach (var maxHeaderBytes in snapshot.Ports.Select(GetMaxHeaderBytes).Except(servers.Keys))
        {
            servers[maxHeaderBytes] = new HttpServer(maxHeaderBytes, Capacity.Connections, time);
            await servers[maxHeaderBytes].StartAsync(proxy);
        }

        var served = new ServedSnapshot(snapshot, certificates, backends, currentSnapshot)
        {
            FindHealth = healthChecker.Find,
        };
        var previous = currentSnapshot.Source;
        access.Providers.Update(snapshot.Policies);
        Volatile.Write(ref currentSnapshot, served);
        statistics.FailingRoutes.EndOutages(sites => SiteChanges.Find(previous, snapshot, sites));
        healthChecker.Update(snapshot);
        await Task.Run(CloseRevokedConnections);
        access.RemoveUnused(snapshot.Policies);
        await ReconcilePortsAsync();
    }

    /// <summary>
    /// Opens the snapshot's ports that are not open yet, and closes the ports that it no longer has. After
    /// <see cref="StopAsync"/>, it opens none.
    /// </summary>
    public async Task ReconcilePortsAsync()
    {
        listenErrors.Clear();
        lock (stopLock)
        {
            if (!isStopped)
                OpenMissingPorts();
        }

        await ClosePortsAsync(listeners.Keys.Except(currentSnapshot.ProxyPorts));
    }

    /// <summary>
    /// Closes HTTP/1.1 connections after each response from now on, and waits until the nodes no longer send new
    /// connections to this proxy. The proxy keeps accepting them.
    /// </summary>
    /// <remarks>
    /// A gateway controller must first update the EndpointSlices. That can take long in an upgrade, which replaces the
    /// controllers at the same time as the proxies.
    /// </remarks>
    public async Task DrainAsync()
    {
        proxy.IsDraining = true;
        var startedAt = time.GetTimestamp();
        do
        {
            hasNewConnection = false;
            await Task.Delay(QuietPeriod, time);
        }
        while (hasNewConnection && time.GetElapsedTime(startedAt) < MaxDrainDelay);
    }

    /// <summary>Stops accepting connections, and waits for open requests and connections to finish.</summary>
    /// <param name="cancellationToken">Ends the wait and aborts the remaining requests when canceled.</param>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        lock (stopLock)
            isStopped = true;
        await ClosePortsAsync(listeners.Keys);
        await Task.WhenAll(servers.Values.Select(server => server.StopAsync(cancellationToken)));
        while (streams.ConnectionCount > 0 && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(new CancellationToken(canceled: true));
        foreach (var server in servers.Values)
            server.Dispose();
        healthChecker.Dispose();
        DnsBackends.Dispose();
        proxy.Dispose();
        access.Dispose();
        unrouted.Dispose();
        tls.Dispose();
        Capacity.Dispose();
        errorListener.Dispose();
        stepFailures.Dispose();
    }

    private void OpenMissingPorts()
    {
        foreach (var port in currentSnapshot.ProxyPorts.Where(port => !listeners.ContainsKey(port)))
        {
            try
            {
                listeners[port] = port.IsUdp ? OpenUdpPort(port.Port) : OpenTcpPort(port.Port);
            }
            catch (SocketException exception)
            {
                var gatewayPort = currentSnapshot.FindPort(port.Port, port.IsUdp)!.Value.Port;
                listenErrors.Add(new ProxyError(
                    gatewayPort.Gateway,
                    $"Cannot listen on port {port.Port} for Gateway port {gatewayPort.Port}: {exception.Message}."));
            }
        }
    }

    private async Task ClosePortsAsync(IEnumerable<(int Port, bool IsUdp)> ports)
    {
        foreach (var port in ports)
        {
            if (listeners.TryRemove(port, out var listener))
                await listener.DisposeAsync();
        }
    }

    /// <summary>Closes the connections, requests and UDP sessions that the active snapshot does not allow.</summary>
    private void CloseRevokedConnections()
    {
        new AccessReview(GetSnapshot()).Run(Capacity.Connections.All);
        unrouted.Review();
        foreach (var udpPort in listeners.Values.OfType<DatagramProxy>())
            udpPort.CloseRevokedSessions();
    }

    private DatagramProxy OpenUdpPort(int port) =>
        new DatagramProxy(port, GetSnapshot, () => hasNewConnection = true, Capacity, statistics, time, logger);

    // File descriptors can run out below the connection limit, because one HTTP/2 connection can need many upstream
    // connections. The listener then evicts idle connections.
    private PortListener OpenTcpPort(int port) =>
        new PortListener(port, client => OnAcceptedAsync(client, port), Capacity.Connections);

    private Task OnAcceptedAsync(Socket client, int port)
    {
        hasNewConnection = true;
        return dispatcher.DispatchAsync(client, port);
    }

    internal ServedSnapshot GetSnapshot() => Volatile.Read(ref currentSnapshot);

    private static int GetMaxHeaderBytes(GatewayPort port) => port.MaxHeaderBytes ?? DefaultMaxHeaderBytes;
}
