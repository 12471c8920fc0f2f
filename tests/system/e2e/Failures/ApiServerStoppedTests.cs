using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks that layer 2 mode keeps working during an API server outage.</summary>
[NeedsLabCluster]
public sealed class ApiServerStoppedTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private static readonly TimeSpan OutageDuration = TimeSpan.FromSeconds(60);

    /// <summary>
    /// How long to wait for a killed speaker. If its restart takes more than 5 s, another node may take over its IPs.
    /// </summary>
    private static readonly TimeSpan SpeakerRestartTimeout = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task Traffic_and_ARP_continue_and_killed_speakers_recover_during_an_API_server_outage()
    {
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 5, Cancellation);
        var node = await GetAnnouncer(FirstAddress);
        var podsBefore = await Clarion.GetPodsAsync(Cancellation);
        var speakers = podsBefore.Where(pod => pod.Component == "speaker").ToList();
        var killedSpeakers = speakers.DistinctBy(pod => pod.Node == node.Name).ToList();
        await WaitForCurrentSnapshots(killedSpeakers);

        await Cluster.ApiServer.StopAsync(Cancellation);
        try
        {
            foreach (var pod in killedSpeakers)
                await LabCluster.KillContainerAsync(pod.ContainerId, Cancellation);
            await Eventually.WaitUntilAsync(
                $"{node.Name} announces the IP again", SpeakerRestartTimeout, _ => GetAnnouncer(FirstAddress),
                node.Equals, Cancellation);
            await AssertTrafficContinues(node);
        }
        finally
        {
            await Cluster.ApiServer.StartAsync(CancellationToken.None);
        }

        // After an outage this long, the kubelets back off for up to a minute before they resume their watches.
        await Eventually.WaitUntilAsync(
            "the kubelets have reported exactly these two restarts", TimeSpan.FromSeconds(150), Clarion.GetPodsAsync,
            pods => speakers.TrueForAll(before => pods.Any(pod =>
                pod.Name == before.Name && pod.IsReady && pod.Restarts == (killedSpeakers.Contains(before) ? 1 : 0))),
            Cancellation);
        var podsAfter = await Clarion.WaitUntilReadyAsync(Cancellation);
        Assert.Equal(podsBefore.Select(pod => pod.Name), podsAfter.Select(pod => pod.Name));
        Assert.Equal(node, await GetAnnouncer(FirstAddress));
        await CreateService("afterwards");
        await WaitForAddresses("afterwards", "10.89.0.201");
        Assert.Equal(0, await streaming.CountBrokenAsync(Cancellation));
    }

    /// <summary>
    /// Makes the Service independent of pod readiness. Some time after an outage, Kubernetes may briefly mark pods as
    /// not ready. If the next outage began at that moment, the speakers would correctly announce nothing.
    /// </summary>
    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await RunShell("""kubectl patch -n web svc/page -p '{"spec": {"publishNotReadyAddresses": true}}'""");
    }

    private async Task AssertTrafficContinues(LabHost node)
    {
        var start = TimeProvider.System.GetTimestamp();
        do
        {
            await Client.FlushNeighborsAsync(Cancellation);
            Assert.Equal(node, await GetAnnouncer(FirstAddress));
            Assert.Equal(node, await GetAnnouncer(FirstAddressV6));
            Assert.Equal("", (await Client.CurlAsync($"http://{FirstAddress}", 2, Cancellation)).Error);
            Assert.Equal("", (await RemoteClient.CurlAsync($"http://[{FirstAddressV6}]", 2, Cancellation)).Error);
        }
        while (TimeProvider.System.GetElapsedTime(start) < OutageDuration);
    }
}
