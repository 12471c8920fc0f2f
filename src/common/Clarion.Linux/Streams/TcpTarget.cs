namespace Clarion.Linux.Streams;

/// <summary>A remote TCP endpoint and the options for connecting to it.</summary>
public sealed record TcpTarget(IpAddress Address, int Port)
{
    /// <summary>The local source address, or <c>null</c> to let the kernel choose one.</summary>
    public IpAddress? Source { get; init; }

    /// <summary>
    /// The interface that must have the local address of an incoming connection, or <c>null</c> to accept any. An
    /// outgoing connection uses only <see cref="Source"/>.
    /// </summary>
    public string? SourceInterface { get; init; }

    /// <summary>The interface or VRF to bind to, or <c>null</c> to follow the routing table.</summary>
    public string? Device { get; init; }

    /// <summary>The TCP MD5 signature key (RFC 2385), 1 to 80 bytes, or <c>null</c> to disable signing.</summary>
    public string? Md5Key { get; init; }

    /// <summary>Whether to drop packets that a router has forwarded (GTSM, RFC 5082).</summary>
    public bool UsesTtlSecurity { get; init; }

    /// <summary>
    /// How long sent data may remain unacknowledged before the connection is closed (TCP_USER_TIMEOUT). Zero selects
    /// the kernel default of about 15 minutes.
    /// </summary>
    public TimeSpan UserTimeout { get; init; }
}
