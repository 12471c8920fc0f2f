using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Objects;

public abstract class DeleteTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : DeleteTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : DeleteTests(server);

    [Fact]
    public async Task Delete_returns_a_Status_with_the_uid()
    {
        var created = await CreateConfigMapAsync("a");
        var response = (await Api.DeleteAsync($"{ConfigMaps}/a", """{"propagationPolicy":"Background"}"""))
            .AssertStatus(200);
        Assert.Equal(("Status", "Success"), (response.GetText("kind"), response.GetText("status")));
        Assert.Equal(
            $$"""{"kind":"configmaps","name":"a","uid":"{{created.GetText("metadata", "uid")}}"}""",
            response.GetText("details"));
        (await Api.GetAsync($"{ConfigMaps}/a")).AssertFailure(404, "NotFound");
        (await Api.DeleteAsync($"{ConfigMaps}/a")).AssertFailure(404, "NotFound");
    }

    [Fact]
    public async Task Delete_of_a_custom_resource_includes_the_group_in_the_Status()
    {
        var created = await CreatePoolAsync("p");
        var response = (await Api.DeleteAsync($"{Pools}/p")).AssertStatus(200);
        var uid = created.GetText("metadata", "uid");
        Assert.Equal(
            $$"""{"group":"metallb.io","kind":"ipaddresspools","name":"p","uid":"{{uid}}"}""",
            response.GetText("details"));
    }

    [Fact]
    public async Task Delete_of_a_Service_returns_the_Service()
    {
        await CreateServiceAsync("s", """{"ports":[{"port":80}]}""");
        var response = (await Api.DeleteAsync($"{Services}/s")).AssertStatus(200);
        Assert.Equal(("Service", "s"), (response.GetText("kind"), response.GetText("metadata", "name")));
    }

    [Theory]
    [InlineData("""{"preconditions":{"uid":"another"}}""", "the UID in the precondition (another) does not match")]
    [InlineData(
        """{"preconditions":{"resourceVersion":"1"}}""", "the ResourceVersion in the precondition (1) does not match")]
    public async Task Delete_returns_Conflict_when_a_precondition_fails(string options, string message)
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.DeleteAsync($"{ConfigMaps}/a", options)).AssertFailure(409, "Conflict");
        Assert.Contains(message, response.GetText("message"), StringComparison.Ordinal);
        (await Api.GetAsync($"{ConfigMaps}/a")).AssertStatus(200);
    }

    [Fact]
    public async Task Dry_run_delete_keeps_the_object()
    {
        await CreateConfigMapAsync("a");
        (await Api.DeleteAsync($"{ConfigMaps}/a", """{"dryRun":["All"]}""")).AssertStatus(200);
        (await Api.DeleteAsync($"{ConfigMaps}/a?dryRun=All")).AssertStatus(200);
        (await Api.GetAsync($"{ConfigMaps}/a")).AssertStatus(200);
    }

    [Fact]
    public async Task Deleted_object_remains_until_its_finalizer_is_removed()
    {
        var created = await CreateConfigMapAsync("a", extraMetadata: ""","finalizers":["test.io/hold"]""");
        using var watch = await Api.WatchAsync(
            $"{ConfigMaps}?watch=true&resourceVersion={created.GetText("metadata", "resourceVersion")}");
        var deleted = (await Api.DeleteAsync($"{ConfigMaps}/a")).AssertStatus(200);
        Assert.Equal("ConfigMap", deleted.GetText("kind"));
        Assert.NotNull(deleted.GetText("metadata", "deletionTimestamp"));
        Assert.Equal("0", deleted.GetText("metadata", "deletionGracePeriodSeconds"));

        var deletedAgain = (await Api.DeleteAsync($"{ConfigMaps}/a")).AssertStatus(200);
        Assert.Equal(
            deleted.GetText("metadata", "resourceVersion"), deletedAgain.GetText("metadata", "resourceVersion"));
        var rejected = (await Api.PatchAsync(
            $"{ConfigMaps}/a", RawApi.MergePatch, """{"metadata":{"finalizers":["test.io/hold","test.io/more"]}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains(
            "metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted",
            rejected.GetText("message"),
            StringComparison.Ordinal);
        (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"data":{"k":"2"}}""")).AssertStatus(200);
        (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a"}}""")).AssertFailure(409, "AlreadyExists");

        (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"metadata":{"finalizers":null}}"""))
            .AssertStatus(200);
        (await Api.GetAsync($"{ConfigMaps}/a")).AssertFailure(404, "NotFound");
        var events = await watch.NextAsync(3);
        Assert.Equal(["MODIFIED a", "MODIFIED a", "DELETED a"], events.Select(item => item.ToString()));
        Assert.True(events[2].ResourceVersion > events[1].ResourceVersion);
    }

    [Fact]
    public async Task Unqualified_finalizer_name_is_rejected()
    {
        var response = (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a","finalizers":["x"]}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Equal("metadata.finalizers[0]", response.GetText("details", "causes", "0", "field"));
    }

    [Fact]
    public async Task Delete_increments_the_generation_of_an_object_with_a_finalizer()
    {
        (await Api.PostAsync(Pools, """
            {"apiVersion":"metallb.io/v1beta1","kind":"IPAddressPool",
             "metadata":{"name":"p","finalizers":["test.io/hold"]},"spec":{"addresses":["192.0.2.0/24"]}}
            """)).AssertStatus(201);
        var response = (await Api.DeleteAsync($"{Pools}/p")).AssertStatus(200);
        Assert.Equal("2", response.GetText("metadata", "generation"));
    }

    [Fact]
    public async Task Delete_collection_removes_and_returns_the_selected_objects()
    {
        await CreateConfigMapAsync("a", extraMetadata: ""","labels":{"k":"1"}""");
        await CreateConfigMapAsync("b", extraMetadata: ""","labels":{"k":"2"}""");
        await CreateConfigMapAsync("c", extraMetadata: ""","labels":{"k":"1"}""");
        var response = (await Api.DeleteAsync($"{ConfigMaps}?labelSelector=k%3D1")).AssertStatus(200);
        Assert.Equal("ConfigMapList", response.GetText("kind"));
        Assert.Equal(["a", "c"], response.Body["items"]!.AsArray().Select(item => item.GetText("metadata", "name")));
        var remaining = (await Api.GetAsync(ConfigMaps)).AssertStatus(200);
        Assert.Equal(["b"], remaining.Body["items"]!.AsArray().Select(item => item.GetText("metadata", "name")));
    }

    [Fact]
    public async Task Foreground_delete_adds_the_foregroundDeletion_finalizer()
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.DeleteAsync($"{ConfigMaps}/a", """{"propagationPolicy":"Foreground"}"""))
            .AssertStatus(200);
        Assert.Equal("""["foregroundDeletion"]""", response.GetText("metadata", "finalizers"));
    }
}
