using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.Reports;

/// <summary>
/// SpeakerReport contains what the speaker on one node observes. It is named after the node, and the speaker writes it
/// only when the content changes. The controller and the CLI derive the health of each load balancer IP from it.
/// </summary>
[CustomResource("v1alpha1", "SpeakerReport", "speakerreports", Group = "clarion-lb.dev")]
[PrinterColumn(1, "Pod", "string", ".speaker.pod")]
[PrinterColumn(2, "Version", "string", ".speaker.version")]
[PrinterColumn(3, "Age", "date", ".metadata.creationTimestamp")]
public sealed record SpeakerReport() : ApiObject("clarion-lb.dev/v1alpha1", "SpeakerReport")
{
    /// <summary>The speaker that wrote the report.</summary>
    public SpeakerSection Speaker { get; init => field = value ?? new(); } = new();

    /// <summary>The node's interfaces, gateways and kernel settings.</summary>
    public HostSection Host { get; init => field = value ?? new(); } = new();

    /// <summary>The IPs that the node announces with ARP and NDP.</summary>
    public Layer2Section Layer2 { get; init => field = value ?? new(); } = new();

    /// <summary>The other nodes, as the failure detector observes them.</summary>
    public MembershipSection Membership { get; init => field = value ?? new(); } = new();

    /// <summary>The node's BGP sessions and the routes that were sent.</summary>
    public BgpSection Bgp { get; init => field = value ?? new(); } = new();

    /// <summary>The node's support for stable flows.</summary>
    public StableFlowsSection StableFlows { get; init => field = value ?? new(); } = new();

    /// <summary>
    /// Whether the node can send new connections past the pods of a dead node. It is absent until the speaker has
    /// checked the node.
    /// </summary>
    public DeadNodeAvoidanceSection? DeadNodeAvoidance { get; init; }
}

/// <summary>The identity and readiness of the speaker that wrote a report.</summary>
public sealed record SpeakerSection
{
    /// <summary>The name of the speaker's pod. The report is outdated once that pod no longer exists.</summary>
    public string Pod { get; init => field = value ?? ""; } = "";

    /// <summary>The UID of the speaker's pod. It is absent if the speaker has not found its pod.</summary>
    public string? PodUid { get; init; }

    /// <summary>The Clarion version of the speaker.</summary>
    public string Version { get; init => field = value ?? ""; } = "";

    /// <summary>Why the speaker is not ready. It is absent if the speaker is ready.</summary>
    public string? NotReadyReason { get; init; }

    /// <summary>
    /// The result of the node's health check on port 10256: Running, Unhealthy (503) or Stopped (no response). It is
    /// absent if the port has never responded to this speaker, and for 30 seconds after the result changes.
    /// </summary>
    public string? KubeProxy { get; init; }

    /// <summary>The ports that the speaker has been unable to open for 10 seconds or longer.</summary>
    public IReadOnlyList<UnavailablePort> UnavailablePorts { get; init => field = value ?? []; } = [];

    /// <summary>Whether ARP or NDP requests were dropped in the last minute, because they arrived too fast.</summary>
    public bool IsDroppingRequests { get; init; }
}

/// <summary>A port that a speaker cannot open.</summary>
public sealed record UnavailablePort
{
    /// <summary>The <see cref="Purpose"/> of the gossip port.</summary>
    public const string Gossip = "gossip";

    /// <summary>The purpose of the port: gossip, BGP, metrics or status queries.</summary>
    public string Purpose { get; init => field = value ?? ""; } = "";

    /// <summary>The protocol: TCP or UDP.</summary>
    public string Protocol { get; init => field = value ?? ""; } = "";

    /// <summary>The port number.</summary>
    public int Port { get; init; }

    /// <summary>The command-line option that selects the port.</summary>
    public string Option { get; init => field = value ?? ""; } = "";

    /// <summary>The error of the last attempt to open the port.</summary>
    public string Error { get; init => field = value ?? ""; } = "";
}
