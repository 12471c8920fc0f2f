using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks that IPs do not move when a speaker is paused or killed while its node stays up.</summary>
public sealed class SpeakerKilledTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>
    /// How long to wait for the restart. On an idle machine, it takes less than the 5 s for which a node keeps its IPs.
    /// </summary>
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task Resumed_speaker_keeps_its_IPs_and_replies_to_ARP_while_the_other_speakers_are_paused()
    {
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 10, Cancellation);
        var node = await GetAnnouncer(FirstAddress);
        var speakerProcessIds = (await Clarion.GetPodsAsync(Cancellation)).Where(pod => pod.Component == "speaker")
            .OrderBy(pod => pod.Node != node.Name).Select(pod => LabCluster.GetProcessIds(pod.ContainerId)[0]).ToList();
        try
        {
            await RunShell(
                $"kill -STOP {string.Join(' ', speakerProcessIds)}; sleep 1; kill -CONT {speakerProcessIds[0]}");
            var replies = await CollectArpRepliesDuring(FirstAddress, () => GetAnnouncer(FirstAddress));
            // A speaker that waited for the claims of the stopped speakers would drop hundreds of requests.
            Assert.InRange(replies.Min(reply => reply.RequestIndex), 0, 200);
        }
        finally
        {
            await RunShell($"kill -CONT {string.Join(' ', speakerProcessIds)}");
        }

        Assert.Equal(node, await GetAnnouncer(FirstAddress));
        Assert.Equal(0, await streaming.CountBrokenAsync(Cancellation));
    }

    [Fact]
    public async Task Killed_speaker_restarts_before_a_failover_and_no_connection_breaks()
    {
        await using var lanConnections = await StreamingConnections.OpenAsync(Client, FirstAddress, 10, Cancellation);
        await using var routedConnections =
            await StreamingConnections.OpenAsync(RemoteClient, $"[{FirstAddressV6}]", 10, Cancellation);
        var node = await GetAnnouncer(FirstAddress);
        var speakerBefore = await Clarion.GetSpeakerAsync(node, Cancellation);
        var addresses = await GetAddresses("page");

        await LabCluster.KillContainerAsync(speakerBefore.ContainerId, Cancellation);
        var speakerAfter = await Clarion.WaitForRestartAsync(speakerBefore, RestartTimeout.TotalSeconds, Cancellation);

        Assert.Equal(speakerBefore.Restarts + 1, speakerAfter.Restarts);
        Assert.Equal(node, await GetAnnouncer(FirstAddress));
        Assert.Equal(node, await GetAnnouncer(FirstAddressV6));
        Assert.Equal(addresses, await GetAddresses("page"));
        Assert.Equal(0, await lanConnections.CountBrokenAsync(Cancellation)
            + await routedConnections.CountBrokenAsync(Cancellation));
    }
}
