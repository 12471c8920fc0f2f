using Clarion.Commands.Layer2;
using Clarion.Placement.Layer2;

namespace Clarion.Commands.Plan;

/// <summary>
/// Implements <c>clarion plan</c>, which previews the effect of a change without modifying the cluster.
/// </summary>
internal static class PlanCommand
{
    public static Command Create(Invocation invocation) => new DocumentedCommand(
        "plan", "Preview the effect of a change without applying it (dry run).",
        "clarion plan drain n1", "clarion plan rebalance", "clarion plan apply pools.yaml")
    {
        PlanApplyCommand.Create(invocation),
        CreateDrain(invocation),
        new QueryCommand(
            invocation,
            ("rebalance", "Show the fewest moves that would balance layer 2 Services across the nodes.",
                ["clarion plan rebalance", "clarion plan rebalance -o json"]),
            (session, _, cancellationToken) => Inspector.InspectAsync(session, ReportRebalance, cancellationToken))
        {
            Details =
            [
                "There is no automatic failback: a Service stays on its node until that node fails, so a recovered "
                + "node announces nothing until new Services are created. Speakers that run with --l2-rebalance make "
                + "these moves automatically.",
            ],
        },
    };

    private static QueryCommand CreateDrain(Invocation invocation)
    {
        var node = new Argument<string>("node") { HelpName = "NODE", Description = "Name of the node." };
        var command = new QueryCommand(
            invocation,
            ("drain", "Show where the IPs of a node would move, and which IPs no node could take over.",
                ["clarion plan drain n1", "clarion plan drain n1 -o json"]),
            (session, parsed, cancellationToken) => Inspector.InspectAsync(
                session, dryRun => ReportDrain(dryRun, parsed.GetRequiredValue(node)), cancellationToken));
        command.Add(node);
        return command;
    }

    private static CommandOutcome ReportDrain(DryRun dryRun, string name)
    {
        if (dryRun.Snapshot.Nodes.IsLoaded && !dryRun.Nodes.Any(candidate => candidate.Name.Value == name))
        {
            return CommandOutcome.Failed(
                $"Node \"{name}\" not found. Run \"clarion nodes\" to list the nodes.", ExitCode.ProblemFound);
        }
        var node = new NodeName(name);
        var plan = new DrainPlan(dryRun, node);
        var drainedPlan = plan.Planner;
        var hasRoutes = dryRun.Services.Any(service => service.BgpNodes.Contains(name));
        var emptyText = hasRoutes
            ? $"Node {name} has no layer 2 IPs. Its BGP routes would be withdrawn."
            : $"Node {name} announces nothing.";
        var loads = drainedPlan.ClusterState.Candidates.Add(node)
            .Select(candidate => (candidate.Value, dryRun.Planner.GetLoad(candidate), drainedPlan.GetLoad(candidate)));
        return CommandOutcome.FromDocument(
            new Document(
                new TableSection(
                    "moves",
                    [.. GroupCells.IdentityColumns, new Column("TO", "to"), new Column("REASON", "reason")],
                    [
                        .. plan.Moves.Select(group => (Cell[])
                        [
                            .. GroupCells.CreateIdentityCells(group), GroupCells.CreateOwnerCell(group),
                            group.Owner is null ? GroupCells.CreateReasonCell(group) : Cell.None,
                        ]),
                    ])
                {
                    IdentityColumnCount = 2,
                    EmptyText = dryRun.Snapshot.CanComputePlacement ? emptyText : null,
                },
                plan.CreateStrandedTable(),
                GroupCells.CreateLoadTable(dryRun.Snapshot.CanComputePlacement ? loads : []),
                dryRun.CreateNotCheckedSection(dryRun.Health.Unchecked)),
            hasProblem: plan.StrandedAddresses.Count > 0 || plan.IsIncomplete);
    }

    private static CommandOutcome ReportRebalance(DryRun dryRun)
    {
        var moves = Rebalancing.GetMoves(dryRun.Groups).ToList();
        var loads = dryRun.Planner.ClusterState.Candidates.Select(node => (
            node.Value, dryRun.Planner.GetLoad(node),
            dryRun.Planner.GetLoad(node) + moves.Where(move => move.To == node).Sum(move => move.Group.Load)
                - moves.Where(move => move.From == node).Sum(move => move.Group.Load)));
        return CommandOutcome.FromDocument(
            new Document(
                new TableSection(
                    "moves",
                    [.. GroupCells.IdentityColumns, new Column("FROM", "from"), new Column("TO", "to")],
                    [
                        .. moves.Select(move => (Cell[])
                        [
                            .. GroupCells.CreateIdentityCells(move.Group), move.From.Value, move.To.Value,
                        ]),
                    ])
                {
                    IdentityColumnCount = 2,
                    EmptyText = dryRun.Snapshot.CanComputePlacement ? "No move would improve the balance." : null,
                },
                GroupCells.CreateLoadTable(loads),
                dryRun.CreateNotCheckedSection()),
            hasProblem: false);
    }
}
