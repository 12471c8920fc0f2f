using System.Net;

namespace Clarion.Gateway.Proxy.Accepting;

/// <summary>Where a connection came to, and from whom. A feature of the connections that Kestrel is given.</summary>
/// <param name="ProxyPort">Tells the Gateway and its port.</param>
/// <param name="Gateway">That had the port then. The connection may outlive it, and is good for no other.</param>
/// <param name="Peer">The other end, or whom a trusted one has named by the PROXY protocol.</param>
internal sealed record DownstreamConnection(int ProxyPort, string Gateway, ClientAddress Peer)
{
    /// <summary>Cancelled when the client has gone.</summary>
    public CancellationToken Closed { get; init; }
}

/// <summary>The address of a client, and its text, which every request needs.</summary>
internal sealed class ClientAddress(IPAddress address)
{
    /// <summary>IPv4 as such, though it comes to a socket of both families.</summary>
    public IPAddress Value { get; } = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    public string Text => field ??= Value.ToString();
}
