namespace Clarion.Tests.Network.Membership;

/// <summary>Tests a two-node cluster in which one speaker process is suspended.</summary>
public sealed class SuspendedSpeakerTests
{
    [Fact]
    public async Task Other_node_takes_over_although_the_pod_stays_Ready()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway: TwoNodeCluster.HubAddress);
        var owner = await cluster.WaitForSingleOwnerAsync();
        var survivor = owner == 1 ? 2 : 1;
        cluster.GetSpeaker(owner).Pause();
        await cluster.WaitForReportAsync(survivor, section => section.Peers is [{ Status: "SpeakerGone" }]);
        Assert.Equal(survivor, await cluster.WaitForSingleOwnerAsync());

        cluster.GetSpeaker(owner).Resume();
        await cluster.WaitForReportAsync(survivor, section => section.Peers is [{ Status: "Present" }]);
        Assert.Equal(survivor, await cluster.WaitForSingleOwnerAsync());
    }
}
