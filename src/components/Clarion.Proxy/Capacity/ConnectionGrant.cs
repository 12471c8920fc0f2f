using System.Net;
using Clarion.Gateway.Proxy.Connections;
using Clarion.Routing.Addresses;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Access;

/// <summary>
/// The facts on which a connection was allowed. They are checked again whenever the configuration changes.
/// </summary>
/// <param name="ProxyPort">The local port that accepted the connection.</param>
/// <param name="Gateway">The NAMESPACE/NAME of the Gateway that owned the port.</param>
/// <param name="Remote">The socket's remote address.</param>
internal sealed record ConnectionGrant(int ProxyPort, string Gateway, PortProtocol Protocol, IPAddress Remote)
{
    /// <summary>The client address from a PROXY protocol header, or null if the connection had none.</summary>
    public IPAddress? ProxiedClient { get; init; }

    /// <summary>Whether the connection started with a PROXY protocol header, with or without an address.</summary>
    public bool HasProxyHeader { get; init; }

    /// <summary>The TLS version and cipher suite, or null unless the proxy has completed a handshake.</summary>
    public NegotiatedTls? Negotiated { get; init; }

    /// <summary>
    /// The SNI hostname (empty for TCP) and the NAMESPACE/NAME of the route, or null if the connection is not relayed.
    /// </summary>
    public (string Host, string Route)? Stream { get; init; }

    /// <summary>The TLS handshake of an HTTPS connection, or null if there is none.</summary>
    public HttpsHandshake? Handshake { get; init; }

    /// <summary>Returns whether a snapshot allows the connection. The result depends on no request.</summary>
    public bool IsValid(ServedSnapshot snapshot)
    {
        if (snapshot.FindPort(ProxyPort) is not var (port, table) || port.Gateway != Gateway)
            return false;
        if (port.Protocol != Protocol || !SourceRanges.IsAllowed(port.AllowedSources, Remote))
            return false;
        if (ProxiedClient is not null && !SourceRanges.IsAllowed(port.TrustedProxies ?? [], Remote))
            return false;
        if (!SatisfiesProxyProtocol(port))
            return false;
        if (Stream is var (host, route))
        {
            // A connection outlives its route, as a request does.
            return table.FindListener(host) is { Streams: not null, IsGuard: false } listener
                && TlsRequirements.Allows(listener.Tls, Negotiated)
                && snapshot.GetPolicy(port, listener, table.FindRouteStream(host, route)?.Policies)
                    .AllowsClient(ProxiedClient ?? Remote);
        }

        if (Handshake is null)
            return true;
        // Only new handshakes need the listener's certificate. A listener with invalid client validation settings is
        // missing from the snapshot or replaced by a guard, so that case fails closed.
        return TlsListeners.Find(port, table, Handshake.ServerName) is { Streams: null, IsGuard: false } https
            && TlsRequirements.Allows(https.Tls, Negotiated)
            && Handshake.Satisfies(https.ClientValidation);
    }

    /// <summary>
    /// Returns whether the handshake is sufficient for a request's listener. Without SNI, that listener can differ
    /// from the one that <see cref="IsValid"/> checks.
    /// </summary>
    public bool SatisfiesListener(GatewayPort port, RouteTable table, GatewayListener listener) => Handshake is null
        || (TlsRequirements.Allows(listener.Tls, Negotiated) && (listener.ClientValidation is null
            || TlsListeners.AllowsRequest(port, table, Handshake.ServerName, listener)));

    private bool SatisfiesProxyProtocol(GatewayPort port) => port.ProxyProtocol switch
    {
        ProxyProtocolMode.Required => HasProxyHeader || !SourceRanges.IsAllowed(port.TrustedProxies ?? [], Remote),
        ProxyProtocolMode.Disabled => !HasProxyHeader,
        _ => true,
    };
}
