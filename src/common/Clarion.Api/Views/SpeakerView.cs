namespace Clarion.Api.Views;

/// <summary>
/// The base type of the diagnostic snapshots that a speaker serves to operators. They contain runtime state that is
/// available only from the speaker.
/// </summary>
public abstract record SpeakerView
{
    public string Node { get; init => field = value ?? ""; } = "";

    public string Version { get; init => field = value ?? ""; } = "";

    public DateTimeOffset Time { get; init; }

    /// <summary>A sentence that explains why the speaker is not ready, or null if it is ready.</summary>
    public string? NotReadyReason { get; init; }

    /// <summary>The speaker's most recent placement decisions that involve this node, newest first.</summary>
    public IReadOnlyList<DecisionView> Decisions { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The worst scheduling delay of the speaker's probe thread in the last one to two minutes. The speaker's
    /// observations of other nodes can be delayed by the same amount.
    /// </summary>
    public double SchedulingDelayMillis { get; init; }

    /// <summary>The nodes that the speaker probes, sorted by name.</summary>
    public IReadOnlyList<PeerView> Peers { get; init => field = value ?? []; } = [];

    /// <summary>The number of addresses, interfaces or decisions that were omitted because of a size limit.</summary>
    public int OmittedCount { get; init; }
}

/// <summary>The state of another node as observed by a speaker.</summary>
public sealed record PeerView
{
    public string Node { get; init => field = value ?? ""; } = "";

    /// <summary>The node's membership status, as the name of a <see cref="Membership.MemberStatus"/> member.</summary>
    public string Status { get; init => field = value ?? ""; } = "";

    /// <summary>The number of pings sent to the node since the speaker started.</summary>
    public long PingsSent { get; init; }

    /// <summary>The number of pings that timed out.</summary>
    public long PingTimeouts { get; init; }

    /// <summary>The highest round-trip time in the last one to two minutes.</summary>
    public double LatencyMillis { get; init; }
}

/// <summary>A placement decision that involved the speaker's node.</summary>
public sealed record DecisionView
{
    public DateTimeOffset Time { get; init; }

    /// <summary>The Service, as NAMESPACE/NAME.</summary>
    public string Service { get; init => field = value ?? ""; } = "";

    /// <summary>The node that announces the Service after the decision, or null if no node does.</summary>
    public string? Owner { get; init; }

    /// <summary>
    /// The reason for the decision, as the name of a <see cref="Placement.Reasons.PlacementReason"/> member.
    /// </summary>
    public string Reason { get; init => field = value ?? ""; } = "";
}
