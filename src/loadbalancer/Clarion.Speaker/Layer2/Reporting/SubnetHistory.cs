using Clarion.Api.Reports;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Keeps the subnets that a node has lost in its report, because their pools would otherwise look like routed pools.
/// NetworkManager and systemd-networkd remove the addresses of an interface without a carrier. An address also
/// disappears when its DHCP lease expires or its interface is deleted.
/// </summary>
internal sealed class SubnetHistory
{
    private const int MaxLostSubnets = 32;

    /// <summary>The last known subnets of each IP family, for the interfaces of the previous section.</summary>
    private Dictionary<string, List<Prefix>> subnetsByInterface = [];

    /// <summary>The subnets of the previous section, including its lost subnets.</summary>
    private List<Prefix> knownSubnets = [];

    private IEnumerable<IpAddress> previouslyAnnounced = [];

    /// <summary>Returns the section with the subnets that the node or one of its interfaces has lost.</summary>
    /// <param name="announced">An immutable sequence of the load balancer IPs that this node announces.</param>
    public HostSection AddLostSubnets(HostSection section, IEnumerable<IpAddress> announced)
    {
        var interfaces = KeepSubnetsWithoutCarrier(section);
        var current = interfaces.SelectMany(ParseSubnets).Where(subnet => subnet.Length < subnet.Network.BitCount)
            .ToList();
        // An IP that is new since the previous section may have been assigned after the subnet was removed on purpose.
        var keptIps = announced.Intersect(previouslyAnnounced);
        previouslyAnnounced = announced;
        var lost = knownSubnets.Except(current)
            .Where(subnet => keptIps.Any(ip => subnet.Contains(ip) && !current.Exists(other => other.Contains(ip))))
            .Take(MaxLostSubnets).ToList();
        knownSubnets = [.. lost, .. current];
        return section with { Interfaces = interfaces, LostSubnets = [.. lost.Select(subnet => subnet.ToString())] };
    }

    /// <summary>Adds the lost subnets of each interface without a carrier to its on-link prefixes.</summary>
    private List<HostInterface> KeepSubnetsWithoutCarrier(HostSection section)
    {
        var previous = subnetsByInterface;
        subnetsByInterface = [];
        var interfaces = new List<HostInterface>();
        foreach (var item in section.Interfaces)
        {
            var current = ParseSubnets(item).ToList();
            var lost = (previous.GetValueOrDefault(item.Name) ?? [])
                .FindAll(old => !current.Exists(subnet => subnet.Network.Family == old.Network.Family));
            subnetsByInterface[item.Name] = [.. current, .. lost];
            var prefixes = item.OnLinkPrefixes.Union(lost.Select(subnet => subnet.ToString()));
            interfaces.Add(item.HasCarrier ? item : item with { OnLinkPrefixes = [.. prefixes] });
        }

        return interfaces;
    }

    private static IEnumerable<Prefix> ParseSubnets(HostInterface item)
    {
        foreach (var text in item.Addresses.Concat(item.OnLinkPrefixes))
        {
            if (Prefix.TryParse(text, out var subnet))
                yield return subnet;
        }
    }
}
