using Clarion.Membership;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Observers;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Layer2;

/// <summary>Tests which IPs a speaker announces, using an API server and a fake network.</summary>
public abstract class AnnouncingTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : AnnouncingTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : AnnouncingTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Speaker_announces_a_Service_and_withdraws_it_when_it_is_deleted()
    {
        await using var cluster = await StartAsync("a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");

        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await cluster.CreateServiceAsync("more", "10.7.0.2");
        await speaker.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);
        await cluster.DeleteServiceAsync("web");
        await speaker.WaitForAnnouncedAsync("10.7.0.2", Cancellation);
    }

    [Fact]
    public async Task IP_has_moved_unless_this_node_announced_it_before_the_speaker_started()
    {
        await using var cluster = await StartAsync("a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("kept", "10.7.0.1");
        var previous = cluster.StartSpeaker("a");
        await cluster.WaitForStatusAsync("kept");
        await cluster.CreateServiceAsync("taken", "10.7.0.2", policy: "Local");
        await cluster.SetEndpointsAsync("taken");

        var speaker = cluster.StartSpeaker("a");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        var announcer = await speaker.GetAnnouncerAsync();
        Assert.Equal("", announcer.MovedAddresses);

        await previous.StopAsync();
        await cluster.SetEndpointsAsync("taken", "a");
        await speaker.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);
        Assert.Equal("10.7.0.2", announcer.MovedAddresses);

        // Another node may announce any IP while this node is suspended.
        speaker.Gossip.SetPhase(MembershipPhase.Syncing);
        await speaker.WaitForAnnouncedAsync("", Cancellation);
        speaker.Gossip.SetPhase(MembershipPhase.Connected);
        await speaker.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);
        Assert.Equal("10.7.0.1 10.7.0.2", announcer.MovedAddresses);
    }

    [Fact]
    public async Task New_speaker_keeps_its_previous_IPs_until_the_other_node_replies()
    {
        await using var cluster = await StartAsync("a");
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", cluster.Namespace);
        var informers = new ClusterInformers(cluster.Client, options, TimeProvider.System, NullLoggerFactory.Instance);
        var previous = new PreviousAnnouncers(informers, options.Node, TimeProvider.System);
        previous.Restore([], hasDiscoveredSpeakers: false, Instant.Zero);

        Assert.Empty(Expire(MemberStatus.Unheard));
        Assert.Single(Expire(MemberStatus.SpeakerUnheard));

        List<PlacementInput> Expire(MemberStatus peer)
        {
            var inputs = new List<PlacementInput>();
            var members = MembershipState.Initial.Members.Add(new NodeName("b"), peer);
            var membership = new MembershipState(MembershipPhase.Connected, members);
            previous.Expire(inputs, membership, previous.NextDeadline!.Value);
            return inputs;
        }
    }

    [Fact]
    public async Task Node_announces_the_load_balancer_IP_that_is_its_own_address()
    {
        await using var cluster = await StartAsync("a", "b");
        await cluster.CreatePoolAsync("first", "10.7.8.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.8.1");
        await cluster.CreateServiceAsync("other", "10.7.8.2");
        await cluster.SetNodeAddressAsync("a", "10.7.8.1");
        await cluster.SetNodeAddressAsync("b", "10.7.8.2");
        var speaker = cluster.StartSpeaker("a");

        await speaker.WaitForAnnouncedAsync("10.7.8.1", Cancellation);
        await cluster.SetNodeAddressAsync("a", "10.7.8.2");
        await cluster.SetNodeAddressAsync("b", "10.7.8.1");
        await speaker.WaitForAnnouncedAsync("10.7.8.2", Cancellation);
    }

    [Fact]
    public async Task Speakers_divide_the_IPs_by_node_rank()
    {
        await using var cluster = await StartAsync("a", "b");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        var addresses = Enumerable.Range(1, 8).Select(number => $"10.7.0.{number}").ToList();
        foreach (var address in addresses)
            await cluster.CreateServiceAsync($"s{address[^1]}", address);
        string GetOwner(string address) => new[] { "a", "b" }
            .MinBy(node => NodeRank.Compute(new Primitives.NodeName(cluster.GetNodeName(node)), address))!;
        string GetOwnedAddresses(string node) =>
            string.Join(' ', addresses.Where(address => GetOwner(address) == node));

        await cluster.StartSpeaker("a").WaitForAnnouncedAsync(GetOwnedAddresses("a"), Cancellation);
        await cluster.StartSpeaker("b").WaitForAnnouncedAsync(GetOwnedAddresses("b"), Cancellation);
    }

    [Fact]
    public async Task Announcement_follows_the_endpoints_when_externalTrafficPolicy_is_Local()
    {
        await using var cluster = await StartAsync("a", "b");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1", policy: "Local");
        await cluster.SetEndpointsAsync("web", "b");
        var a = cluster.StartSpeaker("a");
        var b = cluster.StartSpeaker("b");
        await a.WaitForAnnouncedAsync("", Cancellation);
        await b.WaitForAnnouncedAsync("10.7.0.1", Cancellation);

        await cluster.SetEndpointsAsync("web", "a");
        await a.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await b.WaitForAnnouncedAsync("", Cancellation);
    }

    [Fact]
    public async Task Speaker_honors_the_node_selectors_and_interfaces_of_the_advertisement()
    {
        await using var cluster = await StartAsync("a", "b");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync(
            "rack", """{"nodeSelectors":[{"matchLabels":{"rack":"1"}}],"interfaces":["eth1"]}""");
        await cluster.LabelNodeAsync("b", "rack", "1");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var a = cluster.StartSpeaker("a", "eth1");
        var b = cluster.StartSpeaker("b", "eth1");
        await b.WaitForAnnouncedAsync("10.7.0.1@eth1", Cancellation);

        await cluster.LabelNodeAsync("a", "rack", "1");
        await cluster.LabelNodeAsync("b", "rack", "2");
        await a.WaitForAnnouncedAsync("10.7.0.1@eth1", Cancellation);
        await b.WaitForAnnouncedAsync("", Cancellation);
    }

    [Fact]
    public async Task Speaker_announces_IPs_from_the_legacy_ConfigMap()
    {
        await using var cluster = await StartAsync("a");
        await cluster.CreateConfigMapAsync("config", "config", """
            address-pools:
            - name: metallb-ip-space
              protocol: layer2
              addresses:
              - 10.7.0.200-10.7.0.250
            """);
        await cluster.CreateServiceAsync("web", "10.7.0.200");

        await cluster.StartSpeaker("a").WaitForAnnouncedAsync("10.7.0.200", Cancellation);
    }

    [Fact]
    public async Task Speaker_announces_assigned_IPs_when_their_pool_is_invalid_at_startup()
    {
        await using var cluster = await StartAsync("a");
        await cluster.CreatePoolAsync("older", "10.7.0.8-10.7.0.20");
        await cluster.CreatePoolAsync("wrong", "10.7.0.1-10.7.0.9");
        await cluster.CreateL2AdvertisementAsync("wrong", """{"ipAddressPools":["wrong"]}""");
        await cluster.CreateServiceAsync("web", "10.7.0.1", pool: "wrong");

        await cluster.StartSpeaker("a").WaitForAnnouncedAsync("10.7.0.1", Cancellation);
    }

    [Fact]
    public async Task Service_stays_announced_if_its_advertisement_is_replaced_within_the_grace_period()
    {
        await using var cluster = await StartAsync("a");
        cluster.OrphanGrace = TimeSpan.FromHours(1);
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        var callCount = (await speaker.GetAnnouncerAsync()).AnnounceCallCount;

        await cluster.DeleteAsync("l2advertisements", "all");
        await cluster.CreateL2AdvertisementAsync("again");
        await cluster.CreateServiceAsync("more", "10.7.0.2");
        await speaker.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);
        Assert.Equal(callCount + 1, (await speaker.GetAnnouncerAsync()).AnnounceCallCount);
    }

    [Fact]
    public async Task Service_without_an_advertisement_is_withdrawn_after_the_grace_period()
    {
        await using var cluster = await StartAsync("a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);

        await cluster.DeleteAsync("l2advertisements", "all");

        await speaker.WaitForAnnouncedAsync("", Cancellation);
    }

    [Fact]
    public async Task Excluded_interfaces_come_from_the_ConfigMap_and_default_to_the_MetalLB_list()
    {
        await using var cluster = await StartAsync("a");
        var speaker = cluster.StartSpeaker("a");
        var announcer = await speaker.GetAnnouncerAsync();
        Assert.True(announcer.Exclusion.Excludes("docker0"));
        Assert.False(announcer.Exclusion.Excludes("eth7"));
        await speaker.WaitForAnnouncedAsync("", Cancellation);

        await cluster.CreateConfigMapAsync(
            "metallb-excludel2", "excludel2.yaml", "announcedInterfacesToExclude: [\"^eth7$\"]");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await Testing.Waiting.Eventually.WaitUntilAsync("the announcer is replaced", TimeSpan.FromSeconds(60),
            async _ => (await speaker.GetAnnouncerAsync()).Exclusion.Excludes("eth7"), Cancellation);
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
    }

    private async Task<Cluster> StartAsync(params string[] nodes) =>
        await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, nodes);
}
