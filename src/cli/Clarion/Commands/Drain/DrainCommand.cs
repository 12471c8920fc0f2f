using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Drain;

/// <summary>
/// Implements <c>clarion drain</c>, which moves all load balancer IPs off a node before maintenance, and <c>clarion
/// undrain</c>, which allows the node to announce them again.
/// </summary>
internal static class DrainCommand
{
    /// <summary>
    /// How long to wait for the handover. This leaves a wide margin: other nodes take over within 1s, and the default
    /// BGP drain delay is 2s.
    /// </summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Create(Invocation invocation)
    {
        var force = new Setting<bool>(
            "--force", null, "Drain the node even if no other node can serve one of its IPs.", false,
            OptionParsers.ParseFlag);
        var command = Create(
            invocation,
            ("drain", "Move all load balancer IPs off a node and wait for the handover.", ["clarion drain n1"]),
            (session, node, parsed, cancellationToken) => Inspector.InspectAsync(
                session, cluster => DrainAsync(session, cluster, node, parsed.GetValue(force), cancellationToken),
                cancellationToken));
        command.Options.Insert(0, force);
        return command;
    }

    public static Command CreateUndrain(Invocation invocation) => Create(
        invocation,
        ("undrain", "Allow a drained node to announce load balancer IPs again.", ["clarion undrain n1"]),
        async (session, node, _, cancellationToken) =>
            await SetExcludeLabelAsync(session, node, null, cancellationToken)
            ?? CreateOutcome($"Node {node} can announce load balancer IPs again.", isSuccess: true));

    private static QueryCommand Create(
        Invocation invocation,
        (string Name, string Summary, string[] Examples) help,
        Func<ClusterSession, string, ParseResult, CancellationToken, Task<CommandOutcome>> run)
    {
        var node = new Argument<string>("node") { HelpName = "NODE", Description = "Name of the node." };
        var command = new QueryCommand(invocation, help, (session, parsed, cancellationToken) =>
            run(session, parsed.GetRequiredValue(node), parsed, cancellationToken))
        {
            Details =
            [
                $"\"clarion drain\" adds the label {Labels.ExcludeFromLoadBalancers} to the node, and \"clarion "
                + "undrain\" removes it. Pods are not evicted.",
            ],
        };
        command.Add(node);
        command.Completions[node] = CompletedNames.Nodes;
        command.RemoveWatchOption();
        return command;
    }

    /// <summary>Sets or removes the label that excludes a node from load balancers.</summary>
    /// <param name="value">The label value, or null to remove the label.</param>
    /// <returns>The failure, or null if the node was updated.</returns>
    private static async Task<CommandOutcome?> SetExcludeLabelAsync(
        ClusterSession session, string node, string? value, CancellationToken cancellationToken)
    {
        var labels = new JsonObject { [Labels.ExcludeFromLoadBalancers] = value };
        var patch = Patch.Merge(new JsonObject { ["metadata"] = new JsonObject { ["labels"] = labels } });
        var result =
            await session.Client.PatchAsync(Kinds.Node, new Api.Meta.ObjectKey("", node), patch, cancellationToken);
        if (result.Error is not { } error)
            return null;
        return error.Reason == ApiErrorReason.NotFound
            ? CommandOutcome.Failed(
                $"Node \"{node}\" not found. Run \"clarion nodes\" to list the nodes.", ExitCode.ProblemFound)
            : CommandOutcome.Failed(error);
    }

