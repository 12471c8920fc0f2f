using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Placement.Cluster;

namespace Clarion.Commands.Summaries;

/// <summary>
/// Implements <c>clarion nodes</c>, which shows the nodes that can announce load balancer IPs and what they announce. A
/// user without permission to list nodes still sees the nodes that run a speaker.
/// </summary>
internal static class NodesCommand
{
    private static readonly Cell UnknownCell = new("unknown", null);

    private static readonly Column[] Columns =
    [
        new Column("NODE", "name"), new Column("READY", "ready"), new Column("SPEAKER", "speaker"),
        new Column("VERSION", "version"),
        new Column("SERVICES", "services") { IsNumber = true }, new Column("INTERFACES", "interfaces"),
        new Column("STATE", "state"),
    ];

    public static Command Create(Invocation invocation) => new QueryCommand(
        invocation,
        ("nodes", "List nodes with their speaker, announced Services and interfaces.",
            ["clarion nodes", "clarion nodes -o json", "clarion nodes -w"]),
        (session, _, cancellationToken) => Inspector.InspectAsync(
            session,
            async cluster =>
                Report(cluster, await Layer2QueryResult.QueryAllAsync(session, cluster, cancellationToken)),
            cancellationToken));

    public static TableSection CreateTable(ClusterView cluster)
    {
        var serviceCounts = CountServices(cluster);
        var problems = cluster.Health.ClusterFindings.Where(finding => finding.Diagnostic.IsError)
            .ToLookup(finding => finding.Node?.Value);
        var nodesByName = cluster.Nodes.ToDictionary(node => node.Name.Value);
        var names = nodesByName.Keys
            .Concat(cluster.Pods.Where(pod => pod.IsSpeaker).Select(pod => pod.Node).OfType<string>())
            .Distinct().Order(StringComparer.Ordinal);
        return new TableSection("nodes", Columns,
        [
            .. names.Select(name => CreateRow(
                cluster, name, nodesByName.GetValueOrDefault(name), serviceCounts.GetValueOrDefault(new NodeName(name)),
                problems[name].FirstOrDefault())),
        ])
        {
            EmptyText = cluster.Snapshot.Nodes.IsLoaded
                ? "There are no nodes."
                : "Cannot determine the nodes: Nodes and speaker pods could not be read.",
        };
    }

    private static CommandOutcome Report(ClusterView cluster, Layer2QueryResult speakers)
    {
        var hasProblem = cluster.Nodes.Any(node => !node.IsReady)
            || cluster.Pods.Any(pod => pod is { IsSpeaker: true, Node: { } node }
                && cluster.FindSpeaker(node) is not { IsReady: true });
        // A finding about several nodes has no single node, but its subject is one of them.
        var findings = cluster.Health.ClusterFindings
            .Where(finding => finding.Node is not null || finding.Subject.Kind == "Node")
            .Select(finding => cluster.Snapshot.WithNamespace(finding.Diagnostic)).ToList();
        return CommandOutcome.FromDocument(
            new Document(
                CreateTable(cluster), SpeakerTable.CreateAnnouncementsTable(speakers),
                PingTable.Create(speakers),
                WarningsCommand.CreateTable(findings) with { Title = "Warnings" },
                cluster.CreateNotCheckedSection([.. cluster.GetUncheckedHealth(), .. speakers.Errors])),
            hasProblem || findings.Exists(finding => finding.IsError));
    }

    private static Cell[] CreateRow(
        ClusterView cluster, string name, NodeFacts? node, int serviceCount, HealthFinding? problem)
    {
        var speaker = cluster.FindSpeaker(name);
        var snapshot = cluster.Snapshot;
        var interfaces = cluster.Health.Nodes.GetValueOrDefault(new NodeName(name))?.Report?.Host.Interfaces ?? [];
        return
        [
            name,
            CreateReadyCell(cluster, node),
            speaker switch
            {
                null => snapshot.ClarionPods.IsLoaded ? new Cell("none", null) : UnknownCell,
                { NotReadyReason: { } notReadyReason } => ((Cell)notReadyReason).WithTone(Tone.Bad),
                _ => ((Cell)"Ready").WithTone(Tone.Good),
            },
            speaker?.Version,
            snapshot is { Reports.IsLoaded: true, IsComplete: true } ? serviceCount : Cell.None,
            Cell.FromList(interfaces.Where(link => link.UnusableReason is null).Select(link => link.Name)),
            CreateStateCell(cluster, node, speaker, problem),
        ];
    }

    private static Cell CreateReadyCell(ClusterView cluster, NodeFacts? node)
    {
        if (node is not null)
            return ((Cell)node.IsReady).WithTone(node.IsReady ? Tone.Good : Tone.Bad);
        var cell = cluster.Snapshot.Nodes.IsLoaded ? new Cell("deleted", null) : UnknownCell;
        return cell.WithTone(Tone.Warning);
    }

    private static Cell CreateStateCell(
        ClusterView cluster, NodeFacts? node, ComponentPod? speaker, HealthFinding? problem)
    {
        var snapshot = cluster.Snapshot;
        var isNodeUnknown = node is null && !snapshot.Nodes.IsLoaded;
        var isSpeakerUnknown = node is { IsReady: true } && speaker is null && !snapshot.ClarionPods.IsLoaded;
        if (isNodeUnknown || isSpeakerUnknown)
            return UnknownCell;
        var (text, tone) = node switch
        {
            null => ("node deleted: other nodes take over its addresses", Tone.Bad),
            { IsReady: false } => ("node not Ready: other nodes take over its addresses", Tone.Bad),
            _ when cluster.Health.Nodes[node.Name].State == ReportState.NodeDead =>
                ("dead according to the other speakers", Tone.Bad),
            _ when speaker is null => ("no speaker: announces nothing", Tone.Faint),
            _ when !speaker.IsReady => ("speaker not Ready: announces nothing new", Tone.Bad),
            { IsNetworkUnavailable: true } => ("condition NetworkUnavailable: announces nothing", Tone.Bad),
            { IsExcluded: true } => ($"label {Labels.ExcludeFromLoadBalancers}: announces nothing", Tone.Warning),
            { IsOutOfService: true } => ("taint out-of-service: announces nothing", Tone.Warning),
            { IsCordoned: true } => ("cordoned: announces nothing", Tone.Warning),
            _ when problem is not null => ($"degraded: {problem.Code}", Tone.Bad),
            _ => ("available", Tone.Good),
        };
        return ((Cell)text).WithTone(tone);
    }

    /// <summary>Counts the Services that each node announces, without visiting every BGP node per Service.</summary>
    private static Dictionary<NodeName, int> CountServices(ClusterView cluster)
    {
        // The IPs with the same BGP nodes share one array, and the key compares these arrays by reference.
        var groups = cluster.Services.Select(service => service.Health.Addresses).GroupBy(
            addresses => new ValueArray<ImmutableArray<NodeName>>([.. addresses.Select(address => address.BgpNodes)]));
        var counts = new Dictionary<NodeName, int>();
        foreach (var services in groups)
        {
            var bgpNodes = services.Key.SelectMany(nodes => nodes).ToHashSet();
            foreach (var node in bgpNodes)
                counts[node] = counts.GetValueOrDefault(node) + services.Count();
            var owners = services.SelectMany(addresses => addresses.SelectMany(item => item.Layer2Nodes).Distinct());
            foreach (var node in owners.Where(owner => !bgpNodes.Contains(owner)))
                counts[node] = counts.GetValueOrDefault(node) + 1;
        }

        return counts;
    }
}
