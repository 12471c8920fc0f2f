using Clarion.Membership.Interfaces;
using Clarion.Model.Services;
using Clarion.Model.Tracking;

namespace Clarion.Placement.Cluster;

/// <summary>Applies a batch of inputs to a snapshot and produces a single new snapshot.</summary>
/// <param name="before">The previous snapshot, which is not modified.</param>
internal sealed class ClusterStateUpdate(ClusterState before)
{
    private readonly ImmutableSortedDictionary<NodeName, NodeFacts>.Builder nodes = before.Nodes.ToBuilder();
    private readonly HashSet<ServiceName> removedServices = [];
    private readonly HashSet<IpAddress> vacatedAddresses = [];
    private SnapshotDictionary<ServiceName, ServiceFacts> services = before.Services;
    private SnapshotDictionary<ServiceName, ImmutableSortedDictionary<string, EndpointFacts>> endpoints =
        before.Endpoints;
    private SnapshotDictionary<IpAddress, ImmutableSortedSet<ServiceName>> servicesByAddress = before.ServicesByAddress;
    private SnapshotDictionary<IpAddress, NodeName> owners = before.Owners;
    private SnapshotDictionary<IpAddress, NodeName> announcers = before.Announcers;
    private ImmutableDictionary<NodeName, NodeInterfaces> interfaces = before.Interfaces;
    private Configuration configuration = before.Configuration;
    private bool hasChanged;

    /// <summary>The addresses that a Service used before the update and that no Service uses now.</summary>
    public IEnumerable<IpAddress> FreedAddresses =>
        vacatedAddresses.Where(address => !servicesByAddress.ContainsKey(address));

    /// <summary>The nodes whose usable interfaces changed during the update.</summary>
    public HashSet<NodeName> NodesWithChangedInterfaces { get; } = [];

    /// <summary>Applies one input.</summary>
    /// <returns>Whether the input changed the state.</returns>
    public bool Apply(PlacementInput input)
    {
        var didChangeState = input switch
        {
            PlacementInput.ServiceUpdated { Service: var service } => Set(service),
            PlacementInput.ServiceRemoved { Service: var name } => Remove(name),
            PlacementInput.EndpointsUpdated { Endpoints: var slice } => Set(slice),
            PlacementInput.EndpointsRemoved removed => Remove(removed.Service, removed.Slice),
            PlacementInput.NodeUpdated { Node: var node } => Set(node),
            PlacementInput.NodeRemoved { Node: var name } => nodes.Remove(name),
            PlacementInput.ConfigurationUpdated { Configuration: var next } => Set(next),
            PlacementInput.OwnersUpdated { Owners: var next } => Set(next, ref owners),
            PlacementInput.AnnouncersUpdated { Announcers: var next } => Set(next, ref announcers),
            PlacementInput.InterfacesUpdated { Interfaces: var next } => Set(next),
            _ => false,
        };
        hasChanged |= didChangeState;
        return didChangeState;
    }

    /// <summary>Returns the updated snapshot, or the original instance if nothing changed.</summary>
    public ClusterState ToClusterState() => !hasChanged ? before : before with
    {
        Services = services,
        Endpoints = endpoints,
        Nodes = nodes.ToImmutable(),
        ServicesByAddress = servicesByAddress,
        Owners = owners,
        Interfaces = interfaces,
        Announcers = announcers.RemoveRange(FreedAddresses),
        Configuration = configuration,
        L2Rules = before.L2Rules.Update(configuration.L2Rules, removedServices),
        BgpRules = before.BgpRules.Update(configuration.BgpRules, removedServices),
    };

    private bool Set(ServiceFacts service)
    {
        Invariant.Check(!service.Addresses.IsEmpty, "a Service in the cluster state has an address");
        if (service.Equals(services.GetValueOrDefault(service.Name)))
            return false;
        RemoveFromAddressIndex(service.Name);
        foreach (var address in service.Addresses)
        {
            var users = servicesByAddress.GetValueOrDefault(address, []);
            servicesByAddress = servicesByAddress.SetItem(address, users.Add(service.Name));
        }

        services = services.SetItem(service.Name, service);
        return true;
    }

    private bool Remove(ServiceName name)
    {
        if (!services.ContainsKey(name))
            return false;
        RemoveFromAddressIndex(name);
        removedServices.Add(name);
        services = services.Remove(name);
        return true;
    }

    private void RemoveFromAddressIndex(ServiceName name)
    {
        if (!services.TryGetValue(name, out var service))
            return;
        foreach (var address in service.Addresses)
        {
            var remaining = servicesByAddress.GetValueOrDefault(address, []).Remove(name);
            if (remaining.IsEmpty)
            {
                servicesByAddress = servicesByAddress.Remove(address);
                vacatedAddresses.Add(address);
            }
            else
            {
                servicesByAddress = servicesByAddress.SetItem(address, remaining);
            }
        }
    }

    private bool Set(EndpointFacts slice)
    {
        var slices = endpoints.GetValueOrDefault(slice.Service, ImmutableSortedDictionary<string, EndpointFacts>.Empty);
        if (slice.Equals(slices.GetValueOrDefault(slice.Slice)))
            return false;
        endpoints = endpoints.SetItem(slice.Service, slices.SetItem(slice.Slice, slice));
        return true;
    }

    private bool Remove(ServiceName service, string slice)
    {
        if (!endpoints.TryGetValue(service, out var slices) || !slices.ContainsKey(slice))
            return false;
        var remaining = slices.Remove(slice);
        if (remaining.IsEmpty)
            endpoints = endpoints.Remove(service);
        else
            endpoints = endpoints.SetItem(service, remaining);
        return true;
    }

    private bool Set(ImmutableDictionary<NodeName, NodeInterfaces> next)
    {
        if (ReferenceEquals(next, interfaces))
            return false;
        interfaces = next;
        foreach (var node in nodes.Values.ToList())
        {
            if (Set(node))
                NodesWithChangedInterfaces.Add(node.Name);
        }

        return true;
    }

    private bool Set(NodeFacts node)
    {
        var nodeInterfaces = interfaces.GetValueOrDefault(node.Name);
        if (!Equals(nodeInterfaces, node.Interfaces))
            node = node with { Interfaces = nodeInterfaces };
        if (node.Equals(nodes.GetValueOrDefault(node.Name)))
            return false;
        nodes[node.Name] = node;
        return true;
    }

    private static bool Set(
        SnapshotDictionary<IpAddress, NodeName> next, ref SnapshotDictionary<IpAddress, NodeName> current)
    {
        if (ReferenceEquals(next, current))
            return false;
        current = next;
        return true;
    }

    private bool Set(Configuration next)
    {
        if (ReferenceEquals(next, configuration))
            return false;
        configuration = next;
        return true;
    }
}
