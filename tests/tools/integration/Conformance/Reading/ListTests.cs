using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Reading;

public abstract class ListTests(ServerFixture server) : ConformanceTest(server)
{
    /// <summary>
    /// Adds a test that only the embedded API server runs, because older versions of kube-apiserver return status 500
    /// for an invalid resourceVersion.
    /// </summary>
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : ListTests(server)
    {
        [Fact]
        public async Task List_rejects_an_invalid_resourceVersion() =>
            (await Api.GetAsync($"{ConfigMaps}?resourceVersion=abc")).AssertFailure(400, "BadRequest");
    }

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : ListTests(server);

    [Fact]
    public async Task List_in_a_missing_namespace_is_empty()
    {
        var response = (await Api.GetAsync("/api/v1/namespaces/absent/configmaps")).AssertStatus(200);
        Assert.Equal(("ConfigMapList", "v1", "[]"),
            (response.GetText("kind"), response.GetText("apiVersion"), response.GetText("items")));
        Assert.Matches(@"^[1-9]\d*$", response.GetText("metadata", "resourceVersion"));
    }

    [Fact]
    public async Task List_is_sorted_by_name()
    {
        foreach (var name in (string[])["p05", "p01", "p015", "p.1"])
            await CreateConfigMapAsync(name);
        Assert.Equal(["p.1", "p01", "p015", "p05"], GetNames(await Api.GetAsync(ConfigMaps)));
    }

    [Fact]
    public async Task List_items_include_their_kind_only_for_custom_resources()
    {
        await CreateConfigMapAsync("a");
        await CreatePoolAsync("p");
        var configMaps = (await Api.GetAsync(ConfigMaps)).AssertStatus(200);
        Assert.Null(configMaps.GetText("items", "0", "kind"));
        var pools = (await Api.GetAsync(Pools)).AssertStatus(200);
        Assert.Equal(
            ("IPAddressPool", "metallb.io/v1beta1"),
            (pools.GetText("items", "0", "kind"), pools.GetText("items", "0", "apiVersion")));
        Assert.Equal("IPAddressPoolList", pools.GetText("kind"));
    }

    [Fact]
    public async Task Paginated_list_returns_a_consistent_snapshot()
    {
        foreach (var name in (string[])["a", "b", "c", "d", "e"])
            await CreateConfigMapAsync(name);
        var firstPage = (await Api.GetAsync($"{ConfigMaps}?limit=2")).AssertStatus(200);
        Assert.Equal(["a", "b"], GetNames(firstPage));
        Assert.Equal("3", firstPage.GetText("metadata", "remainingItemCount"));
        await CreateConfigMapAsync("d2");
        (await Api.DeleteAsync($"{ConfigMaps}/e")).AssertStatus(200);
        var secondPage = await GetNextPageAsync(firstPage);
        Assert.Equal(["c", "d"], GetNames(secondPage));
        Assert.Equal(
            firstPage.GetText("metadata", "resourceVersion"), secondPage.GetText("metadata", "resourceVersion"));
        var lastPage = await GetNextPageAsync(secondPage);
        Assert.Equal(["e"], GetNames(lastPage));
        Assert.True(string.IsNullOrEmpty(lastPage.GetText("metadata", "continue")));
        Assert.Null(lastPage.GetText("metadata", "remainingItemCount"));
    }

    [Theory]
    [InlineData("nonsense")]
    [InlineData("eyJ2IjoxLCJ2IjoyfQ")] // {"v":1,"v":2}
    [InlineData("eyJ2Ijoi_yJ9")] // {"v":"\xff"}
    public async Task List_rejects_an_invalid_continue_token(string token) =>
        (await Api.GetAsync($"{ConfigMaps}?limit=2&continue={token}")).AssertFailure(400, "BadRequest");

    [Fact]
    public async Task List_honors_resourceVersionMatch()
    {
        var first = await CreateConfigMapAsync("a");
        var second = await CreateConfigMapAsync("b");
        var version = first.GetText("metadata", "resourceVersion");
        var exact = (await Api.GetAsync($"{ConfigMaps}?resourceVersion={version}&resourceVersionMatch=Exact"))
            .AssertStatus(200);
        Assert.Equal(["a"], GetNames(exact));
        Assert.Equal(version, exact.GetText("metadata", "resourceVersion"));

        // The remaining lists come from the watch cache. This one blocks until the cache has the second object.
        var latestVersion = second.GetText("metadata", "resourceVersion");
        var latest = await Api.GetAsync(
            $"{ConfigMaps}?resourceVersion={latestVersion}&resourceVersionMatch=NotOlderThan");
        Assert.Equal(["a", "b"], GetNames(latest.AssertStatus(200)));
        var newer = await Api.GetAsync($"{ConfigMaps}?resourceVersion={version}&resourceVersionMatch=NotOlderThan");
        Assert.Equal(["a", "b"], GetNames(newer.AssertStatus(200)));
        Assert.Equal(["a", "b"], GetNames((await Api.GetAsync($"{ConfigMaps}?resourceVersion=0")).AssertStatus(200)));
    }

