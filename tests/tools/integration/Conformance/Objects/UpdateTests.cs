using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Objects;

public abstract class UpdateTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : UpdateTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : UpdateTests(server);

    [Fact]
    public async Task Update_with_a_stale_resourceVersion_returns_Conflict()
    {
        var stale = await CreateConfigMapAsync("a");
        (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"data":{"k":"2"}}""")).AssertStatus(200);
        var response = (await Api.PutAsync($"{ConfigMaps}/a", stale.Text)).AssertFailure(409, "Conflict");
        Assert.Equal(
            "Operation cannot be fulfilled on configmaps \"a\": the object has been modified; "
            + "please apply your changes to the latest version and try again",
            response.GetText("message"));
        Assert.Equal("""{"kind":"configmaps","name":"a"}""", response.GetText("details"));
    }

    [Fact]
    public async Task Update_without_a_resourceVersion_overwrites_a_built_in_resource()
    {
        var before = await CreateConfigMapAsync("a");
        var response = (await Api.PutAsync($"{ConfigMaps}/a", """{"metadata":{"name":"a"},"data":{"n":"2"}}"""))
            .AssertStatus(200);
        Assert.Equal("""{"n":"2"}""", response.GetText("data"));
        Assert.Equal(before.GetText("metadata", "uid"), response.GetText("metadata", "uid"));
        Assert.Equal(
            before.GetText("metadata", "creationTimestamp"), response.GetText("metadata", "creationTimestamp"));
        Assert.NotEqual(before.GetText("metadata", "resourceVersion"), response.GetText("metadata", "resourceVersion"));
    }

    [Fact]
    public async Task Update_without_a_resourceVersion_is_rejected_for_custom_resources_and_Leases()
    {
        await CreatePoolAsync("p");
        var poolResponse = (await Api.PutAsync($"{Pools}/p", CreatePoolJson("p", """{"addresses":["192.0.2.0/25"]}""")))
            .AssertFailure(422, "Invalid");
        Assert.EndsWith(
            "metadata.resourceVersion: Invalid value: must be specified for an update",
            ValidationMessage.RemoveValue(poolResponse.GetText("message")),
            StringComparison.Ordinal);
        (await Api.PostAsync(Leases, """{"metadata":{"name":"l"},"spec":{}}""")).AssertStatus(201);
        var leaseResponse =
            (await Api.PutAsync($"{Leases}/l", """{"metadata":{"name":"l"},"spec":{"holderIdentity":"a"}}"""))
            .AssertFailure(422, "Invalid");
        Assert.EndsWith("must be specified for an update", leaseResponse.GetText("message"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_op_update_keeps_the_resourceVersion_and_sends_no_watch_event()
    {
        var before = await CreateConfigMapAsync("a");
        using var watch = await Api.WatchAsync(
            $"{ConfigMaps}?watch=true&resourceVersion={before.GetText("metadata", "resourceVersion")}");
        var response = (await Api.PutAsync($"{ConfigMaps}/a", before.Text)).AssertStatus(200);
        Assert.Equal(before.GetText("metadata", "resourceVersion"), response.GetText("metadata", "resourceVersion"));
        var patched = (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"data":{"k":"1"}}"""))
            .AssertStatus(200);
        Assert.Equal(before.GetText("metadata", "resourceVersion"), patched.GetText("metadata", "resourceVersion"));
        await CreateConfigMapAsync("b");
        Assert.Equal("ADDED b", (await watch.NextAsync())!.ToString());
    }

    [Fact]
    public async Task Update_of_a_missing_object_returns_NotFound()
    {
        var response = (await Api.PutAsync($"{ConfigMaps}/a", """{"metadata":{"name":"a"}}"""))
            .AssertFailure(404, "NotFound");
        Assert.Equal("configmaps \"a\" not found", response.GetText("message"));
    }

    [Fact]
    public async Task Update_rejects_a_name_that_differs_from_the_path()
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.PutAsync($"{ConfigMaps}/a", """{"metadata":{"name":"b"}}"""))
            .AssertFailure(400, "BadRequest");
        Assert.Equal(
            "the name of the object (b) does not match the name on the URL (a)", response.GetText("message"));
    }

    [Fact]
    public async Task Generation_increases_only_when_the_spec_changes()
    {
        await CreatePoolAsync("p");
        var afterSpecChange =
            await Api.PatchAsync($"{Pools}/p", RawApi.MergePatch, """{"spec":{"autoAssign":false}}""");
        Assert.Equal("2", afterSpecChange.AssertStatus(200).GetText("metadata", "generation"));
        var afterLabelChange =
            await Api.PatchAsync($"{Pools}/p", RawApi.MergePatch, """{"metadata":{"labels":{"a":"1"}}}""");
        Assert.Equal("2", afterLabelChange.AssertStatus(200).GetText("metadata", "generation"));
        var service = await CreateServiceAsync("s", """{"ports":[{"port":80}]}""");
        Assert.Null(service.GetText("metadata", "generation"));
    }

    [Fact]
    public async Task Read_modify_write_succeeds_once_per_resourceVersion()
    {
        var created = await CreatePoolAsync("p");
        var changed = JsonNode.Parse(created.Text)!;
        changed["spec"]!["addresses"] = new JsonArray("192.0.2.0/25");
        var response = (await Api.PutAsync($"{Pools}/p", changed.ToJsonString())).AssertStatus(200);
        Assert.Equal("""["192.0.2.0/25"]""", response.GetText("spec", "addresses"));
        Assert.Equal("2", response.GetText("metadata", "generation"));
        (await Api.PutAsync($"{Pools}/p", changed.ToJsonString())).AssertFailure(409, "Conflict");
    }
}
