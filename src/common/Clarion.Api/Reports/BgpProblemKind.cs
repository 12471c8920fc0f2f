namespace Clarion.Api.Reports;

/// <summary>The kinds of problems that a speaker observes on a BGP session, in order of root cause.</summary>
public enum BgpProblemKind
{
    /// <summary>The session is not opened, because a Node annotation that it needs is missing or invalid.</summary>
    NodeAnnotation,

    /// <summary>The session is down, and another process has a session between the same addresses.</summary>
    OtherDaemon,

    /// <summary>Two BGPPeers result in sessions between the same addresses.</summary>
    DuplicateSession,

    /// <summary>Another process keeps connecting between the addresses of this established session.</summary>
    CompetingDaemon,

    /// <summary>The peer did not negotiate an address family for which the node has routes.</summary>
    FamilyNotNegotiated,

    /// <summary>The node has no next hop for an address family for which it has routes.</summary>
    NoNextHop,

    /// <summary>The attributes of a route do not fit in an UPDATE message.</summary>
    AttributesTooLarge,

    /// <summary>A directly connected eBGP peer may reject the next hop.</summary>
    UnsuitableNextHop,

    /// <summary>The next hop may expire or move to another node.</summary>
    UnstableNextHop,

    /// <summary>Strict reverse path filtering drops client packets on the session's interface.</summary>
    ReversePathFilter,

    /// <summary>BFD is configured, but the BFD session is not up.</summary>
    BfdNotUp,

    /// <summary>Graceful restart is configured, but the peer did not negotiate it.</summary>
    GracefulRestartNotNegotiated,

    /// <summary>Packets loop between the node and a router.</summary>
    RoutingLoop,

    /// <summary>A setting does not apply to this session, and traffic is not affected.</summary>
    SettingWithoutEffect,

    /// <summary>The speaker cannot check for the sessions of other BGP daemons.</summary>
    OtherDaemonsNotChecked,
}
