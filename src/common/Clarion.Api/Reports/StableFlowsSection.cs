namespace Clarion.Api.Reports;

/// <summary>The support of a node for stable flows, and the results of its path probes.</summary>
public sealed record StableFlowsSection
{
    /// <summary>Whether the speaker runs with stable flows enabled.</summary>
    public bool IsEnabled { get; init; }

    /// <summary>
    /// Stable if the node supports stable flows, and otherwise a reason code such as IpvsDataPlane. It is absent until
    /// the speaker has checked the node.
    /// </summary>
    public string? Reason { get; init; }

    /// <summary>The interface, data plane, chain or error that the reason refers to, if any.</summary>
    public string? Detail { get; init; }

    /// <summary>The interfaces on which the flow rules handle the packets of clients.</summary>
    public IReadOnlyList<string> Interfaces { get; init => field = value ?? []; } = [];

    /// <summary>The load balancer IPs for which the node has installed rules and probed its paths, sorted.</summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];

    /// <summary>The paths to other nodes that have failed. Working paths are left out.</summary>
    public IReadOnlyList<StableFlowsPath> Paths { get; init => field = value ?? []; } = [];

    /// <summary>The Ready nodes that have pods of a Service with stable flows, but no running speaker.</summary>
    public IReadOnlyList<string> NodesWithoutSpeaker { get; init => field = value ?? []; } = [];
}

/// <summary>The path on which a node forwards packets to another node.</summary>
public sealed record StableFlowsPath
{
    /// <summary>The InternalIP of the other node.</summary>
    public string Address { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// NoResponse, Blocked, LargePacketsBlocked, FragmentsBlocked, DontFragmentSet or RepliesBlocked.
    /// </summary>
    public string State { get; init => field = value ?? ""; } = "";

    /// <summary>The size in bytes of the lost IP packet or, for DontFragmentSet, the lowest MTU. Otherwise 0.</summary>
    public int Bytes { get; init; }

    /// <summary>The UDP port that the state refers to: that of the tunnel or of gossip. Otherwise absent.</summary>
    public int? Port { get; init; }
}
