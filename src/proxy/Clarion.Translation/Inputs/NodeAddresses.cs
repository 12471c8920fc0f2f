using Clarion.Api.Core;

namespace Clarion.Translation.Inputs;

/// <summary>Finds the source addresses that a node can give to connections that it opens or forwards.</summary>
public static class NodeAddresses
{
    /// <summary>Returns host prefixes, without duplicates and in a stable order.</summary>
    public static ValueArray<Prefix> Find(params IEnumerable<Node?> nodes)
    {
        var addresses = nodes.OfType<Node>().SelectMany(Find).Distinct().Order();
        return [.. addresses.Select(address => Prefix.Create(address, address.BitCount))];
    }

    /// <summary>Network plugins give the first two addresses of a pod range to the node's tunnel and bridge.</summary>
    private static IEnumerable<IpAddress> Find(Node node)
    {
        foreach (var address in IpAddress.ParseDistinct((node.Status.Addresses ?? []).Select(entry => entry.Address)))
            yield return address;
        foreach (var text in node.Spec.PodCIDRs ?? [])
        {
            if (!Prefix.TryParse(text, out var pods))
                continue;
            yield return pods.Network;
            yield return pods.Network with { Value = pods.Network.Value | 1 };
        }
    }
}
