using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Streams;

/// <summary>Proxies TCP connections without inspecting their content (TCPRoute and TLSRoute).</summary>
internal sealed class StreamProxy(
    ProxyCapacity capacity, RequestStatistics statistics, ILogger logger, AccessLog? accessLog)
{
    private const int MaxConnectAttempts = 3;

    private static readonly Upstream CleartextUpstream = new(null, null);

    private int connectionCount;

    /// <summary>The number of connections that are being relayed.</summary>
    public int ConnectionCount => Volatile.Read(ref connectionCount);

    /// <summary>
    /// Relays a connection until both sides have closed it. Returns immediately if no endpoint is available.
    /// </summary>
    /// <param name="listener">The listener that matches the client's connection.</param>
    public async Task ServeAsync(
        RelayedConnection relay, ServedSnapshot snapshot, GatewayPort port, GatewayListener listener)
    {
        var client = relay.Client;
        var rule = relay.Rule;
        var selected = WeightedPicker.Choose(rule.Backends);
        var pool = selected?.Name is { } name ? snapshot.GetEndpoints(name) : EndpointPool.Empty;
        relay.Backend = selected?.Name;
        await pool.Resolution;
        if (selected is not { Name: { } backend } || pool.Choose() is null)
        {
            Report(port, relay, null, pool.Dns?.Failure ?? DescribeMissingEndpoint(rule));
            return;
        }

        // Admission follows the handshake, so that a stalled client holds only what can be evicted.
        using var permit = TryAdmit(client, rule.Route.Text, backend);
        if (permit is null)
        {
            relay.Failure = Failure.Overloaded;
            return;
        }

        client.RelayRoute = new RelayRoute(snapshot.FindPort(port.ProxyPort)!.Value.Table, rule, backend);
        var settings = UpstreamRule.Merge(snapshot.GetPolicy(port, listener, rule.Policies));
        var health = settings?.HealthCheck is { } check
            ? snapshot.FindHealth(HealthCheckTarget.Create(port, listener, rule.Route, selected, check))
            : null;
        var endpoints = await CreateSelectorAsync(pool, health, settings);
        // Passthrough traffic is already encrypted, so the backend's TLS settings do not apply.
        var upstream = listener.IsPassthrough ? CleartextUpstream : snapshot.GetUpstream(backend, port);
        var header = settings?.ProxyProtocol is { } version ? relay.CreateProxyHeader(version, port.Port) : null;
        var endpoint = endpoints.Choose();
        BackendEndpoint[] failed = [];
        while (endpoint is not null)
        {
            relay.EndpointAddress = endpoint.Address;
            relay.Retries = failed.Length;
            var isLastAttempt = failed.Length + 1 == MaxConnectAttempts;
            var isLastResort = isLastAttempt || endpoints.IsLastResort(endpoint, failed);
            try
            {
                var (socket, upstreamStream) = await upstream.ConnectAsync(
                    endpoint, null, isLastResort, CancellationToken.None, settings?.ConnectTimeout, header);
                statistics.FailingRoutes.RecordSuccess(new SiteRoute(GetKind(port, rule), rule.Route.Text));
                statistics.Sites.FindStreamRoute(rule.Route)?.Record(statistics.Time.GetTimestamp());
                if (await RelayAsync(relay, endpoint, socket, upstreamStream) is { } failure)
                    LogFailure(port, relay, endpoint, failure);
                return;
            }
            catch (UpstreamException exception)
            {
                failed = [.. failed, endpoint];
                if (isLastAttempt || !endpoints.HasAlternativeTo(failed))
                {
                    Report(port, relay, endpoint, exception.Failure);
                    return;
                }

                statistics.Failures.RecordRetry(
                    logger, CreateKey(port, rule, exception.Failure), endpoint.Address, exception.Failure.Detail);
                endpoint = endpoints.Choose(failed);
            }
        }

        // The last endpoint was removed during the TLS handshake or a failed attempt.
        Report(port, relay, null, pool.DescribeEmpty(backend));
    }

    /// <summary>Writes the access log's line for a connection that has ended or was rejected.</summary>
    public void Log(RelayedConnection relay)
    {
        if (!relay.Rule.IsUnlogged)
            accessLog?.Write(relay.Describe());
    }

    /// <summary>Applies the policy's health check and hash key. A connection has no key but the client IP.</summary>
    private static async ValueTask<IEndpointSelector> CreateSelectorAsync(
        EndpointPool pool, BackendHealth? health, UpstreamRule? settings)
    {
        var hashesClient = settings?.HashBy?.Any(input => input.Source == HashSource.ClientIP) == true;
        if (health is null && !hashesClient)
            return pool;
        ulong? hashKey = hashesClient ? StableHash.Compute(ClientConnection.Current!.Client.Text) : null;
        var selector = new PolicySelector(pool, health, hashKey);
        await selector.PrepareAsync();
        return selector;
    }

    private static FailureKey CreateKey(GatewayPort port, StreamRule rule, Failure failure) =>
        new FailureKey(GetKind(port, rule), rule.Route.Text, "", failure.Cause);

    private static string GetKind(GatewayPort port, StreamRule rule) =>
        rule.Route.Kind ?? (port.Protocol == PortProtocol.Tcp ? "TCPRoute" : "TLSRoute");

    private static Failure DescribeMissingEndpoint(StreamRule rule)
    {
        var names = rule.Backends.Where(backend => backend.Weight > 0).Select(backend => backend.Name).ToList();
        return names.Count == 0 || names.Contains(null)
            ? Failure.InvalidBackend
            : Failure.CreateNoEndpoints(string.Join(" or ", names));
    }

    /// <returns>The capacity for the current connection, or null if its route or its client has none left.</returns>
    private Quota.Permit? TryAdmit(ClientConnection connection, string route, BackendId backend)
    {
        // If the proxy terminates TLS, it may also use TLS to the backend.
        var bytes = MemoryCosts.Request + (connection.Grant!.Negotiated is null ? 0 : MemoryCosts.BackendTls);
        var charge = Math.Max(MemoryCosts.Request, capacity.GetMinimumCharge(bytes + connection.ChargedBytes));
        if (!capacity.TryAdmit(route, backend, connection.Client, charge, isStream: true, out var permit))
            return null;
        connection.RelayBytes = charge;
        return permit.ChargeTo(connection, bytes);
    }

    /// <returns>The failure of the endpoint that ended the connection, or null if there was none.</returns>
    private async Task<Failure?> RelayAsync(
        RelayedConnection relay, BackendEndpoint endpoint, UpstreamSocket socket, Stream stream)
    {
        var client = relay.Client.Socket;
        socket.Flow = client.Flow;
        socket.IsStream = true;
        endpoint.BeginRequest();
        Interlocked.Increment(ref connectionCount);
        try
        {
            var failure = await StreamRelay.RunAsync(client, socket, stream, relay.Transfer);
            return socket.IsSilent ? Failure.Silent : failure;
        }
        finally
        {
            Interlocked.Decrement(ref connectionCount);
            endpoint.EndRequest();
            await stream.DisposeAsync();
        }
    }

    /// <summary>Reports a connection that reached no endpoint.</summary>
    private void Report(GatewayPort port, RelayedConnection relay, BackendEndpoint? endpoint, Failure failure)
    {
        var rule = relay.Rule;
        statistics.FailingRoutes.RecordFailure(new SiteRoute(GetKind(port, rule), rule.Route.Text), failure);
        LogFailure(port, relay, endpoint, failure);
    }

    private void LogFailure(GatewayPort port, RelayedConnection relay, BackendEndpoint? endpoint, Failure failure)
    {
        relay.Failure = failure;
        statistics.Failures.Record(logger, CreateKey(port, relay.Rule, failure), endpoint?.Address, failure.Detail);
    }
}
