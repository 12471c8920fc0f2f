using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Controller;
using Clarion.Controller.Conditions;
using Clarion.Kubernetes.Client;
using Clarion.Primitives;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.Conditions;

/// <summary>Tests the path from a speaker's report to the conditions, Events and metrics of the controller.</summary>
public abstract class HealthTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : HealthTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : HealthTests(api)
    {
        [Fact]
        public async Task IP_from_Cilium_has_no_announcement_and_no_verdict_until_a_pool_contains_it()
        {
            await using var cluster = await StartClusterAsync();
            cluster.OrphanGrace = TimeSpan.FromHours(1);
            var speaker = cluster.StartSpeaker("a");
            await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);

            // The Service must not pass the grace period of its advertisement on to Cilium's IP.
            await cluster.DeleteAsync("l2advertisements", "all");
            await using var controller = await StartControllerAsync(cluster);
            var announcer = await speaker.GetAnnouncerAsync();
            announcer.SetConflictingHost(new MacAddress(0x020000000099));
            await WaitForConditionAsync(cluster, "AddressConflict");
            await AssignAsCiliumAsync(cluster, "10.8.0.1");
            await speaker.WaitForAnnouncedAsync("", Cancellation);
            await cluster.CreateL2AdvertisementAsync("all");
            await WaitForConditionAsync(cluster, null);

            await cluster.CreatePoolAsync("converted", "10.8.0.0/24");
            await speaker.WaitForAnnouncedAsync("10.8.0.1", Cancellation);
            await WaitForConditionAsync(cluster, "AddressConflict");
        }
    }

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Condition_Events_and_metric_follow_what_the_speaker_observes()
    {
        await using var cluster = await StartClusterAsync();
        await using var controller = await StartControllerAsync(cluster);
        var unknown = await WaitForConditionAsync(cluster, "HealthDataMissing");
        Assert.Equal(("Unknown", null), (unknown.Healthy!.Status, unknown.Announced));

        var speaker = cluster.StartSpeaker("a");
        await WaitForConditionAsync(cluster, null);
        Assert.Equal($"10.7.0.1 {cluster.Namespace}/web Announced ", ReadHealthMetric(controller));

        var announcer = await speaker.GetAnnouncerAsync();
        announcer.SetConflictingHost(new MacAddress(0x020000000099));
        var down = await WaitForConditionAsync(cluster, "AddressConflict");
        Assert.StartsWith("Down: A host outside the cluster (02:00:00:00:00:99", down.Healthy!.Message,
            StringComparison.Ordinal);
        Assert.Equal($"10.7.0.1 {cluster.Namespace}/web Down AddressConflict", ReadHealthMetric(controller));

        announcer.SetConflictingHost(null);
        await WaitForConditionAsync(cluster, null);
        await Eventually.WaitUntilAsync(
            "the problem and the recovery are recorded", WaitTimeout, token => ListEventsAsync(cluster, token),
            events => events.Any(item => item is { Type: "Normal", Reason: "recovered" })
                && events.Any(item => item.Type == "Warning" && item.Message == down.Announced!.Message),
            Cancellation);
    }

    [Fact]
    public async Task Assigned_IP_yields_to_other_hosts_until_it_is_announced_unless_its_pool_ignores_conflicts()
    {
        // The IP of Service "web" is adopted. Nothing is announced until the missing interface is no longer listed.
        await using var cluster = await StartClusterAsync(isLayer2: false);
        await cluster.CreateL2AdvertisementAsync("missing", """{"interfaces":["eth9"]}""");
        // The API server is shared, so the Service requests an IP that no other test's Service has.
        await cluster.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{cluster.Namespace}/services", $$$"""
            {"metadata":{"name":"new"},
             "spec":{"type":"LoadBalancer","loadBalancerClass":"test/{{{cluster.Namespace}}}","ports":[{"port":80}],
                     "allocateLoadBalancerNodePorts":false,"loadBalancerIP":"10.7.0.213"}}
            """);
        await cluster.SetEndpointsAsync("new", "elsewhere");
        await using var controller = await StartControllerAsync(cluster);
        var announcer = await cluster.StartSpeaker("a").GetAnnouncerAsync();
        await WaitForNewAddressesAsync("10.7.0.213");

        await SetIgnoreConflictsAsync("true");
        await WaitForNewAddressesAsync("");
        await SetIgnoreConflictsAsync("false");
        await WaitForNewAddressesAsync("10.7.0.213");

        await cluster.CreateL2AdvertisementAsync("all");
        await WaitForNewAddressesAsync("");

        Task WaitForNewAddressesAsync(string expected) => Eventually.WaitUntilAsync(
            $"the new addresses are '{expected}'", WaitTimeout, _ => Task.FromResult(announcer.NewAddresses),
            addresses => addresses == expected, Cancellation);

        async Task SetIgnoreConflictsAsync(string value)
        {
            var annotations = new JsonObject { ["clarion-lb.dev/ignore-conflicts"] = value };
            var patch = Patch.Merge(new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } });
            await cluster.Client.PatchAsync(
                Kinds.IPAddressPool, new ObjectKey(cluster.Namespace, "first"), patch, Cancellation);
        }
    }

    [Fact]
    public async Task Controller_records_announceFailed_when_no_listed_interface_is_usable()
    {
        await using var cluster = await StartClusterAsync(isLayer2: false);
        await cluster.CreateL2AdvertisementAsync("all", """{"interfaces":["eth9"]}""");
        cluster.StartSpeaker("a");
        await using var controller = await StartControllerAsync(cluster);

        var down = await WaitForConditionAsync(cluster, "InterfaceUnusable");

        await Eventually.WaitUntilAsync(
            "the controller records the Event", WaitTimeout, token => ListEventsAsync(cluster, token),
            events => events.Any(item => item.Reason == "announceFailed" && item.Message == down.Announced!.Message),
            Cancellation);
    }

    [Fact]
    public async Task IP_is_down_when_no_BGP_session_can_be_established()
    {
        await using var cluster = await StartClusterAsync(isLayer2: false);
        var path = $"/namespaces/{cluster.Namespace}";
        await cluster.SendAsync(HttpMethod.Post, $"/apis/metallb.io/v1beta1{path}/bgpadvertisements", """
            {"apiVersion":"metallb.io/v1beta1","kind":"BGPAdvertisement","metadata":{"name":"all"}}
            """);
        await cluster.SendAsync(HttpMethod.Post, $"/apis/metallb.io/v1beta2{path}/bgppeers", """
            {"apiVersion":"metallb.io/v1beta2","kind":"BGPPeer","metadata":{"name":"router"},
             "spec":{"myASN":64512,"peerASN":64500,"peerAddress":"127.0.0.1","peerPort":1,"routerID":"10.0.0.1"}}
            """);
        cluster.StartSpeaker("a");
        await using var controller = await StartControllerAsync(cluster);

        var conditions = await WaitForConditionAsync(cluster, "SessionDown");

        Assert.Equal(("False", "False"), (conditions.Healthy!.Status, conditions.Announced!.Status));
    }

    [Fact]
    public async Task Speaker_writes_its_report_only_when_it_changes_or_is_deleted()
    {
        await using var cluster = await StartClusterAsync();
        cluster.StartSpeaker("a");
        var report = await WaitForReportAsync(cluster, IsSettled);
        Assert.Equal("speaker-a", report.Speaker.Pod);
        Assert.Equal(report.Speaker.PodUid, Assert.Single(report.Metadata.OwnerReferences!).Uid);

        await cluster.Client.DeleteAsync(Kinds.SpeakerReport, report.Metadata.Key, null, Cancellation);
        var restored = await WaitForReportAsync(cluster, current => current.Metadata.Uid != report.Metadata.Uid);
        await Task.Delay(TimeSpan.FromSeconds(2.5), TimeProvider.System, Cancellation);
        await cluster.DeleteServiceAsync("web");
        var changed = await WaitForReportAsync(cluster, current => current.Layer2.Addresses.Count == 0);

        Assert.Equal(restored.Metadata.Generation + 1, changed.Metadata.Generation);
    }

    private static bool IsSettled(SpeakerReport report) =>
        report is { Speaker.NotReadyReason: null, Layer2.Addresses: [{ Address: "10.7.0.1", Interfaces: ["eth0"] }] };

    private async Task<Cluster> StartClusterAsync(bool isLayer2 = true)
    {
        var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        if (isLayer2)
            await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        return cluster;
    }

    private async Task<RunningController> StartControllerAsync(Cluster cluster) => new(
        KubernetesClient.Connect(
            (await api.GetServerAsync()).CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance),
        new ControllerOptions("controller", cluster.Namespace)
        {
            LoadBalancerClass = $"test/{cluster.Namespace}",
            HealthGracePeriod = TimeSpan.Zero,
        },
        new TestLogs());

    private async Task AssignAsCiliumAsync(Cluster cluster, string address)
    {
        var server = await api.GetServerAsync();
        await using var cilium = KubernetesClient.Connect(
            server.CreateConfiguration() with { UserAgent = "cilium-operator-lb-ipam" }, TimeProvider.System,
            NullLoggerFactory.Instance);
        var patch = Patch.Merge(
            JsonNode.Parse($$"""{"status": {"loadBalancer": {"ingress": [{"ip": "{{address}}"}]} } }""")!);
        var key = new ObjectKey(cluster.Namespace, "web");
        var result = await cilium.PatchAsync(Kinds.Service, key, patch with { Subresource = "status" }, Cancellation);
        Assert.Null(result.Error);
    }

    private static string ReadHealthMetric(RunningController controller)
    {
        var series = new List<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == controller.Component.Meter && instrument.Name == "clarion_address_health")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, _, tags, _) => series.Add(string.Join(' ', tags.ToArray().Select(tag => tag.Value))));
        listener.Start();
        listener.RecordObservableInstruments();
        return Assert.Single(series);
    }

    /// <summary>Waits until the Healthy condition has this reason or, for <c>null</c>, is absent.</summary>
    private static Task<HealthConditions> WaitForConditionAsync(Cluster cluster, string? reason) =>
        Eventually.WaitUntilAsync(
            $"the reason is '{reason}'", WaitTimeout,
            async token => HealthConditions.Read(
                (await cluster.Client.GetAsync(Kinds.Service, new ObjectKey(cluster.Namespace, "web"), token))
                .ValueOrThrow),
            conditions => conditions.Healthy?.Reason == reason, Cancellation);

    private static async Task<SpeakerReport> WaitForReportAsync(Cluster cluster, Func<SpeakerReport, bool> isExpected)
    {
        var query = new ListQuery(cluster.Namespace);
        var reports = await Eventually.WaitUntilAsync(
            "the report has the expected content", WaitTimeout,
            async token => (await cluster.Client.ListAsync(Kinds.SpeakerReport, query, token)).ValueOrThrow.Items,
            items => items is [var report] && isExpected(report), Cancellation);
        return reports[0];
    }

    private static async Task<IReadOnlyList<Event>> ListEventsAsync(Cluster cluster, CancellationToken token) =>
        (await cluster.Client.ListAsync(Kinds.Event, new ListQuery(cluster.Namespace), token)).ValueOrThrow.Items;
}
