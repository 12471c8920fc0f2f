using System.Net;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Tour;

/// <summary>
/// The tour step for BGP failover. Every node advertises a Service to the router, and one node is unplugged. The step
/// measures how long the router keeps sending connections to that node. The Service and the BGP sessions remain
/// afterward for the user to inspect.
/// </summary>
internal static class BgpStep
{
    public const string ServiceName = "routed";

    private const int ConnectionCount = 100;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The timeout for route convergence, which normally takes seconds, even after a node reconnects.
    /// </summary>
    private static readonly TimeSpan ConvergenceTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The time for the BFD sessions to come up. BFD starts at one packet per second (RFC 5880, section 6.8.3).
    /// </summary>
    private static readonly TimeSpan BfdStartupTime = TimeSpan.FromSeconds(3);

    /// <summary>The target with FRR, which uses BFD and detects a failure after 0.9 s.</summary>
    private static readonly TimeSpan FrrTarget = TimeSpan.FromSeconds(2);

    /// <summary>The target with the built-in router, which has no BFD and relies on the hold time of 3 s.</summary>
    private static readonly TimeSpan BuiltInRouterTarget = TimeSpan.FromSeconds(5);

    public static async Task<TourStepResult> RunAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var usesFrr = await lab.StartBgpAsync();
        var target = usesFrr ? FrrTarget : BuiltInRouterTarget;
        foreach (var (kind, json) in Manifests.BgpObjects(ServiceName, usesBfd: usesFrr))
            await lab.Cluster.Api.CreateOrThrowAsync(kind, json, cancellationToken);
        var address = (await lab.Services.WaitForAddressesAsync(ServiceName, cancellationToken))[0];
        var server = new IPEndPoint(address.ToIPAddress(), 80);
        var nodes = lab.Cluster.Nodes;
        var (initialDistribution, _) = await WaitForDistributionAsync(lab, server, nodes, cancellationToken);
        await Task.Delay(BfdStartupTime, lab.Time, cancellationToken);
        var unpluggedNode = nodes[^1];
        var startedAt = Instant.Now(lab.Time);
        await unpluggedNode.UnplugAsync();
        var (unpluggedDistribution,
            convergedAt) = await WaitForDistributionAsync(lab, server, nodes.SkipLast(1), cancellationToken);
        await unpluggedNode.RestoreAsync();
        await TourSteps.WaitUntilHealthyAsync(lab, cancellationToken);
        var (restoredDistribution, _) = await WaitForDistributionAsync(lab, server, nodes, cancellationToken);
        return new TourStepResult(
            $"all new connections succeed after {TourSteps.FormatMilliseconds(convergedAt - startedAt)}",
            TourSteps.FormatMilliseconds(target),
            HasPassed: true,
            $"{ConnectionCount} connections to {address} through "
                + $"{(usesFrr ? "FRR" : "the built-in router")}: {initialDistribution}",
            $"{unpluggedNode.Name} unplugged: {unpluggedDistribution}",
            $"{unpluggedNode.Name} restored: {restoredDistribution}")
        {
            IsSlow = convergedAt - startedAt > target,
        };
    }

    /// <summary>
    /// Opens batches of connections from the remote client until all of them succeed and reach exactly the given nodes.
    /// </summary>
    /// <returns>The number of connections per node as text, and the start time of the successful batch.</returns>
    private static async Task<(string Distribution, Instant StartedAt)> WaitForDistributionAsync(
        RunningLab lab, IPEndPoint server, IEnumerable<LabNode> nodes, CancellationToken cancellationToken)
    {
        var expectedNodes = nodes.Select(node => (string?)node.Name).ToHashSet();
        for (var deadline = Instant.Now(lab.Time) + ConvergenceTimeout; ;)
        {
            var startedAt = Instant.Now(lab.Time);
            var responses = await Task.WhenAll(Enumerable.Range(0, ConnectionCount).Select(_ =>
                LabHttpClient.TryGetAsync(lab.Network.RemoteClient, server, "/", RequestTimeout, cancellationToken)));
            var distribution = string.Join(", ",
                from node in responses
                group node by node ?? "no node" into nodeGroup
                orderby nodeGroup.Key
                select $"{nodeGroup.Count()} to {nodeGroup.Key}");
            if (expectedNodes.SetEquals(responses))
                return (distribution, startedAt);
            if (startedAt > deadline)
                throw new LabException(
                    $"connections to {server} did not converge on {string.Join(", ", expectedNodes)}: {distribution}");
            await Task.Delay(RequestTimeout / 4, lab.Time, cancellationToken);
        }
    }
}
