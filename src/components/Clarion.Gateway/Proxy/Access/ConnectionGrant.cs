using System.Net;
using Clarion.Gateway.Proxy.Connections;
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

    /// <summary>The SNI hostname of a relayed connection, empty for TCP, or null if it is not relayed.</summary>
    public string? StreamHost { get; init; }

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
        if (StreamHost is not null)
        {
            // A connection outlives its route, as a request does.
            return table.FindListener(StreamHost) is { Streams: not null }
                && SourceRanges.IsAllowed(table.FindStream(StreamHost)?.AllowedSources, ProxiedClient ?? Remote);
        }

        if (Handshake is null)
            return true;
        // A listener also has no certificate if its client validation settings are invalid, which must fail closed.
        return TlsListeners.Find(port, table, Handshake.ServerName) is { Streams: null, Certificates.Count: > 0 } https
            && Handshake.Satisfies(https.ClientValidation);
    }
}
