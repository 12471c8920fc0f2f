using Clarion.Announcing.Gossip;
using Clarion.Inputs;
using Clarion.Membership;
using Clarion.Placement.Layer2;

namespace Clarion.Speaker;

/// <summary>The speaker's startup options.</summary>
/// <param name="Node">The node on which the speaker runs (<c>--node-name</c>).</param>
/// <param name="Pod">The name of the speaker's pod (<c>--pod-name</c>).</param>
/// <param name="Namespace">The speaker's namespace, which also contains the configuration (<c>--namespace</c>).</param>
public sealed record SpeakerOptions(NodeName Node, string Pod, string Namespace)
{
    /// <summary>The Clarion version, which is reported in diagnostic views.</summary>
    public string Version { get; init; } = "";

    /// <summary>
    /// The load balancer class of the Services to handle (<c>--lb-class</c>). If empty, only Services without a class
    /// are handled.
    /// </summary>
    public string LoadBalancerClass { get; init; } = "";

    /// <summary>
    /// The options that determine which nodes can announce (<c>--ignore-exclude-lb</c> and <c>--drain-on-cordon</c>).
    /// </summary>
    public EligibilityOptions Eligibility { get; init; }

    /// <summary>
    /// Whether this node takes over Services, one at a time, from nodes with a higher load (<c>--l2-rebalance</c>).
    /// </summary>
    public bool IsRebalancingEnabled { get; init; }

    /// <summary>
    /// How long a Service stays announced after it loses its pool or advertisement (<c>--orphan-grace</c>). Must not be
    /// negative.
    /// </summary>
    public TimeSpan OrphanGrace { get; init; } = Planner.DefaultOrphanGrace;

    /// <summary>
    /// The maximum number of gratuitous announcements and conflict probes per second, from 1 to 100,000, or null for
    /// no pacing (<c>--announce-rate</c>).
    /// </summary>
    public int? AnnounceRate { get; init; }

    /// <summary>
    /// Whether to drop packets that are sent to an unused port of a BGP-advertised address (<c>--drop-unserved</c>).
    /// </summary>
    public bool DropsUnservedPorts { get; init; }

    /// <summary>Whether new connections avoid the pods of dead nodes (<c>--avoid-dead-nodes</c>).</summary>
    public bool AvoidsDeadNodes { get; init; }

    /// <summary>
    /// Whether to maintain nftables rules for the Services that opt in to stable flows (<c>--stable-flows</c>).
    /// </summary>
    public bool IsStableFlowsEnabled { get; init; }

    /// <summary>
    /// The interfaces on which client traffic arrives, in addition to the interface with the node's address
    /// (<c>--flow-interfaces</c>).
    /// </summary>
    public IReadOnlyList<string> FlowInterfaces { get; init; } = [];

    /// <summary>
    /// Whether BGP and BFD metrics are also exported under the names that MetalLB's frr-k8s uses
    /// (<c>--frrk8s-metrics</c>).
    /// </summary>
    public bool ExportsFrrK8sMetrics { get; init; }

    /// <summary>The gossip port (<c>--ml-bindport</c>). It must be the same on all nodes.</summary>
    public ushort GossipPort { get; init; } = 7946;

    /// <summary>The failure detector's timing (<c>--failover-time</c>).</summary>
    public MembershipTiming Timing { get; init; } = MembershipTiming.Default;

    /// <summary>
    /// The port on which to accept BGP connections from routers, or null to not listen (<c>--bgp-listen</c>).
    /// </summary>
    public int? BgpPort { get; init; }

    /// <summary>
    /// The file in which the last known cluster state is saved, or null to disable it (<c>--snapshot-file</c>).
    /// </summary>
    public string? SnapshotFile { get; init; }

    /// <summary>
    /// The interval at which gratuitous ARP is repeated for every address, or null to disable it
    /// (<c>--gratuitous-arp-interval</c>).
    /// </summary>
    public TimeSpan? RefreshInterval { get; init; }

    internal GossipOptions Gossip => new(Node, GossipPort, Timing) { Namespace = Namespace };
}
