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
            async dryRun => Report(dryRun, await Layer2QueryResult.QueryAllAsync(session, dryRun, cancellationToken)),
            cancellationToken));

    public static TableSection CreateTable(DryRun dryRun)
    {
        var serviceCounts = CountServices(dryRun);
        var problems = dryRun.Health.ClusterFindings.Where(finding => finding.Diagnostic.IsError)
            .ToLookup(finding => finding.Node?.Value);
        var nodesByName = dryRun.Nodes.ToDictionary(node => node.Name.Value);
        var names = nodesByName.Keys
            .Concat(dryRun.Pods.Where(pod => pod.IsSpeaker).Select(pod => pod.Node).OfType<string>())
            .Distinct().Order(StringComparer.Ordinal);
        return new TableSection("nodes", Columns,
        [
            .. names.Select(name => CreateRow(
                dryRun, name, nodesByName.GetValueOrDefault(name), serviceCounts.GetValueOrDefault(new NodeName(name)),
                problems[name].FirstOrDefault())),
        ])
        {
            EmptyText = dryRun.Snapshot.Nodes.IsLoaded
                ? "There are no nodes."
                : "Cannot determine the nodes: Nodes and speaker pods could not be read.",
        };
    }

    private static CommandOutcome Report(DryRun dryRun, Layer2QueryResult speakers)
    {
        var hasProblem = dryRun.Nodes.Any(node => !node.IsReady)
            || dryRun.Pods.Any(pod => pod is { IsSpeaker: true, Node: { } node }
                && dryRun.FindSpeaker(node) is not { IsReady: true });
        // A finding about several nodes has no single node, but its subject is one of them.
        var findings = dryRun.Health.ClusterFindings
            .Where(finding => finding.Node is not null || finding.Subject.Kind == "Node")
            .Select(finding => dryRun.Snapshot.WithNamespace(finding.Diagnostic)).ToList();
        return CommandOutcome.FromDocument(
            new Document(
                CreateTable(dryRun), SpeakerTable.CreateAnnouncementsTable(speakers),
                PingTable.Create(speakers),
                WarningsCommand.CreateTable(findings) with { Title = "Warnings" },
                dryRun.CreateNotCheckedSection([.. dryRun.GetUncheckedHealth(), .. speakers.Errors])),
            hasProblem || findings.Exists(finding => finding.IsError));
    }

    private static Cell[] CreateRow(
        DryRun dryRun, string name, NodeFacts? node, int serviceCount, HealthFinding? problem)
    {
        var speaker = dryRun.FindSpeaker(name);
        var snapshot = dryRun.Snapshot;
        var interfaces = dryRun.Health.Nodes.GetValueOrDefault(new NodeName(name))?.Report?.Host.Interfaces ?? [];
        return
        [
            name,
            CreateReadyCell(dryRun, node),
            speaker switch
            {
                null => snapshot.ClarionPods.IsLoaded ? new Cell("none", null) : UnknownCell,
                { NotReadyReason: { } notReadyReason } => ((Cell)notReadyReason).WithTone(Tone.Bad),
                _ => ((Cell)"Ready").WithTone(Tone.Good),
            },
            speaker?.Version,
            snapshot is { Reports.IsLoaded: true, CanComputePlacement: true } ? serviceCount : Cell.None,
            Cell.FromList(interfaces.Where(link => link.UnusableReason is null).Select(link => link.Name)),
            CreateStateCell(dryRun, node, speaker, problem),
        ];
    }

    private static Cell CreateReadyCell(DryRun dryRun, NodeFacts? node)
    {
        if (node is not null)
            return ((Cell)node.IsReady).WithTone(node.IsReady ? Tone.Good : Tone.Bad);
        var cell = dryRun.Snapshot.Nodes.IsLoaded ? new Cell("deleted", null) : UnknownCell;
        return cell.WithTone(Tone.Warning);
    }

    private static Cell CreateStateCell(DryRun dryRun, NodeFacts? node, ComponentPod? speaker, HealthFinding? problem)
    {
        var snapshot = dryRun.Snapshot;
        var isNodeUnknown = node is null && !snapshot.Nodes.IsLoaded;
        var isSpeakerUnknown = node is { IsReady: true } && speaker is null && !snapshot.ClarionPods.IsLoaded;
        if (isNodeUnknown || isSpeakerUnknown)
            return UnknownCell;
        var (text, tone) = node switch
        {
            null => ("node deleted: other nodes take over its addresses", Tone.Bad),
            { IsReady: false } => ("node not Ready: other nodes take over its addresses", Tone.Bad),
            _ when dryRun.Health.Nodes[node.Name].State == ReportState.NodeDead =>
                ("dead according to the other speakers", Tone.Bad),
            _ when speaker is null => ("no speaker: announces nothing", Tone.Faint),
            _ when !IsSpeakerReady(dryRun, node, speaker) => ("speaker not Ready: announces nothing new", Tone.Bad),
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
    private static Dictionary<NodeName, int> CountServices(DryRun dryRun)
    {
        // The IPs with the same BGP nodes share one array, and the key compares these arrays by reference.
        var groups = dryRun.Services.Select(service => service.Health.Addresses).GroupBy(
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

    private static bool IsSpeakerReady(DryRun dryRun, NodeFacts node, ComponentPod speaker) =>
        dryRun.Snapshot.CanComputePlacement ? dryRun.ReadyNodes.Contains(node.Name) : speaker.IsReady;
}
