using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks failover and recovery when a node loses power.</summary>
[NeedsLabCluster]
[SecondCluster]
public sealed class NodePoweredOffTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>
    /// A failover loses about 270 connections. Waiting for Kubernetes to detect the failure would lose 1,500.
    /// </summary>
    private const int MaxLostConnections = 750;

    /// <summary>
    /// The client sends an ARP request every 2 ms and opens a connection every 10 ms, so it loses five requests per
    /// lost connection.
    /// </summary>
    private const int MaxLostArpRequests = 5 * MaxLostConnections;

    [Trait("level", "full")]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Another_node_takes_over_immediately_and_there_is_no_failback(bool hasApiServer) =>
        VerifyFailoverAfterPowerOff(hasApiServer);

    [Fact]
    public async Task Speakers_authenticate_with_the_memberlist_Secret_from_MetalLB_tutorials()
    {
        RequestNewClusterAfterwards();
        await RunShell("kubectl scale -n metallb-system deploy/controller --replicas=0");
        await RunShell("kubectl wait --for=delete pod -n metallb-system -l component=controller --timeout=60s");
        await RunShell(
            "kubectl create secret generic -n metallb-system memberlist "
            + "--from-literal=secretkey=\"$(openssl rand -base64 128)\"");
        // With the controller stopped, memberlist is the only key. If the speakers did not use it, the recovered node
        // would take its IPs back.
        await RunShell("kubectl delete secret -n metallb-system clarion-gossip --ignore-not-found");
        await VerifyFailoverAfterPowerOff(hasApiServer: true);
    }

    private async Task VerifyFailoverAfterPowerOff(bool hasApiServer)
    {
        var node = await GetAnnouncer(FirstAddress);
        await MoveWebServerTo(Cluster.Nodes.First(candidate => candidate != node));
        await WaitForResponse(Client, FirstAddress);
        var speaker = await Clarion.GetSpeakerAsync(node, Cancellation);
        if (!hasApiServer)
            await Cluster.ApiServer.StopAsync(Cancellation);
        LabHost newOwner;
        StreamingConnections streaming;
        try
        {
            ConnectionResults connections = default;
            var replies = await CollectArpRepliesDuring(FirstAddress, async () =>
            {
                connections = await CountConnectionsDuring(FirstAddress, async () =>
                {
                    await LabCluster.PowerOffAsync(node, Cancellation);
                    await WaitForResponse(Client, FirstAddress);
                });
                await GetAnnouncer(FirstAddress);
            });
            Assert.InRange(connections.Refused + connections.Broken, 1, MaxLostConnections);
            Assert.InRange(ArpProbeReply.GetMaxConsecutiveLosses(replies), 1, MaxLostArpRequests);
            Assert.Equal(0, ArpProbeReply.CountConflicts(replies));
            newOwner = await GetAnnouncer(FirstAddress);
            Assert.NotEqual(node, newOwner);
            Assert.Equal(newOwner, await GetAnnouncer(FirstAddressV6));
            await WaitForResponse(Client, FirstAddress);
            await WaitForResponse(RemoteClient, FirstAddress);
            // Connections through the dead node are already lost. The node's recovery must not break new ones.
            streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 10, Cancellation);
            // With an API server, the node boots after it has become NotReady. Without one, the node boots before
            // Kubernetes has detected the failure.
            if (hasApiServer)
            {
                await RunShell($"kubectl wait --for=condition=Ready=Unknown node/{node.Name} --timeout=60s");
                var finding = $"Node {node.Name} is down.*{FirstAddress}.* moved to {newOwner.Name}";
                await WaitForOutput("1", $"clarion warnings -o json | grep -c '{finding}'; :", seconds: 60);
            }
        }
        finally
        {
            if (!hasApiServer)
                await Cluster.ApiServer.StartAsync(CancellationToken.None);
            await LabCluster.BootAsync(node, CancellationToken.None);
        }

        await using var openConnections = streaming;
        await Clarion.WaitForRestartAsync(speaker, timeoutSeconds: 60, Cancellation);
        Assert.Equal(newOwner, await GetAnnouncer(FirstAddress));
        await WaitForResponse(Client, FirstAddress);
        Assert.Equal(0, await openConnections.CountBrokenAsync(Cancellation));
    }
}
