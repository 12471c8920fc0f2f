using System.Net;
using Clarion.Lab.Networks;
using Clarion.Lab.Nodes;
using Clarion.Lab.Pages;
using Clarion.Routing.Snapshots;

namespace Clarion.Lab.Tour;

/// <summary>
/// The tour step for the Gateway. The proxy serves two sites on one address and splits the traffic of one site by
/// weight. The backends are the web servers on the first and the last node. The proxy keeps running afterward for the
/// user to inspect.
/// </summary>
internal static class GatewayStep
{
    private const string ShopHost = "shop.example";
    private const string BlogHost = "blog.example";
    private const int RequestCount = 500;

    /// <summary>
    /// The allowed deviation from the expected request count. Backends are chosen at random, and this value exceeds
    /// five standard deviations for a 90/10 split.
    /// </summary>
    private const int SplitTolerance = 40;

    private static readonly IPEndPoint GatewayEndpoint = new(IPAddress.Parse(LabAddresses.Control), 80);

    /// <summary>The timeout for the proxy's start and for each request.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public static async Task<TourStepResult> RunAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var firstNode = lab.Cluster.Nodes[0];
        var lastNode = lab.Cluster.Nodes[^1];
        var proxy = lab.StartGateway(CreateSnapshot(firstNode, lastNode));
        using var timeoutSource = new TimeoutSource(WaitTimeout, lab.Time, cancellationToken);
        while (await LabHttpClient.TryGetAsync(
            lab.Network.Client, GatewayEndpoint, $"{ShopHost}/", WaitTimeout, timeoutSource.Token) is null)
        {
            if (proxy.Failure is { } failure)
                throw new LabException(failure);
            await Task.Delay(PollInterval, lab.Time, timeoutSource.Token);
        }

        var shopCount = await CountResponsesAsync(lab, ShopHost, firstNode, cancellationToken);
        var blogCount = await CountResponsesAsync(lab, BlogHost, lastNode, cancellationToken);
        var expected = firstNode == lastNode ? RequestCount : RequestCount * 9 / 10;
        return new TourStepResult(
            $"{2 * RequestCount} requests to {GatewayEndpoint.Address}", "routed by hostname and weight",
            Math.Abs(shopCount - expected) <= SplitTolerance && blogCount == RequestCount,
            $"{ShopHost}, split 90 to 10: {shopCount} to {firstNode.Name}, {RequestCount - shopCount} to "
                + $"{lastNode.Name}",
            $"{BlogHost}: {blogCount} to {lastNode.Name}");
    }

    /// <summary>
    /// Creates the snapshot that a gateway controller would produce for one Gateway and two HTTPRoutes.
    /// </summary>
    private static RoutingSnapshot CreateSnapshot(LabNode firstNode, LabNode lastNode)
    {
        var first = BackendId.Parse(firstNode.Name);
        var last = BackendId.Parse(lastNode.Name);
        HttpRule[] rules =
        [
            new HttpRule(RouteId.Parse("default/shop"), [ShopHost], [new Api.Gateways.HttpRouteMatch()], [],
                [new WeightedBackend(first, 90, []), new WeightedBackend(last, 10, [])]),
            new HttpRule(RouteId.Parse("default/blog"), [BlogHost], [new Api.Gateways.HttpRouteMatch()], [],
                [new WeightedBackend(last, 1, [])]),
        ];
        return new RoutingSnapshot(
            [new GatewayPort(
                "default/front", GatewayEndpoint.Port, GatewayEndpoint.Port, [new GatewayListener("http", "", rules)])],
            new[] { firstNode, lastNode }.Distinct().ToDictionary(
                node => node.Name,
                IReadOnlyList<string> (node) => [$"{LabAddresses.Node(node.Number)}:{WebServer.Port}"]));
    }

    /// <summary>Sends requests to a site and counts the responses from the given node.</summary>
    private static async Task<int> CountResponsesAsync(
        RunningLab lab, string site, LabNode node, CancellationToken cancellationToken)
    {
        using var connection =
            await LabHttpClient.ConnectAsync(lab.Network.Client, GatewayEndpoint, $"{site}/", cancellationToken);
        using var timeoutSource = new TimeoutSource(WaitTimeout, lab.Time, cancellationToken);
        var count = 0;
        for (var i = 0; i < RequestCount; i++)
        {
            timeoutSource.Restart(WaitTimeout);
            var response = await connection.GetAsync(timeoutSource.Token)
                ?? throw new LabException($"a request to {site} did not get a 200 response");
            count += response == node.Name ? 1 : 0;
        }

        return count;
    }
}
