using Clarion.Api.Reports;
using Clarion.Ipam;
using Clarion.Ipam.Network;
using Clarion.Model.Hosts;

namespace Clarion.Inputs;

/// <summary>Converts a speaker's report to an allocator event, for the controller and for dry runs.</summary>
public static class NodeNetworkReader
{
    public static NodeNetworkChanged Read(SpeakerReport report)
    {
        var node = new NodeName(report.Metadata.Name);
        return new NodeNetworkChanged(node, new NodeNetwork
        {
            Hosts = [.. HostAddressReader.ReadReport(report)],
            Announced =
            [
                .. ReadAddresses(report.Layer2, IsAnnounced).Select(address => new IpRange(address, address)),
                .. ReadSentRoutes(report.Bgp),
            ],
            Conflicts = [.. ReadAddresses(report.Layer2, IsBlocked)],
        });
    }

    /// <summary>
    /// Returns whether a host outside the cluster used the address first. The node may still reply on another
    /// interface, where it cannot see that host.
    /// </summary>
    private static bool IsBlocked(Layer2Address entry) =>
        entry.Conflicts.Any(conflict => !conflict.IsNode && !conflict.IsDefended);

    private static bool IsAnnounced(Layer2Address entry) => entry.Interfaces.Count > 0 && !IsBlocked(entry);

    private static IEnumerable<IpAddress> ReadAddresses(Layer2Section section, Func<Layer2Address, bool> filter)
    {
        foreach (var entry in section.Addresses.Where(filter))
        {
            if (IpAddress.TryParse(entry.Address, out var address))
                yield return address;
        }
    }

    private static IEnumerable<IpRange> ReadSentRoutes(BgpSection section)
    {
        var entries = section.Sessions.SelectMany(session => session.Routes).SelectMany(group => group.Prefixes);
        foreach (var entry in entries.Distinct())
        {
            if (PrefixList.TryParseEntry(entry, out var first, out var last))
                yield return new IpRange(first.Network, last.Last);
        }
    }
}