    private static async Task<CommandOutcome> DrainAsync(
        ClusterSession session, ClusterView cluster, string node, bool isForced, CancellationToken cancellationToken)
    {
        var name = new NodeName(node);
        var plan = new DrainPlan(cluster, name);
        if (!isForced && (plan.StrandedAddresses.Count > 0 || plan.IsIncomplete))
        {
            var strandedCount = plan.StrandedAddresses.DistinctBy(entry => entry.Address).Count();
            var cause = plan.IsIncomplete
                ? "it is unknown whether other nodes can serve its IPs"
                : $"no other node can serve {Cell.FormatCount(strandedCount, "IP")}";
            return CreateOutcome(
                $"Node {node} was not drained, because {cause}. {DescribeFix(plan, node)}",
                isSuccess: false, plan.CreateStrandedTable(),
                cluster.CreateNotCheckedSection(cluster.Health.Unchecked));
        }

        if (await SetExcludeLabelAsync(session, node, "", cancellationToken) is { } failure)
            return failure;
        if (cluster.Snapshot.ClarionPods.IsLoaded && cluster.FindSpeaker(node) is null)
            return CreateOutcome($"Node {node} has no speaker, so it announces nothing.", isSuccess: true);
        var movingAddresses = GetAnnounced(cluster.Health, name).Union(plan.Moves.SelectMany(group => group.Addresses))
            .Except(plan.StrandedAddresses.Select(entry => entry.Address)).ToList();
        if (await WaitForHandoverAsync(session, name, movingAddresses, cancellationToken) is { } obstacle)
            return CreateOutcome($"Cannot confirm that node {node} is drained: {obstacle}", isSuccess: false);
        return CreateOutcome(
            $"Node {node} is drained. After maintenance, run \"clarion undrain {node}\".", isSuccess: true,
            plan.CreateStrandedTable());
    }

    private static string DescribeFix(DrainPlan plan, string node)
    {
        if (plan.ServicesWithOnlyLocalPods is not [_, ..] services)
            return "Fix the cause, or use --force to accept an outage.";
        return "With externalTrafficPolicy Local, an IP follows its pods, so move the pods of "
            + $"{NameList.Format(services)} first: run \"kubectl cordon {node}\", and replace them with \"kubectl "
            + "rollout restart\". Then repeat this command, or use --force to accept an outage.";
    }

    /// <summary>Polls the speakers' reports until the handover is complete.</summary>
    /// <returns>Null on success. After the timeout, a message that explains what is missing.</returns>
    private static async Task<string?> WaitForHandoverAsync(
        ClusterSession session, NodeName node, List<IpAddress> movingAddresses, CancellationToken cancellationToken)
    {
        var deadline = Instant.Now(session.Time) + HandoverTimeout;
        while (true)
        {
            var result = await new ClusterSnapshotReader(session).ReadAsync(cancellationToken);
            var obstacle = result.TryGet(out var snapshot, out var error)
                ? FindHandoverObstacle(new ClusterView(snapshot).Health, node, movingAddresses)
                : error.Message;
            if (obstacle is null || Instant.Now(session.Time) >= deadline)
                return obstacle;
            session.Progress.Report($"waiting for other nodes to take over from {node}");
            await Task.Delay(PollInterval, session.Time, cancellationToken);
        }
    }

    private static string? FindHandoverObstacle(ClusterHealth health, NodeName node, List<IpAddress> movingAddresses)
    {
        // A speaker on a node that is not Ready cannot confirm anything. There, only the takeover counts.
        var observed = health.Nodes.GetValueOrDefault(node);
        if (observed is null || (observed.IsUnobserved && observed.State != ReportState.NodeNotReady))
            return health.Unchecked.FirstOrDefault() ?? "the node no longer exists.";
        if (GetAnnounced(health, node).Count() is > 0 and var remaining)
        {
            return $"it still announces {Cell.FormatCount(remaining, "IP")}. Check that its speaker does not run with "
                + "--ignore-exclude-lb.";
        }

        var unannounced = movingAddresses.Select(health.Addresses.GetValueOrDefault)
            .FirstOrDefault(verdict => verdict is { IsAnnounced: false });
        return unannounced is null
            ? null
            : $"no other node announces {unannounced.Address}. Run \"clarion undrain {node}\" to restore it.";
    }

    private static IEnumerable<IpAddress> GetAnnounced(ClusterHealth health, NodeName node) =>
        from verdict in health.Addresses.Values
        where verdict.Layer2Nodes.Contains(node) || verdict.BgpNodes.Contains(node)
        select verdict.Address;

    private static CommandOutcome CreateOutcome(string message, bool isSuccess, params Section[] details)
    {
        var text = new TextSection("message", [((Cell)message).WithTone(isSuccess ? Tone.Good : Tone.Warning)]);
        return CommandOutcome.FromDocument(new Document([text, .. details]), hasProblem: !isSuccess);
    }
}
