using Clarion.Api.Core;
using Clarion.Api.Discovery;

namespace Clarion.Speaker.Gossip;

/// <summary>Determines whether the API server outlives the failure of a node that runs a speaker.</summary>
internal static class ApiServerLocation
{
    private const string ControlPlaneLabel = "node-role.kubernetes.io/control-plane";

    /// <summary>Returns whether an API server runs on a machine other than the given nodes.</summary>
    /// <param name="members">The nodes that run a speaker.</param>
    /// <param name="nodes">All Nodes.</param>
    /// <param name="apiServers">The EndpointSlice <c>default/kubernetes</c>, or null if it does not exist.</param>
    public static bool IsIndependent(IEnumerable<NodeName> members, IEnumerable<Node> nodes, EndpointSlice? apiServers)
    {
        // The label takes precedence, because an API server can advertise an address that its Node does not list.
        var byMembership = nodes.ToLookup(node => members.Contains(new NodeName(node.Metadata.Name)));
        if (byMembership[false].Any(IsControlPlane))
            return true;
        if (byMembership[true].Any(IsControlPlane))
            return false;

        var memberAddresses = IpAddress.ParseDistinct(
            byMembership[true].SelectMany(node => node.Status.Addresses ?? []).Select(entry => entry.Address));
        var serverAddresses = IpAddress.ParseDistinct(
            (apiServers?.Endpoints ?? []).SelectMany(endpoint => endpoint.Addresses ?? []));
        return serverAddresses.IsEmpty || serverAddresses.Except(memberAddresses).Any();
    }

    private static bool IsControlPlane(Node node) => node.Metadata.Labels?.ContainsKey(ControlPlaneLabel) == true;
}
