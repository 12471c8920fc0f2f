using Clarion.Api.Reports;

namespace Clarion.Health.Facts;

/// <summary>The layer 2 entries and the sent routes in the current reports, by IP.</summary>
internal sealed class AnnouncementIndex
{
    private readonly Dictionary<NodeName, SpeakerReport> reports = [];
    private readonly Dictionary<IpAddress, Layer2Owner[]> owners = [];
    private readonly SentRouteIndex routes = new();

    public AnnouncementIndex(ObservedCluster cluster)
    {
        foreach (var (node, report) in cluster.Reporting)
        {
            reports[node.Name] = report;
            routes.Set(node, report.Bgp);
            foreach (var entry in report.Layer2.Addresses)
            {
                if (IpAddress.TryParse(entry.Address, out var address))
                    SetEntry(address, node, entry);
            }
        }
    }

    /// <summary>Replaces the current report of a node, unless more than its announced IPs have changed.</summary>
    /// <returns>The IPs whose announcements have changed, or null if the report was not replaced.</returns>
    public List<IpAddress>? TryUpdate(ObservedNode node, SpeakerReport report)
    {
        if (!reports.TryGetValue(node.Name, out var previous)
            || !ReportChanges.AreLimitedToAnnouncements(previous, report)
            || ReportChanges.FindChangedHostRoutes(previous.Bgp, report.Bgp) is not { } changed)
            return null;

        reports[node.Name] = report;
        routes.Set(node, report.Bgp);
        foreach (var (text, entry) in ReportChanges.FindChangedEntries(previous.Layer2, report.Layer2))
        {
            if (!IpAddress.TryParse(text, out var address))
                continue;
            SetEntry(address, node, entry);
            changed.Add(address);
        }

        return changed;
    }

    /// <summary>Returns the facts of each IP of the Services, which must be sorted by name.</summary>
    public IEnumerable<AddressFacts> GetAddresses(IEnumerable<ObservedService> services)
    {
        var servicesByAddress = (
            from service in services
            from address in service.Request.AssignedAddresses
            select (Address: address, Service: service)).ToLookup(entry => entry.Address, entry => entry.Service);
        var routesByAddress = routes.Find(servicesByAddress.Select(users => users.Key));
        return
            from users in servicesByAddress
            let sent = routesByAddress[users.Key]
            select new AddressFacts(
                users.Key, [.. users], owners.GetValueOrDefault(users.Key, []), sent.Routes, sent.Nodes);
    }

    /// <param name="entry">The node's entry for the IP, or null to remove it.</param>
    private void SetEntry(IpAddress address, ObservedNode node, Layer2Address? entry)
    {
        var updated = Array.FindAll(owners.GetValueOrDefault(address, []), owner => owner.Node.Name != node.Name);
        if (entry is not null)
            updated = [.. updated.Append(new Layer2Owner(node, entry)).OrderBy(owner => owner.Node.Name)];
        if (updated.Length > 0)
            owners[address] = updated;
        else
            owners.Remove(address);
    }
}
