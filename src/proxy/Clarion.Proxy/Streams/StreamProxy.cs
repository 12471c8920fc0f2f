using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Cpu;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Protocols.Tls;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Streams;

/// <summary>Proxies TCP connections without inspecting their content (TCPRoute and TLSRoute).</summary>
/// <param name="getSnapshot">Returns the active snapshot.</param>
internal sealed partial class StreamProxy(
    ProxyCapacity capacity,
    RequestStatistics statistics,
    TimeProvider time,
    ILogger logger,
    Func<ServedSnapshot> getSnapshot)
{
    private const int MaxConnectAttempts = 3;

    /// <summary>The timeout for the TLS handshake with the client.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private static readonly Upstream CleartextUpstream = new(null, null);

    private int connectionCount;

    /// <summary>The number of connections that are being relayed.</summary>
    public int ConnectionCount => Volatile.Read(ref connectionCount);

    /// <summary>
    /// Relays a connection until both sides have closed it. Closes it immediately if no endpoint is available.
    /// </summary>
    /// <param name="listener">The listener that matches the client's connection.</param>
    /// <param name="hello">The client's ClientHello, or null on a TCP port.</param>
    public async Task ServeAsync(
        Socket client, ServedSnapshot snapshot, GatewayPort port, GatewayListener listener, StreamRule rule,
        ClientHello? hello)
    {
        var selected = WeightedPicker.Choose(rule.Backends);
        var pool = selected?.Name is { } name ? snapshot.GetEndpoints(name) : EndpointPool.Empty;
        await pool.Resolution;
        if (selected is not { Name: { } backend } || pool.Choose() is null)
        {
            Report(port, rule, null, pool.Dns?.Failure ?? DescribeMissingEndpoint(rule));
            client.Dispose();
            return;
        }

        using var timeoutSource = new CancellationTokenSource(HandshakeTimeout, time);
        var stream = await TerminateTlsAsync(client, snapshot, port, hello, listener, timeoutSource.Token);
        if (stream is null)
        {
            // Kestrel uses the same reason for an HTTPS listener.
            statistics.CountError("tls_handshake_failed");
            client.Dispose();
            return;
        }

        await using var clientEnd = new StreamEnd(client, stream);
        // Admission follows the handshake, so that a stalled client holds only what can be evicted.
        using var permit = TryAdmit(rule.Route, backend, terminatesTls: stream is SslStream);
        if (permit is null)
            return;
        var settings = UpstreamRule.Merge(snapshot.GetPolicy(port, listener, rule.Policies));
        var health = settings?.HealthCheck is { } check
            ? snapshot.FindHealth(HealthCheckTarget.Create(port, listener, rule.Route, selected, check))
            : null;
        var endpoints = await CreateSelectorAsync(pool, health, settings);
        // Passthrough traffic is already encrypted, so the backend's TLS settings do not apply.
        var upstream = listener.IsPassthrough ? CleartextUpstream : snapshot.GetUpstream(backend, port);
        var endpoint = endpoints.Choose();
        for (var attempt = 1; endpoint is not null; attempt++)
        {
            var isLastAttempt = attempt == MaxConnectAttempts;
            var isLastResort = isLastAttempt || endpoints.IsLastResort(endpoint);
            try
            {
                var (socket, upstreamStream) = await upstream.ConnectAsync(
                    endpoint, null, isLastResort, CancellationToken.None, settings?.ConnectTimeout);
                statistics.FailingRoutes.RecordSuccess(GetKind(port, rule), rule.Route);
                if (await RelayAsync(clientEnd, endpoint, socket, upstreamStream) is { } failure)
                    LogFailure(port, rule, endpoint, failure);
                return;
            }
            catch (UpstreamException exception) when (isLastAttempt || !endpoints.HasAlternativeTo(endpoint))
            {
                Report(port, rule, endpoint, exception.Failure);
                return;
            }
            catch (UpstreamException exception)
            {
                statistics.Failures.RecordRetry(
                    logger, CreateKey(port, rule, exception.Failure), endpoint.Address, exception.Failure.Detail);
                endpoint = endpoints.Choose(endpoint);
            }
        }

        // The last endpoint was removed during the TLS handshake or a failed attempt.
        Report(port, rule, null, pool.DescribeEmpty(backend));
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

    // Any client can cause this message, so it is not a warning.
    [LoggerMessage(1541, LogLevel.Debug,
        "The TLS handshake of client {Client} failed on Gateway {Gateway}, port {Port}")]
    private static partial void LogHandshakeFailed(
        ILogger logger, Exception exception, string client, string gateway, int port);

    private static FailureKey CreateKey(GatewayPort port, StreamRule rule, Failure failure) =>
        new FailureKey(GetKind(port, rule), rule.Route, "", failure.Cause);

    private static string GetKind(GatewayPort port, StreamRule rule)
    {
        if (IngressNames.IsIngress(rule.Route))
            return IngressNames.Kind;
        return port.Protocol == PortProtocol.Tcp ? "TCPRoute" : "TLSRoute";
    }

    private static Failure DescribeMissingEndpoint(StreamRule rule)
    {
        var names = rule.Backends.Where(backend => backend.Weight > 0).Select(backend => backend.Name).ToList();
        return names.Count == 0 || names.Contains(null)
            ? Failure.InvalidBackend
            : Failure.CreateNoEndpoints(string.Join(" or ", names));
    }

    /// <returns>The capacity for the current connection, or null if its route or its client has none left.</returns>
    private Quota.Permit? TryAdmit(string route, string backend, bool terminatesTls)
    {
        var connection = ClientConnection.Current!;
        // If the proxy terminates TLS, it may also use TLS to the backend.
        var bytes = MemoryCosts.Request + (terminatesTls ? 2 * MemoryCosts.Tls : 0);
        var charge = Math.Max(MemoryCosts.Request, capacity.Limits.GetMinimumCharge(bytes + MemoryCosts.Connection));
        var headroom = capacity.Limits.StreamHeadroomBytes;
        if (!capacity.Requests.TryAcquire(route, backend, connection.Client.Key, charge, out var permit, headroom))
            return null;
        connection.RelayBytes = charge;
        return permit.ChargeTo(connection, bytes);
    }

    /// <returns>The failure of the endpoint that ended the connection, or null if there was none.</returns>
    private async Task<Failure?> RelayAsync(
        StreamEnd clientEnd, BackendEndpoint endpoint, UpstreamSocket socket, Stream stream)
    {
        await using var upstreamEnd = new StreamEnd(socket, stream);
        socket.IsStream = true;
        endpoint.BeginRequest();
        Interlocked.Increment(ref connectionCount);
        try
        {
            var failure = await StreamRelay.RunAsync(clientEnd, upstreamEnd);
            return socket.IsSilent ? Failure.Silent : failure;
        }
        finally
        {
            Interlocked.Decrement(ref connectionCount);
            endpoint.EndRequest();
        }
    }

    /// <summary>Reports a connection that reached no endpoint.</summary>
    private void Report(GatewayPort port, StreamRule rule, BackendEndpoint? endpoint, Failure failure)
    {
        statistics.FailingRoutes.RecordFailure(GetKind(port, rule), rule.Route, failure);
        LogFailure(port, rule, endpoint, failure);
    }

    private void LogFailure(GatewayPort port, StreamRule rule, BackendEndpoint? endpoint, Failure failure) =>
        statistics.Failures.Record(logger, CreateKey(port, rule, failure), endpoint?.Address, failure.Detail);

    /// <returns>
    /// The stream to relay, decrypted if the listener terminates TLS, or null if the handshake failed.
    /// </returns>
    private async Task<Stream?> TerminateTlsAsync(
        Socket client,
        ServedSnapshot snapshot,
        GatewayPort port,
        ClientHello? hello,
        GatewayListener listener,
        CancellationToken cancellationToken)
    {
        var pacer = new ReadPacer();
        var networkStream = new PacedStream(client, pacer, ownsSocket: false);
        if (hello is null || listener.IsPassthrough)
            return networkStream;
        if (snapshot.CreateTlsOptions(port, listener, hello, time.GetUtcNow()) is not { } options)
            return null;
        var encrypted = new SslStream(networkStream);
        ClientConnection.Current?.Charge(MemoryCosts.TlsHandshake);
        pacer.IsInTlsHandshake = true;
        try
        {
            await encrypted.AuthenticateAsServerAsync(options, cancellationToken);
            var connection = ClientConnection.Current!;
            var negotiated = new NegotiatedTls(encrypted.SslProtocol, encrypted.NegotiatedCipherSuite);
            if (!AccessReview.TryGrant(connection, connection.Grant! with { Negotiated = negotiated }, getSnapshot))
                throw new AuthenticationException("The listener changed during the handshake.");
            return encrypted;
        }
        catch (Exception exception) when (exception is AuthenticationException or IOException)
        {
            LogHandshakeFailed(logger, exception, ClientConnection.Current!.Client.Text, port.Gateway, port.Port);
            await encrypted.DisposeAsync();
            return null;
        }
        finally
        {
            pacer.IsInTlsHandshake = false;
            ClientConnection.Current?.Charge(-MemoryCosts.TlsHandshake);
        }
    }
}
