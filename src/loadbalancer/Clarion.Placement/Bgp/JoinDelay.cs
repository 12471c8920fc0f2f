using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Delays this node's first advertisement of a Service that other nodes already advertise. kube-proxy syncs its rules
/// once per second. Before that sync, connections that a router sends to this node would be lost.
/// </summary>
public sealed class JoinDelay(NodeName node)
{
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The longer delay after a node boot, when kube-proxy and the pod network start at the same time as the speaker.
    /// </summary>
    private static readonly TimeSpan BootDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The end of the boot window, as node uptime. A speaker that starts later is assumed to replace an earlier
    /// speaker. Routers are then still sending traffic to the node, so no delay applies.
    /// </summary>
    private static readonly Instant BootWindowEnd = Instant.Zero + TimeSpan.FromMinutes(2);

    /// <summary>
    /// The number of other advertisers that are tracked for a Service. If all of them stop, the delay ends early.
    /// </summary>
    private const int MaxAdvertisers = 8;

    private readonly HashSet<ServiceName> servicesWithRoutes = [];
    private readonly Dictionary<ServiceName, PendingJoin> joining = [];
    private Instant? nextEnd;

    /// <summary>When <see cref="Expire"/> is due, or null if no delay is running.</summary>
    public Instant? NextDeadline => joining.Count == 0 ? null : nextEnd;

    /// <summary>The Services that must not be advertised yet.</summary>
    public IEnumerable<ServiceName> DelayedServices => joining.Keys;

    /// <summary>Ends the delays that are over, and returns their Services.</summary>
    public IReadOnlyCollection<ServiceName> Expire(Instant now)
    {
        if (NextDeadline is not { } due || now < due)
            return [];

        var expired = joining.Keys.Where(service => joining[service].Until <= now).ToList();
        foreach (var service in expired)
            joining.Remove(service);
        nextEnd = joining.Values.Min(join => (Instant?)join.Until);
        return expired;
    }

    /// <summary>Makes all running delays due.</summary>
    public void Skip(Instant now)
    {
        foreach (var service in joining.Keys.ToList())
            joining[service] = joining[service] with { Until = now };
        nextEnd = now;
    }

    /// <summary>Starts or ends the delay of a Service, and returns whether it must not be advertised yet.</summary>
    /// <param name="hasRoutes">Whether the node could advertise the Service.</param>
    /// <param name="previous">The snapshot of the previous plan, or null for the first plan.</param>
    /// <param name="now">The current time, measured from the node's boot.</param>
    public bool Update(ServiceName service, bool hasRoutes, ClusterState? previous, ClusterState cluster, Instant now)
    {
        joining.Remove(service, out var join);
        if (!hasRoutes)
        {
            servicesWithRoutes.Remove(service);
            return false;
        }

        if (servicesWithRoutes.Add(service) && (previous is not null || now < BootWindowEnd))
        {
            var advertisers = GetOtherAdvertisers(previous ?? cluster, service, among: null).Take(MaxAdvertisers);
            join = new PendingJoin(now + (previous is null ? BootDelay : Delay), [.. advertisers]);
        }

        // Wait only while a node that advertised the Service earlier still does. Nodes that joined at the same time are
        // delayed too, so they do not count. Neither does a node that stopped advertising and returned.
        join?.Advertisers.IntersectWith(GetOtherAdvertisers(cluster, service, join.Advertisers).ToList());
        if (join is not { Advertisers.Count: > 0 })
            return false;

        nextEnd = Instant.Earliest(NextDeadline, join.Until);
        joining[service] = join;
        return true;
    }

    /// <summary>
    /// Returns the other nodes that advertise a Service. While the ready nodes are still unknown at startup, all nodes
    /// that might advertise it are included. A stopped node is not, because it withdraws its routes for this node.
    /// </summary>
    private IEnumerable<NodeName> GetOtherAdvertisers(
        ClusterState cluster, ServiceName name, IReadOnlySet<NodeName>? among)
    {
        if (!cluster.Services.TryGetValue(name, out var service)
            || BgpEligibility.Compute(cluster, service, out _) is not { } eligibility)
            return [];
        var readyNodes = cluster.ReadyNodes.IsEmpty ? null : cluster.ReadyNodes;
        return eligibility.FindEligible(cluster, among ?? readyNodes)
            .Where(other => other != node && readyNodes?.Contains(other) != false)
            .Where(other => !cluster.StoppedNodes.Contains(other));
    }

    private sealed record PendingJoin(Instant Until, HashSet<NodeName> Advertisers);
}
