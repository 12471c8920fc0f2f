using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Lab.Clients;
using Clarion.Lab.Networks;
using Clarion.Lab.Recording;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests how the lab uses ARP to find the node that announces an IP.</summary>
public sealed class OwnerTests
{
    private const string Address = "10.0.0.199";

    [Fact]
    public async Task ARP_query_returns_both_machines_when_two_reply_for_one_address()
    {
        await using var network = await LabNetwork.BuildAsync(await LabProgram.CreateNameAsync(), 2);
        var arpClient = new ArpScanner(
            network.Client, IpAddress.ParseOrThrow(LabAddresses.Client), TimeProvider.System);
        Task<IReadOnlyList<MacAddress>> ResolveAsync() =>
            arpClient.FindAllOwnersAsync(IpAddress.ParseOrThrow(Address), TestContext.Current.CancellationToken);

        await network.Nodes[0].RunIpAsync($"address add {Address}/32 dev eth0");
        Assert.Equal([LabAddresses.NodeMac(1)], await ResolveAsync());
        await network.Nodes[1].RunIpAsync($"address add {Address}/32 dev eth0");
        Assert.Equal(
            [LabAddresses.NodeMac(1), LabAddresses.NodeMac(2)], (await ResolveAsync()).OrderBy(mac => $"{mac}"));
    }

    [Fact]
    public async Task Owner_view_shows_a_conflict_until_only_one_machine_has_the_address()
    {
        var time = TimeProvider.System;
        await using var network = await LabNetwork.BuildAsync(await LabProgram.CreateNameAsync(), 2);
        await using var unusedClient = KubernetesClient.Connect(
            new Kubernetes.Credentials.ClientConfiguration() { Server = new Uri("http://127.0.0.1:1") }, time,
            NullLoggerFactory.Instance);
        using var events = new EventLog("/dev/null", time);
        using var stop = new CancellationTokenSource();
        var monitor = new OwnerMonitor(
            new ArpScanner(network.Client, IpAddress.ParseOrThrow(LabAddresses.Client), time),
            new(unusedClient, Kinds.ServiceL2Status, new Kubernetes.Informers.InformerScope("unused"), time,
                NullLogger.Instance), "web", events, time);
        Task WaitForViewAsync(string owner, string conflictingNodes) => Wait.UntilAsync(
            () => Task.FromResult(monitor.View == new OwnerView(owner, conflictingNodes, "")),
            () => Task.FromResult($"the current view is {monitor.View}"));

        foreach (var node in network.Nodes)
            await node.RunIpAsync($"address add {Address}/32 dev eth0");
        var monitorTask = monitor.RunAsync(IpAddress.ParseOrThrow(Address), stop.Token);
        try
        {
            await WaitForViewAsync(LabNetwork.GetNodeName(1), LabNetwork.GetNodeName(2));
            await network.Nodes[0].RunIpAsync($"address delete {Address}/32 dev eth0");
            await WaitForViewAsync(LabNetwork.GetNodeName(2), "");
        }
        finally
        {
            await stop.CancelAsync();
            await monitorTask.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }
}
