using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Reading;

public abstract class WatchTests(ServerFixture server) : ConformanceTest(server)
{
    private const string StreamingListQuery = "watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan";

    /// <summary>
    /// Adds streaming list tests that only the embedded API server runs, because support in kube-apiserver depends on
    /// its version and the etcd version. Recent versions also treat a watch without a resourceVersion as a streaming
    /// list.
    /// </summary>
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : WatchTests(server)
    {
        [Fact]
        public async Task Watch_without_a_resourceVersion_sends_existing_objects_and_then_changes()
        {
            await CreateConfigMapAsync("a");
            using var watch = await Api.WatchAsync($"{ConfigMaps}?watch=true");
            Assert.Equal("application/json", watch.ContentType);
            var first = (await watch.NextAsync())!;
            Assert.Equal("ADDED a", first.ToString());
            Assert.Equal(("ConfigMap", "v1"), (first.GetText("kind"), first.GetText("apiVersion")));
            await SetLabelAsync("a", "\"1\"");
            await CreateConfigMapAsync("b");
            (await Api.DeleteAsync($"{ConfigMaps}/a")).AssertStatus(200);
            Assert.Equal(["MODIFIED a", "ADDED b", "DELETED a"], FormatEvents(await watch.NextAsync(3)));
        }

        [Fact]
        public async Task Streaming_list_ends_the_initial_events_with_a_bookmark()
        {
            await CreateConfigMapAsync("a");
            await CreateConfigMapAsync("b");
            using var watch = await Api.WatchAsync($"{ConfigMaps}?{StreamingListQuery}&allowWatchBookmarks=true");
            var events = await watch.NextAsync(3);
            Assert.Equal(["ADDED a", "ADDED b"], FormatEvents(events.Take(2)).Order(StringComparer.Ordinal));
            var bookmark = events[2];
            Assert.Equal(("BOOKMARK", "ConfigMap", "v1"),
                (bookmark.Type, bookmark.GetText("kind"), bookmark.GetText("apiVersion")));
            Assert.Equal("""{"k8s.io/initial-events-end":"true"}""", bookmark.GetText("metadata", "annotations"));
            Assert.True(bookmark.ResourceVersion >= events.Take(2).Max(item => item.ResourceVersion));
            await CreateConfigMapAsync("c");
            Assert.Equal("ADDED c", (await watch.NextAsync())!.ToString());
        }

        [Fact]
        public async Task Streaming_list_honors_the_field_selector()
        {
            await CreateConfigMapAsync("a");
            await CreateConfigMapAsync("b");
            using var watch = await Api.WatchAsync(
                $"{ConfigMaps}?{StreamingListQuery}&allowWatchBookmarks=true&fieldSelector=metadata.name%3Db");
            var events = await watch.NextAsync(2);
            Assert.Equal(["ADDED", "BOOKMARK"], events.Select(item => item.Type));
            Assert.Equal("b", events[0].Name);
        }
    }

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : WatchTests(server);

    [Fact]
    public async Task Watch_from_a_resourceVersion_sends_exactly_the_later_changes()
    {
        var version = (await CreateConfigMapAsync("before")).GetText("metadata", "resourceVersion");
        await CreateConfigMapAsync("a");
        await SetLabelAsync("a", "\"1\"");
        (await Api.DeleteAsync($"{ConfigMaps}/a")).AssertStatus(200);
        using var watch = await Api.WatchAsync($"{ConfigMaps}?watch=1&resourceVersion={version}");
        var events = await watch.NextAsync(3);
        Assert.Equal(["ADDED a", "MODIFIED a", "DELETED a"], FormatEvents(events));
        Assert.Equal(events.Select(item => item.ResourceVersion).Order(), events.Select(item => item.ResourceVersion));
        Assert.Equal("1", events[2].GetText("metadata", "labels", "k"));
        await CreateConfigMapAsync("after");
        Assert.Equal("ADDED after", (await watch.NextAsync())!.ToString());
    }

