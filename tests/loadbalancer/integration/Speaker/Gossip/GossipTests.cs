using Clarion.Announcing.Gossip;
using Clarion.Membership;
using Clarion.Placement.Layer2;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests that the gossip state takes precedence over the state that the API server reports.</summary>
public abstract class GossipTests(ServerFixture api)
{
    private const string Address = "10.7.0.1";

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : GossipTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : GossipTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Rejoining_speaker_announces_nothing_until_it_knows_the_current_owners()
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        var speaker = cluster.StartSpeaker(owner);
        await speaker.WaitForAnnouncedAsync(Address, Cancellation);

        speaker.Gossip.SetPhase(MembershipPhase.Syncing);
        await speaker.WaitForAnnouncedAsync("", Cancellation);
        await Testing.Waiting.Eventually.WaitUntilAsync(
            "the speaker reports what it is waiting for", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(speaker.Component.NotReadyReason),
            reason => reason == "waiting for the other speakers to report which addresses they announce", Cancellation);
        speaker.Gossip.SetPhase(MembershipPhase.Connected);
        await speaker.WaitForAnnouncedAsync(Address, Cancellation);

        speaker.Gossip.SetOwner(Address, cluster.GetNodeName(standby));
        await speaker.WaitForAnnouncedAsync("", Cancellation);
    }

    [Fact]
    public async Task Another_node_takes_over_when_the_owner_is_dead()
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        var speaker = cluster.StartSpeaker(standby);
        await speaker.WaitForAnnouncedAsync("", Cancellation);

        speaker.Gossip.SetOwner(Address, cluster.GetNodeName(owner));
        speaker.Gossip.SetMemberStatus(cluster.GetNodeName(owner), MemberStatus.Gone);
        await speaker.WaitForAnnouncedAsync(Address, Cancellation);
        Assert.Equal(1, speaker.Gossip.Statistics.Takeovers[TakeoverCause.NodeGone]);
    }

    [Fact]
    public async Task Restarted_speaker_keeps_its_IPs_when_it_receives_no_gossip()
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        var killed = cluster.StartSpeaker(standby);
        killed.Gossip.SetMemberStatus(cluster.GetNodeName(owner), MemberStatus.Gone);
        await killed.WaitForAnnouncedAsync(Address, Cancellation);
        await cluster.WaitForStatusAsync("web");
        await killed.StopAsync();

        // The API server has not yet noticed that the highest-ranked node is dead.
        await cluster.StartSpeaker(standby).WaitForAnnouncedAsync(Address, Cancellation);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Stopping_speaker_without_a_ready_successor_hands_over_its_IPs(bool isDeleted, bool hasNewPod)
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        if (hasNewPod)
        {
            await cluster.AddPodAsync(owner, suffix: "-new");
            await cluster.SetPodReadyAsync($"{owner}-new", false);
        }

        var speaker = cluster.StartSpeaker(owner);
        speaker.Gossip.SetMemberStatus(cluster.GetNodeName(standby), MemberStatus.Present);
        await speaker.WaitForAnnouncedAsync(Address, Cancellation);
        if (isDeleted)
            await cluster.DeletePodAsync(owner);

        await speaker.StopAsync();
        Assert.True(speaker.Gossip.HasLeft);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Deleted_speaker_keeps_its_IPs_if_it_has_a_successor_or_all_speakers_stop(bool hasSuccessor)
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        if (hasSuccessor)
            await cluster.AddPodAsync(owner, suffix: "-new");
        else
            await cluster.DeletePodAsync(standby);
        var speaker = cluster.StartSpeaker(owner);
        speaker.Gossip.SetMemberStatus(cluster.GetNodeName(standby), MemberStatus.Present);
        await speaker.WaitForAnnouncedAsync(Address, Cancellation);
        await cluster.DeletePodAsync(owner);

        // The lookup of the pod must not time out on a busy machine.
        speaker.Time.Freeze();
        await speaker.StopAsync();
        Assert.False(speaker.Gossip.HasLeft);
    }

    [Fact]
    public async Task Removed_speaker_without_IPs_leaves_so_that_it_gets_no_new_ones()
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        var speaker = cluster.StartSpeaker(standby);
        speaker.Gossip.SetMemberStatus(cluster.GetNodeName(owner), MemberStatus.Present);

        await speaker.StopAsync();

        Assert.True(speaker.Gossip.HasLeft);
    }

    [Fact]
    public async Task Speaker_with_a_hung_planning_loop_stops_its_heartbeats_and_withdraws_the_IPs_that_it_loses()
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        var speaker = cluster.StartSpeaker(owner);
        await speaker.WaitForAnnouncedAsync(Address, Cancellation);

        var hung = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var resumed = new ManualResetEventSlim();
        var cancellation = Cancellation;
        speaker.Gossip.OnPost = input =>
        {
            if (input is MembershipInput.AddressesInUseChanged && hung.TrySetResult())
                resumed.Wait(cancellation);
        };
        try
        {
            await cluster.CreateServiceAsync("other", "10.7.0.2");
            await hung.Task.WaitAsync(Cancellation);
            speaker.Gossip.SetOwner(Address, cluster.GetNodeName(standby));
            await speaker.WaitForAnnouncedAsync("", Cancellation);
            Assert.True(speaker.Gossip.IsLoopStalled());
        }
        finally
        {
            resumed.Set();
        }
    }

    [Fact]
    public async Task Replacing_a_speaker_pod_with_a_surge_does_not_rebuild_the_member_list()
    {
        await using var cluster = await StartAsync();
        var (owner, standby) = GetOwnerAndStandby(cluster);
        var speaker = cluster.StartSpeaker(owner);
        await WaitForMemberCountAsync(1);

        var pods = $"/api/v1/namespaces/{cluster.Namespace}/pods";
        await cluster.AddPodAsync(standby, suffix: "-new");
        await cluster.SendAsync(HttpMethod.Delete, $"{pods}/speaker-{standby}", """{"gracePeriodSeconds":0}""");
        await cluster.AddPodAsync("c");
        await WaitForMemberCountAsync(2);
        await cluster.SendAsync(HttpMethod.Delete, $"{pods}/speaker-{standby}-new", """{"gracePeriodSeconds":0}""");
        await WaitForMemberCountAsync(1);

        Assert.Equal([1, 2, 1], speaker.Gossip.PostedMemberLists.Select(members => members.Length));

        Task WaitForMemberCountAsync(int count) => Testing.Waiting.Eventually.WaitUntilAsync(
            $"the last member list has {count} entries", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(speaker.Gossip.PostedMemberLists.Select(members => members.Length).LastOrDefault()),
            length => length == count, Cancellation);
    }

    private async Task<Cluster> StartAsync()
    {
        var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a", "b");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", Address);
        return cluster;
    }

    private static (string Owner, string Standby) GetOwnerAndStandby(Cluster cluster)
    {
        var rankOfA = NodeRank.Compute(new Primitives.NodeName(cluster.GetNodeName("a")), Address);
        var rankOfB = NodeRank.Compute(new Primitives.NodeName(cluster.GetNodeName("b")), Address);
        return rankOfA < rankOfB ? ("a", "b") : ("b", "a");
    }
}
