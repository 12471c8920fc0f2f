using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Controller;
using Clarion.Controller.Conditions;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Observers;

/// <summary>
/// Tests a speaker while the API server is unavailable or lacks a CRD. Each test has its own API server.
/// </summary>
[NeedsApiServer]
public sealed class ApiServerOutageTests : IAsyncLifetime
{
    private const int ApiServerUnreachableEventId = 1307;

    private LocalApiServer server = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await LocalApiServer.StartAsync();
    }

    public async ValueTask DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task Speaker_announces_nothing_until_all_informers_have_synced()
    {
        const string MissingCrd = "bgppeers.metallb.io";
        await CustomResources.InstallAsync(server, [.. CustomResources.GetNames().Except([MissingCrd])], Cancellation);
        await using var cluster = await Cluster.StartAsync(server, Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");
        await Eventually.WaitUntilAsync("the speaker waits for the missing CRD", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(speaker.Component.NotReadyReason), reason => reason?.Contains(MissingCrd) ?? false,
            Cancellation);

        Assert.False(speaker.HasAnnouncer);
        await CustomResources.InstallAsync(server, [MissingCrd], Cancellation);
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        Assert.Equal(1, (await speaker.GetAnnouncerAsync()).AnnounceCallCount);
    }

    [Fact]
    public async Task Missing_SpeakerReport_CRD_stops_nothing_and_makes_the_health_unknown()
    {
        const string MissingCrd = "speakerreports.clarion-lb.dev";
        await CustomResources.InstallAsync(server, [.. CustomResources.GetNames().Except([MissingCrd])], Cancellation);
        await using var cluster = await Cluster.StartAsync(server, Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");
        await using var controller = new RunningController(
            KubernetesClient.Connect(server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance),
            new ControllerOptions("controller", cluster.Namespace)
            {
                LoadBalancerClass = $"test/{cluster.Namespace}",
                HealthGracePeriod = TimeSpan.Zero,
            },
            new TestLogs());

        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        var key = new ObjectKey(cluster.Namespace, "web");
        var conditions = await Eventually.WaitUntilAsync(
            "the condition names the missing CRD", TimeSpan.FromSeconds(60),
            async token =>
                HealthConditions.Read((await cluster.Client.GetAsync(Kinds.Service, key, token)).ValueOrThrow),
            current => current.Healthy?.Message?.Contains(MissingCrd) == true, Cancellation);

        Assert.Equal(("Unknown", null), (conditions.Healthy!.Status, conditions.Announced));
        Assert.Null(controller.Component.NotReadyReason);
    }

    [Fact]
    public async Task Outage_changes_no_announcements_and_a_restarted_speaker_resumes_afterward()
    {
        await CustomResources.InstallAsync(server);
        await using var cluster = await Cluster.StartAsync(server, Cancellation, "a", "b");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all", $$$$"""
            {"preferredNodeSelectors":[{"weight":1,"preference":{"matchLabels":{"first":"yes"}}}]}
            """);
        await cluster.LabelNodeAsync("a", "first", "yes");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var a = cluster.StartSpeaker("a");
        var b = cluster.StartSpeaker("b");
        await a.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await b.WaitForAnnouncedAsync("", Cancellation);
        var callCount = (await a.GetAnnouncerAsync()).AnnounceCallCount;

        await server.KillServerAsync();
        var restarted = cluster.StartSpeaker("a");
        foreach (var speaker in new[] { a, b, restarted })
            await Eventually.WaitUntilAsync(
                "the speaker logs that the API server is unavailable", TimeSpan.FromSeconds(60),
                _ => Task.FromResult(speaker.Log.GetMessages(ApiServerUnreachableEventId).Count == 1), Cancellation);
        Assert.Null(a.Component.NotReadyReason);
        Assert.Null(a.Component.NotLiveReason);
        await server.StartServerAsync();
        await cluster.SetNodeReadyAsync("a", false);
        await cluster.CreateServiceAsync("more", "10.7.0.2");

        await restarted.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);
        await a.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);
        Assert.Equal(callCount + 1, (await a.GetAnnouncerAsync()).AnnounceCallCount);
        Assert.Equal(1, (await b.GetAnnouncerAsync()).AnnounceCallCount);
        // The gossip member list stayed the same throughout the outage.
        Assert.All(
            b.Gossip.PostedMemberLists,
            members => Assert.Equal(cluster.GetNodeName("a"), Assert.Single(members).Node.Value));
        Assert.NotEmpty(b.Gossip.PostedMemberLists);
    }

    [Fact]
    public async Task Speaker_resumes_announcements_from_its_snapshot_when_restarted_during_an_outage()
    {
        await CustomResources.InstallAsync(server);
        await using var cluster = await Cluster.StartAsync(server, Cancellation, "a");
        cluster.SnapshotFolder = Directory.CreateTempSubdirectory("clarion-snapshot-").FullName;
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var killed = cluster.StartSpeaker("a");
        await killed.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await Eventually.WaitUntilAsync("the speaker has saved its snapshot", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(File.Exists(Path.Combine(cluster.SnapshotFolder, "a"))), Cancellation);
        await server.KillServerAsync();
        await killed.StopAsync();

        var restarted = cluster.StartSpeaker("a");
        await restarted.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        Assert.Null(restarted.Component.NotReadyReason);
        await server.StartServerAsync();
        await cluster.DeleteServiceAsync("web");
        await cluster.CreateServiceAsync("more", "10.7.0.2");
        await restarted.WaitForAnnouncedAsync("10.7.0.2", Cancellation);
    }
}
