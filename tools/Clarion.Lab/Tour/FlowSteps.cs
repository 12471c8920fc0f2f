using System.Net;
using Clarion.Api.Vocabulary;
using Clarion.Lab.Clients;
using Clarion.Lab.Networks;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Tour;

/// <summary>
/// The tour steps for stable flows and for a spread IP. The stable flows step uses the router that
/// <see cref="BgpStep"/> has set up.
/// </summary>
internal static class FlowSteps
{
    private const string StableService = "stable";
    private const string SpreadService = "spread";
    private const int ConnectionCount = 100;
    private const int ClientCount = 12;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// A delay that is long enough for every connection to send several requests and for every client to be redirected
    /// to its node.
    /// </summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Makes a node withdraw and then re-advertise its routes while its pod keeps running, so that the router rehashes
    /// all flows. Counts the connections that break.
    /// </summary>
    public static async Task<TourStepResult> RehashAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var nodes = lab.Cluster.Nodes;
        var address = (await CreateServiceAsync(lab, StableService, "routed", cancellationToken))[0];
        await WaitForNextHopsAsync(lab, address, nodes.Count, cancellationToken);
        await WaitForRulesAsync(lab, cancellationToken);
        Task<BusyConnections> OpenAsync(IpAddress destination) =>
            BusyConnections.OpenAsync(
                lab.Network.RemoteClient, [destination.ToIPAddress()], ConnectionCount, lab.Time, cancellationToken);
        await using var stableConnections = await OpenAsync(address);
        await using var baselineConnections = await OpenAsync(lab.Services.GetAddresses(BgpStep.ServiceName)[0]);
        foreach (var (label, nextHopCount) in new[] { ("\"\"", nodes.Count - 1), ("null", nodes.Count) })
        {
            var patch = $$"""{"metadata":{"labels":{"{{Labels.ExcludeFromLoadBalancers}}":{{label}} } } }""";
            await lab.Cluster.Api.MergePatchAsync(
                LabKinds.Node, new Api.Meta.ObjectKey("", nodes[^1].Name), patch, null, cancellationToken);
            await WaitForNextHopsAsync(lab, address, nextHopCount, cancellationToken);
            await Task.Delay(SettleTime, lab.Time, cancellationToken);
        }

