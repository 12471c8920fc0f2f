using System.Globalization;
using System.Net;
using Clarion.Api.Policies;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Maintains the headers that describe the client: <c>X-Forwarded-*</c> and <c>X-Real-IP</c>.
/// Incoming values are accepted only from the Gateway's trusted proxies.
/// </summary>
internal static class ForwardedHeaders
{
    public const string ClientCertificateHeader = "Client-Cert";

    public static readonly HeaderName For = HeaderName.Get("X-Forwarded-For");
    public static readonly HeaderName Proto = HeaderName.Get("X-Forwarded-Proto");
    public static readonly HeaderName Host = HeaderName.Get("X-Forwarded-Host");
    public static readonly HeaderName Port = HeaderName.Get("X-Forwarded-Port");

    private static readonly HeaderName RealIP = HeaderName.Get("X-Real-IP");

    /// <summary>Returns whether a header is one that this proxy sets to describe the client.</summary>
    public static bool DescribesClient(string name) =>
        name.StartsWith("X-Forwarded-", StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("SSL-Client-", StringComparison.OrdinalIgnoreCase)
        || name.Equals(RealIP.Text, StringComparison.OrdinalIgnoreCase)
        || name.Equals(ClientCertificateHeader, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether the connection's peer is a proxy whose headers are trusted.</summary>
    public static bool AreTrusted(Exchange exchange, GatewayPort port) => port.TrustedProxies is { } trustedProxies
        && !ClientIPPolicy.NoHeader.Equals(port.ClientIPHeader, StringComparison.OrdinalIgnoreCase)
        && SourceRanges.IsAllowed(trustedProxies, exchange.Downstream.Peer.Value);

    /// <summary>Adds the headers that describe the connection's peer. The client's own copies are reserved.</summary>
    public static void Add(Exchange exchange)
    {
        var headers = exchange.Headers;
        var connection = exchange.Downstream;
        // An HTTP/2 client chooses the scheme of its request, so only the scheme of the connection is reliable.
        exchange.Context.Request.Scheme = connection.Scheme;
        if (headers.Host is { Count: > 0 } host)
            headers.AddNew(new RequestHeader(Host, host));
        foreach (var header in connection.PreparedHeaders ??= Prepare(connection))
            headers.AddNew(header);
    }

    /// <summary>
    /// Takes the client address and scheme from a trusted proxy's report, and appends that proxy to the chain.
    /// </summary>
    /// <param name="chain">The reported addresses in the format of <c>X-Forwarded-For</c>, or an empty string.</param>
    /// <param name="scheme">The reported scheme, or an empty string.</param>
    public static void AppendToChain(Exchange exchange, GatewayPort port, string chain, string scheme)
    {
        var headers = exchange.Headers;
        if (chain.Length > 0)
        {
            exchange.Client = FindClient(chain, port.TrustedProxies ?? []);
            headers[For] = $"{chain}, {exchange.Downstream.Peer.Text}";
            headers[RealIP] = exchange.Client.Text;
        }

        if (scheme.Length > 0)
            headers[Proto] = scheme;
        if (scheme is "http" or "https")
            headers[Port] = GetPortOfTrustedProxy(headers, scheme);
        if (scheme == "https")
            exchange.Context.Request.Scheme = scheme;
    }

    private static RequestHeader[] Prepare(DownstreamConnection connection) =>
    [
        For.Prepare(connection.Peer.Text),
        Proto.Prepare(connection.Scheme),
        Port.Prepare(connection.DestinationPort.ToString(CultureInfo.InvariantCulture)),
        RealIP.Prepare(connection.Peer.Text),
    ];

    /// <summary>
    /// Returns the port of the URL that the client requested from a trusted proxy. Many proxies pass their client's
    /// <c>X-Forwarded-Port</c> through, so that header is not used.
    /// </summary>
    private static string GetPortOfTrustedProxy(RequestHeaders headers, string scheme)
    {
        if (new HostString(headers.Host).Port is int port and > 0 and <= IPEndPoint.MaxPort)
            return port.ToString(CultureInfo.InvariantCulture);
        return scheme == "https" ? "443" : "80";
    }

    /// <summary>
    /// Returns the rightmost untrusted address in <c>X-Forwarded-For</c>. Entries to the left of it are ignored,
    /// because that client may have forged them.
    /// </summary>
    private static ClientAddress? FindClient(ReadOnlySpan<char> chain, IReadOnlyList<Prefix> trustedProxies)
    {
        while (chain.Length > 0)
        {
            var comma = chain.LastIndexOf(',');
            // Treat an invalid entry as an unspecified address, so that it does not inherit the trusted proxy's
            // permissions.
            var address = IPEndPoint.TryParse(chain[(comma + 1)..].Trim(), out var hop) ? hop.Address : IPAddress.Any;
            if (comma <= 0 || !SourceRanges.IsAllowed(trustedProxies, address))
                return new ClientAddress(address);
            chain = chain[..comma];
        }

        return null;
    }
}
