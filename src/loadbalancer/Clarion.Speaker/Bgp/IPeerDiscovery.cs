namespace Clarion.Speaker.Bgp;

/// <summary>
/// Discovers the address of a peer that is configured by interface. The session's loop owns the instance.
/// </summary>
internal interface IPeerDiscovery : IDisposable
{
    /// <summary>The address of the peer, or null if it has not been found.</summary>
    IpAddress? PeerAddress { get; }

    /// <summary>The time when <see cref="Poll"/> is next due.</summary>
    Instant NextPoll { get; }

    /// <summary>The reason why no peer was found, or null if discovery succeeded.</summary>
    string? Error { get; }

    /// <summary>Updates <see cref="PeerAddress"/> if a poll is due.</summary>
    void Poll(Instant now);
}
