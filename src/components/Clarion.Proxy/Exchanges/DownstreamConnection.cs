using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Clarion.Gateway.Proxy.Http;
using Clarion.Gateway.Proxy.Scheduling;

namespace Clarion.Gateway.Proxy.Connections;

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
    private ConnectionLogins? logins;

    /// <summary>The remote address, or the client address from a trusted PROXY protocol header.</summary>
    public ClientAddress Peer => Connection.Client;

    /// <summary>The CPU time that the client uses on this Gateway, across all its connections.</summary>
    public CpuAccount CpuAccount { get; } = new(Gateway, Connection.Client.Key);

    /// <summary>The TLS ClientHello, or null if the dispatcher did not need to parse it.</summary>
    public ClientHello? Hello { get; init; }

    /// <summary>
    /// The port that the client connected to: the listener's port, or the port from a trusted PROXY protocol header.
    /// </summary>
    public int DestinationPort { get; init; }

    /// <summary>The cached string form of <see cref="DestinationPort"/>, which every request needs.</summary>
    public string DestinationPortText => field ??= DestinationPort.ToString(CultureInfo.InvariantCulture);

    /// <summary>The scheme of the connection, <c>http</c> or <c>https</c>.</summary>
    public string Scheme { get; init; } = Uri.UriSchemeHttp;

    /// <summary>
    /// The value for the <c>Client-Cert</c> header, or null unless the TLS handshake has verified a client certificate.
    /// </summary>
    public string? ClientCertificateHeader { get; set; }

    /// <summary>A token that is canceled when the client disconnects.</summary>
    public CancellationToken Closed { get; init; }

    /// <summary>The client's NTLM and Negotiate logins, or null if it has sent no such credentials.</summary>
    public ConnectionLogins? Logins => Volatile.Read(ref logins);

    public ConnectionLogins GetOrCreateLogins() =>
        LazyInitializer.EnsureInitialized(ref logins, () => new ConnectionLogins());
}

/// <summary>A client's IP address with its cached string form, which every request needs.</summary>
internal sealed class ClientAddress(IPAddress address)
{
    /// <summary>The address. An IPv4-mapped address from a dual-mode socket is converted to IPv4.</summary>
    public IPAddress Value { get; } = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    public string Text => field ??= Value.ToString();

    /// <summary>
    /// Identifies the client for limits: its IPv4 address, or its IPv6 /64 prefix, because an IPv6 host can choose any
    /// address in that prefix.
    /// </summary>
    public IPAddress Key => field ??= GetKey(Value);

    private static IPAddress GetKey(IPAddress client)
    {
        if (client.AddressFamily == AddressFamily.InterNetwork)
            return client;
        var bytes = client.GetAddressBytes();
        bytes.AsSpan(bytes.Length / 2).Clear();
        return new IPAddress(bytes);
    }
}
