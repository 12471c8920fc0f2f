using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Routing.Matching;
using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Matching;

/// <summary>Computes the canonical form of a request, and selects its listener by host name.</summary>
internal static class ListenerSelector
{
    /// <summary>Selects the listener of a request that has a valid target and sanitized headers.</summary>
    /// <returns>A result with either a listener or a failure.</returns>
    public static RoutingResult Select(Exchange exchange, ServedSnapshot snapshot, GatewayPort port, RouteTable table)
    {
        var request = exchange.Context.Request;
        var grant = exchange.Downstream.Connection.Grant!;
        var target = RequestTarget.ToOriginForm(exchange.RawTarget);
        CanonicalRequest canonical = new RoutableRequest(request, target, exchange.ReceivedHeaders);
        // Kestrel would expect a response with a body for another spelling of HEAD.
        if (canonical.Method == HttpMethods.Head && request.Method != HttpMethods.Head)
            return Reject(Failure.BadRequest);
        // Filters and backends see the method that rules match.
        if (canonical.Method != request.Method)
            request.Method = canonical.Method;
        if (table.FindListener(canonical.Host) is not { } listener)
            return Reject(Failure.NoRoute);
        if (port.Protocol == PortProtocol.Tls && IsMisdirected(grant, port, table, listener))
            return Reject(Failure.Misdirected);
        canonical = canonical.ForListener(listener);
        if (canonical.LeavesNginxRoot)
            return Reject(Failure.BadRequest);
        if (listener.AuthServers is not null && PathSteps.CanHaveDotSegments(canonical.NormalizedPath))
            return Reject(Failure.AmbiguousRequest);
        return new RoutingResult(canonical, target)
        {
            Route = new RequestRoute(snapshot, port, table, listener),
            Host = request.Headers.Host.ToString(),
            ClientIdentity = grant.Handshake?.GetIdentity(listener.ClientValidation),
        };

        RoutingResult Reject(Failure failure) => new RoutingResult(canonical, target) { Failure = failure };
    }

    /// <summary>
    /// Detects HTTP/2 connection coalescing across listeners. Browsers reuse a connection for all names in its
    /// certificate, and retry on a new connection after a 421 response.
    /// </summary>
    private static bool IsMisdirected(
        ConnectionGrant grant, GatewayPort port, RouteTable table, GatewayListener listener) =>
        grant.Handshake is not { } handshake
            || !TlsListeners.AllowsRequest(port, table, handshake.ServerName, listener)
            || !TlsRequirements.Allows(listener.Tls, grant.Negotiated);
}
