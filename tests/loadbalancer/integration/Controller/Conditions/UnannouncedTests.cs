using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Controller;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.Conditions;

/// <summary>Tests the condition and the Event of a Service that has an IP but is not announced by any node.</summary>
public abstract class UnannouncedTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : UnannouncedTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : UnannouncedTests(api);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Unannounced_Service_gets_one_Event_and_a_condition_until_it_is_announced()
    {
        await using var cluster = await StartClusterAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await using var controller = await StartControllerAsync(cluster, TimeSpan.FromMilliseconds(100));

        var condition = await WaitForReasonAsync(cluster, "NoMatchingAdvertisement");
        Assert.Equal("False", condition!.Status);
        Assert.StartsWith("No L2Advertisement or BGPAdvertisement matches", condition.Message,
            StringComparison.Ordinal);
        var events = await Eventually.WaitUntilAsync(
            "the Event is recorded", WaitTimeout, token => ListEventsAsync(cluster, token),
            list => list.Count > 0, Cancellation);
        Assert.Equal(("Warning", 1, condition.Message), (events[0].Type, events[0].Count, events[0].Message));

        await cluster.CreateL2AdvertisementAsync("all");
        await WaitForReasonAsync(cluster, null);
        Assert.Single(await ListEventsAsync(cluster, Cancellation));
    }

    [Fact]
    public async Task Local_traffic_policy_without_local_endpoints_is_reported()
    {
        await using var cluster = await StartClusterAsync();
        await using var controller = await StartControllerAsync(cluster, TimeSpan.FromMilliseconds(100));
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1", "Local");

        await WaitForReasonAsync(cluster, "NoLocalEndpoints");
        await cluster.SetEndpointsAsync("web", "a");
        await WaitForReasonAsync(cluster, null);
    }

    [Fact]
    public async Task Exclusion_of_all_nodes_is_reported_in_the_condition_and_an_Event()
    {
        await using var cluster = await StartClusterAsync();
        await cluster.LabelNodeAsync("a", "node.kubernetes.io/exclude-from-external-load-balancers", "");
        // The server also has nodes from other tests, and those are not excluded. Select only this test's node.
        await cluster.LabelNodeAsync("a", "test", cluster.Namespace);
        await cluster.CreateL2AdvertisementAsync(
            "all", $$$"""{"nodeSelectors":[{"matchLabels":{"test":"{{{cluster.Namespace}}}"}}]}""");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await using var controller = await StartControllerAsync(cluster, TimeSpan.FromMilliseconds(100));

        var condition = await WaitForReasonAsync(cluster, "NodeLabeledExcludeBalancers");
        Assert.Equal("False", condition!.Status);
        Assert.StartsWith("Every eligible node is excluded by label.", condition.Message,
            StringComparison.Ordinal);
        var warning = Assert.Single(await Eventually.WaitUntilAsync(
            "the Event is recorded", WaitTimeout, token => ListEventsAsync(cluster, token), list => list.Count > 0,
            Cancellation));
        Assert.Equal(("Warning", 1, condition.Message), (warning.Type, warning.Count, warning.Message));
    }

    [Fact]
    public async Task Node_label_that_an_advertisement_selects_changes_the_verdict()
    {
        await using var cluster = await StartClusterAsync();
        // The excluded node announces nothing, so no report can trigger the evaluation.
        await cluster.LabelNodeAsync("a", "node.kubernetes.io/exclude-from-external-load-balancers", "");
        await cluster.CreateL2AdvertisementAsync(
            "all", $$$"""{"nodeSelectors":[{"matchLabels":{"test":"{{{cluster.Namespace}}}"}}]}""");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await using var controller = await StartControllerAsync(cluster, TimeSpan.FromMilliseconds(100));
        await WaitForReasonAsync(cluster, "NoMatchingAdvertisement");

        await cluster.LabelNodeAsync("a", "test", cluster.Namespace);

        await WaitForReasonAsync(cluster, "NodeLabeledExcludeBalancers");
    }

    [Fact]
    public async Task New_leader_keeps_the_condition_and_removes_it_once_the_Service_is_announced()
    {
        await using var cluster = await StartClusterAsync();
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        await using (await StartControllerAsync(cluster, TimeSpan.FromMilliseconds(100)))
            await WaitForReasonAsync(cluster, "NoMatchingAdvertisement");

        await using var newLeader = await StartControllerAsync(cluster, TimeSpan.FromHours(1));
        await cluster.CreateServiceAsync("sentinel", "10.7.0.2");
        await Eventually.WaitUntilAsync(
            "the new leader has reconciled a Service", WaitTimeout,
            token => GetServiceAsync(cluster, "sentinel", token),
            service => ControllerHarness.FindCondition(service) is not null, Cancellation);
        Assert.Equal(
            "NoMatchingAdvertisement", FindCondition(await GetServiceAsync(cluster, "web", Cancellation))?.Reason);

        await cluster.CreateL2AdvertisementAsync("all");
        await WaitForReasonAsync(cluster, null);
    }

    private async Task<Cluster> StartClusterAsync()
    {
        var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        return cluster;
    }

    private async Task<RunningController> StartControllerAsync(Cluster cluster, TimeSpan gracePeriod) => new(
        KubernetesClient.Connect(
            (await api.GetServerAsync()).CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance),
        new ControllerOptions("controller", cluster.Namespace)
        {
            LoadBalancerClass = $"test/{cluster.Namespace}",
            OrphanGrace = TimeSpan.Zero,
            HealthGracePeriod = gracePeriod,
        },
        new TestLogs());

    /// <summary>Waits until the Announced condition has this reason or, for <c>null</c>, is absent.</summary>
    private static async Task<Condition?> WaitForReasonAsync(Cluster cluster, string? reason) =>
        FindCondition(await Eventually.WaitUntilAsync($"the reason is '{reason}'", WaitTimeout,
            token => GetServiceAsync(cluster, "web", token), service => FindCondition(service)?.Reason == reason,
            Cancellation));

    private static async Task<Service> GetServiceAsync(Cluster cluster, string name, CancellationToken token) =>
        (await cluster.Client.GetAsync(Kinds.Service, new ObjectKey(cluster.Namespace, name), token)).ValueOrThrow;

    private static async Task<IReadOnlyList<Event>> ListEventsAsync(Cluster cluster, CancellationToken token) =>
        [.. (await cluster.Client.ListAsync(Kinds.Event, new ListQuery(cluster.Namespace), token)).ValueOrThrow.Items
            .Where(item => item.Reason == "notAnnounced")];

    private static Condition? FindCondition(Service service) =>
        service.Status.Conditions?.FirstOrDefault(condition => condition.Type == "clarion-lb.dev/Announced");
}
