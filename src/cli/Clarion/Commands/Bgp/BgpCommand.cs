using Clarion.Api.Views;
using Clarion.Commands.Summaries;
using Clarion.Health;
using Clarion.Health.General;

namespace Clarion.Commands.Bgp;

/// <summary>Implements <c>clarion bgp</c>, which shows BGP sessions and advertised routes.</summary>
internal static class BgpCommand
{
    /// <summary>The request that fetches a speaker's BGP state.</summary>
    public static readonly SpeakerQuery<BgpView> Query = new(BgpView.Path, ViewJson.Default.BgpView);

    private static readonly Column[] SessionColumns =
    [
        new Column("NODE", "node"), new Column("PEER", "peer"), new Column("ADDRESS", "address"),
        new Column("AS", "asn") { IsNumber = true },
        new Column("STATE", "state"), new Column("SINCE", "since"),
        new Column("ROUTES", "routesSent") { IsNumber = true },
        new Column("BFD", "bfd"), new Column("LAST ERROR", "lastError"),
    ];

    public static Command Create(Invocation invocation) => new DocumentedCommand(
        "bgp", "Inspect BGP sessions and advertised routes.", "clarion bgp sessions")
    {
        new QueryCommand(
            invocation,
            ("sessions", "List the BGP sessions of all nodes with their state, route count and last error.",
                ["clarion bgp sessions", "clarion bgp sessions -o json", "clarion bgp sessions -w"]),
            (session, _, cancellationToken) => Inspector.InspectAsync(
                session,
                async cluster =>
                {
                    var (views, queryErrors) = await QueryAllSpeakersAsync(session, cluster, cancellationToken);
                    return ReportSessions(cluster, views, queryErrors);
                },
                cancellationToken)),
        BgpNeighborsCommand.Create(invocation),
        BgpRoutesCommand.Create(invocation),
    };

    /// <summary>
    /// Queries all speakers for their BGP state. Skips the queries if the cluster is known to have no BGP peers.
    /// </summary>
    public static Task<(IReadOnlyList<BgpView> Responses, IReadOnlyList<string> Errors)> QueryAllSpeakersAsync(
        ClusterSession session, ClusterView cluster, CancellationToken cancellationToken) => Query.QueryAsync(
            session,
            cluster.Snapshot.BgpPeers.IsLoaded && cluster.Configuration.Peers.IsEmpty ? [] : cluster.Speakers,
            cancellationToken);

    /// <summary>
    /// Builds the output of <c>clarion bgp sessions</c>. A session counts as a problem if it is down, or if the health
    /// verdict has a problem with it, such as BFD that never came up.
    /// </summary>
    /// <param name="queryErrors">One message for each speaker that could not be queried.</param>
    public static CommandOutcome ReportSessions(
        ClusterView cluster, IReadOnlyList<BgpView> speakers, IReadOnlyList<string> queryErrors)
    {
        var sessions = speakers.SelectMany(view => view.Sessions, (view, session) => (view.Node, Session: session))
            .ToList();
        var table = new TableSection("sessions", SessionColumns,
        [
            .. from entry in sessions
               let session = entry.Session
               let isUp = session.IsUp
               select new Cell[]
               {
                   entry.Node, session.Peer, session.Address, session.Remote?.Asn is { } asn ? (Cell)asn : Cell.None,
                   ((Cell)session.State).WithTone(isUp ? Tone.Good : Tone.Bad),
                   Cell.FromAge(session.Since, cluster.Snapshot.Timestamp), session.RoutesSent, session.Bfd,
                   isUp ? session.Warning : session.LastError,
               },
        ])
        {
            IdentityColumnCount = 2,
            EmptyText = queryErrors.Count > 0 ? null : ExplainNoSessions(cluster),
        };
        // The table already shows the sessions that are down.
        var problems = cluster.Health.ClusterFindings
            .Where(finding => finding is { Rank: CauseRank.Session, Diagnostic.IsError: true })
            .Where(finding => finding.Code != nameof(HealthReason.SessionDown))
            .Select(finding => cluster.Snapshot.WithNamespace(finding.Diagnostic)).ToList();
        return CommandOutcome.FromDocument(
            new Document(
                table, WarningsCommand.CreateTable(problems) with { Title = "Warnings" },
                cluster.CreateNotCheckedSection(queryErrors)),
            problems.Count > 0 || sessions.Exists(entry => !entry.Session.IsUp));
    }

    /// <summary>Returns the message that explains why there are no BGP sessions.</summary>
    public static string ExplainNoSessions(ClusterView cluster) =>
        cluster.Configuration.Peers.IsEmpty ? "There are no BGPPeers." : "No BGPPeer selects a node.";
}
