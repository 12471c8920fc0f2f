using System.Numerics;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Exchanges;

/// <summary>Accounts for an HTTP request from its start to its end, and decides whether it may be forwarded.</summary>
internal sealed class RequestAdmission(ProxyCapacity capacity)
{
    /// <summary>The size above which a finished request's headers are not kept for the next request.</summary>
    private const int MaxReusedHeaderBytes = 8 * 1024;

    /// <summary>
    /// Admits a request to the authorization servers of its listener or policies, before it has a backend.
    /// </summary>
    /// <returns>True if the request is admitted. Otherwise a local reply has been set.</returns>
    public bool TryAdmit(Exchange exchange, IReadOnlyList<AuthServer> servers)
    {
        var backend = servers.Count > 0 ? servers[0].Name : null;
        var bytes = MemoryCosts.Request + GetAuthBytes(exchange, servers);
        return TryAdmit(exchange, backend, bytes);
    }

    /// <summary>Admits a request to its backend, and to the authorization servers of its rule and backend.</summary>
    /// <returns>True if the request is admitted. Otherwise a local reply has been set.</returns>
    public bool TryAdmit(Exchange exchange, HttpRule rule, ResolvedBackend selected)
    {
        var backend = selected.Reference;
        // The upstream connection copies the headers, with one byte per character, to a buffer that grows by doubling.
        var copyBytes = BitOperations.RoundUpToPowerOf2((uint)exchange.HeaderBytes / sizeof(char));
        var bytes = (exchange.Upgrade is null ? MemoryCosts.Request : MemoryCosts.UpgradedRequest)
            + (copyBytes > Http1Connection.InitialBufferLength ? copyBytes : 0)
            + GetAuthBytes(exchange, rule.AuthServers) + GetAuthBytes(exchange, backend.AuthServers);
        if (backend.UsesHttp2)
            bytes += MemoryCosts.Http2Response;
        else if (selected.Upstream.Scheme == Uri.UriSchemeHttps)
            bytes += MemoryCosts.BackendTls;
        return TryAdmit(exchange, backend.Name, bytes);
    }

    /// <summary>Creates the meter for the responses of a request's authorization servers.</summary>
    public ResponseMeter CreateMeter(Exchange exchange, BackendId? backend) => new ResponseMeter(
        capacity.Requests, exchange.Owner, backend, exchange.Client.Key, exchange.Downstream.Connection);

    /// <summary>Releases everything that a request holds.</summary>
    public static void End(Exchange exchange)
    {
        exchange.ReleaseCapacity();
        exchange.Downstream.Connection.RemoveRequest(exchange);
        if (exchange.IsHttp2)
        {
            exchange.Downstream.Connection.Headers.OnResponseEnded(
                HeaderMeter.MeasureHeaders(exchange.Context.Response.Headers) + exchange.TrailerBytes);
        }
    }

    /// <summary>Clears large received headers. Call this method after their last use.</summary>
    public static void ForgetLargeHeaders(Exchange exchange)
    {
        // Kestrel skips decoding a value that equals the previous request's. Large values must be decoded, because
        // they would otherwise take bytes from the header meter that belong to another stream.
        if (exchange.HeaderBytes > MaxReusedHeaderBytes)
            exchange.ReceivedHeaders.Clear();
    }

    /// <summary>Returns the size of the copies of the headers and the body that authorization servers get.</summary>
    private static long GetAuthBytes(Exchange exchange, IReadOnlyList<AuthServer>? servers)
    {
        if (servers is not { Count: > 0 })
            return 0;
        var maxBodyBytes =
            exchange.Framing.HasBody ? servers.Max(server => server.Settings.ForwardBody?.MaxSize ?? 0) : 0;
        // The body is copied once from the pipe, and once more into a gRPC message.
        var bodyBytes = Math.Min(maxBodyBytes, exchange.Framing.Length ?? long.MaxValue);
        // The HTTP client buffers one window of the response before the meter receives it.
        return exchange.HeaderBytes + (2 * bodyBytes) + MemoryCosts.Http2Response;
    }

    /// <summary>Returns the memory that a request's connection occupies while the request waits.</summary>
    private static long GetConnectionBytes(Exchange exchange) => MemoryCosts.Connection
        + (exchange.IsHttp2 ? MemoryCosts.Http2Connection : 0)
        + (exchange.Downstream.Connection.Grant!.Negotiated is null ? 0 : MemoryCosts.Tls);

    private bool TryAdmit(Exchange exchange, BackendId? backend, long bytes)
    {
        exchange.ReplacePermit(default);
        var connection = exchange.Downstream.Connection;
        var owner = exchange.Owner;
        connection.Owner = owner;
        var charge = bytes + exchange.HeaderBytes;
        // A WebSocket outlives the other requests on its connection.
        if (!exchange.SharesConnection || exchange.Upgrade is not null)
            charge = Math.Max(charge, capacity.GetMinimumCharge(charge + GetConnectionBytes(exchange)));
        if (!capacity.TryAdmit(owner, backend, exchange.Client, charge, exchange.Upgrade is not null, out var permit))
        {
            exchange.Fail(Failure.Overloaded);
            return false;
        }

        // The header meter has already charged the connection for the headers.
        exchange.ReplacePermit(permit.ChargeTo(connection, bytes));
        return true;
    }
}