        var brokenCount = stableConnections.BrokenCount;
        await lab.Services.DeleteAsync(StableService, cancellationToken);
        return new TourStepResult(
            $"{brokenCount} of {ConnectionCount} busy connections broken", "none", brokenCount == 0,
            $"without stable flows: {baselineConnections.BrokenCount} of {ConnectionCount}");
    }

    /// <summary>
    /// Measures how LAN clients of one IP are distributed across the nodes, before and after a node other than the
    /// owner is unplugged.
    /// </summary>
    public static async Task<TourStepResult> SpreadAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var clients = await lab.Network.AddClientsAsync(ClientCount);
        var addresses = await CreateServiceAsync(lab, SpreadService, "lab", cancellationToken);
        await lab.WaitUntilAsync(
            "a node to announce the spread IP", () => FindOwner(lab) is not null, cancellationToken);
        await Task.Delay(SettleTime, lab.Time, cancellationToken);
        var initialDistribution =
            await WaitForDistributionAsync(lab, clients, addresses, lab.Cluster.Nodes, cancellationToken);
        var unpluggedNode = lab.Cluster.Nodes.Last(node => node.Name != FindOwner(lab));
        await unpluggedNode.UnplugAsync();
        var unpluggedDistribution = await WaitForDistributionAsync(
            lab, clients, addresses, [.. lab.Cluster.Nodes.Except([unpluggedNode])], cancellationToken);
        await unpluggedNode.RestoreAsync();
        await lab.Services.DeleteAsync(SpreadService, cancellationToken);
        await TourSteps.WaitUntilHealthyAsync(lab, cancellationToken);
        return new TourStepResult(
            $"{ClientCount} clients, {initialDistribution}", "even distribution", true,
            $"{unpluggedNode.Name} unplugged: {unpluggedDistribution}");
    }

    private static string? FindOwner(RunningLab lab) => lab.Cluster.Layer2Statuses.Store.Objects
        .FirstOrDefault(status => status.Status?.ServiceName == SpreadService)?.Status?.Node;

    private static async Task<IReadOnlyList<IpAddress>> CreateServiceAsync(
        RunningLab lab, string name, string pool, CancellationToken cancellationToken)
    {
        await lab.Cluster.Api.CreateOrThrowAsync(
            LabKinds.Service, Manifests.StableFlowsService(name, pool, isSpread: name == SpreadService),
            cancellationToken);
        await lab.WaitUntilAsync(
            $"stable flows on Service '{name}' (run clarion explain to see why they are off)",
            () => lab.Cluster.Services.Store.TryGet(
                new Api.Meta.ObjectKey(Manifests.ServiceNamespace, name), out var service)
                && Inputs.Flows.FlowNodes.FindCondition(service.Status.Conditions)?.Status == ConditionTypes.True,
            cancellationToken);
        return lab.Services.GetAddresses(name);
    }

    /// <summary>
    /// Waits until every client gets responses through one of the given nodes and no node has much more than its share.
    /// Returns the distribution as text.
    /// </summary>
    private static async Task<string> WaitForDistributionAsync(
        RunningLab lab, IReadOnlyList<Machine> clients, IReadOnlyList<IpAddress> addresses,
        IReadOnlyList<LabNode> nodes, CancellationToken cancellationToken)
    {
        async Task<string?> FindNodeAsync(Machine client, IpAddress address)
        {
            var server = new IPEndPoint(address.ToIPAddress(), 80);
            var response = await LabHttpClient.TryGetAsync(client, server, "/", SettleTime, cancellationToken);
            var neighborEntry = response is null ? "" : await client.RunIpAsync($"neigh show {address}");
            return nodes.FirstOrDefault(
                node => neighborEntry.Contains($"{LabAddresses.NodeMac(node.Number)}", StringComparison.Ordinal))?.Name;
        }

        var shares = new List<string>();
        foreach (var address in addresses)
        {
            string?[] nodeByClient = [];
            await WaitUntilAsync(lab, $"the clients of {address} are not spread evenly across the nodes", async () =>
            {
                var previous = nodeByClient;
                nodeByClient = await Task.WhenAll(clients.Select(client => FindNodeAsync(client, address)));
                return nodeByClient.SequenceEqual(previous) && !nodeByClient.Contains(null)
                    && nodes.All(
                        node => nodeByClient.Count(node.Name.Equals) <= Math.Ceiling(1.5 * ClientCount / nodes.Count));
            }, cancellationToken);
            shares.Add(
                $"{address.Family} {string.Join(" + ", nodes.Select(node => nodeByClient.Count(node.Name.Equals)))}");
        }

        return string.Join(", ", shares);
    }

    /// <summary>
    /// Waits until every speaker has created its nftables table, which it does for the first Service with stable flows.
    /// The Service's condition and its routes can appear earlier.
    /// </summary>
    private static async Task WaitForRulesAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        foreach (var node in lab.Cluster.Nodes)
        {
            var listTables = node.Machine.WrapCommand("nft", "list", "tables");
            await WaitUntilAsync(
                lab, $"the speaker on {node.Name} has not installed the rules for stable flows",
                async () => (await Tool.RunAsync(listTables)).Contains("table ip clarion\n", StringComparison.Ordinal),
                cancellationToken);
        }
    }

    private static Task WaitForNextHopsAsync(
        RunningLab lab, IpAddress address, int nextHopCount, CancellationToken cancellationToken) =>
        WaitUntilAsync(
            lab, $"the router does not have {nextHopCount} next hops for {address}",
            async () =>
                (await lab.Network.Router.RunIpAsync($"route show {address}")).AsSpan().Count("via ") == nextHopCount,
            cancellationToken);

    private static async Task WaitUntilAsync(
        RunningLab lab, string timeoutMessage, Func<Task<bool>> condition, CancellationToken cancellationToken)
    {
        for (var deadline = Instant.Now(lab.Time) + WaitTimeout; !await condition();)
        {
            if (Instant.Now(lab.Time) > deadline)
                throw new LabException(timeoutMessage);
            await Task.Delay(PollInterval, lab.Time, cancellationToken);
        }
    }
}
