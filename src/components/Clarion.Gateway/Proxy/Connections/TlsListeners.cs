using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Connections;

/// <summary>Selects the listener for a TLS connection, and decides which listeners the connection may use.</summary>
internal static class TlsListeners
{
    /// <summary>
    /// Returns the listener that performs the handshake, or null if there is none. A client without SNI gets the
    /// listener without a hostname or, if no such listener can serve it, the first HTTPS listener with a certificate.
    /// If no listener has a certificate, the connections that are still open keep the first HTTPS listener.
    /// </summary>
    /// <param name="serverName">The SNI hostname, or an empty string if the client sent none.</param>
    public static GatewayListener? Find(GatewayPort port, RouteTable table, string serverName)
    {
        var listener = table.FindListener(serverName);
        if (serverName.Length > 0 || ServesHttps(listener) || table.FindStream(serverName) is not null)
            return listener;
        return port.Listeners.FirstOrDefault(ServesHttps)
            ?? port.Listeners.FirstOrDefault(candidate => candidate.Streams is null);
    }

    /// <summary>Returns whether a connection may carry a request for a listener.</summary>
    /// <param name="serverName">The SNI hostname of the connection, or an empty string if the client sent none.</param>
    /// <param name="listener">The listener that matches the request's host.</param>
    public static bool AllowsRequest(GatewayPort port, RouteTable table, string serverName, GatewayListener listener)
    {
        var handshakeListener = Find(port, table, serverName);
        if (ReferenceEquals(listener, handshakeListener))
            return true;

        // Without SNI, the request's host selects the listener, unless that would skip its client certificate check.
        return serverName.Length == 0 && ServesHttps(listener) && ServesHttps(handshakeListener)
            && listener.ClientValidation == handshakeListener!.ClientValidation;
    }

    private static bool ServesHttps(GatewayListener? listener) =>
        listener is { Streams: null, Certificates.Count: > 0 };
}