    [Fact]
    public async Task List_times_out_for_a_future_resourceVersion()
    {
        var response = (await Api.GetAsync($"{ConfigMaps}?resourceVersion=999999999")).AssertFailure(504, "Timeout");
        Assert.StartsWith(
            "Timeout: Too large resource version: 999999999, current: ",
            response.GetText("message"),
            StringComparison.Ordinal);
        Assert.Equal("ResourceVersionTooLarge", response.GetText("details", "causes", "0", "reason"));
        Assert.Equal("1", response.GetHeader("Retry-After"));
    }

    [Theory]
    [InlineData("labelSelector=a%20b")]
    [InlineData("fieldSelector=spec.x%3D1")]
    [InlineData("fieldSelector=x")]
    public async Task List_rejects_an_invalid_selector(string query) =>
        (await Api.GetAsync($"{ConfigMaps}?{query}")).AssertFailure(400, "BadRequest");

    [Theory]
    [InlineData("k=1", "a")]
    [InlineData("k==1", "a")]
    [InlineData("k!=1", "b c d")]
    [InlineData("k in (1,2)", "a b")]
    [InlineData("k notin (1,2)", "c d")]
    [InlineData("k", "a b c")]
    [InlineData("!k", "d")]
    [InlineData("k=", "c")]
    [InlineData("k>1", "b")]
    [InlineData("k<2", "a")]
    [InlineData("k,k!=2", "a c")]
    [InlineData("", "a b c d")]
    public async Task List_filters_by_label_selector(string selector, string expected)
    {
        await CreateConfigMapAsync("a", extraMetadata: ""","labels":{"k":"1"}""");
        await CreateConfigMapAsync("b", extraMetadata: ""","labels":{"k":"2"}""");
        await CreateConfigMapAsync("c", extraMetadata: ""","labels":{"k":""}""");
        await CreateConfigMapAsync("d");
        var response = await Api.GetAsync($"{ConfigMaps}?labelSelector={Uri.EscapeDataString(selector)}");
        Assert.Equal(expected, string.Join(' ', GetNames(response.AssertStatus(200))));
    }

    [Theory]
    [InlineData("metadata.name=a", "a")]
    [InlineData("metadata.name!=a", "b")]
    [InlineData("spec.type=LoadBalancer", "b")]
    [InlineData("spec.type==ClusterIP,metadata.name=b", "")]
    public async Task List_filters_by_field_selector(string selector, string expected)
    {
        await CreateServiceAsync("a", """{"ports":[{"port":80}]}""");
        await CreateServiceAsync("b", """{"type":"LoadBalancer","ports":[{"port":80}]}""");
        var response = await Api.GetAsync($"{Services}?fieldSelector={Uri.EscapeDataString(selector)}");
        Assert.Equal(expected, string.Join(' ', GetNames(response.AssertStatus(200))));
    }

    [Fact]
    public async Task List_filters_Pods_by_node_name()
    {
        var pods = $"/api/v1/namespaces/{Namespace}/pods";
        foreach (var (name, node) in ((string, string)[])[("a", "n1"), ("b", "n2")])
        {
            (await Api.PostAsync(pods, $$$"""
                {"metadata":{"name":"{{{name}}}"},
                 "spec":{"nodeName":"{{{Namespace}}}-{{{node}}}","containers":[{"name":"c","image":"i"}]}}
                """)).AssertStatus(201);
        }

        var response = await Api.GetAsync(
            $"/api/v1/pods?fieldSelector=spec.nodeName%3D{Namespace}-n1,status.phase!%3DSucceeded");
        Assert.Equal(["a"], GetNames(response.AssertStatus(200)));
    }

    private static IEnumerable<string?> GetNames(RawResponse list) =>
        list.Body["items"]!.AsArray().Select(item => item.GetText("metadata", "name"));

    private async Task<RawResponse> GetNextPageAsync(RawResponse page)
    {
        var token = Uri.EscapeDataString(page.GetText("metadata", "continue")!);
        return (await Api.GetAsync($"{ConfigMaps}?limit=2&continue={token}")).AssertStatus(200);
    }
}
