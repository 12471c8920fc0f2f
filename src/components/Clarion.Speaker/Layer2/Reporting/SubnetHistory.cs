using Clarion.Api.Reports;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Keeps the subnets of an interface in the report while the interface has no carrier. NetworkManager and
/// systemd-networkd remove the addresses of such an interface, and its pools would then look like routed pools.
/// </summary>
internal sealed class SubnetHistory
{
    /// <summary>The last known subnets of each IP family, for the interfaces of the previous section.</summary>
    private Dictionary<string, List<Prefix>> subnetsByInterface = [];

    /// <summary>Adds the lost subnets of each interface without a carrier to its on-link prefixes.</summary>
    public HostSection AddLostSubnets(HostSection section)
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

        return section with { Interfaces = interfaces };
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
