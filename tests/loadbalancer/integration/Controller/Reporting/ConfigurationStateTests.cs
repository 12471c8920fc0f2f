using Clarion.Api;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.Reporting;

/// <summary>Tests the ConfigurationState objects that <c>kubectl get configurationstates</c> lists.</summary>
public abstract class ConfigurationStateTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ConfigurationStateTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : ConfigurationStateTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Controller_reports_configuration_validity_and_recreates_a_deleted_ConfigurationState()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await using var client = KubernetesClient.Connect(
            (await api.GetServerAsync()).CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        var valid = await WaitForResultAsync(client, harness.Namespace, "Valid");
        Assert.Equal(("", "poolReconcilerValid"), (valid.Status!.ErrorSummary, valid.Status.Conditions![0].Type));
        Assert.Equal(["metallb.io/component-type=controller"], FormatLabels(valid));
        Assert.Equal("poolReconcilerValid True Reconciled", FormatCondition(valid));

        await harness.CreatePoolAsync("second", "10.89.0.0/25");
        var invalid = await WaitForResultAsync(client, harness.Namespace, "Invalid");
        Assert.Contains("IPAddressPool/second", invalid.Status!.ErrorSummary, StringComparison.Ordinal);
        Assert.Equal("poolReconcilerValid False ConfigurationError", FormatCondition(invalid));

        await client.DeleteAsync(
            Kinds.ConfigurationState, invalid.Metadata.Key, invalid.Metadata.Uid, Cancellation);
        var recreated =
            await WaitForResultAsync(client, harness.Namespace, "Invalid", excludedUid: invalid.Metadata.Uid);
        Assert.Equal(invalid.Status.ErrorSummary, recreated.Status!.ErrorSummary);
    }

    [Fact]
    public async Task Speaker_ConfigurationState_has_the_same_name_labels_owner_and_condition_as_in_MetalLB()
    {
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        var client = cluster.Client;
        var node = cluster.GetNodeName("a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        cluster.StartSpeaker("a");
        var valid = await WaitForResultAsync(client, cluster.Namespace, "Valid", name: $"speaker-{node}");
        Assert.Equal(["metallb.io/component-type=speaker", $"metallb.io/node-name={node}"], FormatLabels(valid));
        Assert.Equal("configReconcilerValid True Reconciled", FormatCondition(valid));
        var pod =
            (await client.GetAsync(Kinds.Pod, new Api.Meta.ObjectKey(cluster.Namespace, "speaker-a"), Cancellation))
            .ValueOrThrow;
        var owner = Assert.Single(valid.Metadata.OwnerReferences ?? []);
        Assert.Equal(
            $"v1 Pod speaker-a {pod.Metadata.Uid}", $"{owner.ApiVersion} {owner.Kind} {owner.Name} {owner.Uid}");

        await cluster.CreatePoolAsync("second", "10.7.0.0/25");
        Assert.Equal(
            "configReconcilerValid False ConfigurationError",
            FormatCondition(await WaitForResultAsync(client, cluster.Namespace, "Invalid", name: $"speaker-{node}")));
    }

    private static IEnumerable<string> FormatLabels(ConfigurationState state) =>
        state.Metadata.Labels!.Select(label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal);

    private static string FormatCondition(ConfigurationState state) =>
        Assert.Single(
            state.Status!.Conditions!.Select(condition => $"{condition.Type} {condition.Status} {condition.Reason}"));

    private static async Task<ConfigurationState> WaitForResultAsync(
        KubernetesClient client, string ns, string result, string? excludedUid = null, string name = "controller") =>
        (await Eventually.WaitUntilAsync($"the result is {result}", TimeSpan.FromSeconds(60),
            async token => (await client.GetAsync(Kinds.ConfigurationState, new Api.Meta.ObjectKey(ns, name), token))
                .TryGet(out var state, out _) ? state : null,
            state => state?.Status?.Result == result && state.Metadata.Uid != excludedUid, Cancellation))!;
}
