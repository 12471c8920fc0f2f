namespace Clarion.Membership.Paths;

/// <summary>How a node in a two-node cluster distinguishes a failure of its peer from a local link failure.</summary>
public enum Tiebreaker
{
    /// <summary>No gateway replies, and the API server fails together with one of the two nodes.</summary>
    None,

    /// <summary>A default gateway replies to ARP or NDP requests.</summary>
    Gateway,

    /// <summary>An API server on a third machine marks the failed node NotReady.</summary>
    ApiServer,
}
