using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Reporting;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Reporting;

/// <summary>Tests the ServiceL2Status objects and Events that a speaker writes.</summary>
public abstract class ReportingTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ReportingTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : ReportingTests(api);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Owner_writes_a_status_and_deletes_it_when_the_Service_is_deleted()
    {
        await using var cluster = await StartAsync("""{"interfaces":["eth1","eth9"]}""");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        cluster.StartSpeaker("a", "eth0", "eth1");
        var status = (await WaitForStatusesAsync(cluster, list => list is [{ Status.Node: not null }]))[0];

        Assert.StartsWith("l2-", status.Metadata.Name, StringComparison.Ordinal);
        Assert.Equal(cluster.GetNodeName("a"), status.Metadata.Labels!["metallb.io/node"]);
        Assert.Equal("web", status.Metadata.Labels["metallb.io/service-name"]);
        Assert.Equal(cluster.Namespace, status.Metadata.Labels["metallb.io/service-namespace"]);
        var owner = Assert.Single(status.Metadata.OwnerReferences!);
        Assert.Equal(("v1", "Node", cluster.GetNodeName("a")), (owner.ApiVersion, owner.Kind, owner.Name));
        Assert.Equal(cluster.GetNodeName("a"), status.Status!.Node);
        Assert.Equal(("web", cluster.Namespace), (status.Status.ServiceName, status.Status.ServiceNamespace));
        Assert.Equal(["eth1"], status.Status.Interfaces!.Select(item => item.Name));

        await cluster.DeleteServiceAsync("web");
        await WaitForStatusesAsync(cluster, list => list.Count == 0);
    }

    [Fact]
    public async Task Owner_deletes_stale_and_duplicate_statuses()
    {
        await using var cluster = await StartAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await WriteStatusAsync(cluster, "own-duplicate", "a", "web");
        await WriteStatusAsync(cluster, "own-orphaned", "a", "gone");
        await WriteStatusAsync(cluster, "foreign", "b", "web");
        await WriteStatusAsync(cluster, "other-node", "b", "other");
        cluster.StartSpeaker("a");

        var remaining = await WaitForStatusesAsync(
            cluster, list => list.Count == 2 && list.Any(status => status.Status is not null));
        Assert.Contains("other-node", remaining.Select(status => status.Metadata.Name));
        Assert.Contains(remaining, status => status.Metadata.Name.StartsWith("l2-", StringComparison.Ordinal)
            && status.Status!.Node == cluster.GetNodeName("a") && status.Status.Interfaces is null or []);
    }

    [Fact]
    public async Task Owner_recreates_a_deleted_status()
    {
        await using var cluster = await StartAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        cluster.StartSpeaker("a");
        var statuses = await WaitForStatusesAsync(cluster, list => list is [{ Status.Node: not null }]);
        var deletedName = statuses[0].Metadata.Name;
        await cluster.DeleteAsync("servicel2statuses", deletedName);

        await WaitForStatusesAsync(
            cluster, list => list is [{ Status.Node: not null }] && list[0].Metadata.Name != deletedName);
    }

    [Fact]
    public async Task Status_is_recreated_if_the_speaker_receives_neither_its_creation_nor_its_deletion()
    {
        await using var cluster = await StartAsync();
        var time = new ManualTime();
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", cluster.Namespace);
        var scope = new InformerScope(cluster.Namespace);

        // The informers never run. This matches a subscription in which a creation and a deletion cancel out.
        var statuses = new Informer<ServiceL2Status>(
            cluster.Client, Kinds.ServiceL2Status, scope, time, NullLogger.Instance);
        statuses.AddIndex(ClusterInformers.ServiceIndex, _ => null);
        statuses.Restore("""{"items":[]}""");
        var nodes = new Informer<Node>(cluster.Client, Kinds.Node, new InformerScope(), time, NullLogger.Instance);
        var reconciler = new ServiceStatusReconciler<ServiceL2Status>(
            cluster.Client, StatusKinds.Layer2, statuses, nodes, options, time, NullLogger.Instance);
        var announced = new DesiredAnnouncement(IsAnnounced: true, Names: []);
        reconciler.Enqueue(new ServiceName(cluster.Namespace, "web"));
        await reconciler.ReconcileBatchAsync(_ => announced, Cancellation);
        var first = Assert.Single(await cluster.ListStatusesAsync(Cancellation));

        await cluster.DeleteAsync("servicel2statuses", first.Metadata.Name);
        time.Advance(TimeSpan.FromSeconds(30));
        await reconciler.ReconcileBatchAsync(_ => announced, Cancellation);

        Assert.Single(await cluster.ListStatusesAsync(Cancellation));
    }

    [Fact]
    public async Task Flapping_ownership_causes_a_bounded_number_of_writes_and_ends_with_the_true_status()
    {
        await using var cluster = await StartAsync();
        var time = new ManualTime();
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", cluster.Namespace);
        var informers = new ClusterInformers(cluster.Client, options, time, NullLoggerFactory.Instance);
        informers.Layer2Statuses.Restore("""{"items":[]}""");
        var reconciler = new ServiceStatusReconciler<ServiceL2Status>(
            cluster.Client, StatusKinds.Layer2, informers.Layer2Statuses, informers.Nodes, options, time,
            NullLogger.Instance);
        var createdNames = new HashSet<string>();
        for (var flap = 0; flap <= 40; flap++)
        {
            reconciler.Enqueue(new ServiceName(cluster.Namespace, "web"));
            await reconciler.ReconcileBatchAsync(_ => new DesiredAnnouncement(flap % 2 == 0, []), Cancellation);
            var statuses = await cluster.ListStatusesAsync(Cancellation);
            createdNames.UnionWith(statuses.Select(status => status.Metadata.Name));
        }

        Assert.Equal(3, createdNames.Count);
        Assert.Empty(await cluster.ListStatusesAsync(Cancellation));
        time.Advance(TimeSpan.FromSeconds(10));
        await reconciler.ReconcileBatchAsync(_ => new DesiredAnnouncement(true, []), Cancellation);
        Assert.Single(await cluster.ListStatusesAsync(Cancellation));
    }

    [Fact]
    public async Task Speaker_caches_no_object_that_it_does_not_need()
    {
        await using var cluster = await StartAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await WriteStatusAsync(cluster, "own", "a", "web");
        await WriteStatusAsync(cluster, "foreign", "b", "web");
        await cluster.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{cluster.Namespace}/services",
            """{"metadata":{"name":"db"},"spec":{"clusterIP":"None"}}""");
        await cluster.SendAsync(
            HttpMethod.Post, $"/apis/discovery.k8s.io/v1/namespaces/{cluster.Namespace}/endpointslices", """
            {"apiVersion":"discovery.k8s.io/v1","kind":"EndpointSlice","addressType":"IPv4","endpoints":[],
             "metadata":{"name":"db-1","labels":{"service.kubernetes.io/headless":""}}}
            """);
        var options = new SpeakerOptions(new NodeName(cluster.GetNodeName("a")), "speaker-a", cluster.Namespace);
        var informers = new ClusterInformers(cluster.Client, options, TimeProvider.System, NullLoggerFactory.Instance);

        Assert.Equal(["own"], await ListNamesAsync(informers.Layer2Statuses, cluster));
        Assert.Equal(["web-1"], await ListNamesAsync(informers.EndpointSlices, cluster));
        Assert.Equal(["web"], await ListNamesAsync(informers.Services, cluster));
    }

    [Fact]
    public async Task Optional_field_selector_is_omitted_if_the_API_server_rejects_it()
    {
        await using var cluster = await StartAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var scope = new InformerScope(FieldSelector: "spec.unknown=1") { IsFieldSelectorOptional = true };
        var services = new Informer<Service>(
            cluster.Client, Kinds.Service, scope, TimeProvider.System, NullLogger.Instance);

        Assert.Equal(["web"], await ListNamesAsync(services, cluster));
    }

    [Fact]
    public async Task Failing_status_writes_do_not_block_other_Services()
    {
        var server = await api.GetServerAsync();
        using var handler = new StatusRejectingHandler(server, "bad-");
        await using var client = handler.CreateClient();
        await using var cluster = await StartAsync(server);
        cluster.StartSpeaker("a", client);
        for (var i = 1; i <= 8; i++)
            await cluster.CreateServiceAsync($"bad-{i}", $"10.7.0.{i}");
        await handler.WaitForRejectionsAsync(8, Cancellation);

        await cluster.CreateServiceAsync("web", "10.7.0.9");
        await WaitForStatusesAsync(cluster, list => list is [{ Status.ServiceName: "web" }]);
    }

    [Fact]
    public async Task NodeAssigned_Event_is_not_repeated_when_the_speaker_restarts()
    {
        var server = await api.GetServerAsync();
        using var handler = new RequestHoldingHandler(server, "servicel2statuses");
        await using var client = handler.CreateClient();
        await using var cluster = await StartAsync(server);
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await WaitForEventAsync(cluster, "nodeAssigned", "web");
        await WaitForStatusesAsync(cluster, list => list is [{ Status.Node: not null }]);
        await speaker.StopAsync();

        // Delay the list of statuses. The restarted speaker must wait for that list, which shows that it already
        // announced the Service. Otherwise it would record the Event again.
        var restarted = cluster.StartSpeaker("a", client);
        await restarted.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        handler.Release();
        await cluster.CreateServiceAsync("sentinel", "10.7.0.2");
        await WaitForEventAsync(cluster, "nodeAssigned", "sentinel");
        var events = await cluster.ListEventsAsync(Cancellation);
        var recordedEvent = Assert.Single(events, item => item.InvolvedObject.Name == "web");
        Assert.Equal(("Normal", 1), (recordedEvent.Type, recordedEvent.Count));
        Assert.Equal(
            $"announcing from node \"{cluster.GetNodeName("a")}\" with protocol \"layer2\"", recordedEvent.Message);
    }

    [Fact]
    public async Task AnnounceFailed_Event_is_recorded_when_none_of_the_requested_interfaces_exists()
    {
        // A speaker on a simulated network publishes no interfaces, so placement cannot exclude its node.
        await using var cluster = await StartAsync("""{"interfaces":["eth8","eth9"]}""");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        cluster.StartSpeaker("a", "eth0");
        await WaitForEventAsync(cluster, "announceFailed", "web");

        var recordedEvent = Assert.Single(await cluster.ListEventsAsync(Cancellation));
        Assert.Equal("Warning", recordedEvent.Type);
        Assert.Contains("eth8 (Missing), eth9 (Missing)", recordedEvent.Message, StringComparison.Ordinal);
        Assert.Empty(await cluster.ListStatusesAsync(Cancellation));
    }

    [Fact]
    public async Task IP_conflict_records_one_Event_with_the_MAC_address_and_deletes_the_status()
    {
        await using var cluster = await StartAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await WaitForStatusesAsync(cluster, list => list is [{ Status.Node: not null }]);

        (await speaker.GetAnnouncerAsync()).SetConflictingHost(new Primitives.MacAddress(0x0200_0000_0077));
        await WaitForEventAsync(cluster, "addressInUse", "web");
        await WaitForStatusesAsync(cluster, list => list.Count == 0);

        var recordedEvent = Assert.Single(await cluster.ListEventsAsync(Cancellation), item => item.Type == "Warning");
        Assert.Contains(
            "10.7.0.1 on eth0 is used by 02:00:00:00:00:77", recordedEvent.Message, StringComparison.Ordinal);
        (await speaker.GetAnnouncerAsync()).SetConflictingHost(null);
        await WaitForStatusesAsync(cluster, list => list is [{ Status.Node: not null }]);
    }

    [Fact]
    public async Task Node_whose_name_is_too_long_for_a_label_maintains_its_statuses()
    {
        var node = new string('a', 64);
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, node);
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await WriteStatusAsync(cluster, "foreign", "b", "web");
        cluster.StartSpeaker(node);

        var statuses = await WaitForStatusesAsync(cluster, list => list is [{ Status.Node: not null }]);
        Assert.Equal(cluster.GetNodeName(node), statuses[0].Status!.Node);
        await cluster.DeleteServiceAsync("web");
        await WaitForStatusesAsync(cluster, list => list.Count == 0);
    }

    [Fact]
    public async Task Node_without_a_usable_interface_records_one_Event_on_the_speaker_pod()
    {
        await using var cluster = await StartAsync();
        var speaker = cluster.StartSpeaker("a");

        (await speaker.GetAnnouncerAsync()).NoInterfaceMessage = "no usable network interface: eth0 (Excluded)";
        var recordedEvent = Assert.Single(await WaitForEventAsync(cluster, "noUsableInterface", "speaker-a"));

        Assert.Equal(
            ("Pod", "Warning", 1), (recordedEvent.InvolvedObject.Kind, recordedEvent.Type, recordedEvent.Count));
        Assert.EndsWith(
            "cannot announce load balancer IPs: no usable network interface: eth0 (Excluded)", recordedEvent.Message,
            StringComparison.Ordinal);
        Assert.Equal(["This node cannot announce load balancer IPs: no usable network interface: eth0 (Excluded)"],
            speaker.Log.GetMessages(1359));
    }

    private static async Task<IEnumerable<string>> ListNamesAsync<T>(Informer<T> informer, Cluster cluster)
        where T : class, Api.Meta.IObject
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var run = informer.RunAsync(stop.Token);
        await informer.WaitForSyncAsync(Cancellation).WaitAsync(WaitTimeout, TimeProvider.System, Cancellation);
        await stop.CancelAsync();
        await run;
        return informer.Store.Objects.Where(item => item.Metadata.Namespace == cluster.Namespace)
            .Select(item => item.Metadata.Name);
    }

    private async Task<Cluster> StartAsync(string? advertisement = null) =>
        await StartAsync(await api.GetServerAsync(), advertisement);

    private static async Task<Cluster> StartAsync(TestServer server, string? advertisement = null)
    {
        var cluster = await Cluster.StartAsync(server, Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all", advertisement);
        return cluster;
    }

    private static Task<IReadOnlyList<ServiceL2Status>> WaitForStatusesAsync(
        Cluster cluster, Func<IReadOnlyList<ServiceL2Status>, bool> predicate) =>
        Eventually.WaitUntilAsync(
            "the statuses are as expected", WaitTimeout, cluster.ListStatusesAsync, predicate, Cancellation);

    private static Task<IReadOnlyList<Event>> WaitForEventAsync(Cluster cluster, string reason, string service) =>
        Eventually.WaitUntilAsync($"a {reason} Event is recorded for {service}", WaitTimeout, cluster.ListEventsAsync,
            list => list.Any(item => item.Reason == reason && item.InvolvedObject.Name == service), Cancellation);

    private static Task<string> WriteStatusAsync(Cluster cluster, string name, string node, string service) =>
        cluster.SendAsync(
            HttpMethod.Post, $"/apis/metallb.io/v1beta1/namespaces/{cluster.Namespace}/servicel2statuses", $$$$"""
            {"apiVersion":"metallb.io/v1beta1","kind":"ServiceL2Status",
             "metadata":{"name":"{{{{name}}}}","labels":{"metallb.io/node":"{{{{cluster.GetNodeName(node)}}}}",
               "metallb.io/service-name":"{{{{service}}}}","metallb.io/service-namespace":"{{{{cluster.Namespace}}}}"}}}
            """);
}
