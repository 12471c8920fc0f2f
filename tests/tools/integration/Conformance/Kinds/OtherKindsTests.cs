using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Kinds;

public abstract class OtherKindsTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : OtherKindsTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : OtherKindsTests(server);

    [Fact]
    public async Task Secret_stringData_is_stored_as_base64_data()
    {
        var response = (await Api.PostAsync(
            $"/api/v1/namespaces/{Namespace}/secrets",
            """{"metadata":{"name":"s"},"stringData":{"a":"b"},"data":{"c":"ZA=="}}""")).AssertStatus(201);
        Assert.Equal("Opaque", response.GetText("type"));
        Assert.Equal("""{"a":"Yg==","c":"ZA=="}""", response.GetText("data"));
        Assert.Null(response.GetText("stringData"));
    }

    [Fact]
    public async Task Secret_type_is_immutable()
    {
        var secrets = $"/api/v1/namespaces/{Namespace}/secrets";
        (await Api.PostAsync(secrets, """{"metadata":{"name":"s"}}""")).AssertStatus(201);
        (await Api.PatchAsync($"{secrets}/s", RawApi.MergePatch, """{"type":"a/b"}""")).AssertFailure(422, "Invalid");
    }

    [Fact]
    public async Task Immutable_ConfigMap_rejects_data_changes()
    {
        (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a"},"data":{"k":"1"},"immutable":true}"""))
            .AssertStatus(201);
        var response = (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"data":{"k":"2"}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains(
            "data: Forbidden: field is immutable when `immutable` is set",
            response.GetText("message"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndpointSlice_gets_defaults_and_has_an_immutable_address_type()
    {
        var slices = $"/apis/discovery.k8s.io/v1/namespaces/{Namespace}/endpointslices";
        var response = (await Api.PostAsync(slices, """
            {"metadata":{"name":"e"},"addressType":"IPv4","endpoints":[{"addresses":["192.0.2.1"]}],
             "ports":[{"port":80}]}
            """)).AssertStatus(201);
        Assert.Equal("""[{"addresses":["192.0.2.1"],"conditions":{}}]""", response.GetText("endpoints"));
        Assert.Equal("""[{"name":"","port":80,"protocol":"TCP"}]""", response.GetText("ports"));
        Assert.Equal("1", response.GetText("metadata", "generation"));
        (await Api.PatchAsync($"{slices}/e", RawApi.MergePatch, """{"addressType":"IPv6"}""")).AssertFailure(
            422, "Invalid");
    }

    [Fact]
    public async Task New_Node_has_the_not_ready_taint_and_merges_conditions_by_type()
    {
        var name = $"{Namespace}-n";
        var response = (await Api.PostAsync("/api/v1/nodes", $$$"""{"metadata":{"name":"{{{name}}}"}}"""))
            .AssertStatus(201);
        Assert.Equal(
            """[{"effect":"NoSchedule","key":"node.kubernetes.io/not-ready"}]""", response.GetText("spec", "taints"));
        var ready = (await Api.PatchAsync(
            $"/api/v1/nodes/{name}/status",
            RawApi.StrategicMergePatch,
            """{"status":{"conditions":[{"type":"Ready","status":"True"}]}}""")).AssertStatus(200);
        Assert.Equal("True", ready.GetText("status", "conditions", "0", "status"));
        var merged = (await Api.PatchAsync(
            $"/api/v1/nodes/{name}/status",
            RawApi.StrategicMergePatch,
            """{"status":{"conditions":[{"type":"Ready","status":"False"},{"type":"Other","status":"True"}]}}"""))
            .AssertStatus(200);
        Assert.Equal(
            ["Other True", "Ready False"],
            merged.Body["status"]!["conditions"]!.AsArray()
                .Select(item => $"{item.GetText("type")} {item.GetText("status")}").Order(StringComparer.Ordinal));
        (await Api.DeleteAsync($"/api/v1/nodes/{name}")).AssertStatus(200);
    }

    [Fact]
    public async Task Scheduled_Pod_is_deleted_immediately_only_with_a_zero_grace_period()
    {
        var pods = $"/api/v1/namespaces/{Namespace}/pods";
        (await Api.PostAsync(
            pods, """{"metadata":{"name":"p"},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}}"""))
            .AssertStatus(201);
        var terminating = (await Api.DeleteAsync($"{pods}/p")).AssertStatus(200);
        Assert.Equal("30", terminating.GetText("metadata", "deletionGracePeriodSeconds"));
        (await Api.GetAsync($"{pods}/p")).AssertStatus(200);
        (await Api.DeleteAsync($"{pods}/p", """{"gracePeriodSeconds":0}""")).AssertStatus(200);
        (await Api.GetAsync($"{pods}/p")).AssertFailure(404, "NotFound");
    }

    [Fact]
    public async Task TokenReview_accepts_a_ServiceAccount_token_only_for_its_audience()
    {
        var accounts = $"/api/v1/namespaces/{Namespace}/serviceaccounts";
        (await Api.PostAsync(accounts, """{"metadata":{"name":"robot"}}""")).AssertStatus(201);
        var token = (await Api.PostAsync($"{accounts}/robot/token", """
            {"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest",
             "spec":{"audiences":["clarion"],"expirationSeconds":600}}
            """)).AssertStatus(201).GetText("status", "token");
        var review = await ReviewTokenAsync(token!, "clarion");
        Assert.Equal("true", review.GetText("status", "authenticated"));
        Assert.Equal($"system:serviceaccount:{Namespace}:robot", review.GetText("status", "user", "username"));
        Assert.Equal("""["clarion"]""", review.GetText("status", "audiences"));
        Assert.NotEqual("true", (await ReviewTokenAsync(token!, "other")).GetText("status", "authenticated"));
        Assert.NotEqual("true", (await ReviewTokenAsync("nonsense", "clarion")).GetText("status", "authenticated"));
    }

    [Theory]
    [InlineData("system:masters", "true")]
    [InlineData("unknown-group", "false")]
    public async Task SubjectAccessReview_reports_the_permissions_of_another_user(string group, string expectedAllowed)
    {
        var review = (await Api.PostAsync("/apis/authorization.k8s.io/v1/subjectaccessreviews", $$$$"""
            {"apiVersion":"authorization.k8s.io/v1","kind":"SubjectAccessReview",
             "spec":{"user":"jane","groups":["{{{{group}}}}"],"nonResourceAttributes":{"path":"/metrics","verb":"get"}}}
            """)).AssertStatus(201);
        Assert.Equal(expectedAllowed, review.GetText("status", "allowed"));
    }

    private async Task<RawResponse> ReviewTokenAsync(string token, string audience) => (await Api.PostAsync(
        "/apis/authentication.k8s.io/v1/tokenreviews",
        $$$"""
        {"apiVersion":"authentication.k8s.io/v1","kind":"TokenReview",
         "spec":{"token":"{{{token}}}","audiences":["{{{audience}}}"]}}
        """)).AssertStatus(201);
}
