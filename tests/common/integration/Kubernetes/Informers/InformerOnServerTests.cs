using System.Globalization;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>Verifies informers against an API server over connections that are cut, paused or slow.</summary>
/// <remarks>
/// The class fixtures replace the shared servers, because compaction expires the resourceVersions and continue tokens
/// of other tests.
/// </remarks>
public abstract class InformerOnServerTests(ServerFixture api) : IAsyncLifetime
{
    private TestServer server = null!;
    private KubernetesClient writer = null!;
    private string ns = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await api.GetServerAsync();
        writer = await api.CreateClientAsync();
        ns = await api.CreateNamespaceAsync(Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await writer.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api)
        : InformerOnServerTests(api), IClassFixture<EmbeddedApiServerFixture>;

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : InformerOnServerTests(api), IClassFixture<ApiServerFixture>
    {
        [Fact]
        public async Task Informer_syncs_when_its_CRD_is_installed_later()
        {
            await using var watcher = new RunningInformer<ServiceL2Status>(
                (await api.GetApiServerAsync()).CreateConfiguration(), Kinds.ServiceL2Status with { Group = Crd.Group },
                new InformerScope(ns));
            await Crd.ApplyAsync(await api.GetApiServerAsync(), "servicel2statuses", "ServiceL2Status", Cancellation);
            // AbsentKindTests checks the retry intervals in virtual time.
            await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
            Assert.Null(watcher.Informer.ErrorMessage);
        }
    }

