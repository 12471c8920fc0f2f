namespace Clarion.Bgp.Update;

/// <summary>The IANA type codes of the path attributes that Clarion sends or validates.</summary>
internal enum AttributeType : byte
{
    Origin = 1,
    AsPath = 2,
    NextHop = 3,
    Med = 4,
    LocalPref = 5,
    AtomicAggregate = 6,
    Aggregator = 7,
    Communities = 8,
    OriginatorId = 9,
    ClusterList = 10,
    MpReach = 14,
    MpUnreach = 15,
    ExtendedCommunities = 16,
    As4Path = 17,
    As4Aggregator = 18,
    Ipv6ExtendedCommunities = 25,
    LargeCommunities = 32,
    OnlyToCustomer = 35,
}

/// <summary>The flags of a path attribute (RFC 4271, section 4.3).</summary>
[Flags]
internal enum AttributeFlags : byte
{
    None = 0,
    ExtendedLength = 0x10,
    Partial = 0x20,
    Transitive = 0x40,
    Optional = 0x80,
}

/// <summary>
/// The ways to handle an error in an UPDATE message, in order of increasing severity (RFC 7606, section 2).
/// </summary>
public enum ErrorHandling
{
    /// <summary>There is no error.</summary>
    None,

    /// <summary>The malformed attribute is ignored.</summary>
    AttributeDiscard,

    /// <summary>All routes in the message are treated as withdrawn.</summary>
    TreatAsWithdraw,

    /// <summary>The session is reset, because the affected routes cannot be determined.</summary>
    SessionReset,
}
