using Clarion.Inputs;
using Clarion.Membership;
using Clarion.Placement.Bgp;
using Clarion.Placement.Layer2;

namespace Clarion.Speaker;

/// <summary>What a speaker is told at its start.</summary>
/// <param name="Node">The node it runs on (<c>--node-name</c>).</param>
/// <param name="Pod">Its own pod's name (<c>--pod-name</c>).</param>
/// <param name="Namespace">Its own namespace, where the configuration is (<c>--namespace</c>).</param>
public sealed record SpeakerOptions(NodeName Node, string Pod, string Namespace)
{
    /// <summary>The program's, for operators who ask.</summary>
    public string Version { get; init; } = "";

    /// <summary><c>--lb-class</c>: handle only Services of this class; empty: only those without one.</summary>
    public string LoadBalancerClass { get; init; } = "";

    /// <summary><c>--ignore-exclude-lb</c> and <c>--drain-on-cordon</c>: which nodes may announce.</summary>
    public EligibilityOptions Eligibility { get; init; }

    /// <summary><c>--l2-rebalance</c>: take Services from nodes that announce more, one by one.</summary>
    public bool Rebalances { get; init; }

    /// <summary>
    /// <c>--orphan-grace</c>: how long a Service without pool or advertisement stays announced; 0 or more.
    /// </summary>
    public TimeSpan OrphanGrace { get; init; } = Planner.DefaultOrphanGrace;

    /// <summary><c>--announce-rate</c>: gratuitous frames a second and interface, 1 to 100,000.</summary>
    public int AnnounceRate { get; init; } = 5_000;

    /// <summary><c>--drop-unserved</c>: refuse packets for unused ports of addresses announced by BGP.</summary>
    public bool DropsUnserved { get; init; }

    /// <summary><c>--stable-flows</c>: keep nftables rules for the Services that ask for stable flows.</summary>
    public bool HasStableFlows { get; init; }

    /// <summary><c>--flow-interfaces</c>: where clients come in, besides the interface of the node's address.</summary>
    public IReadOnlyList<string> FlowInterfaces { get; init; } = [];

    /// <summary>
    /// <c>--drain-delay</c>: how long routers are told to prefer other nodes before a drained one withdraws.
    /// </summary>
    public TimeSpan DrainDelay { get; init; } = RoutePlanner.DefaultDrainDelay;

    /// <summary><c>--frrk8s-metrics</c>: metrics of BGP and BFD also under the names of MetalLB's frr-k8s.</summary>
    public bool HasFrrK8sMetrics { get; init; }

    /// <summary><c>--ml-bindport</c>: the same on all nodes.</summary>
    public ushort GossipPort { get; init; } = 7946;

    /// <summary><c>--ping-interval</c>, <c>--ping-misses</c>, <c>--wan</c>: the same on all nodes.</summary>
    public MembershipTiming Timing { get; init; } = new();

    /// <summary><c>--bgp-listen</c>: where routers may connect to this node; null: nowhere.</summary>
    public int? BgpPort { get; init; }

    /// <summary><c>--snapshot-file</c>: keeps the last view of the cluster; null: none is kept.</summary>
    public string? SnapshotFile { get; init; }

    /// <summary><c>--gratuitous-arp-interval</c>: every address is announced again this often; null: never.</summary>
    public TimeSpan? RefreshInterval { get; init; }
}
