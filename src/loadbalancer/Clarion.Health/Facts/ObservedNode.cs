using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Health.Layer2;

namespace Clarion.Health.Facts;

/// <summary>A node with its speaker and the report of that speaker.</summary>
/// <param name="Pod">The speaker pod, or null if there is none. Of two pods, it is the one that reported.</param>
/// <param name="LastReport">The stored report, which may be stale, or null if there is none.</param>
public sealed record ObservedNode(Node Resource, Pod? Pod, SpeakerReport? LastReport, ReportState State)
{
    public NodeName Name { get; } = new(Resource.Metadata.Name);

    /// <summary>The report if it describes the present, and otherwise null.</summary>
    public SpeakerReport? Report => State == ReportState.Current ? LastReport : null;

    /// <summary>
    /// The speaker section of a running speaker, or null. It explains why the speaker is not ready, or why its peers
    /// report it as stopped, for example after the leave messages of a speaker that has lost its link.
    /// </summary>
    public SpeakerSection? RunningSpeaker
    {
        get
        {
            var isRunning = State is ReportState.Current or ReportState.SpeakerNotReady
                || (State == ReportState.SpeakerStopped && Pod is not null && !NodeObserver.IsStopped(Pod));
            return isRunning && LastReport?.Speaker.Pod == Pod?.Metadata.Name ? LastReport?.Speaker : null;
        }
    }

    /// <summary>The interfaces in the stored report, which may be stale. There are none without a report.</summary>
    public ReportedNetwork Network { get; } = new(LastReport?.Host ?? new HostSection());

    /// <summary>Whether a speaker may be announcing IPs on the node without a current report that shows them.</summary>
    public bool IsUnobserved => State is ReportState.Missing or ReportState.Outdated or ReportState.SpeakerNotReady
        or ReportState.NodeNotReady or ReportState.Stale;

    /// <summary>Whether the node may own IPs on layer 2 that no current report lists.</summary>
    internal bool MayOwnUnlistedAddresses => IsUnobserved || Report?.Layer2.OmittedAddresses > 0;

    /// <summary>
    /// Whether the kernel of a dead node was observed to stop replying. Otherwise, the node blocks ICMP, and only its
    /// speaker may have failed.
    /// </summary>
    public bool IsKernelDead { get; init; }

    /// <summary>
    /// Whether the other speakers report that the node has failed, although it is running and reports that it reaches
    /// neither a peer nor a gateway. A firewall may block only the speakers' traffic.
    /// </summary>
    public bool IsCutOff { get; init; }
}

/// <summary>Whether the report of a node describes the present.</summary>
public enum ReportState
{
    /// <summary>A Ready speaker pod on a live node wrote the report.</summary>
    Current,

    /// <summary>The node has no speaker pod.</summary>
    NoSpeaker,

    /// <summary>The speaker has not written a report, or the reports cannot be read.</summary>
    Missing,

    /// <summary>An earlier pod wrote the report.</summary>
    Outdated,

    /// <summary>Other speakers report that the speaker is running but cannot write its report.</summary>
    Stale,

    /// <summary>The speaker pod is not Ready, but its container may be running.</summary>
    SpeakerNotReady,

    /// <summary>The speaker's container is not running, or other speakers report that it has stopped.</summary>
    SpeakerStopped,

    /// <summary>The node is not Ready, so its speaker may be unable to update the report.</summary>
    NodeNotReady,

    /// <summary>Other speakers report that the node is dead.</summary>
    NodeDead,
}
