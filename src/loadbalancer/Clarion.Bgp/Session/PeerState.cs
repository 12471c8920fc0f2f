namespace Clarion.Bgp.Session;

/// <summary>The state of the BGP session with a peer (RFC 4271, section 8.2.2).</summary>
public enum PeerState
{
    /// <summary>The session has not been started or has been stopped.</summary>
    Idle,

    /// <summary>A TCP connection attempt is in progress.</summary>
    Connect,

    /// <summary>The speaker is waiting for the ConnectRetry timer to expire.</summary>
    Active,

    /// <summary>The speaker has sent OPEN and is waiting for the peer's OPEN.</summary>
    OpenSent,

    /// <summary>The speaker has accepted the peer's OPEN and is waiting for a KEEPALIVE.</summary>
    OpenConfirm,

    /// <summary>The session is up, and routes can be exchanged.</summary>
    Established,
}
