using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Objects;

public abstract class PatchTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : PatchTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : PatchTests(server);

    private string ConfigMapPath => $"{ConfigMaps}/a";

    [Fact]
    public async Task Merge_patch_adds_keys_and_removes_keys_set_to_null()
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.PatchAsync(ConfigMapPath, RawApi.MergePatch, """{"data":{"k":null,"b":"1"}}"""))
            .AssertStatus(200);
        Assert.Equal("""{"b":"1"}""", response.GetText("data"));
    }

    [Fact]
    public async Task Merge_patch_replaces_entire_arrays()
    {
        await CreatePoolAsync("p", """{"addresses":["192.0.2.0/25","198.51.100.0/24"]}""");
        var response =
            await Api.PatchAsync($"{Pools}/p", RawApi.MergePatch, """{"spec":{"addresses":["203.0.113.0/24"]}}""");
        Assert.Equal("""["203.0.113.0/24"]""", response.AssertStatus(200).GetText("spec", "addresses"));
    }

    [Theory]
    [InlineData(RawApi.MergePatch)]
    [InlineData(RawApi.StrategicMergePatch)]
    public async Task Patch_with_a_stale_resourceVersion_returns_Conflict(string patchType)
    {
        await CreateConfigMapAsync("a");
        (await Api.PatchAsync(ConfigMapPath, patchType, """{"metadata":{"resourceVersion":"1"},"data":{"k":"2"}}"""))
            .AssertFailure(409, "Conflict");
        Assert.Equal("1", (await Api.GetAsync(ConfigMapPath)).GetText("data", "k"));
    }

    [Fact]
    public async Task JSON_patch_applies_all_operations()
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.PatchAsync(ConfigMapPath, RawApi.JsonPatch, """
            [{"op":"test","path":"/data/k","value":"1"},{"op":"add","path":"/data/b","value":"2"},
             {"op":"copy","from":"/data/k","path":"/data/c"},{"op":"remove","path":"/data/k"},
             {"op":"replace","path":"/data/b","value":"3"},{"op":"move","from":"/data/c","path":"/data/d"}]
            """)).AssertStatus(200);
        Assert.Equal("""{"b":"3","d":"1"}""", response.GetText("data"));
    }

    [Theory]
    [InlineData("""[{"op":"test","path":"/data/k","value":"2"}]""")]
    [InlineData("""[{"op":"remove","path":"/data/nothing"}]""")]
    [InlineData("""[{"op":"add","path":"/no/parent","value":"2"}]""")]
    public async Task JSON_patch_is_rejected_when_an_operation_fails(string operations)
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.PatchAsync(ConfigMapPath, RawApi.JsonPatch, operations))
            .AssertFailure(422, "Invalid");
        Assert.Equal("the server rejected our request due to an error in our request", response.GetText("message"));
        Assert.Equal("{}", response.GetText("details"));
    }

    [Fact]
    public async Task JSON_patch_is_rejected_when_copies_grow_exponentially()
    {
        await CreateConfigMapAsync("a");
        var copies = Enumerable.Range(0, 64).Select(i => $$"""{"op":"copy","from":"/data","path":"/data/{{i}}"}""");
        (await Api.PatchAsync(ConfigMapPath, RawApi.JsonPatch, $"[{string.Join(',', copies)}]"))
            .AssertFailure(422, "Invalid");
    }

    [Fact]
    public async Task Strategic_merge_patch_is_unsupported_for_custom_resources()
    {
        await CreatePoolAsync("p");
        var response = (await Api.PatchAsync($"{Pools}/p", RawApi.StrategicMergePatch, """{"spec":{}}"""))
            .AssertFailure(415, "UnsupportedMediaType");
        Assert.Equal(
            "the body of the request was in an unknown format - accepted media types include: "
            + "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml",
            response.GetText("message"));
    }

    [Fact]
    public async Task Patch_with_the_plain_JSON_content_type_is_unsupported()
    {
        await CreateConfigMapAsync("a");
        (await Api.PatchAsync(ConfigMapPath, RawApi.Json, """{"data":{}}"""))
            .AssertFailure(415, "UnsupportedMediaType");
    }

    [Fact]
    public async Task Malformed_patch_returns_BadRequest()
    {
        await CreateConfigMapAsync("a");
        (await Api.PatchAsync(ConfigMapPath, RawApi.MergePatch, "[]")).AssertFailure(400, "BadRequest");
        (await Api.PatchAsync(ConfigMapPath, RawApi.JsonPatch, "{}")).AssertFailure(400, "BadRequest");
    }

    [Fact]
    public async Task Patch_of_a_missing_object_returns_NotFound() =>
        (await Api.PatchAsync(ConfigMapPath, RawApi.MergePatch, """{"data":{}}""")).AssertFailure(404, "NotFound");

    [Fact]
    public async Task Dry_run_patch_returns_the_result_without_storing_it()
    {
        await CreateConfigMapAsync("a");
        var response =
            (await Api.PatchAsync($"{ConfigMapPath}?dryRun=All", RawApi.MergePatch, """{"data":{"k":"2"}}"""))
            .AssertStatus(200);
        Assert.Equal("2", response.GetText("data", "k"));
        Assert.Equal("1", (await Api.GetAsync(ConfigMapPath)).GetText("data", "k"));
    }

    [Fact]
    public async Task Patched_object_is_validated()
    {
        await CreatePoolAsync("p");
        var response =
            (await Api.PatchAsync($"{Pools}/p", RawApi.MergePatch, """{"spec":{"addresses":["nonsense"]}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Equal("spec.addresses[0]", response.GetText("details", "causes", "0", "field"));
    }
}
