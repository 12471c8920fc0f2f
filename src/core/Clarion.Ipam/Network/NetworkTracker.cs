using Clarion.Model.Hosts;

namespace Clarion.Ipam.Network;

/// <summary>Combines the facts that the speakers report about their networks.</summary>
internal sealed class NetworkTracker(EventClock clock)
{
    private readonly SortedDictionary<string, NodeNetwork> nodes = new(StringComparer.Ordinal);

    /// <summary>The time at which each reported conflict counts as confirmed.</summary>
    private Dictionary<IpAddress, Instant> confirmationTimes = [];

    /// <summary>Gets the gateways and subnet addresses of all nodes, sorted by address.</summary>
    public ImmutableArray<HostAddress> ExcludedAddresses { get; private set; } = [];

    /// <summary>Gets the /32 and /128 addresses of all nodes.</summary>
    public ImmutableArray<IpAddress> SingleAddresses { get; private set; } = [];

    /// <summary>Gets the gateways of the routes of all nodes.</summary>
    public IReadOnlySet<IpAddress> Gateways { get; private set; } = ImmutableHashSet<IpAddress>.Empty;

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

    /// <summary>Replaces the facts of a node. Returns whether its gateways or addresses changed.</summary>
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

        if (previous.Gateways.SequenceEqual(network.Gateways)
            && previous.SubnetAddresses.SequenceEqual(network.SubnetAddresses)
            && previous.SingleAddresses.SequenceEqual(network.SingleAddresses))
            return false;
        var hosts = nodes.Values.SelectMany(facts => facts.SubnetAddresses)
            .Concat(nodes.Values.SelectMany(facts => facts.Gateways));
        ExcludedAddresses = [.. hosts.DistinctBy(host => host.Address).OrderBy(host => host.Address)];
        Gateways = nodes.Values.SelectMany(facts => facts.Gateways, (_, host) => host.Address).ToHashSet();
        SingleAddresses = [.. nodes.Values.SelectMany(facts => facts.SingleAddresses).Distinct()];
        return true;
    }
}
