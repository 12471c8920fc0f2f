using Clarion.Placement.Layer2;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests IP ownership when nodes and speakers fail and recover.</summary>
public abstract class MembershipTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : MembershipTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : MembershipTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Killed_speaker_resumes_its_IPs_immediately_and_no_other_node_takes_them_in_the_meantime()
    {
        await using var cluster = await StartAsync();
        var (address, owner, standby) = await CreateServiceAsync(cluster);
        var standbySpeaker = cluster.StartSpeaker(standby);
        await standbySpeaker.WaitForAnnouncedAsync("", Cancellation);
        await cluster.SetPodReadyAsync(owner, false, restartCount: 1);
        await cluster.CreateServiceAsync("sentinel", FindAddressOwnedBy(cluster, standby));

        await standbySpeaker.WaitForAnnouncedAsync(FindAddressOwnedBy(cluster, standby), Cancellation);
        await cluster.StartSpeaker(owner).WaitForAnnouncedAsync(address, Cancellation);
    }

    [Fact]
    [Slow]
    public async Task Speaker_loses_its_IPs_after_15_seconds_of_not_being_Ready()
    {
        await using var cluster = await StartAsync();
        var (address, owner, standby) = await CreateServiceAsync(cluster);
        await cluster.SetPodReadyAsync(owner, false, restartCount: 1);
        var standbySpeaker = cluster.StartSpeaker(standby);

        await standbySpeaker.WaitForAnnouncedAsync("", Cancellation);
        await standbySpeaker.WaitForAnnouncedAsync(address, Cancellation);
    }

    [Fact]
    public async Task Node_loses_its_IPs_immediately_when_it_is_not_Ready()
    {
        await using var cluster = await StartAsync();
        var (address, owner, standby) = await CreateServiceAsync(cluster);
        var ownerSpeaker = cluster.StartSpeaker(owner);
        var standbySpeaker = cluster.StartSpeaker(standby);
        await ownerSpeaker.WaitForAnnouncedAsync(address, Cancellation);
        await standbySpeaker.WaitForAnnouncedAsync("", Cancellation);

        await cluster.SetNodeReadyAsync(owner, false);
        await standbySpeaker.WaitForAnnouncedAsync(address, Cancellation);
        await ownerSpeaker.WaitForAnnouncedAsync("", Cancellation);
    }

    [Fact]
    public async Task Speaker_is_ready_after_the_initial_sync_and_stops_without_waiting_for_a_timer()
    {
        await using var cluster = await StartAsync();
        var speaker = cluster.StartSpeaker("a");
        await speaker.WaitForAnnouncedAsync("", Cancellation);
        await Testing.Waiting.Eventually.WaitUntilAsync("the speaker is ready", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(speaker.Component.NotReadyReason), reason => reason is null, Cancellation);
        Assert.Null(speaker.Component.NotLiveReason);

        speaker.Time.Freeze();
        await speaker.StopAsync();
    }

    private async Task<Cluster> StartAsync()
    {
        var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a", "b");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        return cluster;
    }

    private static async Task<(string Address, string Owner, string Standby)> CreateServiceAsync(Cluster cluster)
    {
        const string Address = "10.7.0.1";
        await cluster.CreateServiceAsync("web", Address);
        return GetOwner(cluster, Address) == "a" ? (Address, "a", "b") : (Address, "b", "a");
    }

    /// <summary>Finds a second address for which the given node ranks first.</summary>
    private static string FindAddressOwnedBy(Cluster cluster, string node) => Enumerable.Range(2, 200)
        .Select(number => $"10.7.0.{number}").First(address => GetOwner(cluster, address) == node);

    private static string GetOwner(Cluster cluster, string address) =>
        new[] { "a", "b" }.MinBy(
            node => NodeRank.Compute(new Primitives.NodeName(cluster.GetNodeName(node)), address))!;
}
