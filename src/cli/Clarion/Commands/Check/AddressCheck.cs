using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Checks.Probes;

namespace Clarion.Commands.Check;

/// <summary>
/// Runs the five steps for one IP. <see cref="ProbePlanner"/> chooses the paths and the evaluators judge the replies.
/// This class only sends the requests in the right order.
/// </summary>
/// <param name="connector">Runs step 5. It is null with <c>--no-connect</c>.</param>
internal sealed class AddressCheck(
    CheckTarget target, IReadOnlyList<CheckNode> nodes, ProbeClient probes, ClientConnector? connector)
{
    /// <summary>
    /// The number of origins that are tried while the result is inconclusive. A second origin rules out a problem of
    /// the first one.
    /// </summary>
    private const int MaxOrigins = 2;

    private readonly ProbePlanner planner = new(target, nodes);

    /// <summary>Returns the results in the order of the steps.</summary>
    public async Task<IReadOnlyList<StepResult>> RunAsync(CancellationToken cancellationToken)
    {
        var layer2 = CheckLayer2Async(cancellationToken);
        var bgp = CheckBgpAsync(cancellationToken);
        var client = CheckClientAsync(cancellationToken);
        await Task.WhenAll(layer2, bgp, client);
        return [StepPreconditions.EvaluateService(target), .. await layer2, .. await bgp, await client];
    }

    private async Task<IReadOnlyList<StepResult>> CheckLayer2Async(CancellationToken cancellationToken)
    {
        const CheckStep Step = CheckStep.Layer2Tcp;
        var neighbor = await ResolveAsync(cancellationToken);
        var neighborStep = neighbor?.Step ?? StepPreconditions.DescribeSkippedResolution(target, planner);
        if (StepPreconditions.FindSkipReason(Step, target) is { } skipped)
            return [neighborStep, skipped];

        var pathGroups = new List<IReadOnlyList<ProbePath>>();
        foreach (var owner in neighbor?.Owners ?? [])
            pathGroups.Add(planner.GetOwnerPaths(neighbor!.Origin, owner.Node!, owner.Mac));
        var direct = await ProbeAllAsync(Step, pathGroups, cancellationToken);
        if (direct.Count == 0)
            direct = [StepPreconditions.Skip(Step, "Step 2 did not find the owner's MAC address.")];
        if (neighbor?.Origin.Interface.IsOnLink(target.Address) == true)
            return [neighborStep, .. direct];

        // The owner replies to ARP for an IP of any subnet, but clients find such an IP only through a router.
        var routed = await ProbeAllAsync(Step, planner.GetRouterPaths(), cancellationToken);
        if (routed.Count == 0 && neighbor is not null)
            routed = [StepPreconditions.Skip(Step, "The IP is outside the nodes' subnets, and no gateway was found.")];
        return [neighborStep, .. direct, .. routed];
    }

    /// <summary>Runs step 2. Returns null if the step does not apply or no node can send the request.</summary>
    private async Task<NeighborResult?> ResolveAsync(CancellationToken cancellationToken)
    {
        if (StepPreconditions.FindSkipReason(CheckStep.Neighbor, target) is not null)
            return null;
        NeighborResult? best = null;
        foreach (var origin in planner.GetNeighborOrigins().Take(MaxOrigins))
        {
            var request = new NeighborProbeRequest(target.Address, origin.Interface.Name);
            var response = await probes.SendAsync(origin, request, cancellationToken);
            var result = NeighborEvaluator.Evaluate(target, planner, origin, response);
            if (result.Step.Status != StepStatus.Inconclusive)
                return result;
            if (best is null || best.Step.Reason == CheckReason.ProbeUnavailable)
                best = result;
        }

        return best;
    }

    private async Task<IReadOnlyList<StepResult>> CheckBgpAsync(CancellationToken cancellationToken)
    {
        const CheckStep Step = CheckStep.BgpTcp;
        if (StepPreconditions.FindSkipReason(Step, target) is { } skipped)
            return [skipped];

        var direct = await Task.WhenAll(target.BgpNodes.Select(node => planner.GetBgpNodePaths(node) switch
        {
            [] => Task.FromResult(StepPreconditions.Skip(Step, $"No other node shares a subnet with node {node}.")),
            var paths => ProbeAsync(Step, paths, cancellationToken),
        }));
        var routed = await ProbeAllAsync(Step, planner.GetRouterPaths(), cancellationToken);
        if (routed.Count == 0)
            routed = [StepPreconditions.Skip(Step, "Probing the router needs a node that does not announce the IP.")];
        return [.. SynEvaluator.CompareNodes(direct), .. routed];
    }

    private async Task<StepResult> CheckClientAsync(CancellationToken cancellationToken)
    {
        if (StepPreconditions.FindSkipReason(CheckStep.Client, target) is { } skipped)
            return skipped;
        return connector is null
            ? ClientEvaluator.DescribeDisabledStep(target)
            : await connector.ConnectAsync(target, planner.GetAnnouncerAddresses(), cancellationToken);
    }

    private async Task<IReadOnlyList<StepResult>> ProbeAllAsync(
        CheckStep step, IEnumerable<IReadOnlyList<ProbePath>> pathGroups, CancellationToken cancellationToken) =>
        await Task.WhenAll(pathGroups.Select(paths => ProbeAsync(step, paths, cancellationToken)));

    /// <summary>Probes one next hop over the first of its alternative paths that gives a clear result.</summary>
    private async Task<StepResult> ProbeAsync(
        CheckStep step, IReadOnlyList<ProbePath> paths, CancellationToken cancellationToken)
    {
        StepResult? best = null;
        foreach (var path in paths.Take(MaxOrigins))
        {
            if (path.CreateRequest(target) is not { } request)
                continue;
            var evaluator = new SynEvaluator(step, target, path);
            var response = await probes.SendAsync(path.Origin, request, cancellationToken);
            // A brief disturbance, such as a slow neighbor lookup for one pod, does not repeat.
            if (evaluator.Evaluate(response).Reason == CheckReason.SynPartialLoss)
                response = await probes.SendAsync(path.Origin, request, cancellationToken);
            var result = evaluator.Evaluate(response);
            if (result.Status == StepStatus.Passed)
            {
                var mtuEvaluator = new MtuEvaluator(result, target, path, planner.GetEchoTargets(path));
                return mtuEvaluator.CreateRequest(request, response) is { } fullSizeRequest
                    ? await ProbeMtuAsync(mtuEvaluator, path.Origin, fullSizeRequest, cancellationToken)
                    : mtuEvaluator.DescribeUnknownMss();
            }

            if (result.Status != StepStatus.Inconclusive)
                return result;
            if (best is null || best.Reason == CheckReason.ProbeUnavailable)
                best = result;
        }

        return best ?? StepPreconditions.DescribeMissingSource(step, target, paths[0]);
    }

    /// <summary>Sends full-size packets, and smaller ones for comparison if SYNs are lost.</summary>
    private async Task<StepResult> ProbeMtuAsync(
        MtuEvaluator evaluator, ProbeOrigin origin, TcpProbeRequest request, CancellationToken cancellationToken)
    {
        var fullSize = await probes.SendAsync(origin, request, cancellationToken);
        var lostCount = MtuEvaluator.CountLostSyns(fullSize);
        if (lostCount == 0)
            return evaluator.Evaluate(fullSize, control: null);

        var controlRequest = request with { PacketBytes = MtuEvaluator.ControlPacketBytes, EchoTargets = [] };
        var control = await probes.SendAsync(origin, controlRequest, cancellationToken);
        // Partial loss can be a brief disturbance, such as a terminating pod, so it must repeat.
        if (lostCount < request.SynCount)
            fullSize = await probes.SendAsync(origin, request, cancellationToken);
        return evaluator.Evaluate(fullSize, control);
    }
}
