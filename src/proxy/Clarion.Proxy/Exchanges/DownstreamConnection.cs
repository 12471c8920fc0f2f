using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Describes a client connection. It is attached as a feature to each connection that Kestrel receives.
/// </summary>
/// <param name="ProxyPort">The local port, which identifies the Gateway and its listener port.</param>
/// <param name="Gateway">
/// The Gateway that owned the port when the connection was accepted. The connection can outlive the Gateway, and must
/// not be served by a later owner of the port.
/// </param>
/// <param name="Connection">The state that connections of all protocols have.</param>
internal sealed record DownstreamConnection(int ProxyPort, string Gateway, ClientConnection Connection)
{
    /// <summary>The limit on <see cref="resetBalance"/>. A browser can cancel all its streams several times.</summary>
    private const int MaxResetBalance = 500;

    /// <summary>The time within which a reset without a response is premature.</summary>
    private static readonly TimeSpan PrematureResetTime = TimeSpan.FromSeconds(1);

    private ConnectionLogins? logins;

    /// <summary>The premature resets less the other streams. A lost update only delays the close.</summary>
    private int resetBalance;

    /// <summary>The remote address, or the client address from a trusted PROXY protocol header.</summary>
    public ClientAddress Peer => Connection.Client;

    /// <summary>
    /// The port that the client connected to: the listener's port, or the port from a trusted PROXY protocol header.
    /// </summary>
    public int DestinationPort { get; init; }

    /// <summary>The <see cref="ForwardedHeaders"/> that all requests share, or null before the first request.</summary>
    public RequestHeader[]? PreparedHeaders { get; set; }

    /// <summary>The scheme of the connection, <c>http</c> or <c>https</c>.</summary>
    public string Scheme { get; init; } = Uri.UriSchemeHttp;

    /// <summary>A token that is canceled when the client disconnects.</summary>
    public CancellationToken Closed => Connection.Socket.Disconnected;

    /// <summary>The client's NTLM and Negotiate logins, or null if it has sent no such credentials.</summary>
    public ConnectionLogins? Logins => Volatile.Read(ref logins);

    /// <summary>
    /// Closes an HTTP/2 connection on which most streams are reset prematurely (CVE-2023-44487). Each of them can cost
    /// a connection to the backend, and the limit on concurrent streams does not slow them down.
    /// </summary>
    public void OnStreamEnded(Exchange exchange)
    {
        var isPremature = exchange is { IsAborted: true, HasEndpointResponse: false }
            && exchange.Elapsed < PrematureResetTime;
        resetBalance = Math.Max(0, resetBalance + (isPremature ? 1 : -1));
        if (resetBalance > MaxResetBalance)
            Connection.Close(CloseReason.TooManyResets);
    }

    public ConnectionLogins GetOrCreateLogins() =>
        LazyInitializer.EnsureInitialized(ref logins, () => new ConnectionLogins());
}