    [Fact]
    public async Task Informer_observes_created_updated_and_deleted_objects()
    {
        await CreateOrPatchAsync("before", 1);
        await using var watcher = StartInformer();
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        Assert.Equal(["before"], GetNames(watcher));

        await CreateOrPatchAsync("after", 1);
        await CreateOrPatchAsync("before", 2);
        await watcher.Feed.WaitUntilAsync(
            feed => GetValue(feed, "before") == 2 && GetValue(feed, "after") == 1, Cancellation);
        await DeleteAsync("before");
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "before") is null, Cancellation);
        Assert.Equal(["after"], watcher.Informer.Store.Objects.Select(map => map.Metadata.Name));
    }

    [Fact]
    public async Task Informer_removes_an_object_that_stops_matching_the_selector()
    {
        await CreateOrPatchAsync("a", 1, "k");
        await using var watcher = StartInformer(labelSelector: "k");
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == 1, Cancellation);
        await CreateOrPatchAsync("a", 2);
        await watcher.Feed.WaitUntilAsync(feed => feed.View.Count == 0, Cancellation);
    }

    [Fact]
    public async Task Informer_misses_no_changes_when_the_connection_is_cut()
    {
        await using var proxy = TcpProxy.Start(server.Port);
        await using var watcher = StartInformer(proxy.Port);
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        for (var round = 1; round <= 5; round++)
        {
            proxy.ResetAll();
            await CreateOrPatchAsync("a", round);
            await CreateOrPatchAsync($"gone{round}", round);
            await DeleteAsync($"gone{round}");
            await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == round, Cancellation);
        }

        await watcher.Feed.WaitUntilAsync(feed => feed.View.Count == 1, Cancellation);
        Assert.Equal(5, AssertValuesIncrease(watcher));
    }

    [Fact]
    public async Task Informer_detects_deletions_made_while_the_server_was_unreachable()
    {
        await CreateOrPatchAsync("kept", 1);
        await CreateOrPatchAsync("deleted", 1);
        await using var proxy = TcpProxy.Start(server.Port);
        await using var watcher = StartInformer(proxy.Port);
        await watcher.Feed.WaitUntilAsync(feed => feed.View.Count == 2, Cancellation);
        proxy.RefusesConnections = true;
        proxy.ResetAll();
        await DeleteAsync("deleted");
        await CreateOrPatchAsync("kept", 2);
        proxy.RefusesConnections = false;
        await watcher.Feed.WaitUntilAsync(feed => feed.View.Count == 1 && GetValue(feed, "kept") == 2, Cancellation);
        Assert.Equal(2, AssertValuesIncrease(watcher));
    }

    [Fact]
    public async Task Informer_keeps_its_connection_during_a_pause_shorter_than_the_ping_timeout()
    {
        await using var proxy = TcpProxy.Start(server.Port);
        await using var watcher = StartInformer(proxy.Port);
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        proxy.Traffic.Pause();
        for (var value = 1; value <= 20; value++)
            await CreateOrPatchAsync("a", value);
        Assert.Equal(0, watcher.Informer.Store.Count);
        proxy.Traffic.Resume();
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == 20, Cancellation);
        Assert.Equal(1, proxy.AcceptedCount);
    }

    [Fact]
    public async Task Informer_replaces_a_half_open_connection_after_pings_fail()
    {
        await using var proxy = TcpProxy.Start(server.Port);
        await using var watcher = StartInformer(proxy.Port);
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        proxy.Freeze();
        await CreateOrPatchAsync("a", 1);
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == 1, Cancellation);
        Assert.Equal(2, proxy.AcceptedCount);
    }

    [Fact]
    public async Task Informer_receives_all_objects_over_a_slow_connection()
    {
        var filler = new string('x', 2_000);
        for (var number = 0; number < 30; number++)
            await CreateOrPatchAsync($"m{number}", number, filler: filler);
        await using var proxy = TcpProxy.Start(server.Port);
        proxy.Traffic.BytesPerSecond = 60_000;
        await using var watcher = StartInformer(proxy.Port);
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        await CreateOrPatchAsync("m0", 100);
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "m0") == 100, Cancellation);
        Assert.Equal(30, watcher.Feed.View.Count);
        Assert.Equal(1, proxy.AcceptedCount);
    }

    [Fact]
    public async Task Informer_misses_no_changes_when_the_server_compacts_during_a_watch()
    {
        await CreateOrPatchAsync("a", 1);
        await using var proxy = TcpProxy.Start(server.Port);
        await using var watcher = StartInformer(proxy.Port);
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        for (var value = 2; value <= 5; value++)
            await CreateOrPatchAsync("a", value);
        await server.CompactAsync(Cancellation);
        await CreateOrPatchAsync("a", 6);
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == 6, Cancellation);
        proxy.ResetAll();
        await CreateOrPatchAsync("a", 7);
        await server.CompactAsync(Cancellation);
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == 7, Cancellation);
        AssertValuesIncrease(watcher);
    }

    private RunningInformer<ConfigMap> StartInformer(int? port = null, string? labelSelector = null) => new(
        server.CreateConfiguration(port),
        Kinds.ConfigMap,
        new InformerScope(
            ns, labelSelector, labelSelector is null ? "metadata.name!=kube-root-ca.crt" : null));

    private static int? GetValue(InformerFeed<ConfigMap> feed, string name)
    {
        foreach (var (key, map) in feed.View)
        {
            if (key.Name == name)
                return int.Parse(map.Data!["value"], CultureInfo.InvariantCulture);
        }

        return null;
    }

    private static IEnumerable<string> GetNames(RunningInformer<ConfigMap> watcher) =>
        watcher.Feed.View.Keys.Select(key => key.Name);

    /// <summary>
    /// Asserts that the observed values of each object only increased, and returns the highest value.
    /// </summary>
    private static int AssertValuesIncrease(RunningInformer<ConfigMap> watcher)
    {
        var lastValues = new Dictionary<ObjectKey, int>();
        foreach (var change in watcher.Feed.Changes.Where(change => change.After is not null))
        {
            var value = int.Parse(change.After!.Data!["value"], CultureInfo.InvariantCulture);
            Assert.True(
                value > lastValues.GetValueOrDefault(change.Key),
                $"{change.Key}: {value} after {lastValues.GetValueOrDefault(change.Key)}");
            lastValues[change.Key] = value;
        }

        return lastValues.Values.Max();
    }

    private async Task CreateOrPatchAsync(string name, int value, string? label = null, string? filler = null)
    {
        var labels = label is null ? "null" : $$"""{"{{label}}":"1"}""";
        var body = $$"""
            {"apiVersion":"v1","kind":"ConfigMap",
             "metadata":{"name":"{{name}}","namespace":"{{ns}}","labels":{{labels}} },
             "data":{"value":"{{value}}","filler":"{{filler}}"} }
            """;
        await writer.CreateOrPatchAsync(Kinds.ConfigMap, new ObjectKey(ns, name), body, Cancellation);
    }

    private async Task DeleteAsync(string name) =>
        Assert.True((await writer.DeleteAsync(Kinds.ConfigMap, new ObjectKey(ns, name), null, Cancellation)).IsSuccess);
}
