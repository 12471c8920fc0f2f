using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Tls;

/// <summary>Selects the listener for a TLS connection, and decides which listeners the connection may use.</summary>
internal static class TlsListeners
{
    /// <summary>A listener without routes or a certificate, for the handshakes that no listener matches.</summary>
    private static readonly GatewayListener DefaultListener = new("(default)", "", []);

    /// <summary>
    /// Returns the listener that performs the handshake, or null if there is none. A client without SNI gets the
    /// listener without a hostname or, if no such listener can serve it, the first HTTPS listener with a certificate.
    /// If no listener has a certificate, the connections that are still open keep the first HTTPS listener.
    /// </summary>
    /// <remarks>
    /// On a port with a default certificate, a client that no listener can serve gets a placeholder instead. It has the
    /// TLS settings of the first HTTPS listener and requests no client certificate. <see cref="AllowsRequest"/> keeps
    /// such a connection away from the listeners that validate clients.
    /// </remarks>
    /// <param name="serverName">The SNI hostname, or an empty string if the client sent none.</param>
    public static GatewayListener? Find(GatewayPort port, RouteTable table, string serverName)
    {
        var listener = table.FindListener(serverName);
        if (ServesHttps(port, listener) || (serverName.Length > 0 && listener is not null)
            || table.FindStream(serverName) is not null)
            return listener;
        return FindFallback(port, serverName);
    }

    private static GatewayListener? FindFallback(GatewayPort port, string serverName)
    {
        if (port is { Protocol: PortProtocol.Tls, DefaultCertificate: not null })
        {
            var first = FindFirstHttpsListener(port);
            return first?.Tls is null ? DefaultListener : DefaultListener with { Tls = first.Tls };
        }

        if (serverName.Length > 0)
            return null;
        return FindFirstHttpsListener(port) ?? port.Listeners.FirstOrDefault(candidate => candidate.Streams is null);
    }

    /// <remarks>This method runs for each request of a client without SNI, so it avoids a closure.</remarks>
    private static GatewayListener? FindFirstHttpsListener(GatewayPort port)
    {
        for (var i = 0; i < port.Listeners.Count; i++)
        {
            if (ServesHttps(port, port.Listeners[i]))
                return port.Listeners[i];
        }

        return null;
    }

    /// <summary>Returns whether a connection may carry a request for a listener.</summary>
    /// <param name="serverName">The SNI hostname of the connection, or an empty string if the client sent none.</param>
    /// <param name="listener">The listener that matches the request's host.</param>
    public static bool AllowsRequest(GatewayPort port, RouteTable table, string serverName, GatewayListener listener)
    {
        var handshakeListener = Find(port, table, serverName);
        if (ReferenceEquals(listener, handshakeListener))
            return true;

        // The hosts of an IngressClass share connections, as in nginx. Tunnels and CDNs send one SNI for many hosts.
        // All hosts have the TLS versions and cipher suites of their class.
        if (port.Hosts is not null && listener.Streams is null && handshakeListener is { Streams: null })
            return listener.ClientValidation == handshakeListener.ClientValidation;

        // Without SNI, the request's host selects the listener, unless that would skip its client certificate check.
        return serverName.Length == 0 && ServesHttps(port, listener) && ServesHttps(port, handshakeListener)
            && listener.ClientValidation == handshakeListener!.ClientValidation;
    }

    private static bool ServesHttps(GatewayPort port, GatewayListener? listener) =>
        listener is { Streams: null, Certificates.Count: > 0 }
        || (port.DefaultCertificate is not null && listener is { Streams: null, IsGuard: false });
}
