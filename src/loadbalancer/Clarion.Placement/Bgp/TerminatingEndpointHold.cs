using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Avoids a gap in advertisement when all pods of a Service with externalTrafficPolicy Local move to other nodes. The
/// last terminating endpoints briefly keep counting as ready, because the new nodes do not advertise the Service yet
/// (see <see cref="JoinDelay"/>) and kube-proxy forwards to terminating endpoints while they are serving.
/// </summary>
internal sealed class TerminatingEndpointHold
{
    /// <summary>The time until a new node has advertised the Service and routers have learned the route.</summary>
    private static readonly TimeSpan Delay = JoinDelay.Delay + TimeSpan.FromSeconds(1);

    private readonly Dictionary<ServiceName, ServiceEndpoints> services = [];
    private readonly List<ServiceName> heldServices = [];
    private ClusterState previous = ClusterState.Empty;

    /// <summary>
    /// When the next hold ends and <see cref="Update"/> must be called again, or null if no endpoints are held.
    /// </summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>Returns a copy of the snapshot in which the held terminating endpoints count as ready.</summary>
    public ClusterState Update(ClusterState cluster, Instant now)
    {
        NextDeadline = null;
        var changed = cluster.GetChangedServices(previous);
        changed.UnionWith(heldServices);
        heldServices.Clear();
        previous = cluster;
        foreach (var name in changed)
        {
            if (cluster.Services.GetValueOrDefault(name) is not { TrafficPolicy: ExternalTrafficPolicy.Local } service)
            {
                services.Remove(name);
                continue;
            }

            if (!cluster.Endpoints.TryGetValue(service.Name, out var slices))
                continue;
            if (!services.TryGetValue(service.Name, out var endpoints))
            {
                endpoints = new ServiceEndpoints();
                services[service.Name] = endpoints;
            }
            if (endpoints.Update([.. slices.Values], now) is not { } holdEnd)
                continue;
            heldServices.Add(name);
            NextDeadline = Instant.Earliest(NextDeadline, holdEnd);
            cluster = cluster with
            {
                Endpoints = cluster.Endpoints.SetItem(service.Name, slices.SetItems(
                    slices.Select(slice => KeyValuePair.Create(slice.Key, endpoints.MarkHeldNodesReady(slice.Value))))),
            };
        }

        return cluster;
    }

    /// <summary>Tracks which nodes have ready endpoints for one Service.</summary>
    private sealed class ServiceEndpoints
    {
        /// <summary>
        /// The time when each node started to have a ready endpoint, or null before the first update.
        /// </summary>
        private Dictionary<NodeName, Instant>? readySince;

        /// <summary>The nodes whose endpoints are terminating while no other node advertises the Service yet.</summary>
        private HashSet<NodeName> heldNodes = [];

        /// <summary>Updates the set of held nodes from the Service's EndpointSlices.</summary>
        /// <returns>The time at which the hold ends, or null if no timed hold is needed.</returns>
        public Instant? Update(ImmutableArray<EndpointFacts> slices, Instant now)
        {
            var readyNodes = slices.SelectMany(slice => slice.Nodes.Except(slice.TerminatingNodes)).ToHashSet();
            var previousReadySince = readySince;
            readySince = readyNodes.ToDictionary(
                node => node, node =>
                    previousReadySince is null ? Instant.Zero : previousReadySince.GetValueOrDefault(node, now));
            if (readySince.Values.Any(since => since + Delay <= now))
                heldNodes = [];
            else if (readyNodes.Count == 0)
                heldNodes = [.. slices.SelectMany(slice => slice.TerminatingNodes)];
            else
                heldNodes =
                    [.. heldNodes.Union(previousReadySince?.Keys ?? Enumerable.Empty<NodeName>()).Except(readyNodes)];
            return readyNodes.Count == 0 || heldNodes.Count == 0 ? null : readySince.Values.Min() + Delay;
        }

        public EndpointFacts MarkHeldNodesReady(EndpointFacts slice) => slice with
        {
            ReadyCounts = [.. slice.Nodes.Select(node => heldNodes.Contains(node) ? 1 : slice.GetReadyCount(node))],
        };
    }
}
