using Clarion.Api.Views;
using Clarion.Commands.Decisions;
using Clarion.Model.Advertisements;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Bgp;

/// <summary>
/// Builds the report sections that show which nodes advertise a Service over BGP, to which peers, and why other nodes
/// do not.
/// </summary>
internal static class BgpSections
{
    /// <summary>Filters the speakers' responses to the sessions that advertise the Service.</summary>
    public static IReadOnlyList<BgpView> FilterSessions(
        ClusterView cluster, ServiceView service, IReadOnlyList<BgpView> speakers)
    {
        var rules = GetApplicableRules(cluster, service);
        return
        [
            .. speakers.Select(view => view with
            {
                Sessions = [.. view.Sessions.Where(session => rules.Exists(rule => rule.SelectsPeer(session.Peer)))],
            }),
        ];
    }

    /// <param name="speakers">The speakers' responses, filtered to the sessions that advertise the Service.</param>
    public static TableSection CreateNodesTable(
        ClusterView cluster, ServiceView service, IReadOnlyList<BgpView> speakers)
    {
        Column[] columns =
        [
            new Column("NODE", "node"), new Column("REASON", "reason"), new Column("SESSIONS", "sessions"),
            new Column("EXPLANATION", "explanation"),
        ];
        var rules = GetApplicableRules(cluster, service);
        var peers = cluster.Configuration.Peers.Select(peer => peer.Name)
            .Where(name => rules.Exists(rule => rule.SelectsPeer(name))).ToList();
        // If the table is cut off, the nodes with a problem come first.
        var isCutOff = cluster.Nodes.Count > TableSection.NodeLimit.Rows;
        var rows =
            from verdict in cluster.ExplainRoutes(service.Name)?.Nodes ?? []
            let role = NodeRole.ForBgp(service, cluster.Health.Nodes[verdict.Node], verdict.Reason, peers)
            orderby isCutOff && role.Tone == Tone.Bad descending
            select new Cell[]
            {
                verdict.Node.Value, role.CreateCodeCell(),
                Cell.FromList(DescribeSessions(verdict.Node)),
                role.CreateExplanationCell(cluster.Snapshot),
            };
        return new TableSection("bgpNodes", columns, [.. rows]) { Title = "BGP", Limit = TableSection.NodeLimit };

        // In a large cluster, only some speakers are queried. The reports cover the others.
        IEnumerable<string> DescribeSessions(NodeName node)
        {
            if (speakers.FirstOrDefault(view => view.Node == node.Value) is { } speaker)
                return speaker.Sessions.Select(session => $"{session.Peer} {session.State}");
            var report = isCutOff ? cluster.Health.Nodes[node].Report : null;
            return (report?.Bgp.Sessions ?? [])
                .Where(session => peers.Contains(session.Peer)).Select(session => $"{session.Peer} {session.State}");
        }
    }

    /// <summary>Creates the table of the Service's routes with their communities, preferences and peers.</summary>
    public static TableSection CreateRoutesTable(ClusterView cluster, ServiceView service)
    {
        var prefixes = service.Request.AssignedAddresses.Select(address => Prefix.Create(address, address.BitCount));
        return BgpRoutesCommand.CreateTable(cluster, [.. prefixes]) with { Title = "BGP routes" };
    }

    /// <summary>
    /// Creates a hint about a common router misconfiguration that nodes cannot detect: without ECMP (multipath), the
    /// router installs only one next hop.
    /// </summary>
    /// <returns>An empty section unless several nodes advertise one of the Services.</returns>
    public static TextSection CreateMultipathHint(params IEnumerable<ServiceView> services)
    {
        var hints =
            from service in services
            where service.BgpNodes.Count > 1
            let address = service.Request.AssignedAddresses[0]
            let command = $"show {(address.Family == IpFamily.IPv4 ? "ip" : "ipv6")} route {address}"
            select (Cell)("If traffic arrives at only one node, enable ECMP (multipath) on the router. Its output of "
                + $"'{command}' must list several next hops.");
        return new TextSection("multipath", [.. hints.Take(1)]) { IsHumanReadableOnly = true };
    }

    public static TableSection CreateAdvertisementsTable(ClusterView cluster, ServiceView service) =>
        DecisionSections.CreateAdvertisementsTable(
            "bgpAdvertisements", "BGPAdvertisement", cluster.ExplainRoutes(service.Name)?.Advertisements ?? []);

    private static List<BgpRule> GetApplicableRules(ClusterView cluster, ServiceView service)
    {
        var names = (cluster.ExplainRoutes(service.Name)?.Advertisements ?? [])
            .Where(verdict => verdict.Reason == AdvertisementReason.Applies)
            .Select(verdict => verdict.Advertisement).ToHashSet();
        return [.. cluster.Configuration.BgpRules.Where(rule => names.Contains(rule.Name))];
    }
}
