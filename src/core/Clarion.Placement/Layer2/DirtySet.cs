using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Layer2;

/// <summary>What has to be planned again after the last inputs. The planner owns it.</summary>
internal sealed class DirtySet
{
    /// <summary>These, with all that share an address with them.</summary>
    public HashSet<ServiceName> Services { get; } = [];

    /// <summary>Whatever may lose or get one of these nodes.</summary>
    public SortedSet<NodeName> Nodes { get; } = [];

    /// <summary>Everything.</summary>
    public bool IsAll { get; set; }

    /// <summary>Takes an input that says something new.</summary>
    /// <param name="input">The input.</param>
    /// <param name="readdressed">Gets the Service that may have other addresses now.</param>
    public void Mark(PlacementInput input, HashSet<ServiceName> readdressed)
    {
        switch (input)
        {
            case PlacementInput.ServiceSeen { Service.Name: var name }:
                readdressed.Add(name);
                break;
            case PlacementInput.ServiceGone { Service: var name }:
                readdressed.Add(name);
                break;
            case PlacementInput.EndpointsSeen { Endpoints.Service: var name }:
                Services.Add(name);
                break;
            case PlacementInput.EndpointsGone { Service: var name }:
                Services.Add(name);
                break;
            case PlacementInput.NodeSeen { Node.Name: var node }:
                Nodes.Add(node);
                break;
            case PlacementInput.NodeGone { Node: var node }:
                Nodes.Add(node);
                break;
            case PlacementInput.ConfigurationSeen or PlacementInput.AnnouncersSeen:
                IsAll = true;
                break;
        }
    }

    /// <summary>Whatever has one of these addresses.</summary>
    public void Mark(IEnumerable<IpAddress> addresses, ClusterState cluster)
    {
        foreach (var address in addresses)
            Services.UnionWith(cluster.Holders.GetValueOrDefault(address, []));
    }

    /// <summary>All of it was planned.</summary>
    public void Clear()
    {
        Services.Clear();
        Nodes.Clear();
        IsAll = false;
    }
}
