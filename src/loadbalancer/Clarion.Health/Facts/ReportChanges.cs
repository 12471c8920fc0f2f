using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Reports;

namespace Clarion.Health.Facts;

/// <summary>Compares two versions of a SpeakerReport.</summary>
internal static class ReportChanges
{
    /// <summary>The limit for listing changed host routes. One forged range can contain 2^128 of them.</summary>
    private const int MaxChangedRoutes = 1024;

    /// <summary>Returns whether the reports are equal apart from their layer 2 entries and host routes.</summary>
    public static bool AreLimitedToAnnouncements(SpeakerReport before, SpeakerReport after) =>
        SerializeWithoutAnnouncements(before).AsSpan().SequenceEqual(SerializeWithoutAnnouncements(after));

    /// <summary>Returns the layer 2 entries that have changed, by IP. A removed entry is null.</summary>
    public static Dictionary<string, Layer2Address?> FindChangedEntries(Layer2Section before, Layer2Section after)
    {
        var previousEntries = new Dictionary<string, Layer2Address>(before.Addresses.Count);
        foreach (var entry in before.Addresses)
            previousEntries[entry.Address] = entry;
        var changes = new Dictionary<string, Layer2Address?>();
        foreach (var entry in after.Addresses)
        {
            if (!previousEntries.Remove(entry.Address, out var previous) || !AreEqual(previous, entry))
                changes[entry.Address] = entry;
        }

        foreach (var address in previousEntries.Keys)
            changes[address] = null;
        return changes;
    }

    /// <summary>
    /// Returns the IPs whose host routes have changed, or null if there are too many. Both sections must have the same
    /// sessions and route groups.
    /// </summary>
    public static List<IpAddress>? FindChangedHostRoutes(BgpSection before, BgpSection after)
    {
        var changed = new List<IpAddress>();
        foreach (var (previous, current) in GetGroups(before).Zip(GetGroups(after)))
        {
            // The ranges of a group do not overlap. After sorting the boundaries of both versions, each pair of
            // boundaries therefore encloses the IPs that only one version contains.
            var boundaries = previous.Prefixes.Concat(current.Prefixes).SelectMany(GetBoundaries).Order().ToList();
            for (var i = 0; i < boundaries.Count; i += 2)
            {
                for (var address = boundaries[i]; address != boundaries[i + 1]; address = GetNext(address))
                {
                    if (changed.Count == MaxChangedRoutes)
                        return null;
                    changed.Add(address);
                }
            }
        }

        return changed;
    }

    private static IEnumerable<BgpRouteGroup> GetGroups(BgpSection section) =>
        section.Sessions.SelectMany(session => session.Routes);

    private static IpAddress[] GetBoundaries(string entry) =>
        ParseHostRoutes(entry) is { } range ? [range.First, GetNext(range.Last)] : [];

    private static IpAddress GetNext(IpAddress address) => address with { Value = unchecked(address.Value + 1) };

    private static IpRange? ParseHostRoutes(string entry) =>
        PrefixList.TryParseEntry(entry, out var first, out var last) && first.Length == first.Network.BitCount
            ? new IpRange(first.Network, last.Network)
            : null;

    private static bool AreEqual(Layer2Address left, Layer2Address right)
    {
        // Records compare lists by reference.
        var withSameLists = left with
        {
            Interfaces = right.Interfaces,
            UnusableInterfaces = right.UnusableInterfaces,
            Conflicts = right.Conflicts,
        };
        return withSameLists == right && left.Interfaces.SequenceEqual(right.Interfaces)
            && left.UnusableInterfaces.SequenceEqual(right.UnusableInterfaces)
            && left.Conflicts.SequenceEqual(right.Conflicts);
    }

    /// <summary>Keeps the families of the host routes and whether any IP is omitted, which node rules use.</summary>
    private static byte[] SerializeWithoutAnnouncements(SpeakerReport report)
    {
        var sessions = report.Bgp.Sessions.Select(session => session with
        {
            OmittedPrefixes = Math.Sign(session.OmittedPrefixes),
            Routes = [.. session.Routes.Select(ReplaceHostRoutesWithFamilies)],
        });
        var omittedAddresses = Math.Sign(report.Layer2.OmittedAddresses);
        var remainder = report with
        {
            Metadata = new ObjectMeta(),
            Layer2 = report.Layer2 with { Addresses = [], OmittedAddresses = omittedAddresses },
            Bgp = report.Bgp with { Sessions = [.. sessions] },
        };
        return JsonSerializer.SerializeToUtf8Bytes(remainder, Kinds.SpeakerReport.Json);
    }

    private static BgpRouteGroup ReplaceHostRoutesWithFamilies(BgpRouteGroup group) => group with
    {
        Prefixes = [.. group.Prefixes.Select(entry => ParseHostRoutes(entry)?.Family.ToString() ?? entry).Distinct()],
    };
}
