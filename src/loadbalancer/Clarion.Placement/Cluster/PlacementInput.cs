using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Model.Services;
using Clarion.Model.Tracking;

namespace Clarion.Placement.Cluster;

/// <summary>An event that placement reacts to.</summary>
public abstract record PlacementInput
{
    private PlacementInput()
    {
    }

    /// <summary>A Service was added or updated.</summary>
    public sealed record ServiceUpdated(ServiceFacts Service) : PlacementInput;

    /// <summary>A Service was deleted, lost its addresses, or changed to another type or load balancer class.</summary>
    public sealed record ServiceRemoved(ServiceName Service) : PlacementInput;

    /// <summary>An EndpointSlice was added or updated.</summary>
    public sealed record EndpointsUpdated(EndpointFacts Endpoints) : PlacementInput;

    /// <summary>An EndpointSlice was deleted.</summary>
    public sealed record EndpointsRemoved(ServiceName Service, string Slice) : PlacementInput;

    /// <summary>A Node was added or updated.</summary>
    public sealed record NodeUpdated(NodeFacts Node) : PlacementInput;

    /// <summary>A Node was deleted.</summary>
    public sealed record NodeRemoved(NodeName Node) : PlacementInput;

    /// <summary>A speaker Pod was added or updated.</summary>
    public sealed record SpeakerPodUpdated(SpeakerPodFacts Pod) : PlacementInput;

    /// <summary>A speaker Pod was deleted.</summary>
    public sealed record SpeakerPodRemoved(string Pod) : PlacementInput;

    /// <summary>
    /// The member statuses from gossip changed. They take precedence over the node and pod statuses from the API
    /// server.
    /// </summary>
    public sealed record MembersUpdated(ImmutableSortedDictionary<NodeName, MemberStatus> Members) : PlacementInput;

    /// <summary>
    /// The address claims from gossip changed. The input carries the complete set of claims, not a delta.
    /// </summary>
    public sealed record OwnersUpdated(SnapshotDictionary<IpAddress, NodeName> Owners) : PlacementInput;

    /// <summary>
    /// The last announcing node of each address according to the API server. It applies to addresses that no node has
    /// claimed, for example after all speakers restart.
    /// </summary>
    public sealed record AnnouncersUpdated(SnapshotDictionary<IpAddress, NodeName> Announcers) : PlacementInput
    {
        /// <summary>
        /// Whether the announcers' speakers may still be starting. If so, their nodes count as ready for a grace
        /// period.
        /// </summary>
        public bool AreRestarting { get; init; }
    }

    /// <summary>
    /// The usable interfaces of the nodes changed. The input carries all known interfaces, not a delta. Speakers get
    /// them from gossip, and other components get them from the SpeakerReports.
    /// </summary>
    public sealed record InterfacesUpdated(ImmutableDictionary<NodeName, NodeInterfaces> Interfaces) : PlacementInput;

    /// <summary>The pools, advertisements or peers changed.</summary>
    public sealed record ConfigurationUpdated(Configuration Configuration) : PlacementInput;

    /// <summary>The API server became unreachable. The last known state remains in effect.</summary>
    public sealed record ApiServerLost : PlacementInput;

    /// <summary>The API server is reachable again, and the caches are in sync.</summary>
    public sealed record ApiServerRecovered : PlacementInput;
}