    [Fact]
    public async Task Watch_with_a_label_selector_adds_and_deletes_an_object_as_its_labels_change()
    {
        using var watch = await WatchFromNowAsync("labelSelector=k%3D1");
        await CreateConfigMapAsync("a");
        await SetLabelAsync("a", "\"1\"");
        (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"data":{"k":"2"}}""")).AssertStatus(200);
        var unlabeled = await SetLabelAsync("a", "null");
        var events = await watch.NextAsync(3);
        Assert.Equal(["ADDED a", "MODIFIED a", "DELETED a"], FormatEvents(events));
        Assert.Equal("1", events[2].GetText("metadata", "labels", "k"));
        Assert.Equal(
            unlabeled.GetText("metadata", "resourceVersion"), events[2].GetText("metadata", "resourceVersion"));
    }

    [Fact]
    public async Task Watch_filters_by_object_name()
    {
        using var watch = await WatchFromNowAsync("fieldSelector=metadata.name%3Db");
        await CreateConfigMapAsync("a");
        await CreateConfigMapAsync("b");
        Assert.Equal("ADDED b", (await watch.NextAsync())!.ToString());
    }

    [Fact]
    public async Task Watch_from_an_expired_resourceVersion_ends_with_an_error()
    {
        using var watch = await Api.WatchAsync($"{Pools}?watch=true&resourceVersion=1");
        var error = (await watch.NextAsync())!;
        Assert.Equal(("ERROR", "Status"), (error.Type, error.GetText("kind")));
        Assert.Equal(("Expired", "410"), (error.GetText("reason"), error.GetText("code")));
        Assert.StartsWith("too old resource version: 1 (", error.GetText("message"), StringComparison.Ordinal);
        Assert.Null(await watch.NextAsync());
    }

    [Fact]
    public async Task Watch_ends_after_timeoutSeconds()
    {
        using var watch = await WatchFromNowAsync("timeoutSeconds=1");
        Assert.Null(await watch.NextAsync());
    }

    [Fact]
    public async Task Watch_accepts_the_maximum_timeoutSeconds()
    {
        using var watch = await WatchFromNowAsync("timeoutSeconds=2147483647");
        await CreateConfigMapAsync("a");
        Assert.Equal("ADDED a", (await watch.NextAsync())!.ToString());
        await CreateConfigMapAsync("b");
        Assert.Equal("ADDED b", (await watch.NextAsync())!.ToString());
    }

    [Fact]
    public async Task Dry_run_write_sends_no_watch_event()
    {
        using var watch = await WatchFromNowAsync();
        (await Api.PostAsync($"{ConfigMaps}?dryRun=All", """{"metadata":{"name":"a"}}""")).AssertStatus(201);
        await CreateConfigMapAsync("b");
        Assert.Equal("ADDED b", (await watch.NextAsync())!.ToString());
    }

    [Fact]
    public async Task Watch_of_all_namespaces_sends_events_from_the_test_namespace()
    {
        var version = (await Api.GetAsync("/api/v1/configmaps?limit=1")).AssertStatus(200)
            .GetText("metadata", "resourceVersion");
        using var watch = await Api.WatchAsync(
            $"/api/v1/configmaps?watch=true&resourceVersion={version}&fieldSelector=metadata.namespace%3D{Namespace}");
        await CreateConfigMapAsync("a");
        Assert.Equal(Namespace, (await watch.NextAsync())!.GetText("metadata", "namespace"));
    }

    private static IEnumerable<string> FormatEvents(IEnumerable<WatchedEvent> events) =>
        events.Select(item => item.ToString());

    /// <summary>Watches this test's ConfigMaps from their current resourceVersion.</summary>
    private async Task<RawWatch> WatchFromNowAsync(string query = "")
    {
        var version = (await Api.GetAsync(ConfigMaps)).AssertStatus(200).GetText("metadata", "resourceVersion");
        return await Api.WatchAsync($"{ConfigMaps}?watch=true&resourceVersion={version}&{query}");
    }

    private async Task<RawResponse> SetLabelAsync(string name, string jsonValue)
    {
        var patch = $$$$"""{"metadata":{"labels":{"k":{{{{jsonValue}}}}}}}""";
        return (await Api.PatchAsync($"{ConfigMaps}/{name}", RawApi.MergePatch, patch)).AssertStatus(200);
    }
}
