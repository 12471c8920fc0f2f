using System.Net;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Decides whether a client skips a login. Behind a tunnel or source NAT, the whole internet appears to come from a
/// private address, so any sign of one turns the exception off.
/// </summary>
internal static class LoginSkips
{
    /// <summary>The headers that reverse proxies, tunnels and CDNs add.</summary>
    private static readonly string[] ForwardingHeaders =
    [
        "Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "X-Client-IP",
        "CF-Connecting-IP", "True-Client-IP", "Via", LoopDetection.HeaderName,
    ];

    /// <summary>Returns whether a request skips a login, and records why a client in its ranges does not.</summary>
    public static bool Applies(Exchange exchange, LoginSkip? skip)
    {
        if (skip is null || !SourceRanges.IsAllowed(skip.Ranges, exchange.Client.Value))
            return false;
        var obstacle = FindObstacle(exchange, exchange.Route.Port, skip);
        if (obstacle is not null)
            exchange.BeginAuthentication().SkipObstacle = obstacle;
        return obstacle is null;
    }

    /// <summary>Returns whether a request skips a login under the settings of a port. It changes nothing.</summary>
    public static bool Applies(Exchange exchange, GatewayPort port, LoginSkip? skip) => skip is not null
        && SourceRanges.IsAllowed(skip.Ranges, exchange.Client.Value) && FindObstacle(exchange, port, skip) is null;

    private static string? FindObstacle(Exchange exchange, GatewayPort port, LoginSkip skip)
    {
        if (port.LoginSkipObstacle is { } obstacle)
            return obstacle;
        if (skip.Nodes.Count == 0)
            return "the gateway controller knows no node's address. Allow it to list and watch Nodes";
        var client = exchange.Client.Value;
        var peer = exchange.Downstream.Peer;
        if (SourceRanges.IsAllowed(skip.Nodes, peer.Value) || SourceRanges.IsAllowed(skip.Nodes, client))
            return "the request came from a node";
        if (client.Equals(IPAddress.Any) || SourceRanges.IsAllowed(port.TrustedProxies ?? [], client))
            return $"the trusted proxy {peer.Text} reported no client outside clientIP.trustedProxies";
        if (ForwardedHeaders.AreTrusted(exchange, port))
            return HasEarlierHop(exchange, port) ? $"the client {exchange.Client.Text} is an untrusted proxy" : null;
        var header = ForwardingHeaders.Append(port.ClientIPHeader).OfType<string>()
            .FirstOrDefault(exchange.ReceivedHeaders.ContainsKey);
        return header is null ? null : $"{peer.Text} sent {header}, and is not in clientIP.trustedProxies";
    }

    /// <summary>Returns whether the client that a trusted proxy reports has itself forwarded the request.</summary>
    private static bool HasEarlierHop(Exchange exchange, GatewayPort port)
    {
        var headers = exchange.ReceivedHeaders;
        var hops = headers[ForwardedHeaders.For.Text].ToString()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var hasSeveralElements = headers["Forwarded"].ToString().Contains(',', StringComparison.Ordinal);
        return hasSeveralElements || !Array.TrueForAll(hops, IsKnown);

        bool IsKnown(string hop) => IPEndPoint.TryParse(hop, out var endpoint)
            && (endpoint.Address.Equals(exchange.Client.Value)
                || SourceRanges.IsAllowed(port.TrustedProxies, endpoint.Address));
    }
}
