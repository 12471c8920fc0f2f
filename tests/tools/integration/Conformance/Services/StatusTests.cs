using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Services;

/// <summary>Tests the status subresource, which behaves differently for Services and for custom resources.</summary>
public abstract class StatusTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : StatusTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : StatusTests(server);

    [Fact]
    public async Task Service_status_patch_updates_metadata_but_not_the_spec()
    {
        await CreateServiceAsync("s", """{"type":"LoadBalancer","ports":[{"port":80}]}""");
        var response = (await Api.PatchAsync($"{Services}/s/status", RawApi.MergePatch, """
            {"metadata":{"annotations":{"a":"b"}},"spec":{"sessionAffinity":"ClientIP"},
             "status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]},
              "conditions":[{"type":"a/b","status":"True","reason":"R","message":"m",
                             "lastTransitionTime":"2026-01-01T00:00:00Z"}]}}
            """)).AssertStatus(200);
        Assert.Equal("""{"ingress":[{"ip":"192.0.2.1","ipMode":"VIP"}]}""", response.GetText("status", "loadBalancer"));
        Assert.Equal("a/b", response.GetText("status", "conditions", "0", "type"));
        Assert.Equal("""{"a":"b"}""", response.GetText("metadata", "annotations"));
        Assert.Equal("None", response.GetText("spec", "sessionAffinity"));
        Assert.Equal("Service", (await Api.GetAsync($"{Services}/s/status")).AssertStatus(200).GetText("kind"));
    }

    [Fact]
    public async Task Invalid_Service_status_is_rejected()
    {
        await CreateServiceAsync("s", """{"type":"LoadBalancer","ports":[{"port":80}]}""");
        var invalidIpResponse = (await Api.PatchAsync(
            $"{Services}/s/status", RawApi.MergePatch, """{"status":{"loadBalancer":{"ingress":[{"ip":"banana"}]}}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains(
            "status.loadBalancer.ingress[0].ip: Invalid value: \"banana\": must be a valid IP address",
            invalidIpResponse.GetText("message"),
            StringComparison.Ordinal);
        await CreateServiceAsync("inner", """{"ports":[{"port":80}]}""");
        var wrongTypeResponse = (await Api.PatchAsync(
            $"{Services}/inner/status",
            RawApi.MergePatch,
            """{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains(
            "status.loadBalancer.ingress: Forbidden: may only be used when `spec.type` is 'LoadBalancer'",
            wrongTypeResponse.GetText("message"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Custom_resource_status_patch_updates_only_the_status()
    {
        await CreatePoolAsync("p");
        var response = (await Api.PatchAsync($"{Pools}/p/status", RawApi.MergePatch, """
            {"metadata":{"labels":{"a":"b"}},"spec":{"autoAssign":false},"status":{"assignedIPv4":3}}
            """)).AssertStatus(200);
        Assert.Equal("3", response.GetText("status", "assignedIPv4"));
        Assert.Equal("true", response.GetText("spec", "autoAssign"));
        Assert.Null(response.GetText("metadata", "labels"));
        Assert.Equal("1", response.GetText("metadata", "generation"));
    }

    [Fact]
    public async Task Status_is_ignored_in_writes_to_the_main_resource()
    {
        await CreatePoolAsync("p");
        await Api.PatchAsync($"{Pools}/p/status", RawApi.MergePatch, """{"status":{"assignedIPv4":3}}""");
        var response = (await Api.PatchAsync($"{Pools}/p", RawApi.MergePatch, """{"status":{"assignedIPv4":4}}"""))
            .AssertStatus(200);
        Assert.Equal("3", response.GetText("status", "assignedIPv4"));
        var created = (await Api.PostAsync(Pools, """
            {"apiVersion":"metallb.io/v1beta1","kind":"IPAddressPool","metadata":{"name":"q"},
             "spec":{"addresses":["192.0.2.0/24"]},"status":{"assignedIPv4":5}}
            """)).AssertStatus(201);
        Assert.Null(created.GetText("status"));
    }

    [Fact]
    public async Task Status_update_returns_Conflict_after_a_spec_change()
    {
        var stale = await CreatePoolAsync("p");
        await Api.PatchAsync($"{Pools}/p", RawApi.MergePatch, """{"spec":{"autoAssign":false}}""");
        (await Api.PutAsync($"{Pools}/p/status", stale.Text)).AssertFailure(409, "Conflict");
    }

    [Fact]
    public async Task Status_subresource_returns_NotFound_for_a_resource_without_status()
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.PatchAsync($"{ConfigMaps}/a/status", RawApi.MergePatch, "{}"))
            .AssertFailure(404, "NotFound");
        Assert.Equal("{}", response.GetText("details"));
    }
}
