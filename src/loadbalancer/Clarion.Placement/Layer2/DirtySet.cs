using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Layer2;

/// <summary>Tracks what must be replanned after a batch of inputs. The planner owns this set.</summary>
internal sealed class DirtySet
{
    /// <summary>The Services to replan, together with all Services that share an address with them.</summary>
    public HashSet<ServiceName> Services { get; } = [];

    /// <summary>The nodes that changed. Every Service that could move to or from one of them is replanned.</summary>
    public SortedSet<NodeName> Nodes { get; } = [];

    /// <summary>Whether all Services must be replanned.</summary>
    public bool NeedsFullReplan { get; set; }

    /// <summary>Marks everything that is affected by an input that changed the state.</summary>
    /// <param name="changedServices">Receives the Service if its addresses may have changed.</param>
    public void Mark(PlacementInput input, HashSet<ServiceName> changedServices)
    {
        switch (input)
        {
            case PlacementInput.ServiceUpdated { Service.Name: var name }:
                changedServices.Add(name);
                break;
            case PlacementInput.ServiceRemoved { Service: var name }:
                changedServices.Add(name);
                break;
            case PlacementInput.EndpointsUpdated { Endpoints.Service: var name }:
                Services.Add(name);
                break;
            case PlacementInput.EndpointsRemoved { Service: var name }:
                Services.Add(name);
                break;
            case PlacementInput.NodeUpdated { Node.Name: var node }:
                Nodes.Add(node);
                break;
            case PlacementInput.NodeRemoved { Node: var node }:
                Nodes.Add(node);
                break;
            case PlacementInput.ConfigurationUpdated or PlacementInput.AnnouncersUpdated:
                NeedsFullReplan = true;
                break;
        }
    }

    /// <summary>Marks every Service that uses one of the addresses.</summary>
    public void Mark(IEnumerable<IpAddress> addresses, ClusterState cluster)
    {
        foreach (var address in addresses)
            Services.UnionWith(cluster.ServicesByAddress.GetValueOrDefault(address, []));
    }

    /// <summary>Resets the set after replanning.</summary>
    public void Clear()
    {
        Services.Clear();
        Nodes.Clear();
        NeedsFullReplan = false;
    }
}
