using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks failover and recovery when a node loses its network link.</summary>
[NeedsLabCluster]
public sealed class CableCutTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>
    /// A failover loses about 270 connections. Waiting for Kubernetes to detect the failure would lose 1,500.
    /// </summary>
    private const int MaxLostConnections = 900;

    /// <summary>
    /// The number of ARP requests that two nodes may both reply to. The client sends a request every 2 ms, and a
    /// reconnected node stops announcing within 50 ms.
    /// </summary>
    private const int MaxConflicts = 50;

    [Fact]
    public async Task Reconnected_node_yields_to_the_node_that_took_over()
    {
        var node = await GetAnnouncer(FirstAddress);
        await MoveWebServerTo(Cluster.Nodes.First(candidate => candidate != node));
        await WaitForResponse(Client, FirstAddress);
        try
        {
            var connections = await CountConnectionsDuring(FirstAddress, async () =>
            {
                await LabCluster.DisconnectAsync(node, Cancellation);
                await WaitForResponse(Client, FirstAddress);
            });
            Assert.InRange(connections.Refused + connections.Broken, 1, MaxLostConnections);
        }
        catch
        {
            await LabCluster.ReconnectAsync(node, CancellationToken.None);
            throw;
        }

        var newOwner = await GetAnnouncer(FirstAddress);
        Assert.NotEqual(node, newOwner);
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 10, Cancellation);
        var replies = await CollectArpRepliesDuring(FirstAddress, async () =>
        {
            await LabCluster.ReconnectAsync(node, CancellationToken.None);
            await RunShell($"kubectl wait --for=condition=Ready node/{node.Name} --timeout=120s");
            await Clarion.WaitUntilReadyAsync(Cancellation);
        });
        Assert.InRange(ArpProbeReply.CountConflicts(replies), 0, MaxConflicts);
        Assert.Equal(newOwner, await GetAnnouncer(FirstAddress));
        Assert.Equal(0, await streaming.CountBrokenAsync(Cancellation));
    }
}
