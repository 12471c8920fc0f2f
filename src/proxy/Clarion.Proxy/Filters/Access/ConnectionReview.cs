using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Tls;
using Clarion.Routing.Addresses;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Checks an open connection against a snapshot, as a part of <see cref="AccessReview"/>.</summary>
internal static class ConnectionReview
{
    /// <summary>Returns whether a snapshot allows the connection. The result depends on no request.</summary>
    public static bool IsValid(this ConnectionGrant grant, ServedSnapshot snapshot)
    {
        if (snapshot.FindPort(grant.ProxyPort) is not var (port, table) || port.Gateway != grant.Gateway)
            return false;
        if (port.Protocol != grant.Protocol || !SourceRanges.IsAllowed(port.AllowedSources, grant.Remote))
            return false;
        if (grant.ProxiedClient is not null && !SourceRanges.IsAllowed(port.TrustedProxies ?? [], grant.Remote))
            return false;
        if (!SatisfiesProxyProtocol(grant, port))
            return false;
        if (grant.Stream is var (host, route))
        {
            // A connection outlives its route, as a request does.
            return table.FindListener(host) is { Streams: not null, IsGuard: false } listener
                && TlsRequirements.Allows(listener.Tls, grant.Negotiated)
                && snapshot.GetPolicy(port, listener, table.FindRouteStream(host, route)?.Policies)
                    .AllowsClient(grant.ProxiedClient ?? grant.Remote);
        }

        if (grant.Handshake is null)
            return true;
        // Only new handshakes need the listener's certificate. A listener with invalid client validation settings is
        // missing from the snapshot or replaced by a guard, so that case fails closed.
        return TlsListeners.Find(port, table, grant.Handshake.ServerName) is { Streams: null, IsGuard: false } https
            && TlsRequirements.Allows(https.Tls, grant.Negotiated)
            && grant.Handshake.Satisfies(https.ClientValidation);
    }

    /// <summary>
    /// Returns whether the handshake is sufficient for a request's listener. Without SNI, that listener can differ
    /// from the one that <see cref="IsValid"/> checks.
    /// </summary>
    /// <param name="original">The validation settings that the request started with.</param>
    public static bool SatisfiesListener(
        this ConnectionGrant grant, GatewayPort port, RouteTable table, GatewayListener listener,
        ClientValidation? original)
    {
        if (!TlsRequirements.Allows(listener.Tls, grant.Negotiated))
            return false;
        if (listener.ClientValidation is not { } validation)
            return true;
        var handshake = grant.Handshake;
        if (handshake is not null && !TlsListeners.AllowsRequest(port, table, handshake.ServerName, listener))
            return false;
        return validation == original || ClientIdentity.IsAllowed(handshake?.GetIdentity(validation), validation);
    }

    private static bool SatisfiesProxyProtocol(ConnectionGrant grant, GatewayPort port) => port.ProxyProtocol switch
    {
        ProxyProtocolMode.Required =>
            grant.HasProxyHeader || !SourceRanges.IsAllowed(port.TrustedProxies ?? [], grant.Remote),
        ProxyProtocolMode.Disabled => !grant.HasProxyHeader,
        _ => true,
    };
}
