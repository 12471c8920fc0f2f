using Clarion.Api.Reports;
using Clarion.Flows.Planning;
using Clarion.Health.Facts;

namespace Clarion.Health.Flows;

/// <summary>Derives from the announcements on which interfaces the clients of an IP reach the nodes.</summary>
internal static class ClientInterfaces
{
    /// <summary>Finds a node that attracts the clients of an IP to an interface that its flow rules ignore.</summary>
    public static (NodeName Node, string Interface)? FindUnlisted(AddressFacts address)
    {
        var candidates = address.Owners
            .Select(owner => (owner.Node, Interfaces: GetLayer2Interfaces(address.Address, owner)))
            .Concat(address.Routes.Select(route => (route.Node, Interfaces: GetBgpInterfaces(route))));
        foreach (var (node, interfaces) in candidates)
        {
            if (node.Report?.StableFlows is { Reason: nameof(FlowReason.Stable) } section
                && interfaces.Count > 0 && !interfaces.Exists(section.Interfaces.Contains))
                return (node.Name, interfaces[0]);
        }

        return null;
    }

    /// <summary>Returns the interfaces in the IP's subnet or, if there is none, all that reply for the IP.</summary>
    public static List<string> GetLayer2Interfaces(IpAddress address, Layer2Owner owner)
    {
        var inSubnet = GetInterfaces(owner.Node)
            .Where(link => owner.Entry.Interfaces.Contains(link.Name))
            .Where(link => link.Addresses.Any(
                text => Prefix.TryParse(text, out var subnet) && subnet.Contains(address)))
            .Select(link => link.Name).ToList();
        return inSubnet.Count > 0 ? inSubnet : [.. owner.Entry.Interfaces];
    }

    /// <summary>Returns the interface of an unnumbered session, or the interface that has the next hop.</summary>
    private static List<string> GetBgpInterfaces(SentRoute route)
    {
        var nextHop = $"{route.Attributes.NextHop}/";
        return
        [
            .. from link in GetInterfaces(route.Node)
               where link.Name == route.Session.Address
                   || (link.UnusableReason is null
                       && link.Addresses.Any(text => text.StartsWith(nextHop, StringComparison.Ordinal)))
               select link.Name,
        ];
    }

    private static IReadOnlyList<HostInterface> GetInterfaces(ObservedNode node) => node.Report?.Host.Interfaces ?? [];
}
