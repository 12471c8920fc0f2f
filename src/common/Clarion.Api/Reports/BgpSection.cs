namespace Clarion.Api.Reports;

/// <summary>The BGP sessions of a node.</summary>
public sealed record BgpSection
{
    /// <summary>One entry for each BGPPeer that selects the node, sorted by name.</summary>
    public IReadOnlyList<BgpSessionReport> Sessions { get; init => field = value ?? []; } = [];
}

/// <summary>The session with one BGP peer.</summary>
public sealed record BgpSessionReport
{
    /// <summary>The <see cref="State"/> of a session that exchanges routes.</summary>
    public const string Established = "Established";

    /// <summary>The <see cref="State"/> of a new session whose first connection attempt is in progress.</summary>
    public const string Connecting = "Connecting";

    /// <summary>The <see cref="State"/> of a session that has ended or cannot be established.</summary>
    public const string Down = "Down";

    /// <summary>The name of the BGPPeer.</summary>
    public string Peer { get; init => field = value ?? ""; } = "";

    /// <summary>The address and port of the peer or, for a discovered peer, the interface name.</summary>
    public string Address { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// Established, Connecting (no attempt has failed yet) or Down. The states of RFC 4271 are not reported, because
    /// they change with every connection attempt.
    /// </summary>
    public string State { get; init => field = value ?? ""; } = "";

    /// <summary>The local address of the session. It is absent unless the session is established.</summary>
    public string? LocalAddress { get; init; }

    /// <summary>The negotiated address families: IPv4, IPv6 or both.</summary>
    public IReadOnlyList<string> Families { get; init => field = value ?? []; } = [];

    /// <summary>The BFD session state: Up, Init, Down or AdminDown. It is absent if BFD is not running.</summary>
    public string? Bfd { get; init; }

    /// <summary>Why the session is down. It is absent in the other states.</summary>
    public string? Error { get; init; }

    /// <summary>The problems that the speaker observes on the session, in order of root cause.</summary>
    public IReadOnlyList<BgpSessionProblem> Problems { get; init => field = value ?? []; } = [];

    /// <summary>The routes that were sent to the peer, grouped by their path attributes.</summary>
    public IReadOnlyList<BgpRouteGroup> Routes { get; init => field = value ?? []; } = [];

    /// <summary>The number of prefix entries that were left out because of the size limit.</summary>
    public int OmittedPrefixes { get; init; }
}

/// <summary>A problem that prevents a session, or that exists although the session is established.</summary>
public sealed record BgpSessionProblem
{
    /// <summary>The kind of the problem, such as OtherDaemon or BfdNotUp.</summary>
    public string Kind { get; init => field = value ?? ""; } = "";

    /// <summary>The problem, with the offending value.</summary>
    public string Detail { get; init => field = value ?? ""; } = "";

    /// <summary>The action that fixes the problem.</summary>
    public string? Fix { get; init; }

    /// <summary>The address family of the affected routes. It is absent if all routes are affected.</summary>
    public string? Family { get; init; }
}

/// <summary>Routes that were sent with the same path attributes.</summary>
public sealed record BgpRouteGroup
{
    /// <summary>
    /// The prefixes in CIDR notation. Consecutive host routes are written as a range, such as 192.0.2.1-192.0.2.9.
    /// </summary>
    public IReadOnlyList<string> Prefixes { get; init => field = value ?? []; } = [];

    /// <summary>The next hop.</summary>
    public string NextHop { get; init => field = value ?? ""; } = "";

    /// <summary>The AS_PATH. It is empty for an iBGP peer.</summary>
    public IReadOnlyList<uint> AsPath { get; init => field = value ?? []; } = [];

    /// <summary>The LOCAL_PREF attribute. It is absent if it was not sent.</summary>
    public uint? LocalPref { get; init; }

    /// <summary>The MULTI_EXIT_DISC attribute. It is absent if it was not sent.</summary>
    public uint? Med { get; init; }

    /// <summary>The standard and large communities.</summary>
    public IReadOnlyList<string> Communities { get; init => field = value ?? []; } = [];

    /// <summary>The extended communities, each as 16 hexadecimal digits.</summary>
    public IReadOnlyList<string> ExtendedCommunities { get; init => field = value ?? []; } = [];
}
