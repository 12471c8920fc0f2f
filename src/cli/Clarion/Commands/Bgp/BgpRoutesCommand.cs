using Clarion.Health;

namespace Clarion.Commands.Bgp;

/// <summary>
/// Implements <c>clarion bgp routes</c>, which shows the routes that the speakers report having sent, or explains why
/// a Service has none.
/// </summary>
internal static class BgpRoutesCommand
{
    private static readonly Column[] Columns =
    [
        new Column("PREFIX", "prefix"), new Column("SERVICES", "services"), new Column("NODES", "nodes"),
        new Column("PEERS", "peers"), new Column("NEXT HOPS", "nextHops"),
        new Column("COMMUNITIES", "communities"), new Column("LOCAL PREF", "localPref") { IsNumber = true },
        new Column("PREPENDED", "asPathPrepend") { IsNumber = true }, new Column("MED", "med") { IsNumber = true },
        new Column("WEIGHT", "weight") { IsNumber = true },
    ];

    public static Command Create(Invocation invocation)
    {
        var prefix = new Argument<string?>("prefix")
        {
            HelpName = "PREFIX",
            Description = "Show only the routes for this IP address or CIDR. Default: all routes.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        prefix.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && ParsePrefix(text) is null)
                result.AddError($"Invalid prefix \"{text}\". Use an IP address or a CIDR such as 192.0.2.0/24.");
        });
        var command = new QueryCommand(
            invocation,
            ("routes", "List advertised prefixes with their Services, nodes and peers.",
                ["clarion bgp routes", "clarion bgp routes 192.0.2.10", "clarion bgp routes -o json"]),
            (session, parsed, cancellationToken) => Inspector.InspectAsync(
                session, cluster => Report(cluster, ParsePrefix(parsed.GetValue(prefix))), cancellationToken));
        command.Add(prefix);
        return command;
    }

    /// <summary>
    /// Creates the table of sent routes, with one row for each combination of prefix and path attributes.
    /// </summary>
    /// <param name="filters">Includes only routes that overlap one of these prefixes. Null includes all routes.</param>
    public static TableSection CreateTable(ClusterView cluster, IReadOnlyList<Prefix>? filters)
    {
        var routes = ReportedRoute.ReadAll(cluster.Health.Nodes.Values, filters);
        var rows =
            from route in routes
            group route by (route.Prefix, route.Attributes) into sameRoutes
            orderby sameRoutes.Key.Prefix.Network, sameRoutes.Key.Prefix.Length, sameRoutes.Key.Attributes.ToString()
            select CreateRow(sameRoutes.Key.Prefix, sameRoutes.Key.Attributes, [.. sameRoutes], cluster.Health);
        return new TableSection("routes", Columns, [.. rows]);
    }

    private static CommandOutcome Report(ClusterView cluster, Prefix? filter)
    {
        var matchingServices = cluster.Services
            .Where(service => filter is not { } prefix || service.Request.AssignedAddresses.Any(prefix.Contains))
            .ToList();
        var table = CreateTable(cluster, filter is { } filterPrefix ? [filterPrefix] : null);
        var unadvertisedService = filter is not null && table.Rows.Count == 0
            ? matchingServices.FirstOrDefault()
            : null;
        table = table with { EmptyText = ExplainNoRoutes(cluster, filter, unadvertisedService) };
        Section[] explanation = unadvertisedService is null
            ? [BgpSections.CreateMultipathHint(matchingServices)]
            : [BgpSections.CreateNodesTable(cluster, unadvertisedService, []),
                BgpSections.CreateAdvertisementsTable(cluster, unadvertisedService)];
        return CommandOutcome.FromDocument(
            new Document([table, .. explanation.Select(section => section with { IsHumanReadableOnly = true }),
                cluster.CreateNotCheckedSection(
                    [.. cluster.Health.Unchecked, .. ReportedRoute.DescribeOmissions(cluster.Health.Nodes.Values)])]),
            hasProblem: false);
    }

    private static string? ExplainNoRoutes(ClusterView cluster, Prefix? filter, ServiceView? unadvertisedService)
    {
        if (!cluster.Snapshot.IsComplete || !cluster.Snapshot.Reports.IsLoaded)
            return null;
        if (filter is not null && unadvertisedService is null)
            return $"No Service has an address in {filter}.";

        var message = unadvertisedService is null
            ? "No Service is advertised over BGP."
            : $"Service {unadvertisedService.Name} is not advertised over BGP.";
        if (cluster.Configuration.BgpRules.IsEmpty)
            return $"{message} There are no BGPAdvertisements.";
        if (cluster.Configuration.Peers.IsEmpty)
            return $"{message} There are no BGPPeers.";
        return message;
    }

    /// <summary>Parses a CIDR, or an IP address as a host prefix. Returns null if the text is neither.</summary>
    private static Prefix? ParsePrefix(string? text)
    {
        if (IpAddress.TryParse(text, out var address))
            return Prefix.Create(address, address.BitCount);
        return Prefix.TryParse(text, out var prefix) ? prefix : null;
    }

    private static Cell[] CreateRow(
        Prefix prefix, SentAttributes attributes, List<ReportedRoute> routes, ClusterHealth health)
    {
        var addresses = health.Addresses.Values.Where(verdict => prefix.Contains(verdict.Address));
        if (prefix.Length == prefix.Network.BitCount)
            addresses = health.Addresses.TryGetValue(prefix.Network, out var only) ? [only] : [];
        return
        [
            prefix.ToString(),
            ListDistinct(addresses.SelectMany(verdict => verdict.Services).Select(service => service.ToString())),
            ListDistinct(routes.Select(route => route.Node.Value)),
            ListDistinct(routes.Select(route => route.Peer)),
            ListDistinct(routes.Select(route => route.NextHop)),
            attributes.Communities, ToCell(attributes.LocalPref), attributes.PrependCount, ToCell(attributes.Med),
            ToCell(attributes.Weight),
        ];
    }

    private static Cell ListDistinct(IEnumerable<string> values) =>
        Cell.FromList(values.Distinct().Order(StringComparer.Ordinal));

    private static Cell ToCell(long? number) => number is { } value ? value : Cell.None;
}
