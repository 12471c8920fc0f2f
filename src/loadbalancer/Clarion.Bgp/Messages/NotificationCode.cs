namespace Clarion.Bgp.Messages;

/// <summary>
/// The reason in a NOTIFICATION message, with the error code in the high byte and the subcode in the low byte.
/// </summary>
public enum NotificationCode : ushort
{
    // Message Header Error (RFC 4271, section 6.1).
    ConnectionNotSynchronized = 0x0101,
    BadMessageLength = 0x0102,
    BadMessageType = 0x0103,

    // OPEN Message Error (RFC 4271, section 6.2, and RFC 5492, section 5).
    OpenMalformed = 0x0200,
    UnsupportedVersion = 0x0201,
    BadPeerAs = 0x0202,
    BadBgpIdentifier = 0x0203,
    UnsupportedOptionalParameter = 0x0204,
    UnacceptableHoldTime = 0x0206,
    UnsupportedCapability = 0x0207,

    // UPDATE Message Error (RFC 4271, section 6.3).
    MalformedAttributeList = 0x0301,
    UnrecognizedWellKnownAttribute = 0x0302,
    OptionalAttributeError = 0x0309,
    InvalidNetworkField = 0x030a,

    HoldTimerExpired = 0x0400,

    // Finite State Machine Error (RFC 6608).
    UnexpectedInOpenSent = 0x0501,
    UnexpectedInOpenConfirm = 0x0502,
    UnexpectedInEstablished = 0x0503,

    // Cease (RFC 4486, RFC 8538 and RFC 9384).
    Cease = 0x0600,
    MaximumPrefixesReached = 0x0601,
    AdministrativeShutdown = 0x0602,
    PeerDeconfigured = 0x0603,
    AdministrativeReset = 0x0604,
    ConnectionRejected = 0x0605,
    OtherConfigurationChange = 0x0606,
    ConnectionCollisionResolution = 0x0607,
    OutOfResources = 0x0608,
    HardReset = 0x0609,
    BfdDown = 0x060a,

    // ROUTE-REFRESH Message Error (RFC 7313, section 5).
    InvalidRouteRefresh = 0x0701,

    // Send Hold Timer Expired (RFC 9687).
    SendHoldTimerExpired = 0x0800,
}

/// <summary>Describes notification codes for logs and status output.</summary>
public static class NotificationCodes
{
    /// <summary>Returns a short description, or the numeric code and subcode if the code is unknown.</summary>
    public static string Describe(this NotificationCode code) => code switch
    {
        NotificationCode.ConnectionNotSynchronized => "connection not synchronized",
        NotificationCode.BadMessageLength => "bad message length",
        NotificationCode.BadMessageType => "unknown message type",
        NotificationCode.OpenMalformed => "malformed OPEN",
        NotificationCode.UnsupportedVersion => "unsupported BGP version",
        NotificationCode.BadPeerAs => "wrong AS number",
        NotificationCode.BadBgpIdentifier => "invalid router ID",
        NotificationCode.UnsupportedOptionalParameter => "unsupported optional parameter in OPEN",
        NotificationCode.UnacceptableHoldTime => "unacceptable hold time",
        NotificationCode.UnsupportedCapability => "missing capability",
        NotificationCode.MalformedAttributeList => "malformed attribute list in UPDATE",
        NotificationCode.UnrecognizedWellKnownAttribute => "unknown well-known attribute in UPDATE",
        NotificationCode.OptionalAttributeError => "malformed optional attribute in UPDATE",
        NotificationCode.InvalidNetworkField => "malformed prefix in UPDATE",
        NotificationCode.HoldTimerExpired => "hold timer expired",
        NotificationCode.UnexpectedInOpenSent or NotificationCode.UnexpectedInOpenConfirm
            or NotificationCode.UnexpectedInEstablished => "unexpected message",
        _ => DescribeCeaseOrOther(code),
    };

    private static string DescribeCeaseOrOther(NotificationCode code) => code switch
    {
        NotificationCode.Cease => "session closed",
        NotificationCode.MaximumPrefixesReached => "maximum number of prefixes reached",
        NotificationCode.AdministrativeShutdown => "administrative shutdown",
        NotificationCode.PeerDeconfigured => "peer removed from the configuration",
        NotificationCode.AdministrativeReset => "administrative reset",
        NotificationCode.ConnectionRejected => "connection rejected",
        NotificationCode.OtherConfigurationChange => "configuration changed",
        NotificationCode.ConnectionCollisionResolution => "connection collision resolution",
        NotificationCode.OutOfResources => "out of resources",
        NotificationCode.HardReset => "hard reset",
        NotificationCode.BfdDown => "BFD session down",
        NotificationCode.InvalidRouteRefresh => "malformed ROUTE-REFRESH",
        NotificationCode.SendHoldTimerExpired => "send hold timer expired",
        _ => $"error {(int)code >> 8}/{(int)code & 0xff}",
    };
}
