using System.Net;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Capacity;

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

    /// <summary>The ports in that header, or null.</summary>
    public (int? Client, int? Destination) ProxiedPorts { get; init; }

    /// <summary>The TLS version and cipher suite, or null unless the proxy has completed a handshake.</summary>
    public NegotiatedTls? Negotiated { get; init; }

    /// <summary>
    /// The SNI hostname (empty for TCP) and the NAMESPACE/NAME of the route, or null if the connection is not relayed.
    /// </summary>
    public (string Host, RouteId Route)? Stream { get; init; }

    /// <summary>The completed TLS handshake of an HTTPS connection, or null if there is none.</summary>
    public HttpsHandshake? Handshake { get; init; }
}
