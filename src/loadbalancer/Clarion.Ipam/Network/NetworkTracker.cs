using Clarion.Model.Hosts;

namespace Clarion.Ipam.Network;

/// <summary>Combines the facts that the speakers report about their networks.</summary>
internal sealed class NetworkTracker(EventClock clock)
{
    private readonly SortedDictionary<string, NodeNetwork> nodes = new(StringComparer.Ordinal);

    /// <summary>The time at which each reported conflict counts as confirmed.</summary>
    private Dictionary<IpAddress, Instant> confirmationTimes = [];

    private ImmutableArray<HostAddress>? hosts;

    /// <summary>
    /// Gets the host addresses of all nodes, sorted by address. They are merged on demand, because most reports do not
    /// concern any pool.
    /// </summary>
    public ImmutableArray<HostAddress> Hosts =>
        hosts ??= HostAddress.Merge(nodes.Values.SelectMany(facts => facts.Hosts));

    public bool HasConflicts => confirmationTimes.Count > 0;

    /// <summary>Gets the addresses whose conflict has lasted for the confirmation time.</summary>
    public IEnumerable<IpAddress> ConfirmedConflicts =>
        confirmationTimes.Where(conflict => conflict.Value <= clock.Now).Select(conflict => conflict.Key);

    /// <summary>Gets the time at which the next conflict is confirmed, or null if none is unconfirmed.</summary>
    public Instant? NextDeadline => HasConflicts
        ? confirmationTimes.Values.Where(time => time > clock.Now).Min(time => (Instant?)time)
        : null;

    /// <summary>Returns the facts of a node, or <see cref="NodeNetwork.Unknown"/> if it has no report.</summary>
    public NodeNetwork Get(NodeName node) => nodes.GetValueOrDefault(node.Value, NodeNetwork.Unknown);

    /// <summary>Replaces the facts of a node. Returns whether its host addresses changed.</summary>
    public bool Update(NodeName node, NodeNetwork network)
    {
        var previous = Get(node);
        if (ReferenceEquals(network, NodeNetwork.Unknown))
            nodes.Remove(node.Value);
        else
            nodes[node.Value] = network;
        if (!previous.Conflicts.SequenceEqual(network.Conflicts))
        {
            var timeForNewConflicts = clock.Now + Allocator.ConflictConfirmationTime;
            confirmationTimes = nodes.Values.SelectMany(facts => facts.Conflicts).Distinct().ToDictionary(
                address => address, address => confirmationTimes.GetValueOrDefault(address, timeForNewConflicts));
        }

        if (previous.Hosts.SequenceEqual(network.Hosts))
            return false;
        hosts = null;
        return true;
    }
}
