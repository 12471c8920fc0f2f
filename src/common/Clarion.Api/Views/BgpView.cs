using System.Text.Json.Serialization;

namespace Clarion.Api.Views;

/// <summary>A speaker's diagnostic snapshot of its BGP sessions.</summary>
public sealed record BgpView : SpeakerView
{
    /// <summary>The HTTP path at which a speaker serves this view.</summary>
    public const string Path = "/clarion/v1/bgp";

    /// <summary>One session for each BGPPeer that selects the node, sorted by name.</summary>
    public IReadOnlyList<BgpSessionView> Sessions { get; init => field = value ?? []; } = [];
}

/// <summary>The state of the session with one BGP peer.</summary>
public sealed record BgpSessionView
{
    /// <summary>The name of the BGPPeer.</summary>
    public string Peer { get; init => field = value ?? ""; } = "";

    /// <summary>The address and port of the peer.</summary>
    public string Address { get; init => field = value ?? ""; } = "";

    /// <summary>The session state (RFC 4271, section 8.2.2). Routes are exchanged only in Established.</summary>
    public string State { get; init => field = value ?? ""; } = "";

    [JsonIgnore]
    public bool IsUp => State == "Established";

    /// <summary>The time at which the session entered its current state.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The local end of the session. It has no address while the session is down.</summary>
    public BgpEndView? Local { get; init; }

    /// <summary>The peer's end of the session, or null while the session is down.</summary>
    public BgpEndView? Remote { get; init; }

    /// <summary>
    /// The hold time: the session closes if no message arrives for this long. Null while the session is down.
    /// </summary>
    public int? HoldTimeSeconds { get; init; }

    /// <summary>The interval at which this node sends KEEPALIVE messages.</summary>
    public int? KeepaliveTimeSeconds { get; init; }

    /// <summary>The advertised address families.</summary>
    public IReadOnlyList<string> Families { get; init => field = value ?? []; } = [];

    /// <summary>Human-readable names of the other capabilities that both sides support.</summary>
    public IReadOnlyList<string> Capabilities { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The number of messages sent to the peer by message type, across all sessions since the speaker started.
    /// </summary>
    public IReadOnlyDictionary<string, long>? MessagesSent { get; init; }

    /// <summary>
    /// The number of messages received from the peer by message type, across all sessions since the speaker started.
    /// </summary>
    public IReadOnlyDictionary<string, long>? MessagesReceived { get; init; }

    /// <summary>The next hop of the advertised routes by address family (IPv4 or IPv6).</summary>
    public IReadOnlyDictionary<string, string>? NextHops { get; init; }

    /// <summary>The number of routes advertised to the peer.</summary>
    public int RoutesSent { get; init; }

    /// <summary>
    /// The number of route advertisements received from the peer, including repeats. Received routes are ignored.
    /// </summary>
    public long RoutesReceived { get; init; }

    /// <summary>
    /// The graceful restart time: how long the peer keeps the routes while the speaker restarts. Null if the peer drops
    /// the routes immediately.
    /// </summary>
    public int? RestartTimeSeconds { get; init; }

    /// <summary>The BFD session state (Up, Init, Down or AdminDown), or null if BFD is not used.</summary>
    public string? Bfd { get; init; }

    /// <summary>The interval at which this node sends BFD packets.</summary>
    public int? BfdIntervalMillis { get; init; }

    /// <summary>
    /// The BFD detection time: the path is declared down if no packet arrives from the peer for this long.
    /// </summary>
    public int? BfdDetectionMillis { get; init; }

    /// <summary>Whether TCP MD5 protects the session.</summary>
    public bool HasPassword { get; init; }

    /// <summary>
    /// Why the last session closed or the last connection attempt failed, or null if neither has happened.
    /// </summary>
    public string? LastError { get; init; }

    /// <summary>Why traffic may fail even though the session is established, or null if no problem is known.</summary>
    public string? Warning { get; init; }
}

/// <summary>One end of a BGP session.</summary>
public sealed record BgpEndView
{
    /// <summary>The IP address, or null if it is not known yet.</summary>
    public string? Address { get; init; }

    public uint? Asn { get; init; }

    /// <summary>The BGP identifier, written as an IPv4 address, or null if it is not known yet.</summary>
    public string? RouterId { get; init; }
}
