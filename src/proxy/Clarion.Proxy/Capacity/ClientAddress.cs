using System.Net;
using System.Net.Sockets;

namespace Clarion.Proxy.Capacity;

/// <summary>A client's IP address with its cached string form, which every request needs.</summary>
internal sealed class ClientAddress(IPAddress address)
{
    /// <summary>The address. An IPv4-mapped address from a dual-mode socket is converted to IPv4.</summary>
    public IPAddress Value { get; } = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <summary>Whether the address is that of a trusted proxy, which stands for any number of clients.</summary>
    public bool IsTrustedProxy { get; set; }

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
